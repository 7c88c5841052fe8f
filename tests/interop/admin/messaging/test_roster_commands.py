"""The roster commands in meerkatctl, and their limits."""
import json

import pytest
from meerkat_tests.server import DOMAIN
from support.rooms import refusal

pytestmark = pytest.mark.long


def test_mongooseimctl_syntax_and_exit_codes(server):
    juliet, romeo = server.account("juliet").jid, server.account("romeo").jid
    contacts = json.dumps([{"jid": "friar@remote.example", "name": "Friar", "groups": ["Verona"]}, {"jid": juliet}])
    done = server.run_ctl("roster", "addContacts", "--user", juliet, "--contacts", contacts)
    assert (done.returncode, done.stdout.splitlines()[-1]) == (1, "1 of 2 succeeded")
    assert done.stderr == f"{juliet}, {juliet}: an account cannot be its own contact\n"
    assert server.ctl("roster", "getContact", "--user", juliet, "--contact", "friar@remote.example") \
        == 'friar@remote.example  subscription none, name "Friar", groups "Verona"'
    server.ctl("roster", "setMutualSubscription", "--userA", juliet, "--userB", romeo, "--action", "CONNECT")
    assert server.call("roster/getContact", user=romeo, contact=juliet)["subscription"] == "BOTH"


def test_oversized_list_changes_nothing(server):
    juliet = server.account("juliet").jid
    contacts = [{"jid": f"{number}@{DOMAIN}"} for number in range(1001)]
    assert refusal(server, "roster/addContacts", user=juliet, contacts=contacts) \
        == (400, "limit", "contacts may have at most 1000 entries, but has 1001")
    assert "unknown field `nick`" in refusal(server, "roster/addContacts", user=juliet, contacts=[{"jid": "a", "nick": "b"}])[2]
    assert server.call("roster/listContacts", user=juliet) == []


def test_full_roster_and_block_list_are_reported(start_server, log_in):
    server = start_server({"limits": {"roster_items": 1}})
    juliet, romeo, nurse, paris = (server.account(name) for name in ("juliet", "romeo", "nurse", "paris"))
    outcomes = server.call("roster/subscribeToAll", user={"jid": juliet.jid}, contacts=[{"jid": romeo.jid}, {"jid": nurse.jid}])
    assert [outcome["code"] for outcome in outcomes] == [None, "limit"]
    assert refusal(server, "roster/subscription", user=juliet.jid, contact=paris.jid, action="invite")[1] == "limit"
    log_in(paris).ask("set", f"<block xmlns='urn:xmpp:blocking'><item jid='{nurse.jid}'/></block>")
    assert refusal(server, "roster/setMutualSubscription", userA=nurse.jid, userB=paris.jid, action="connect")[1] == "notAllowed"
