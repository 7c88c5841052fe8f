"""Runs the commands of "Chat for your product", with other ports, and uses its page in Chromium."""
import os
import re
import shutil
import signal
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest
from meerkat_tests.daemon import is_listening, spawn
from meerkat_tests.programs import MEERKATCTL
from meerkat_tests.waiting import TIMEOUT, eventually
from ports import free_port
from support.browser import Browser

CHECKOUT = Path(__file__).parents[4]
EXAMPLE = "docs/integrate/tutorial"


def test_backend_is_short():
    assert len((CHECKOUT / EXAMPLE / "backend.py").read_text().splitlines()) < 150


@pytest.fixture
def page_url(tmp_path):
    ports = {default: free_port() for default in ("5280", "5551", "8000")}

    def with_ports(text):
        return re.sub("|".join(ports), lambda found: str(ports[found[0]]), text)

    shutil.copytree(CHECKOUT / EXAMPLE, tmp_path / EXAMPLE)
    (tmp_path / "priv").symlink_to(CHECKOUT / "priv")
    for file in (tmp_path / EXAMPLE).rglob("*.*"):
        file.write_text(with_ports(file.read_text()))
    listeners = "listen = { c2s = [], s2s = [], metrics = [], http = [{ port = 5280 }], admin = [{ port = 5551 }] }"
    blocks = re.findall(r"^```(sh|toml)\n(.*?)^```", (CHECKOUT / f"{EXAMPLE}.md").read_text(), re.DOTALL | re.MULTILINE)
    script = "".join(text if kind == "sh" else f"cat >meerkat.toml <<'END'\n{text}{listeners}\nEND\n" for kind, text in blocks)
    script, log = with_ports(script).replace("~/", f"{tmp_path}/"), tmp_path / "log"
    environment = {**os.environ, "PATH": f"{Path(MEERKATCTL).parent}:{os.environ['PATH']}", "PYTHONPATH": ""}
    shell = spawn(["bash", "-evc", script], log, cwd=tmp_path, env=environment, start_new_session=True)
    try:
        eventually(lambda: shell.poll() is not None or is_listening("127.0.0.1", ports["8000"]), log.read_text, 600, 0.5)
        assert shell.poll() is None, log.read_text()
        yield f"http://127.0.0.1:{ports['8000']}/index.html"
    finally:
        with suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        subprocess.run([MEERKATCTL, "--socket", tmp_path / "team-chat/data/ctl.sock", "stop"], timeout=TIMEOUT)
        print(log.read_text())


@pytest.mark.long
def test_two_users_chat_and_one_moderates(page_url, browser):
    def log_in(tab, name):
        tab.open(page_url)
        tab.fill({"Name": name, "Password": f"{name}-demo"})
        tab.click("Log in")
        tab.sees("System: Welcome to the team")
        tab.sees(" unread")

    def say(tab, text):
        tab.fill({"Message": text})
        tab.click("Send")

    with Browser() as bob:
        log_in(ann := browser, "ann")
        log_in(bob, "bob")
        ann.click("Mark as read")
        ann.sees("0 unread")
        say(bob, "<b>Buy now</b>")
        ann.sees("bob@localhost: <b>Buy now</b>")
        ann.sees("1 unread")
        print(ann.text())

        ann.evaluate("document.querySelector('li:last-child button').click()")
        for tab in (ann, bob):
            tab.sees("System: bob@localhost is muted for ten minutes")
            assert "Buy now" not in tab.text() and tab.problems() == []
        say(bob, "Buy later")
        bob.sees("muted", within="#error")
        print(bob.text())
        log_in(bob, "bob")
        assert "Buy" not in bob.text()
