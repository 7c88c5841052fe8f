"""Recovering a compromised account, with the commands of docs/operate/hardening.md as written."""
import re
import shlex
from dataclasses import replace
from pathlib import Path

from guide import Guide
from meerkat_tests import http
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import eventually
from support.streams import MessageStream

HARDENING = Path(__file__).resolve().parents[4] / "docs/operate/hardening.md"
UPLOAD = "urn:xmpp:http:upload:0"


def request_slot(session):
    """Returns the path to upload one byte to."""
    slot = session.ask("get", f"<request xmlns='{UPLOAD}' filename='a' size='1'/>", f"upload.{DOMAIN}")
    return re.sub("^https?://[^/]+", "", slot.xml.find(f".//{{{UPLOAD}}}put").get("url"))


def test_the_manuals_procedure_locks_the_intruder_out(start_server, log_in):
    server = start_server()
    juliet = server.account("juliet", is_exact=True)
    romeo, service = log_in(server.account("romeo")), log_in(server.account("service"), "push")
    thief = log_in(juliet, "thief")
    enable = f"<enable xmlns='urn:xmpp:push:0' jid='{service.account.jid}/push' node='thief'/>"
    assert thief.ask("set", enable).type == "result"
    slot = request_slot(thief)

    [block] = Guide(HARDENING).take("Recover a compromised account")
    [command] = block.commands
    done = server.run_ctl(*shlex.split(command)[1:], input="a new password\n")
    assert done.stdout == block.text.partition("Retype password:\n")[2], done.stderr

    eventually(lambda: not thief.is_connected, "the intruder's session to end")
    assert not server.call("account/checkPassword", user=juliet.jid, password=juliet.password)["correct"]
    assert server.call("device/list", user=juliet.jid) == []
    assert 400 <= http.request(server.http_port, "PUT", slot, b"x").status < 500
    romeo.say(juliet.jid, "after the recovery")
    owner = log_in(replace(juliet, password="a new password"))
    owner.hears("after the recovery")
    assert http.request(server.http_port, "PUT", request_slot(owner), b"x").status == 201
    assert thief.bodies() == []

    # A second recovery keeps the uploaded file.
    again = server.call("account/recover", user=juliet.jid, password="another password")
    assert again["ended"]["uploadSlots"] == 0
    assert [file["stored"] for file in server.call("upload/list", user=juliet.jid)] == [True]


def test_the_report_names_turn_credentials_and_an_administrators_commands(start_server):
    relay = {"kind": "turn", "host": "turn.example.com", "secret": "the secret of the relay"}
    server = start_server({"modules": {"external_services": {"services": [relay]}}})
    admin = server.account("admin", is_exact=True)
    arguments = {"user": admin.jid, "password": "a new password"}
    assert server.post("account/recover", arguments, server.create_token("manage")).status == 403
    report = server.call("account/recover", **arguments)
    assert any("audit list" in line for line in report["review"])
    assert any("TURN credentials, for up to 168 hours" in line for line in report["notEnded"])


def test_a_backends_subscription_outlives_a_password_but_not_a_recovery(server, log_in):
    juliet, romeo = server.account("juliet"), log_in(server.account("romeo"))
    with MessageStream(server, juliet.jid) as stream:
        server.call("account/changeUserPassword", user=juliet.jid, newPassword="a new password")
        romeo.say(juliet.jid, "still watched")
        assert stream.body() == "still watched"
        assert server.call("account/recover", user=juliet.jid, password="another password")["ended"]["sessions"] == 1
