"""The progress bars on a terminal."""
import os
import re
import select
import subprocess
import termios
from contextlib import contextmanager, suppress

import pytest
from moving.generated import archive, archived, user, write_export
from moving.target import IMPORT_TIMEOUT

pytestmark = pytest.mark.long

COLUMNS = 80
ERASE = "\r\x1b[2K"


@contextmanager
def import_on_terminal(target, folder):
    """Yields the terminal of a final pass, which must succeed."""
    source = write_export(folder / "old.xml", user("romeo", archive(*map(archived, range(300)))))
    screen, device = os.openpty()
    termios.tcsetwinsize(device, (24, COLUMNS))
    command = target.import_command("xep-0227", source, "--finish")
    with (subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=device, env=os.environ | {"TERM": "xterm"}) as process,
          open(screen, "rb", 0) as terminal):
        os.close(device)
        try:
            yield terminal
            assert process.wait(IMPORT_TIMEOUT) == 0
        finally:
            process.kill()


def read(terminal):
    # select() cannot take the high descriptor numbers of a long test run.
    poller = select.poll()
    poller.register(terminal, select.POLLIN)
    assert poller.poll(IMPORT_TIMEOUT * 1000)
    # Linux reports the end of a terminal's output as an error.
    with suppress(OSError):
        return terminal.read(4096).decode()
    return ""


def test_steps_share_one_line_that_is_erased(new_target, tmp_path):
    with import_on_terminal(new_target(), tmp_path) as terminal:
        output = "".join(iter(lambda: read(terminal), ""))
    output, database = output.split("Target: ")
    assert database.endswith("meerkat.db\r\n")
    lines = [line for line in output.split(ERASE) if line]
    assert (lines[0].rstrip(), lines[-1].rstrip()) == ("opening the sources ...", "verifying the database ...")
    bars = re.findall(r"\] +0 %  ([a-z ]+)", output)
    assert list(dict.fromkeys(bars))[:3] == ["accounts and rooms", "archived messages", "sorted message batches"]
    assert all(line.isprintable() and len(line) <= COLUMNS for line in lines), lines
    assert output.endswith(ERASE)


def test_pass_survives_the_loss_of_its_terminal(new_target, tmp_path):
    with import_on_terminal(new_target(), tmp_path) as terminal:
        read(terminal)
        terminal.close()
