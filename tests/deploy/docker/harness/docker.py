"""Docker's command line, and a container as an operator sees it."""
import json
import os
import re
import subprocess
import time

# Debian's client has BuildKit inside; others ask for a plugin.
CLIENT = "/usr/bin/docker" if os.path.exists("/usr/bin/docker") else "docker"
PATIENCE = 90


class Failed(Exception):
    pass


def docker(*arguments, seconds=120, **environment):
    """What it prints; what it complains of is raised."""
    done = _run(arguments, seconds, environment)
    if done.returncode:
        raise Failed(f"docker {' '.join(map(str, arguments))}: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout.strip()


def _run(arguments, seconds=120, environment=None):
    return subprocess.run([CLIENT, *map(str, arguments)], env={**os.environ, **(environment or {})},
                          capture_output=True, text=True, timeout=seconds, stdin=subprocess.DEVNULL)


class Container:
    def __init__(self, identity, host):
        self.id, self.host = identity, host

    def inspect(self):
        return json.loads(docker("inspect", self.id))[0]

    @property
    def address(self):
        """It has another one after each start."""
        return next(iter(self.inspect()["NetworkSettings"]["Networks"].values()))["IPAddress"]

    @property
    def gateway(self):
        """The address of its network's bridge."""
        return next(iter(self.inspect()["NetworkSettings"]["Networks"].values()))["Gateway"]

    def log(self):
        done = _run(["logs", self.id])
        return (done.stdout + done.stderr).replace("\r\n", "\n")

    def wait_for_log(self, pattern):
        """Blocks until a line of its log has it. A container that has ended says nothing more."""
        until = time.monotonic() + PATIENCE
        while True:
            is_running = self.inspect()["State"]["Running"]
            if re.search(pattern, self.log(), re.MULTILINE):
                return
            if not is_running or time.monotonic() > until:
                raise AssertionError(f"{self.host} does not say {pattern!r}" + ("" if is_running else ", and has ended"))
            time.sleep(0.2)

    def run(self, *command, code=0):
        """A command in the container, as by `docker exec`, with what it prints."""
        done = _run(["exec", self.id, *command])
        printed = done.stdout + done.stderr
        assert done.returncode == code, f"{self.host}: {' '.join(command)} ended with {done.returncode}: {printed.strip()}"
        return printed

    def ctl(self, *command, code=0):
        return self.run("meerkatctl", *command, code=code)

    def wait_until_ready(self):
        """Blocks until it is."""
        self.ctl("started", "--timeout", str(PATIENCE))
        return self

    def wait_until_healthy(self):
        """Blocks until Docker says so."""
        until = time.monotonic() + PATIENCE
        while (status := self.inspect()["State"]["Health"]["Status"]) != "healthy":
            assert time.monotonic() < until, f"{self.host} is {status}"
            time.sleep(0.2)
        return self

    def wait_until_ended(self):
        """Blocks until it does by itself, and gives its exit code."""
        return int(docker("wait", self.id, seconds=PATIENCE))

    def stop(self, grace_seconds=10):
        """Gives its exit code: 137 where it had to be killed after the grace period."""
        docker("stop", "-t", str(grace_seconds), self.id)
        return self.inspect()["State"]["ExitCode"]

    def kill(self):
        docker("kill", self.id)

    def start(self):
        docker("start", self.id)

    def remove(self):
        docker("rm", "--force", self.id)
