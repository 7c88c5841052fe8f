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
GROUP = "team@muclight.localhost"
# The page has no button for this. Returns the statuses of the backend's two routes.
REMOVE_LAST_MESSAGE_AS_BOB = """(async () => {
    const headers = { "Content-Type": "application/json" };
    const post = (url, body) => fetch(url, { method: "POST", headers, body: JSON.stringify(body) });
    const { jid, token, group } = await (await post("/login", { name: "bob", password: "bob-demo" })).json();
    headers.Authorization = `Basic ${btoa(`${jid}:${token}`)}`;
    const api = performance.getEntriesByType("resource").find(({ name }) => name.endsWith("/graphql")).name;
    const query = `{ message { list(with: "${group}") { messages { stanzaId } } } }`;
    const { data } = await (await post(api, { query })).json();
    const id = data.message.list.messages.at(-1).stanzaId;
    return [(await post("/delete", { id })).status, (await post("/remove", { id })).status];
})()"""


def test_backend_is_short():
    assert len((CHECKOUT / EXAMPLE / "backend.py").read_text().splitlines()) < 150


@pytest.fixture
def page_url(tmp_path):
    ports = {default: free_port() for default in ("5280", "5551", "5561", "8000")}

    def with_ports(text):
        return re.sub("|".join(ports), lambda found: str(ports[found[0]]), text)

    shutil.copytree(CHECKOUT / EXAMPLE, tmp_path / EXAMPLE)
    (tmp_path / "priv").symlink_to(CHECKOUT / "priv")
    for file in (tmp_path / EXAMPLE).rglob("*.*"):
        file.write_text(with_ports(file.read_text()))
    listeners = "listen.c2s = []\nlisten.s2s = []\nlisten.metrics = []\nlisten.http = [{ port = 5280 }]"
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
        tab.sees("Welcome to the team")

    def say(tab, text):
        tab.fill({"Message": text})
        tab.click("Send")

    def click_beside(tab, text, button):
        tab.sees(text)
        tab.evaluate(f"""[...document.querySelectorAll("li button")]
            .find((one) => one.innerText === "{button}" && one.parentNode.innerText.includes("{text}")).click()""")

    with Browser() as bob:
        log_in(ann := browser, "ann")
        log_in(bob, "bob")
        # Ann has created the group, so only the greeting is news to her.
        for tab, unread in ((ann, 1), (bob, 2)):
            assert tab.texts("li") == [f"{GROUP}: (members changed)", f"{GROUP}: Welcome to the team"]
            assert tab.text("#conversations") == f"Team: {unread} unread"
        ann.click("Mark as read")
        ann.sees("Team: 0 unread")
        say(bob, "<b>Buy now</b>")
        ann.sees("bob@localhost: <b>Buy now</b>")
        ann.sees("Team: 1 unread")

        click_beside(ann, "Buy now", "Like")
        bob.sees("<b>Buy now</b> 👍 1")
        ann.fill({"Message": "No, thanks"})
        click_beside(ann, "Buy now", "Reply")
        bob.sees("ann@localhost: No, thanks (reply)")
        bob.evaluate("document.querySelector('li a').click()")
        bob.sees("Buy now", within="li:target")
        print(bob.text())

        assert bob.evaluate(REMOVE_LAST_MESSAGE_AS_BOB) == [404, 403]
        bob.problems()
        click_beside(ann, "No, thanks", "Delete")
        bob.sees("ann@localhost: (removed)")

        click_beside(ann, "Buy now", "Remove")
        for tab in (ann, bob):
            tab.sees("bob@localhost is muted for ten minutes")
            assert "Buy now" not in tab.text() and "No, thanks" not in tab.text()
            assert tab.problems() == [] and tab.text("#error") == ""
        say(bob, "Buy later")
        bob.sees("Not sent: forbidden", within="#error")
        print(bob.text())
        log_in(bob, "bob")
        assert "Buy" not in bob.text()
