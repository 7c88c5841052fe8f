"""The user API's categories other than rooms. The cases are the `user_*` ones of MongooseIM 6.8.0's
big_tests/tests/graphql_CATEGORY_SUITE.erl, and the codes those of its `*_api.erl` modules."""
import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from support.graphql import Enum, GraphQL, as_user
from support.rooms import light_room

NOBODY = f"nobody@{DOMAIN}"
PAST = "2022-04-17T12:58:30.000000Z"


@pytest.fixture
def alice(server):
    return server.account("alice")


@pytest.fixture
def bob(server):
    return server.account("bob")


def block(session, account):
    assert session.ask("set", f"<block xmlns='urn:xmpp:blocking'><item jid='{account.jid}'/></block>").type == "result"


def test_roster(alice, bob):
    api = as_user(alice)
    assert api.mutate("roster.addContact", contact=bob.jid, name="Bob", groups=["Friends"]).value
    assert api.mutate("roster.subscription", contact=bob.jid, action=Enum("INVITE")).value
    assert as_user(bob).mutate("roster.subscription", contact=alice.jid, action=Enum("ACCEPT")).value
    assert api.query("roster.getContact", "name groups subscription", contact=bob.jid).value == {
        "name": "Bob", "groups": ["Friends"], "subscription": "TO"}
    # Unlike in MongooseIM, the result does not reveal whether the account exists.
    assert all(api.mutate("roster.addContacts", contacts=[{"jid": NOBODY, "name": "Nobody"}]).value)
    assert api.query("roster.listContacts", "jid").value == [{"jid": bob.jid}, {"jid": NOBODY}]
    assert api.mutate("roster.deleteContact", contact=NOBODY).value
    assert api.query("roster.getContact", "jid", contact=NOBODY).code == "contact_not_found"
    deleted = api.mutate("roster.deleteContacts", contacts=[bob.jid, NOBODY])
    assert [bool(one) for one in deleted.data] == [True, False]
    assert [error["extensions"]["code"] for error in deleted.errors] == ["contact_not_found"]


@pytest.mark.long
def test_private_storage_inbox_upload_and_token(server, alice, bob):
    api, element = as_user(alice), "<note xmlns='urn:example'>mine</note>"
    assert "mine" in api.mutate("private.setPrivate", elementString=element).value
    assert "mine" in api.query("private.getPrivate", element="note", nameSpace="urn:example").value
    assert "mine" not in as_user(bob).query("private.getPrivate", element="note", nameSpace="urn:example").value
    assert api.mutate("inbox.flushBin").value == 0
    slot = api.mutate("httpUpload.getUrl", "putUrl getUrl", filename="a.txt", size=3, timeout=60).value
    assert slot["getUrl"].endswith("/a.txt") and "a.txt" in slot["putUrl"]
    assert api.mutate("httpUpload.getUrl", "putUrl", filename="a", size=1 << 40, timeout=60).code == "file_too_large_error"
    assert api.mutate("token.requestToken", "access").code == api.mutate("token.revokeToken").code == "not_supported"


def test_a_user_reads_and_marks_only_its_own_conversations(server, alice, bob):
    room = light_room(server, bob, alice, name="Order", customFields=[{"key": "orderId", "value": "42"}])
    server.call("stanza/sendMessage", **{"from": bob.jid}, to=alice.jid, body="Hi")
    for stranger in (server.account("eve"), server.account("alice", OTHER_DOMAIN)):
        api = as_user(stranger)
        assert api.query("inbox.listConversations", "with").value == []
        assert api.query("inbox.countUnread", "unread").value == {"unread": 0}
        assert [api.mutate("inbox.markAsRead", "unread", with_=peer).code for peer in (bob.jid, room)] == ["not_found"] * 2
        assert api.query("inbox.listConversations", "with", user=alice.jid).errors

    api = as_user(alice)
    fields = "with kind name options { key value } unread box mutedUntil cursor"
    content = "content { body attachments { url } replyTo { id } mentions { jid } data encrypted }"
    last = f"lastMessage {{ id stanzaId sender body {content} timestamp edited removed stanza }}"
    [chat] = api.query("inbox.listConversations", f"{fields} {last}", limit=1).value
    [group] = api.query("inbox.listConversations", f"{fields} {last}", after=chat["cursor"], unreadOnly=True).value
    expected = server.call("inbox/listConversations", user=alice.jid)
    # GraphQL writes times with microseconds.
    for entry in (chat, group, *expected):
        entry["lastMessage"]["timestamp"] = entry["lastMessage"]["timestamp"][:23]
    assert [chat, group] == expected
    assert group["name"] == "Order" and {"key": "orderId", "value": "42"} in group["options"]
    assert api.mutate("inbox.markAsRead", "with unread", with_=bob.jid).value == {"with": bob.jid, "unread": 0}
    totals = api.query("inbox.countUnread", "unread unreadConversations conversations").value
    assert totals == {"unread": 1, "unreadConversations": 1, "conversations": 2}
    assert api.query("inbox.listConversations", "with", after="nonsense").code == "bad_request"


