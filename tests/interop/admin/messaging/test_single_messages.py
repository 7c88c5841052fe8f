"""`message get`, `edit` and `remove`, and system messages, as clients see them."""
from xml.etree.ElementTree import tostring

import pytest
from meerkat_tests.messages import archive, error_of, received, send
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from meerkat_tests.waiting import eventually
from support.rooms import light_room, muc_room, refusal

CORRECT, RETRACT = "urn:xmpp:message-correct:0", "urn:xmpp:message-retract:1"


@pytest.fixture
def romeo(server, log_in):
    return log_in(server.account("romeo"))


@pytest.fixture
def juliet(server, log_in):
    return log_in(server.account("juliet"))


def room_of_kind(kind, server, owner, member):
    if kind == "muc_light":
        return light_room(server, owner.account, member.account)
    room = muc_room(server, owner.account)
    owner.join(room, "Owner")
    member.join(room, "Member")
    return room


def reference(stanza, name):
    element = stanza.xml.find(f"{{*}}{name}")
    return None if element is None else element.get("id")


def retraction(session, id):
    return session.sees(lambda s: s.xml.find(f".//{{{RETRACT}}}retract[@id='{id}']") is not None, f"the retraction of {id}")


def archive_xml(session, room=None):
    return "".join(tostring(result.message, "unicode") for result in session.mam(room).messages)


@pytest.mark.parametrize("kind", ["chat", "muc", "muc_light"])
def test_clients_see_an_edit_and_a_removal(server, romeo, juliet, kind):
    room = None if kind == "chat" else room_of_kind(kind, server, juliet, romeo)
    where, type = room or juliet.account.jid, "groupchat" if room else "chat"
    id = send(romeo, where, "<body>Insult</body><order xmlns='urn:example' id='42'/>", type)
    original = received(juliet, id)
    stanza_id = reference(original, "stanza-id")
    own_edit = f"<body>Insult, again</body><order xmlns='urn:example' id='42'/><replace xmlns='{CORRECT}' id='{id}'/>"
    own_edit = received(juliet, send(romeo, where, own_edit, type))
    if kind == "muc":
        server.call("muc/kickUser", room=room, nick="Member")
    elif room:
        server.call("muc_light/kickUser", room=room, user=romeo.account.jid)

    edit = received(juliet, server.call("message/edit", archive=where, id=stanza_id, body="Insult <hidden>")["id"])
    assert (edit.sender, edit.type, edit.body) == (original.sender, type, "Insult <hidden>")
    references = [reference(edit, name) for name in ("replace", "order", "occupant-id", "author")]
    assert references == [id, "42", reference(original, "occupant-id"), None] and "meerkat:room" not in str(edit)
    found = [server.call("message/get", archive=where, id=one) for one in (id, stanza_id, reference(own_edit, "stanza-id"))]
    expected = {"id": id, "stanzaId": stanza_id, "sender": romeo.account.jid, "body": "Insult <hidden>", "edited": True,
                "earlierBodies": ["Insult", "Insult, again"], "removed": False}
    assert found == 3 * [found[0] | expected]

    for _ in range(2):
        assert server.call("message/remove", archive=where, id=id, reason="Rude")["notified"]
    for session in [juliet] if room else [juliet, romeo]:
        assert "Insult" not in archive_xml(session, room)
        notices = [one.get("id") for it in session.mam(room).messages for one in it.message.findall(f"{{{RETRACT}}}retract")]
        assert notices == ([reference(version, "stanza-id") for version in (edit, own_edit, original)] if room else [id])
    assert retraction(juliet, stanza_id if room else id).sender == (room if kind == "muc" else original.sender)
    assert "Insult" not in str(server.call("inbox/listConversations", user=juliet.account.jid))
    removed = server.call("message/get", archive=where, id=stanza_id)
    assert removed["removed"] and "Insult" not in str(removed)
    assert "was removed" in refusal(server, "message/edit", archive=where, id=id, body="Back")[2]


@pytest.mark.long
@pytest.mark.parametrize("kind", ["muc", "muc_light"])
def test_system_message_comes_from_the_room_even_if_it_is_frozen(server, romeo, juliet, kind):
    room = room_of_kind(kind, server, juliet, romeo)
    server.call(f"{kind}/freezeRoom", room=room)
    id = server.call(f"{kind}/sendSystemMessage", room=room, body="Closed")["id"]
    assert received(romeo, id).sender == room
    newest = server.call(f"{kind}/getRoomMessages", room=room)["stanzas"][-1]
    assert (newest["id"], newest["body"], newest["senderAccount"]) == (id, "Closed", room)
    assert received(romeo, server.call("message/edit", archive=room, id=id, body="Closed today")["id"]).sender == room
    retraction(romeo, server.call("message/remove", archive=room, id=id)["stanzaId"])
    assert archive(romeo, room) == []


