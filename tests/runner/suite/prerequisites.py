"""Prerequisites that the runner cannot install. Each function returns the reason to skip a job, or None."""
import functools
import os
import shutil
import subprocess


def root() -> str | None:
    return "no root" if os.geteuid() else None


@functools.cache
def namespaces() -> str | None:
    """Needs the package iproute2. In a container, root may lack the capabilities."""
    probe = ["unshare", "--net", "--mount", "ip", "link", "add", "meerkats", "type", "bridge"]
    return root() or ("no network namespaces" if subprocess.run(probe, capture_output=True).returncode else None)


def docker_daemon() -> str | None:
    return None if os.environ.get("DOCKER_HOST") else namespaces()


def micromamba() -> str | None:
    return None if shutil.which("micromamba") else "no micromamba"
