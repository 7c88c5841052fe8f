"""What the image holds, and what it says of itself."""
import json
import subprocess
import sys
import tempfile
from pathlib import Path

from harness import images
from harness.docker import docker

from . import check

LARGEST_MB = 80
CYCLONEDX = "11.14.0"
VALIDATE = """
import sys
from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator
if wrong := JsonStrictValidator(SchemaVersion.V1_5).validate_str(sys.stdin.read()):
    sys.exit(str(wrong))
"""


@check
def description(_lab):
    """A user by number, the volumes, a health check, labels, and no more than 80 MB to download."""
    image = json.loads(docker("inspect", images.MEERKAT))[0]
    config = image["Config"]
    assert config["User"] == "1000:1000", config["User"]
    assert set(config["Volumes"]) == {"/var/lib/meerkat", "/var/log/meerkat", "/member"}, config["Volumes"]
    assert config["Healthcheck"]["Test"][:3] == ["CMD", "meerkatctl", "started"], config["Healthcheck"]
    assert config["Labels"]["org.opencontainers.image.version"] == "1.2.3", config["Labels"]
    assert not any("://" in value for value in config["Labels"].values()), f"a URL that no build argument set: {config['Labels']}"
    assert {"80/tcp", "443/tcp"} <= config["ExposedPorts"].keys(), config["ExposedPorts"]
    with tempfile.TemporaryDirectory() as folder:
        archive = Path(folder) / "image.tar"
        docker("save", "--output", archive, images.MEERKAT)
        subprocess.run(["gzip", "-1", archive], check=True)
        size = archive.with_name("image.tar.gz").stat().st_size / 1e6
    assert size < LARGEST_MB, f"{size:.1f} MB"
    return f"{size:.1f} MB compressed"


@check
def paths(lab):
    """meerkatctl is also at the path of MongooseIM's tool, and the CA certificates for ACME are where TLS libraries look."""
    server = lab.server("meerkat").wait_until_ready()
    assert "is running" in server.run("/usr/lib/meerkat/bin/meerkatctl", "status")
    assert docker("cp", f"{server.id}:/etc/ssl/certs/ca-certificates.crt", "-").count("BEGIN CERTIFICATE") > 100


@check
def bill_of_materials(lab):
    """The image lists what it is made of, as a validator of CycloneDX accepts: each package of Debian, and the server's crates."""
    server = lab.server("meerkat-1")
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "sbom.json"
        docker("cp", f"{server.id}:/usr/share/meerkat/sbom.cdx.json", file)
        text = file.read_text()
    components = {component["name"] for component in json.loads(text)["components"]}
    assert {"libc6", "libssl3", "ca-certificates", "tini", "tokio", "rustls"} <= components, components
    validated = subprocess.run([validator(), "-c", VALIDATE], input=text, text=True, capture_output=True)
    assert validated.returncode == 0, validated.stderr or validated.stdout
    return f"{len(components)} components"


def validator():
    """A Python that has the validator, in the folder that keeps what need not be made again."""
    place = images.installed("cache") / f"cyclonedx-{CYCLONEDX}"
    python, whole = place / "bin/python", place / ".whole"
    if not whole.exists():
        subprocess.run([sys.executable, "-m", "venv", "--clear", place], check=True)
        package = f"cyclonedx-python-lib[json-validation]=={CYCLONEDX}"
        subprocess.run([python, "-m", "pip", "install", "--quiet", package], check=True)
    whole.touch()
    return python
