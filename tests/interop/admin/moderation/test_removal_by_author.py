"""`message removeByAuthor`, and the arguments that limit a command to one author's messages."""
import json

import pytest
from meerkat_tests.messages import archive, configure, received, send
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from support.rooms import light_room, muc_room, refusal

CORRECT, RETRACT = "urn:xmpp:message-correct:0", "urn:xmpp:message-retract:1"


def request(server, token=None, **arguments):
    return server.post("message/removeByAuthor", arguments, token)


def progress(server, **arguments):
    response = request(server, **arguments)
    assert response.status == 200, response.body
    return [json.loads(line)["item"] for line in response.body.splitlines() if line]


def say(server, sender, to, body):
    return server.call("stanza/sendMessage", **{"from": sender.jid, "to": to, "body": body})


def notices(session):
    return sum(stanza.xml.find(f"{{{RETRACT}}}retract") is not None for stanza in session.stanzas)


def test_all_messages_of_an_author_leave_a_room_and_then_the_domain(server, log_in):
    spammer, victim = log_in(server.account("spammer")), log_in(server.account("victim"))
    author, offline, outsider = spammer.account.jid, server.account(), server.account(domain=OTHER_DOMAIN)
    group, hall = light_room(server, victim.account, spammer.account), muc_room(server, victim.account)
    victim.join(hall, "Victim")
    spammer.join(hall, "Spammer")
    for to, type in ((group, "groupchat"), (hall, "groupchat"), (victim.account.jid, "chat")):
        id = send(spammer, to, "<body>Spam</body>", type)
        received(victim, send(spammer, to, f"<body>Spam, edited</body><replace xmlns='{CORRECT}' id='{id}'/>", type))
        for name, namespace in (("retract", RETRACT), ("reactions", "urn:xmpp:reactions:0")):
            received(victim, send(spammer, to, f"<body>Spam, hidden</body><{name} xmlns='{namespace}' id='none'/>", type))
        received(spammer, send(victim, author if type == "chat" else to, "<body>Stop</body>", type))
    send(spammer, offline.jid, "<body>Spam</body><no-permanent-store xmlns='urn:xmpp:hints'/>")
    say(server, spammer.account, outsider.jid, "Spam")
    spammer.sync()

    dry = progress(server, author=author, domain=DOMAIN, dryRun=True)
    assert (dry[-1]["messages"], [item["done"] for item in dry]) == (5, [False] * (len(dry) - 1) + [True])
    assert {group, hall} <= {item["archive"] for item in dry} and "Spam" in archive(victim)
    assert progress(server, author=author, room=hall, reason="Advertising")[-1]["messages"] == 1
    assert archive(victim, hall) == ["Stop"] and "Spam, edited" in archive(victim, group)
    printed = server.ctl("message", "removeByAuthor", "--author", author, "--domain", DOMAIN)
    assert printed.endswith(f"4 messages of {author} removed")
    for session, room in ((victim, group), (victim, None), (spammer, None), (log_in(outsider), None)):
        assert not [body for body in archive(session, room) if "Spam" in body]
    assert "Stop" in archive(victim) and not any(log_in(offline).bodies())
    victim.sees(lambda _: notices(victim) >= 3 + 9, "a notice for each stanza in a room, and one in the chat")
    assert progress(server, author=author, domain=DOMAIN)[-1]["messages"] == 0


@pytest.mark.long
def test_a_deleted_authors_messages_are_removed(server):
    spammer, victim = server.account(), server.account()
    say(server, spammer, victim.jid, "Spam")
    server.call("account/removeUser", user=spammer.jid)
    assert progress(server, author=spammer.jid, domain=DOMAIN)[-1]["messages"] == 1
    [message] = server.call("message/list", archive=victim.jid, **{"with": spammer.jid})["messages"]
    assert message["removed"]


@pytest.mark.long
def test_sender_excludes_notifications_and_a_former_holders_messages(server):
    former, other = server.account(), server.account()
    room = light_room(server, former, other)
    notice = server.call("message/list", archive=room)["messages"][-1]["stanzaId"]
    assert refusal(server, "message/remove", archive=room, id=notice, sender=former.jid)[0] == 404
    in_room, in_chat = (say(server, former, to, "Old")["id"] for to in (room, other.jid))
    server.call("account/removeUser", user=former.jid)
    server.account(former.user, is_exact=True)
    assert refusal(server, "message/remove", archive=room, id=in_room, sender=former.jid)[0] == 404
    assert refusal(server, "message/get", archive=former.jid, id=in_chat, **{"with": other.jid})[0] == 404


def test_the_scope_is_required_and_belongs_to_the_caller(server):
    author, token = server.account(), server.create_token("manage", OTHER_DOMAIN)
    room = light_room(server, author)
    for arguments in ({}, {"room": room, "domain": DOMAIN}, {"room": author.jid}):
        assert request(server, author=author.jid, **arguments).status == 400, arguments
    for arguments in ({"room": room}, {"domain": DOMAIN}, {"domain": OTHER_DOMAIN}):
        assert request(server, token, author=author.jid, **arguments).status == 403, arguments


@pytest.mark.long
@pytest.mark.parametrize("kind", ["chat", "muc_light", "unarchived"])
def test_with_and_sender_also_limit_a_stanza_id(server, log_in, kind):
    """A backend's "delete my message" must not let members delete each other's."""
    author, other, third = log_in(server.account()), log_in(server.account()), server.account()
    room = light_room(server, author.account, other.account) if kind == "muc_light" else None
    if kind == "unarchived":
        room = muc_room(server, author.account)
        author.join(room, "Author")
        other.join(room, "Other")
        configure(author, room, enablearchiving="0")
    id = send(author, room or other.account.jid, "<body>Mine</body>", "groupchat" if room else "chat")
    stanza_id = received(other, id).xml.find("{urn:xmpp:sid:0}stanza-id").get("id")
    message = {"archive": room or other.account.jid, "id": stanza_id}
    for limit in ({"sender": other.account.jid}, {"with": other.account.jid if room else third.jid}):
        for command, more in (("get", {}), ("edit", {"body": "Yours"}), ("remove", {})):
            assert refusal(server, f"message/{command}", **message, **limit, **more)[0] == 404, (command, limit)
    other.sync()
    assert notices(other) == 0
    server.call("message/remove", **message, sender=author.account.jid, **{"with": author.account.jid})
    other.sees(lambda _: notices(other) == 1, "the notice")


@pytest.mark.long
@pytest.mark.parametrize("is_by_sender", [False, True])
def test_an_unarchived_message_is_removed_from_the_offline_queue(server, log_in, is_by_sender):
    sender, recipient = log_in(server.account()), server.account()
    id = send(sender, recipient.jid, "<body>Secret</body><no-permanent-store xmlns='urn:xmpp:hints'/>")
    sender.sync()
    address = {"archive": sender.account.jid, "with": recipient.jid} if is_by_sender else {"archive": recipient.jid}
    assert server.call("message/remove", **address, id=id)["notified"]
    session = log_in(recipient)
    session.sees(lambda _: notices(session) == 1, "the notice")
    assert "Secret" not in session.bodies()
