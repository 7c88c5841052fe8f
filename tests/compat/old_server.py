"""A release's server, with its own `meerkatctl`."""
import json
import subprocess
import tempfile
from pathlib import Path

from meerkat_tests.daemon import spawn
from meerkat_tests.releases import RELEASES

# No stored item may expire before a test reads it.
COMMON = """\
[general]
drain_seconds = 5
[[listen.c2s]]
ip = "127.0.0.1"
port = 0
tls = "none"
[[listen.http]]
ip = "127.0.0.1"
port = 0
[[listen.metrics]]
ip = "127.0.0.1"
port = 0
[auth]
plain_without_tls = true
scram_iterations = 4096
[modules.mam]
full_text = true
[modules.mam.cold]
store = "disk"
[modules.upload]
base_url = "https://files.example.com"
expire_after_days = "none"
# The broker is unreachable, so events stay in the outbox.
[storage.kafka]
brokers = ["127.0.0.1:1"]
[outbox]
max_days = 3650
"""
# The input of `account importUsers`, as in recorded.rs.
INPUT = "nurse,localhost,secret\n"


def has(release, other):
    """Returns whether `release` has the features of `other`."""
    names = list(RELEASES)
    return names.index(release) >= names.index(other)


class OldServer:
    """Has one data directory during a `with` statement, in which it can be started several times."""

    def __init__(self, programs, release, settings, variables):
        self.programs, self.release, self.process = programs, release, None
        self._folder = tempfile.TemporaryDirectory()
        self.folder = Path(self._folder.name)
        self.data, self.config = self.folder / "data", self.folder / "meerkat.toml"
        # The options of the commands that read the files, and not the control socket.
        self.place = ["--config", str(self.config), "--data", str(self.data)]
        self.config.write_text(COMMON + settings)
        self.variables = {"PATH": "/usr/bin:/bin", **variables}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()
        self._folder.cleanup()

    def has(self, release):
        return has(self.release, release)

    def start(self, **variables):
        self.process = spawn([self.programs / "meerkat", *self.place], self.folder / "log", env=self.variables | variables)
        self.call("started")

    def stop(self):
        self.call("stop")
        self.process.wait(60)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def call(self, *words):
        """Returns the result of a command that must succeed."""
        answer = json.loads(self._run(words))
        if "data" not in answer:
            raise RuntimeError(f"{' '.join(words)}: {answer}\n{(self.folder / 'log').read_text()}")
        (category,) = answer["data"].values()
        (result,) = category.values()
        return result

    def transcript(self, commands):
        """Returns a line for each command, followed by a line with its output."""
        return "".join(f"{json.dumps(words)}\n{self._run(words)}" for words in commands)

    def address(self, listener, index=0):
        """Returns the host and port of a listener of `clients`, `components`, `http` or `metrics`."""
        found = self.call("status")[listener][index]
        host, _, port = (found if isinstance(found, str) else found["address"]).rpartition(":")
        return host, int(port)

    def url(self, listener):
        host, port = self.address(listener)
        return f"http://{host}:{port}"

    def _run(self, words):
        place = self.place if words[0] in ("db", "import") else []
        command = [self.programs / "meerkatctl", "--socket", self.data / "ctl.sock", *words, "--json", *place]
        done = subprocess.run(command, input=INPUT, capture_output=True, text=True, env=self.variables)
        if done.returncode > 1 or not done.stdout:
            raise RuntimeError(f"{' '.join(words)}: {done.stderr}\n{(self.folder / 'log').read_text()}")
        return done.stdout.replace(str(self.folder), "/srv")
