"""No API reports success for a stanza that the server did not accept."""
import re

import pytest
from meerkat_tests import http
from meerkat_tests.messages import change, create_room
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import eventually
from support.graphql import GraphQL, as_user
from support.rooms import await_text, full_jid, refusal

pytestmark = pytest.mark.long


def post(server, listener, path, body):
    response = http.request(server.ports[listener], "POST", f"/api/{path}", body, http.bearer(server.token))
    return response.status, response.body.decode()


def send_message(server, sender, to, body, type="chat"):
    return post(server, "ejabberd", "send_message", {"type": type, "from": sender, "to": to, "subject": "", "body": body})


def test_a_full_offline_queue_fails_in_every_api(start_server, log_in):
    server = start_server({"limits": {"offline_messages": 1}})
    juliet, blocked, bot = server.account(), server.account(), server.account()
    session = log_in(bot, is_available=False)
    change(session, None, f"<block xmlns='urn:xmpp:blocking'><item jid='{blocked.jid}'/></block>")
    message, cause = {"from": juliet.jid, "to": bot.jid, "body": "Hi"}, "limits.offline_messages"
    server.call("stanza/sendMessage", **message)

    for bounce in (False, True):
        status, code, text = refusal(server, "stanza/sendMessage", bounce=bounce, **message)
        assert (status, code) == (400, "limit") and cause in text
    eventually(lambda: re.search(r"outcome\W+limit", server.log_text()), "the rejection in the log")
    stanza = f"<message from='{juliet.jid}' to='{bot.jid}'><body>Hi</body></message>"
    for api in (GraphQL(server), as_user(juliet)):
        for result in (api.mutate("stanza.sendMessage", "id", **message), api.mutate("stanza.sendStanza", "id", stanza=stanza)):
            assert result.code == "limit" and cause in result.errors[0]["message"]
    for status, text in (
        post(server, "mongooseim-rest", "messages", {"caller": juliet.jid, "to": bot.jid, "body": "Hi"}),
        post(server, "mongooseim-rest", "stanzas", {"stanza": stanza}),
        post(server, "ejabberd", "send_stanza", {"from": juliet.jid, "to": bot.jid, "stanza": stanza}),
        send_message(server, juliet.jid, bot.jid, "Hi"),
    ):
        assert status == 400 and cause in text

    # These have the same stanza error, but callers rely on their success.
    assert send_message(server, blocked.jid, bot.jid, "Hi") == (200, "0")
    assert send_message(server, juliet.jid, f"nobody@{DOMAIN}", "Hi") == (200, "0")
    assert send_message(server, juliet.jid, f"{bot.jid}/gone", "Hi", "normal") == (200, "0")


def test_a_message_that_is_too_large_for_a_room_fails(server, log_in):
    juliet = log_in(server.account())
    room = create_room(juliet, "Rose")
    status, text = send_message(server, full_jid(juliet), room, "x" * 200_000, "groupchat")
    assert status == 400 and "must not exceed" in text
    subject = f"<message type='groupchat'><subject>{'x' * 30_000}</subject></message>"
    status, text = post(server, "ejabberd", "send_stanza", {"from": full_jid(juliet), "to": room, "stanza": subject})
    assert status == 400 and "a subject must not exceed" in text


def test_an_administrator_writes_to_a_room_without_joining(start_server, log_in):
    """`is_user_allowed_message_nonparticipant` in ejabberd's src/mod_muc_room.erl"""
    server = start_server()
    admin, juliet = server.account("admin", is_exact=True), log_in(server.account())
    room = create_room(juliet, "Rose")
    stanza = "<message type='groupchat' to='%s'><body>%s</body></message>"
    assert send_message(server, server.account().jid, room, "From a stranger", "groupchat") == (200, "0")
    assert as_user(admin).mutate("stanza.sendStanza", "id", stanza=stanza % (room, "As a user")).value
    restricted = {"from": admin.jid, "stanza": stanza % (room, "Restricted")}
    assert server.post("stanza/sendStanza", restricted, server.create_token("manage")).status == 403
    assert send_message(server, admin.jid, room, "First", "groupchat") == (200, "0")
    assert post(server, "ejabberd", "send_stanza", {"from": admin.jid, "to": room, "stanza": stanza % (room, "Last")})[0] == 200
    assert await_text(juliet, room, "Last").sender == room
    assert juliet.bodies() == ["First", "Last"]
    assert send_message(server, admin.jid, f"missing@conference.{DOMAIN}", "Hi", "groupchat") == (200, "0")


def test_a_users_available_presence_needs_a_session(server, log_in):
    kate, bob = log_in(server.account()), log_in(server.account())

    def send(sender):
        return as_user(kate.account).mutate("stanza.sendStanza", "id", stanza=f"<presence from='{sender}' to='{bob.jid}'/>")

    assert send(f"{kate.account.jid}/ghost").code == send(kate.account.jid).code == "invalid_sender"
    assert send(full_jid(kate)).errors == []
    bob.sees_presence(full_jid(kate))
    assert [stanza.sender for stanza in bob.stanzas if stanza.sender.startswith(kate.account.jid)] == [full_jid(kate)]
