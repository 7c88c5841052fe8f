"""Locally built stand-ins for the third-party images of the Compose stack."""
import shutil
import subprocess
import tempfile
from pathlib import Path

from . import images
from .docker import docker

# The directory in tests/deploy/docker/images for each image. The names are not read from the stack: before you change one here,
# check in its maker's repository that the tag is published, and that the stand-in still has its command, variables, user and
# tools.
DIRECTORIES = {
    "postgres:15": "postgres",
    "redis:8": "redis",
    "apache/kafka:4.4.0": "kafka",
    "pgsty/silo:RELEASE.2027-01-01T00-00-00Z": "silo",
    "prom/prometheus:v3.17.1": "prometheus",
    "prom/alertmanager:v0.35.1": "alertmanager",
    "prom/node-exporter:v1.13.1": "node-exporter",
    "grafana/grafana:13.3.2": "grafana",
}
# Repositories that are deleted or no longer get updates. A stand-in would hide that.
WITHDRAWN = ("minio/", "quay.io/minio/", "pgsty/minio", "bitnami/", "bitnamilegacy/")
# What a build context needs from `tests/install`: its name in the context, and the item to install.
INSTALLED = {"kafka": ("libraries", "kafka"), "silo": ("silo", "minio")}


def build_all():
    for image, directory in DIRECTORIES.items():
        with tempfile.TemporaryDirectory(prefix="meerkat-stand-in-") as context:
            shutil.copytree(images.REPOSITORY / "tests/deploy/docker/images" / directory, context, dirs_exist_ok=True)
            if directory in INSTALLED:
                name, item = INSTALLED[directory]
                subprocess.run(["cp", "-r", images.installed(item), Path(context) / name], check=True)
            docker("build", "--quiet", "--tag", image, context, seconds=900, DOCKER_BUILDKIT="1")
