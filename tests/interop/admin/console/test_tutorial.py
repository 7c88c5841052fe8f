"""Runs every block of "Chat for your product" in one shell, with other ports, and uses its page in Chromium."""
import os
import re
import shutil
import signal
import subprocess
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from types import SimpleNamespace

import pytest
from guide import Guide
from meerkat_tests import http
from meerkat_tests.daemon import is_listening, spawn
from meerkat_tests.programs import MEERKATCTL
from meerkat_tests.waiting import TIMEOUT, eventually
from ports import free_port
from support.browser import Browser
from support.graphql import GraphQL

pytestmark = pytest.mark.long

CHECKOUT = Path(__file__).parents[4]
EXAMPLE = "docs/integrate/tutorial"
GUIDE = Guide(CHECKOUT / f"{EXAMPLE}.md")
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
# Returns "online", or the condition of the SASL failure.
LOG_IN_OVER_XMPP = """XMPP.client({{ service: "ws://127.0.0.1:{}/ws-xmpp", domain: "{}", username: "ann", password: "{}" }})
    .on("error", () => {{}}).start().then(() => "online", (error) => error.condition)"""


def test_backend_is_short():
    assert len((CHECKOUT / EXAMPLE / "backend.py").read_text().splitlines()) < 150


@dataclass
class Tutorial:
    folder: Path
    ports: dict
    log: Path

    def output(self, block):
        return self.log.read_text().partition(f"begin {block.place}\n")[2].partition(f"end {block.place}\n")[0]

    @property
    def page_url(self):
        return f"http://127.0.0.1:{self.ports['8000']}/index.html"

    def ctl(self, command):
        words = [MEERKATCTL, "--socket", self.folder / "data/ctl.sock", *command.split()]
        return subprocess.run(words, timeout=TIMEOUT, check=True, capture_output=True, text=True).stdout

    def token(self, name):
        return http.request(self.ports["8000"], "POST", "/login", {"name": name, "password": f"{name}-demo"}).json["token"]

    def user_api(self, jid, token):
        return GraphQL(SimpleNamespace(ports={"api": self.ports["5561"]}), http.basic(jid, token))


def shell_input(block):
    """Returns the commands of a block, between lines that delimit its output in the log."""
    listeners = "listen.c2s = []\nlisten.s2s = []\nlisten.metrics = []\nlisten.http = [{ port = 5280 }]"
    script = f"cat >meerkat.toml <<'END'\n{block.text}{listeners}\nEND\n" if block.language == "toml" else block.script
    return f"echo begin {block.place}\n{script}echo end {block.place}\n"


@pytest.fixture(scope="module")
def tutorial(tmp_path_factory):
    tmp_path = tmp_path_factory.mktemp("tutorial")
    ports = {default: free_port() for default in ("5280", "5551", "5561", "8000")}

    def with_ports(text):
        return re.sub("|".join(ports), lambda found: str(ports[found[0]]), text)

    shutil.copytree(CHECKOUT / EXAMPLE, tmp_path / EXAMPLE)
    for file in (tmp_path / EXAMPLE).rglob("*.*"):
        file.write_text(with_ports(file.read_text()))
    *steps, stop = GUIDE.blocks
    # The shell suspends itself before the last block, which stops the programs that the tests use.
    script = "".join(map(shell_input, steps)) + "kill -STOP $$\n" + shell_input(stop)
    script, log = with_ports(script).replace("~/", f"{tmp_path}/"), tmp_path / "log"
    environment = {**os.environ, "PATH": f"{Path(MEERKATCTL).parent}:{os.environ['PATH']}", "PYTHONPATH": ""}
    shell = spawn(["bash", "-ec", script], log, cwd=tmp_path, env=environment, start_new_session=True)
    try:
        eventually(lambda: shell.poll() is not None or f"end {steps[-1].place}" in log.read_text(), log.read_text, 600, 0.5)
        assert shell.poll() is None, log.read_text()
        yield Tutorial(tmp_path / "team-chat", ports, log)
        shell.send_signal(signal.SIGCONT)
        assert shell.wait(TIMEOUT) == 0, log.read_text()
        eventually(lambda: not any(is_listening("127.0.0.1", port) for port in ports.values()), "the ports to close")
    finally:
        with suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        subprocess.run([MEERKATCTL, "--socket", tmp_path / "team-chat/data/ctl.sock", "stop"], timeout=TIMEOUT)
        print(log.read_text())


