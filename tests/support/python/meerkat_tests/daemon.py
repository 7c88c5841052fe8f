"""Starts and stops the processes of servers."""
import socket
import subprocess

from .waiting import TIMEOUT, eventually


class Daemon:
    """A server that runs during a `with` statement, or from `start` to `stop`. It can be started again."""

    program = "the server"
    start_timeout = TIMEOUT

    def __init__(self, folder):
        folder.mkdir(parents=True, exist_ok=True)
        self.folder, self.log, self.process = folder, folder / "log", None

    def launch(self):
        """Returns a new process that writes to `log`."""
        raise NotImplementedError

    def is_ready(self):
        """An `OSError` counts as not ready."""
        raise NotImplementedError

    def start(self):
        self.process = self.launch()
        try:
            eventually(self._has_started, f"{self.program} to start", self.start_timeout, ignore=OSError)
        except BaseException:
            self.kill()
            raise
        return self

    def stop(self):
        """Sends SIGTERM, and fails if the process has to be killed."""
        if self.process:
            self.process.terminate()
            try:
                self.process.wait(TIMEOUT)
            finally:
                self.kill()

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait(TIMEOUT)

    def log_text(self):
        return self.log.read_text(errors="replace")

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.stop()

    def _has_started(self):
        assert self.process.poll() is None, f"{self.program} exited:\n{self.log_text()}"
        return self.is_ready()


def spawn(command, log, **options):
    """Starts a process that appends its output to the file `log`. The options are those of `subprocess.Popen`."""
    with open(log, "ab") as output:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, **options)


def is_listening(address, port):
    try:
        socket.create_connection((address, port), TIMEOUT).close()
    except OSError:
        return False
    return True
