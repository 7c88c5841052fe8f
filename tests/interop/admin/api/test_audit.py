"""The audit log."""
from meerkat_tests.server import ADMIN, DOMAIN, OTHER_DOMAIN

COMMANDS = "http://jabber.org/protocol/commands"


def records_about(server, jid):
    records = reversed(server.call("audit/list", limit=1000))
    return [(record["command"], record["interface"], record["outcome"]) for record in records if jid in record["targets"]]


def test_changes_private_reads_and_refusals_are_recorded(server):
    juliet = server.account("juliet")
    server.call("account/checkUser", user=juliet.jid)
    server.call("stanza/sendMessage", **{"from": juliet.jid, "to": juliet.jid, "body": "only logged"})
    server.call("account/checkPassword", user=juliet.jid.upper(), password=juliet.password)
    server.post("account/checkUser", {"user": juliet.jid}, server.create_token("manage", OTHER_DOMAIN))
    server.ctl("account", "removeUser", "--user", juliet.jid)
    server.post("account/removeUser", {"user": juliet.jid})
    assert records_about(server, juliet.jid) == [
        ("account/registerUser", "http", "ok"),
        ("account/checkPassword", "http", "ok"),
        ("account/checkUser", "http", "forbidden"),
        ("account/removeUser", "socket", "ok"),
        ("account/removeUser", "http", "notFound"),
    ]
    everything = server.ctl("audit", "list", "--limit", "100000")
    assert [secret for secret in server.secrets if secret in everything] == []
    assert "only logged" not in server.log_text()
    assert any("stanza/sendMessage" in line and juliet.jid in line for line in server.log_text().splitlines())


def test_ad_hoc_commands_are_recorded_and_records_survive_a_restart(start_server, log_in):
    server = start_server()
    juliet = server.account("juliet")
    admin = log_in(server.account("admin", is_exact=True))
    started = admin.ask("set", f"<command xmlns='{COMMANDS}' node='account#removeUser' action='execute'/>", DOMAIN)
    session = started.xml.find(f"{{{COMMANDS}}}command").get("sessionid")
    form = f"<x xmlns='jabber:x:data' type='submit'><field var='user'><value>{juliet.jid}</value></field></x>"
    command = f"<command xmlns='{COMMANDS}' node='account#removeUser' sessionid='{session}'>{form}</command>"
    assert admin.ask("set", command, DOMAIN).type == "result"
    server.ctl("stop")
    server.process.wait()
    server.start()
    stop, removal = server.call("audit/list", limit=2)
    assert (stop["command"], stop["caller"]) == ("server/stop", "meerkatctl")
    assert (removal["caller"], removal["interface"], removal["targets"]) == (ADMIN, "ad-hoc", [juliet.jid])
    page = server.post("audit/list", {"limit": 1}).json
    assert server.call("audit/list", limit=1, after=page["next"]) == [removal]


def test_iq_requests_and_subscription_changes_are_recorded(server):
    juliet, romeo = server.account("juliet").jid, server.account("romeo").jid
    for stanza in (f"<iq type='get' id='1' to='{juliet}'><query xmlns='jabber:iq:private'><a xmlns='urn:example'/></query></iq>",
                   f"<presence type='subscribed' to='{romeo}'/>",
                   f"<message to='{romeo}'><body>only logged</body></message>"):
        server.call("stanza/sendStanza", stanza=stanza, **{"from": juliet})
    records = reversed(server.call("audit/list", limit=1000))
    sent = [record["targets"] for record in records if record["command"] == "stanza/sendStanza" and juliet in record["targets"]]
    assert sent == [[juliet, juliet, "get jabber:iq:private"], [juliet, romeo, "subscribed"]]
