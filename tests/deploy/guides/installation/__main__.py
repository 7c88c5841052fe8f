"""Builds the package and the root file system, which needs the real network, and then runs the scenarios without it."""
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from guide import Guide
from meerkat_tests.programs import MEERKAT

from .paths import BUILD, CHECKOUT, PAGE

# certbot is installed beforehand, because the test's network has no Debian mirror. debootstrap misses its cffi dependency.
PACKAGES = ["sudo", "certbot", "python3-cffi-backend"]
MAKE_ROOT = CHECKOUT / "tests/deploy/packaging/make-root"


def make_release(work):
    """Runs the guide's command on the programs under test. Debug symbols and compression would only cost time."""
    binaries = work / "binaries"
    binaries.mkdir()
    for name in ("meerkat", "meerkatctl"):
        subprocess.check_call(["strip", "-o", binaries / name, MEERKAT.with_name(name)])
    command = Guide(PAGE).take(BUILD)[-1].script.strip()
    environment = os.environ | {"DPKG_DEB_COMPRESSOR_TYPE": "none", "SOURCE_DATE_EPOCH": "1767225600"}
    subprocess.check_call(f"{command} --binaries {binaries} --into {work}/release", shell=True, cwd=CHECKOUT, env=environment)
    return work / "release"


def main():
    if sys.argv[1:] == ["--prepare"]:
        return subprocess.call([MAKE_ROOT, "--prepare", *PACKAGES])
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="meerkat-install-guide-") as name:
        work = Path(name)
        release = Path(os.environ.get("MEERKAT_RELEASE") or make_release(work))
        subprocess.check_call([MAKE_ROOT, work / "root", *PACKAGES])
        command = [sys.executable, "-B", "-m", "installation.scenarios", work / "root", release.resolve(), *sys.argv[1:]]
        # Clients trust the CAs that the test puts here later. A directory is searched at each handshake; a file is read once.
        (work / "trusted").mkdir()
        environment = os.environ | {"SSL_CERT_DIR": str(work / "trusted"), "SSL_CERT_FILE": os.devnull}
        with subprocess.Popen(["unshare", "--net", "--mount", *command], env=environment) as scenarios:
            try:
                return scenarios.wait()
            finally:
                scenarios.terminate()
                scenarios.wait()


sys.exit(main())
