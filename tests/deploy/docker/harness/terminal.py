"""An operator's terminal: one shell, as an unprivileged user who may use the Docker socket, with a soft limit of 1,024 files."""
import os
import pty
import re
import select
import signal
import subprocess
import termios
import time

# Not 1000, so that a guide cannot depend on sharing the user ID of the image.
USER = 2345
DONE = "the block has ended"
# One shell runs all blocks, so that they share variables, functions and the working directory. It exits at the first error.
SHELL = f"""
set -euo pipefail
ulimit -Sn 1024
while IFS= read -r -d '' -u "$1" block; do
  eval "$block"
  echo "{DONE}"
done
"""
ESCAPES = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]|\r")


class Terminal:
    def __init__(self, directory, environment, docker_group):
        self._keyboard, device = pty.openpty()
        termios.tcsetwinsize(device, (50, 200))
        os.fchown(device, USER, USER)
        blocks, self._blocks = os.pipe()
        self._shell = subprocess.Popen(
            ["bash", "-c", SHELL, "bash", str(blocks)], stdin=device, stdout=device, stderr=device, pass_fds=[blocks],
            cwd=directory, env=environment, user=USER, group=USER, extra_groups=[docker_group], start_new_session=True)
        os.close(device)
        os.close(blocks)
        self._script, self._output, self._position = "", b"", 0

    def __enter__(self):
        return self

    def __exit__(self, *_error):
        os.close(self._blocks)
        if self._shell.poll() is None:
            os.killpg(self._shell.pid, signal.SIGTERM)
        self._shell.wait()
        os.close(self._keyboard)

    def run(self, script):
        """Runs a script that needs no input, and returns its output."""
        self.start(script)
        return self.finish()

    def start(self, script):
        self._script, self._output, self._position = script, b"", 0
        os.write(self._blocks, script.encode() + b"\0")

    def expect(self, pattern, seconds=600):
        """Waits for output that matches, after the previous match. Returns all output of the script so far."""
        deadline = time.monotonic() + seconds
        while not (match := re.compile(pattern).search(self._text(), self._position)):
            if f"{DONE}\n" in self._text():
                raise AssertionError(self._describe(f"ended without printing {pattern!r}"))
            if not select.select([self._keyboard], [], [], max(0, deadline - time.monotonic()))[0]:
                raise TimeoutError(self._describe(f"did not print {pattern!r} within {seconds} s"))
            try:
                self._output += os.read(self._keyboard, 65536)
            except OSError:
                raise AssertionError(self._describe(f"failed with exit code {self._shell.wait()}")) from None
        self._position = match.end()
        return self._text()

    def answer(self, prompt, text):
        self.expect(prompt)
        os.write(self._keyboard, f"{text}\n".encode())

    def finish(self):
        return self.expect(f"{DONE}\n").removesuffix(f"{DONE}\n")

    def _text(self):
        return ESCAPES.sub("", self._output.decode(errors="replace"))

    def _describe(self, problem):
        return f"the script {problem}:\n{self._script}\n--- output ---\n{self._text()[-6000:]}"
