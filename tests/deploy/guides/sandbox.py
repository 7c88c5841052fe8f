"""A disposable view of this machine for guide tests: its own mounts, network and processes, and a soft limit of 1,024 files."""
import os
import resource
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
TIMEOUT_SECONDS = 120
ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8"}
OVERLAID = ["/etc", "/usr/bin", "/usr/local/bin", "/var/lib", "/var/backups", "/var/log"]
WORK_VARIABLE = "GUIDE_SANDBOX"

sys.path.insert(0, str(ROOT / "tests/support/python"))
from guide import Guide  # noqa: E402
from meerkat_tests.programs import MEERKAT  # noqa: E402
from meerkat_tests.waiting import eventually  # noqa: E402


def read_guide(page):
    return Guide(ROOT / page)


def enter(prepare=None):
    """Runs the calling script again in the sandbox, and returns a working directory there.

    `prepare(directory)` runs first, while the network is still reachable. Every process ends with the script.
    """
    if WORK_VARIABLE not in os.environ:
        with tempfile.TemporaryDirectory(prefix="meerkat-guide-") as work:
            os.chmod(work, 0o755)
            if prepare:
                prepare(Path(work))
            unshare = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
            # The shell stays process 1, and reaps daemons.
            command = [*unshare, "sh", "-c", '"$@"; exit', "sh", sys.executable, *sys.argv]
            sys.exit(subprocess.call(command, env={**os.environ, WORK_VARIABLE: work}))
    work = Path(os.environ[WORK_VARIABLE])
    os.umask(0o022)
    os.chdir(work)
    resource.setrlimit(resource.RLIMIT_NOFILE, (1024, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    shell("ip link set lo up; mkdir layers; mount -t tmpfs tmpfs layers; mount -t tmpfs -o mode=755 tmpfs /run")
    for number, directory in enumerate(OVERLAID):
        layer = work / "layers" / str(number)
        options = f"lowerdir={directory},upperdir={layer}/upper,workdir={layer}/work"
        shell(f"mkdir -p {layer}/upper {layer}/work; mount -t overlay -o {options} overlay {directory}")
    for installed in ["/etc/meerkat", "/var/lib/meerkat", "/var/backups/meerkat"]:
        shutil.rmtree(installed, ignore_errors=True)
    return work


def install_binaries(directory):
    """Bind mounts make them executable for users who cannot enter the build directory."""
    for name in ["meerkat", "meerkatctl"]:
        target = Path(directory) / name
        target.parent.mkdir(parents=True, exist_ok=True)
        target.touch()
        subprocess.run(["mount", "--bind", "-o", "ro", MEERKAT.with_name(name), target], check=True)


def install_script(name, text):
    path = Path("/usr/local/bin") / name
    path.write_text(f"#!/bin/sh\n{text}")
    path.chmod(0o755)


def shell(script, stdin="", **options):
    """Runs a script that must succeed, and returns its standard output."""
    options.setdefault("env", ENVIRONMENT)
    done = subprocess.run(["bash", "-ec", script], input=stdin, capture_output=True, text=True, timeout=TIMEOUT_SECONDS,
                          **options)
    assert done.returncode == 0, f"exit code {done.returncode}:\n{script}\n{done.stdout}{done.stderr}"
    return done.stdout


def wait_for(text, file):
    """Waits until a file that another process writes contains the text."""
    eventually(lambda: text in file.read_text(), lambda: f"{text!r} in {file.name}:\n{file.read_text()}", TIMEOUT_SECONDS)
