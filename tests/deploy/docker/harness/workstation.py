"""The machine on which an operator follows a guide: a checkout, and the commands `docker` and `meerkat`.

It differs from a real one in these ways:
* The Dockerfile's defaults select the binaries under test and a local Debian image, so `docker build` compiles nothing.
* Third-party images are stand-ins (stand_ins.py).
* `docker compose` runs the program that MEERKAT_COMPOSE names, by default Debian's docker-compose.
* `docker exec` passes the variables that point `meerkatctl setup` at the test's CA.
"""
import os
import re
import shutil
import subprocess

from . import images
from .docker import CLIENT, docker
from .internet import ACME_DIRECTORY
from .terminal import USER, Terminal
from .users import PASSWORD

# Where a test must put the CA of the ACME directory before it runs `meerkatctl setup`.
ACME_CA = "/var/lib/meerkat/acme-ca.pem"
DOCKER = f"""#!/bin/sh
case "$*" in
  "compose "*) shift; exec "$COMPOSE" "$@" ;;
  "exec "*" setup "*)
    shift
    set -- exec -e MEERKAT__TLS__ACME__DIRECTORY={ACME_DIRECTORY} -e MEERKAT__TLS__ACME__CA={ACME_CA} "$@" ;;
esac
exec {CLIENT} "$@"
"""


class Workstation:
    def __init__(self, directory, socket):
        self.checkout = directory / "checkout"
        programs = directory / "bin"
        binaries = self._create_checkout()
        programs.mkdir()
        (programs / "docker").write_text(DOCKER)
        (programs / "docker").chmod(0o755)
        (directory / "home").mkdir()
        subprocess.run(["chown", "-R", f"{USER}:{USER}", self.checkout, directory / "home"], check=True)
        self._docker_group = socket.stat().st_gid
        self._environment = {
            "PATH": f"{programs}:{binaries}:/usr/bin:/bin", "HOME": str(directory / "home"), "LANG": "C.UTF-8", "TERM": "dumb",
            "DOCKER_HOST": f"unix://{socket}", "DOCKER_BUILDKIT": "1",
            "COMPOSE": os.environ.get("MEERKAT_COMPOSE", "docker-compose"), "COMPOSE_HTTP_TIMEOUT": "300"}

    def _create_checkout(self):
        binaries = images.create_context(self.checkout)
        shutil.copytree(images.REPOSITORY / "priv", self.checkout / "priv")
        dockerfile = self.checkout / "docker/Dockerfile"
        text = dockerfile.read_text()
        for name, value in {"BINARIES": "prebuilt", "DEBIAN": images.BASE}.items():
            text = re.sub(f"(?m)^ARG {name}=.*", f"ARG {name}={value}", text)
        dockerfile.write_text(text)
        return binaries

    def open_terminal(self):
        return Terminal(self.checkout, self._environment, self._docker_group)

    def fill_build_cache(self):
        """Runs the build steps that install packages, so that a guide can build the image without a network."""
        docker("build", "--quiet", "--file", self.checkout / "docker/Dockerfile", self.checkout, seconds=900, DOCKER_BUILDKIT="1")


def run_with_password(terminal, block):
    """Runs a block in which `registerUser` prompts for a password."""
    terminal.start(block.script)
    terminal.answer("Password: ", PASSWORD)
    terminal.answer(": ", PASSWORD)
    return terminal.finish()


def reset_daemon():
    """Removes all that a guide can leave in the daemon, which belongs to this test alone."""
    for container in docker("ps", "--all", "--quiet").split():
        docker("rm", "--force", container)
    for volume in docker("volume", "ls", "--quiet").split():
        docker("volume", "rm", volume)
    docker("network", "prune", "--force")
    if docker("image", "ls", "--quiet", "meerkat:latest"):
        docker("image", "rm", "meerkat:latest")
    docker("image", "prune", "--force")
