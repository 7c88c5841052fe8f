"""Images: Meerkat's with the binaries that the tests were given, and stand-ins for others'."""
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from .docker import docker

REPOSITORY = Path(__file__).resolve().parents[4]
# A run beside this one may have other binaries.
MEERKAT = f"meerkat:test-{os.getpid()}"
POSTGRES = "postgres:15"
BASE = "debian:bookworm-slim"


def build_meerkat():
    with tempfile.TemporaryDirectory(prefix="meerkat-image-") as folder:
        context = Path(folder)
        create_context(context)
        _build("--build-arg", "BINARIES=prebuilt", "--build-arg", f"DEBIAN={BASE}", "--build-arg", "VERSION=1.2.3",
               "--file", context / "docker/Dockerfile", "--tag", MEERKAT, context)


def create_context(context):
    """Fills a directory with all that a build with BINARIES=prebuilt needs. Returns the directory of the binaries."""
    private = shutil.ignore_patterns("binaries", ".env", "compose.override.yml")
    shutil.copytree(REPOSITORY / "docker", context / "docker", ignore=private)
    for name in ("Cargo.lock", ".dockerignore"):
        shutil.copy(REPOSITORY / name, context)
    subprocess.run([REPOSITORY / "docker/fetch-web-client", "--package", context / "docker"], check=True)
    binaries = context / "docker/binaries" / docker("version", "--format", "{{.Server.Arch}}")
    binaries.mkdir(parents=True)
    server = Path(os.environ["MEERKAT_BIN"])
    for program in (server, server.with_name("meerkatctl")):
        subprocess.run(["strip", "-o", binaries / program.name, program], check=True)
    return binaries


def installed(item):
    """Returns the path of an item of `tests/install`, which installs it if necessary."""
    return Path(subprocess.check_output([REPOSITORY / "tests/install", item], text=True).strip())


def remove_meerkat():
    docker("image", "rm", MEERKAT)


def postgres():
    """Where the official image was pulled, it is taken."""
    if not docker("image", "ls", "--quiet", POSTGRES):
        _build("--tag", POSTGRES, REPOSITORY / "tests/deploy/docker/images/postgres")
    return POSTGRES


def _build(*arguments):
    # Containers reach nothing outside, and packages are installed. Only BuildKit leaves out stages that are not asked for.
    docker("build", "--network", "host", "--quiet", *arguments, seconds=900, DOCKER_BUILDKIT="1")