@pytest.mark.long
@pytest.mark.parametrize("kind", ["muc", "muc_light"])
def test_author_cannot_correct_a_removed_room_message(server, romeo, juliet, kind):
    room = room_of_kind(kind, server, juliet, romeo)
    removed, kept = (send(romeo, room, "<body>Insult</body>", "groupchat") for _ in range(2))
    received(juliet, kept)
    server.call("message/remove", archive=room, id=removed)
    first, second = (send(romeo, room, f"<body>Again</body><replace xmlns='{CORRECT}' id='{id}'/>", "groupchat")
                     for id in (removed, kept))
    assert error_of(romeo, first)[1] == "forbidden"
    received(juliet, second)
    assert archive(juliet, room) == ["Insult", "Again"]


@pytest.mark.long
def test_history_has_no_message_that_a_moderator_could_not_name(server, romeo, juliet):
    room = muc_room(server, juliet.account)
    juliet.join(room, "Owner")
    send(juliet, room, "<body>Unsaved</body><no-permanent-store xmlns='urn:xmpp:hints'/>", "groupchat")
    received(juliet, send(juliet, room, "<body>Saved</body>", "groupchat"))
    romeo.join(room, "Member")
    assert [body for body in romeo.bodies() if body] == ["Saved"]


def test_only_the_operator_chooses_an_author_and_only_the_owner_moderates(server, romeo, juliet):
    room = light_room(server, juliet.account, romeo.account)
    forged = f"<body>Forged</body><author xmlns='urn:meerkat:room' jid='{room}'/>"
    message = received(juliet, send(romeo, room, forged, "groupchat"))
    assert message.sender == f"{room}/{romeo.account.jid}"
    id = reference(message, "stanza-id")
    request = f"<moderate xmlns='urn:xmpp:message-moderate:1' id='{id}'><retract xmlns='{RETRACT}'/></moderate>"
    assert [session.ask("set", request, room).type for session in (romeo, juliet)] == ["error", "result"]
    assert retraction(romeo, id).sender == room


@pytest.mark.long
@pytest.mark.parametrize("is_deleted", [False, True])
def test_removal_reaches_a_user_who_has_blocked_the_author(server, romeo, juliet, is_deleted):
    id = send(romeo, juliet.account.jid, "<body>Spam</body>")
    received(juliet, id)
    juliet.set(f"<block xmlns='urn:xmpp:blocking'><item jid='{romeo.account.jid}'/></block>")
    if is_deleted:
        server.call("account/removeUser", user=romeo.account.jid)
        server.account(romeo.account.user, is_exact=True)
    server.call("message/remove", archive=juliet.account.jid, id=id)
    retraction(juliet, id)
    assert "Spam" not in archive_xml(juliet)
    assert len(server.call("stanza/getLastMessages", caller=romeo.account.jid)["stanzas"]) == (0 if is_deleted else 2)


@pytest.mark.long
def test_stanza_id_names_one_of_two_messages_with_the_same_id(server, log_in):
    sender, recipient = server.account(), server.account()
    for body in ("First", "Second"):
        stanza = f"<message id='a&amp;b' type='chat' from='{sender.jid}' to='{recipient.jid}'><body>{body}</body></message>"
        server.call("stanza/sendStanza", stanza=stanza)
    assert server.call("message/get", archive=sender.jid, id="a&b")["body"] == "Second"
    first = server.call("stanza/getLastMessages", caller=sender.jid)["stanzas"][0]
    server.call("message/remove", archive=sender.jid, id=first["stanza_id"])
    offline = log_in(recipient)
    # With the `id`, a client would remove the second message.
    retraction(offline, first["stanza_id"])
    assert "Second" in offline.bodies() and "First" not in offline.bodies()
    server.call("stanza/sendStanza", stanza=stanza, **{"from": server.account().jid})
    assert "several senders" in refusal(server, "message/remove", archive=recipient.jid, id="a&b")[2]
    assert server.call("message/get", archive=recipient.jid, id="a&b", **{"with": sender.jid})["sender"] == sender.jid


@pytest.mark.long
def test_full_offline_queue_stops_an_edit_but_no_removal(start_server, log_in):
    server = start_server({"limits": {"offline_messages": 1}})
    sender, recipient = server.account(), server.account()
    id = server.call("stanza/sendMessage", **{"from": sender.jid, "to": recipient.jid, "body": "Hello"})["id"]
    assert refusal(server, "message/edit", archive=sender.jid, id=id, body="Bye")[1] == "limit"
    assert server.call("message/get", archive=sender.jid, id=id)["body"] == "Hello"
    assert server.call("message/remove", archive=sender.jid, id=id)["notified"]
    retraction(log_in(recipient), id)


def test_caller_cannot_act_for_an_author_in_another_domain(server):
    own, other = server.account(), server.account(domain=OTHER_DOMAIN)
    id = server.call("stanza/sendMessage", **{"from": other.jid, "to": own.jid, "body": "Hello"})["id"]
    message, token = {"archive": own.jid, "id": id}, server.create_token("manage", DOMAIN)
    assert server.post("message/edit", message | {"body": "Forged"}, token).status == 403
    assert server.post("message/remove", message, token).status == 403
    assert server.post("message/get", message, token).json["body"] == "Hello"
    eventually(lambda: any(it["command"] == "message/get" and id in it["targets"] for it in server.call("audit/list")))
    assert refusal(server, "message/get", archive=server.account().jid, id=id)[:2] == (404, "notFound")
