"""Runs the commands of "Chat for your product", with other ports, and uses its page in Chromium."""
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
from meerkat_tests import http
from meerkat_tests.daemon import is_listening, spawn
from meerkat_tests.programs import MEERKATCTL
from meerkat_tests.waiting import TIMEOUT, eventually
from ports import free_port
from support.browser import Browser
from support.graphql import GraphQL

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
# Returns "online", or the condition of the SASL failure.
LOG_IN_OVER_XMPP = """XMPP.client({{ service: "ws://127.0.0.1:{}/ws-xmpp", domain: "{}", username: "ann", password: "{}" }})
    .on("error", () => {{}}).start().then(() => "online", (error) => error.condition)"""


def test_backend_is_short():
    assert len((CHECKOUT / EXAMPLE / "backend.py").read_text().splitlines()) < 150


@dataclass
class Tutorial:
    folder: Path
    ports: dict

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


@pytest.fixture(scope="module")
def tutorial(tmp_path_factory):
    tmp_path = tmp_path_factory.mktemp("tutorial")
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
        yield Tutorial(tmp_path / "team-chat", ports)
    finally:
        with suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)
        subprocess.run([MEERKATCTL, "--socket", tmp_path / "team-chat/data/ctl.sock", "stop"], timeout=TIMEOUT)
        print(log.read_text())


@pytest.mark.long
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


@pytest.mark.long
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


@pytest.mark.long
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


@pytest.mark.long
def test_a_recovery_ends_the_lockout_of_an_account_without_a_password(tutorial):
    def status(token):
        return tutorial.user_api("bob@localhost", token).post("{ inbox { listConversations { with } } }").status

    assert {status(f"guess{number}") for number in range(20)} == {401}
    assert status(tutorial.token("bob")) == 429
    tutorial.ctl("account recover --user bob@localhost --external")
    eventually(lambda: status(tutorial.token("bob")) == 200, "a token from after the recovery", TIMEOUT, 0.3)