def test_commands_print_what_the_page_shows(tutorial):
    transcripts = [block for block in GUIDE.blocks if block.commands]
    assert transcripts
    for block in transcripts:
        shown = "\n".join(line for line in block.text.splitlines() if not line.startswith("$ "))
        pattern = ".*".join(map(re.escape, shown.split("...")))
        assert re.fullmatch(pattern, tutorial.output(block).strip(), re.DOTALL), f"{block.place}: {tutorial.output(block)}"


def test_the_backend_refuses_an_unsigned_webhook(tutorial):
    assert http.request(tutorial.ports["8000"], "POST", "/hook", {"events": []}).status == 401


def test_two_users_chat_and_one_moderates(tutorial, browser):
    def log_in(tab, name):
        tab.open(tutorial.page_url)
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
        changed = f"{GROUP}: (members changed)"
        # Ann has created the group, so only the greeting is news to her.
        for tab, unread in ((ann, 1), (bob, 2)):
            assert tab.texts("li") == [changed, f"{GROUP}: Welcome to the team", "sam@localhost: (removed)", changed]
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
        assert bob.evaluate("document.querySelector('[name=password]').value") == ""


def test_the_configuration_gets_no_warning(tutorial):
    assert "Warning" not in tutorial.ctl("server reload")


def test_not_even_the_owner_manages_groups(tutorial):
    ann = tutorial.user_api("ann@localhost", tutorial.token("ann"))
    tutorial.ctl("account provisionUser --user eve@localhost")
    refusals = [
        ann.mutate("muc_light.createRoom", "jid", mucDomain="muclight.localhost", id="order-43", name="Mine", subject=""),
        ann.mutate("muc.createInstantRoom", "jid", room="order-43@conference.localhost", nick="Ann"),
        ann.mutate("muc_light.inviteUser", room=GROUP, recipient="eve@localhost"),
        ann.mutate("muc_light.deleteRoom", room=GROUP),
    ]
    for refusal, reason in zip(refusals, ["create rooms", "create rooms", "add members", "destroy rooms"], strict=True):
        assert refusal.code and reason in refusal.errors[0]["message"], refusal.json


def test_a_token_logs_in_to_one_tenant(tutorial, browser):
    with (tutorial.folder / "meerkat.toml").open("a") as file:
        file.write('modules.reach.level = "domain"\n')
    for command in ("server reload", "domain add shop.example", "account provisionUser --user ann@shop.example"):
        tutorial.ctl(command)
    token = tutorial.token("ann")
    browser.open(tutorial.page_url)
    for domain, status, outcome in (("localhost", 200, "online"), ("shop.example", 401, "not-authorized")):
        assert tutorial.user_api(f"ann@{domain}", token).post("{ inbox { listConversations { with } } }").status == status
        assert browser.evaluate(LOG_IN_OVER_XMPP.format(tutorial.ports["5280"], domain, token)) == outcome
    browser.problems()


def test_a_recovery_ends_the_lockout_of_an_account_without_a_password(tutorial):
    def status(token):
        return tutorial.user_api("bob@localhost", token).post("{ inbox { listConversations { with } } }").status

    assert {status(f"guess{number}") for number in range(20)} == {401}
    assert status(tutorial.token("bob")) == 429
    tutorial.ctl("account recover --user bob@localhost --external")
    eventually(lambda: status(tutorial.token("bob")) == 200, "a token from after the recovery", TIMEOUT, 0.3)


def test_the_page_forgets_a_user_whose_access_has_ended(tutorial, browser):
    browser.open(tutorial.page_url)
    browser.fill({"Name": "ann", "Password": "ann-demo"})
    browser.click("Log in")
    browser.sees("Welcome to the team")
    tutorial.ctl("account recover --user ann@localhost --external")
    browser.run("waitFor", "!document.querySelector('#login').hidden && !document.querySelector('li')")
    browser.problems()