@pytest.mark.long
def test_sessions_omit_an_operators_subscription(server, alice, log_in):
    api = as_user(alice)
    log_in(alice, "desk")
    with GraphQL(server).subscribe("stanza.subscribeForMessages", "stanza", caller=alice.jid):
        assert api.query("session.listResources").value == ["desk"]
        assert api.query("session.countResources").value == 1
        assert api.query("session.listSessions", "user ip").value == [{"user": f"{alice.jid}/desk", "ip": "127.0.0.1"}]


@pytest.mark.long
def test_a_vcard_is_public_except_to_blocked_users(alice, bob, log_in):
    def read(**arguments):
        return as_user(bob).query("vcard.getVcard", "formattedName", **arguments)

    card = {"formattedName": "Alice"}
    vcard = {**card, "nameComponents": {"givenName": "Alice"}}
    assert as_user(alice).mutate("vcard.setVcard", "formattedName", vcard=vcard).value == card
    assert as_user(alice).query("vcard.getVcard", "formattedName").value == read(user=alice.jid).value == card
    assert read().code == read(user=NOBODY).code == "vcard_not_found"
    assert read(user="nobody@unknown.example").code == "user_not_found"
    block(log_in(alice), bob)
    assert read(user=alice.jid).code == "vcard_not_found"


def test_last_activity_needs_a_subscription(server, alice, bob, log_in):
    def read():
        return as_user(bob).query("last.getLast", "user timestamp status", user=alice.jid)

    api, expected = as_user(alice), {"user": alice.jid, "timestamp": PAST, "status": "gone"}
    assert api.query("last.getLast", "status").code == "last_not_found"
    assert api.mutate("last.setLast", "timestamp", timestamp="2999-01-01T00:00:00Z", status="").value["timestamp"] < "2999"
    assert api.mutate("last.setLast", "user timestamp status", timestamp=PAST, status="gone").value == expected
    assert read().code == "not_allowed"
    server.call("roster/setMutualSubscription", userA=alice.jid, userB=bob.jid, action="CONNECT")
    assert read().value == expected
    log_in(alice)
    online = read().value
    assert online["status"] == "" and online["timestamp"] > PAST


def test_messages_are_sent_archived_and_streamed(alice, bob):
    api = as_user(alice)
    stanza = f"<message to='{bob.jid}' type='chat' id='raw'><body>third</body></message>"
    with as_user(bob).subscribe("stanza.subscribeForMessages", "sender stanza") as events:
        assert api.mutate("stanza.sendMessage", "id", to=bob.jid, body="first").value["id"]
        assert events.next().value["sender"] == alice.jid
        assert api.mutate("stanza.sendMessage", "id", from_=f"{alice.jid}/web", to=bob.jid, body="second").value["id"]
        assert events.next().value["sender"] == f"{alice.jid}/web"
        assert api.mutate("stanza.sendStanza", "id", stanza=stanza).value == {"id": "raw"}
        assert "third" in events.next().value["stanza"]
    last = api.query("stanza.getLastMessages", "limit stanzas { stanza }", with_=bob.jid, limit=2).value
    assert last["limit"] == 2 and ["second" in one["stanza"] for one in last["stanzas"]] == [True, False]


def test_a_user_cannot_send_as_another(alice, bob):
    api = as_user(alice)
    for sender in (bob.jid, DOMAIN, NOBODY):
        stanza = f"<message from='{sender}' to='{bob.jid}'><body>forged</body></message>"
        assert api.mutate("stanza.sendStanza", "id", stanza=stanza).code == "invalid_sender"
    for operation in ("stanza.sendMessage", "stanza.sendMessageHeadLine"):
        assert api.mutate(operation, "id", from_=bob.jid, to=bob.jid, body="forged").code == "invalid_sender"
    assert api.mutate("stanza.sendStanza", "id", stanza="<message/>").code == "no_recipient"
    assert as_user(bob).query("stanza.getLastMessages", "stanzas { stanza }").value == {"stanzas": []}


def test_blocking_applies_and_stays_hidden(server, alice, bob, log_in):
    api, session = as_user(alice), log_in(bob)
    assert api.mutate("stanza.sendMessageHeadLine", "id", to=bob.jid, subject="news", body="before").value
    session.hears("before")
    block(session, alice)
    for recipient in (bob.jid, NOBODY):
        assert api.mutate("stanza.sendMessage", "id", to=recipient, body="after").value["id"]
    assert api.mutate("roster.subscription", contact=bob.jid, action=Enum("INVITE")).value
    session.sync()
    assert session.bodies() == ["before"] and server.call("roster/listContacts", user=bob.jid) == []
