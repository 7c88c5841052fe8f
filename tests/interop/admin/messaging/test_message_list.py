"""`message list`: a conversation as people see it, in pages."""
import random

import pytest
from meerkat_tests.messages import change, configure, received, send
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from support.graphql import as_user
from support.rooms import light_room, muc_room, refusal

CORRECT, RETRACT = "urn:xmpp:message-correct:0", "urn:xmpp:message-retract:1"


def reactions(id, *emoji):
    children = "".join(f"<reaction>{one}</reaction>" for one in emoji)
    return f"<reactions xmlns='urn:xmpp:reactions:0' id='{id}'>{children}</reactions>"


def post(server, sender, to, children, id):
    """Sends a stanza with a chosen `id`, and returns once it is saved."""
    type = "groupchat" if "@muclight." in to else "chat"
    server.call("stanza/sendStanza", stanza=f"<message from='{sender}' to='{to}' type='{type}' id='{id}'>{children}</message>")


def messages(server, view, **arguments):
    return [one for one in server.call("message/list", **view, **arguments)["messages"] if one["kind"] != "membership"]


def all_pages(server, view, limit):
    """Reads to the start and back to the end. Returns the messages of each direction."""
    pages = [server.call("message/list", **view, limit=limit)]
    assert pages[0]["newer"] is None
    while pages[0]["older"]:
        pages.insert(0, server.call("message/list", **view, limit=limit, before=pages[0]["older"]))
    forwards = pages[:1]
    while forwards[-1]["newer"]:
        forwards.append(server.call("message/list", **view, limit=limit, after=forwards[-1]["newer"]))
    assert all(len(page["messages"]) == limit for page in pages[1:] + forwards[1:-1])
    return [[one for page in run for one in page["messages"]] for run in (pages, forwards)]


@pytest.mark.parametrize("kind", ["chat", "muc", "muc_light"])
def test_a_page_has_edits_removals_reactions_and_attachments_applied(server, log_in, kind):
    romeo, juliet = log_in(server.account("romeo")), log_in(server.account("juliet"))
    room = {"muc": muc_room, "muc_light": lambda *owner: light_room(*owner, romeo.account)}.get(kind)
    room = room and room(server, juliet.account)
    if kind == "muc":
        juliet.join(room, "Juliet")
        romeo.join(room, "Romeo")

    def say(session, children):
        """Returns the `id`, and the ID that reactions and markers name."""
        other = juliet if session is romeo else romeo
        id = send(session, room or other.account.jid, children, "groupchat" if room else "chat")
        stanza_id = received(other, id).xml.find("{urn:xmpp:sid:0}stanza-id").get("id")
        return id, stanza_id if room else id

    typo, typo_target = say(romeo, "<body>Helo</body>")
    _, regret = say(romeo, "<body>Regret</body>")
    say(juliet, reactions(regret, "😮"))
    url = "https://example.org/a.png"
    file = f"<body>{url}</body><x xmlns='jabber:x:oob'><url>{url}</url></x>"
    say(juliet, f"{file}<reply xmlns='urn:xmpp:reply:0' id='{typo_target}'/>")
    say(juliet, f"<displayed xmlns='urn:xmpp:chat-markers:0' id='{regret}'/>")
    say(romeo, f"<body>Hello &lt;b&gt;</body><replace xmlns='{CORRECT}' id='{typo}'/>")
    say(juliet, f"<body>Forged</body><replace xmlns='{CORRECT}' id='{typo}'/>")
    say(juliet, reactions(typo_target, "👎"))
    say(juliet, reactions(typo_target, "👍", "🎉"))
    say(romeo, reactions(typo_target, "👍"))
    say(romeo, f"<retract xmlns='{RETRACT}' id='{regret}'/><body>A message was retracted</body>")

    view = {"archive": juliet.account.jid, "with": room or romeo.account.jid}
    edited, removed, picture = listed = messages(server, view)
    assert (edited["id"], edited["body"], edited["edited"], edited["sender"]) == (typo, "Hello <b>", True, romeo.account.jid)
    assert edited["reactions"] == [{"emoji": "👍", "senders": [juliet.account.jid, romeo.account.jid]},
                                   {"emoji": "🎉", "senders": [juliet.account.jid]}]
    assert (removed["removed"], removed["body"], removed["reactions"]) == (True, None, [])
    assert (picture["body"], picture["attachments"], picture["replyTo"]["id"]) == (None, [{"url": url}], typo_target)
    assert server.call("message/get", archive=room or juliet.account.jid, id=edited["stanzaId"])["body"] == "Hello <b>"
    assert [[one for one in run if one["kind"] != "membership"] for run in all_pages(server, view, 1)] == [listed, listed]
    if room:
        assert messages(server, {"archive": room}) == listed
    text = server.ctl("message", "list", "--archive", view["archive"], "--with", view["with"])
    assert "Hello <b>  (edited)  👍 2  🎉 1" in text and "(removed)" in text


@pytest.mark.long
@pytest.mark.parametrize(("is_room", "seed"), [(False, 1), (True, 2)])
def test_pages_of_any_size_agree_although_senders_reuse_ids(server, is_room, seed):
    """A reference belongs to the latest message with its ID, also if that is on another page."""
    chance, people = random.Random(seed), [server.account(), server.account()]
    room = light_room(server, *people) if is_room else None
    expected, latest = [], {}
    for step in range(90):
        number = chance.randrange(2)
        sender, to = people[number].jid, room or people[1 - number].jid
        id, target, action = str(chance.randrange(6)), str(chance.randrange(6)), chance.random()
        own, anyones = latest.get((sender, target)), latest.get(target)
        if action < 0.25 and own and own["body"]:
            post(server, sender, to, f"<body>{step}</body><replace xmlns='{CORRECT}' id='{target}'/>", f"edit{step}")
            own["body"] = str(step)
        elif action < 0.5 and anyones:
            post(server, sender, to, reactions(target, step), f"reaction{step}")
            anyones["reactions"][sender] = str(step)
        elif action < 0.6 and own:
            post(server, sender, to, f"<retract xmlns='{RETRACT}' id='{target}'/>", f"retraction{step}")
            own["body"] = None
        else:
            post(server, sender, to, f"<body>{step}</body>", id)
            expected.append({"body": str(step), "reactions": {}})
            latest[sender, id] = latest[id] = expected[-1]
    expected = [one if one["body"] else {"body": None, "reactions": {}} for one in expected]
    for limit in (1, 4, 250):
        for run in all_pages(server, {"archive": people[0].jid, "with": room or people[1].jid}, limit):
            seen = [{"body": one["body"], "reactions": {it["senders"][0]: it["emoji"] for it in one["reactions"]}}
                    for one in run if one["kind"] == "message"]
            assert seen == expected, limit


@pytest.mark.long
def test_a_correction_without_an_original_is_one_message(server):
    sender, reader = server.account().jid, server.account().jid
    post(server, sender, reader, f"<body>First</body><replace xmlns='{CORRECT}' id='expired'/>", "a")
    post(server, sender, reader, "<body>Between</body>", "b")
    post(server, sender, reader, f"<body>Second</body><replace xmlns='{CORRECT}' id='expired'/>", "c")
    for run in all_pages(server, {"archive": reader, "with": sender}, 1):
        assert [(one["id"], one["body"]) for one in run] == [("expired", "Second"), ("b", "Between")]


@pytest.mark.long
def test_a_stanza_id_never_changes_a_later_message_with_the_same_id(server):
    sender, reader = server.account().jid, server.account().jid
    for author, to, id, text in ((sender, reader, 1, "Old"), (sender, reader, 2, "Mine"), (sender, reader, 1, "New"),
                                 (reader, sender, 2, "Yours")):
        post(server, author, to, f"<body>{text}</body>", id)
    view = {"archive": reader, "with": sender}
    old, mine, *_ = (one["stanzaId"] for one in messages(server, view))
    assert "another message" in refusal(server, "message/edit", archive=reader, id=old, body="Edited")[2]
    assert "same `id`" in refusal(server, "message/react", **{"from": reader}, to=sender, id=mine, reactions=["👍"])[2]
    server.call("message/remove", archive=reader, id=old)
    assert [one["body"] for one in messages(server, view)] == [None, "Mine", "New", "Yours"]


@pytest.mark.long
@pytest.mark.parametrize("is_room", [False, True])
def test_a_removed_reaction_leaves_no_message_and_no_earlier_reaction(server, is_room):
    author, critic = server.account(), server.account()
    room = light_room(server, author, critic) if is_room else None
    post(server, author.jid, room or critic.jid, "<body>Poem</body>", "poem")
    for id, emoji in (("kind", "👍"), ("rude", "💩")):
        post(server, critic.jid, room or author.jid, reactions("poem", emoji), id)
    server.call("message/remove", archive=room or author.jid, id="rude")
    listed = messages(server, {"archive": author.jid, "with": room or critic.jid})
    assert [(one["body"], one["reactions"]) for one in listed] == [("Poem", [])]
    assert server.call("inbox/listConversations", user=author.jid)[0]["lastMessage"]["content"]["body"] == "Poem"


@pytest.mark.long
def test_search_matches_only_the_current_text(start_server, server):
    view = {"archive": server.account().jid, "with": f"nobody@{DOMAIN}"}
    assert refusal(server, "message/list", **view, search="apple")[1] == "disabled"
    server = start_server({"modules": {"mam": {"full_text": True}}})
    sender, reader = server.account().jid, server.account().jid
    for id, text in enumerate(["red apple", "green apple", "rotten apple", "pear", "Äpple pie"]):
        post(server, sender, reader, f"<body>{text}</body>", id)
    post(server, sender, reader, f"<body>green plum</body><replace xmlns='{CORRECT}' id='1'/>", "a")
    post(server, sender, reader, f"<retract xmlns='{RETRACT}' id='2'/><body>apple</body>", "b")
    post(server, sender, reader, f"<body>apple, not pear</body><replace xmlns='{CORRECT}' id='3'/>", "c")
    post(server, reader, sender, reactions("3", "👍"), "d")
    quotation = "<fallback xmlns='urn:xmpp:fallback:0' for='urn:xmpp:reply:0'><body start='0' end='8'/></fallback>"
    post(server, reader, sender, f"<body>&gt; apple\nok</body><reply xmlns='urn:xmpp:reply:0' id='2'/>{quotation}", "e")
    view = {"archive": reader, "with": sender}
    found = messages(server, view, search="APPLE")
    assert [(one["id"], one["body"]) for one in found] == [("0", "red apple"), ("4", "Äpple pie"), ("3", "apple, not pear")]
    assert found[2]["reactions"] == [{"emoji": "👍", "senders": [reader]}]
    paged, cursor = [], {}
    while cursor is not None:
        page = server.call("message/list", **view, search="apple", limit=1, **cursor)
        paged, cursor = page["messages"] + paged, page["older"] and {"before": page["older"]}
    assert paged == found
    assert "between 1 and 32 words" in refusal(server, "message/list", **view, search="' % \"")[2]


@pytest.mark.long
def test_bad_arguments_get_clear_errors(server):
    own, other = server.account().jid, server.account().jid
    post(server, own, other, "<body>Hello</body>", "1")
    view = {"archive": own, "with": other}
    [cursor], [foreign] = ([one["stanzaId"] for one in messages(server, it)] for it in (view, {"archive": other, "with": own}))
    for arguments, words in [
        ({"before": "nonsense"}, "before is not a cursor"), ({"after": foreign}, "after is not a cursor"),
        ({"before": cursor, "after": cursor}, "exclude each other"), ({"limit": 0}, "between 1 and 250"),
        ({"limit": 251}, "between 1 and 250"), ({"with": None}, "with is required"),
        ({"with": f"hall@conference.{DOMAIN}/Nick"}, "must not be an occupant"),
    ]:
        status, _, message = refusal(server, "message/list", **view | arguments)
        assert (status, words in message) == (400, True), message
    assert server.call("message/list", **view, after=cursor) | {"older": None} == {"messages": [], "older": None, "newer": None}


def test_a_reader_sees_a_room_with_its_own_rights(server, log_in):
    owner, member, spammer = (log_in(server.account()) for _ in range(3))
    room = muc_room(server, owner.account)
    for session, nick in ((owner, "Owner"), (member, "Member"), (spammer, "Spammer")):
        session.join(room, nick)
    configure(owner, room, whois="moderators")
    for session in (owner, member, spammer):
        received(owner, send(session, room, "<body>Hello</body>", "groupchat"))
    change(member, None, f"<block xmlns='urn:xmpp:blocking'><item jid='{room}/Spammer'/></block>")

    def senders(account):
        listed = as_user(account).query("message.list", "messages { sender }", **{"with": room}).value["messages"]
        assert listed == [{"sender": one["sender"]} for one in messages(server, {"archive": account.jid, "with": room})]
        return [one["sender"] for one in listed]

    assert senders(member.account) == [f"{room}/Owner", member.account.jid]
    assert senders(owner.account) == [one.account.jid for one in (owner, member, spammer)]


def test_a_stranger_and_another_tenant_read_nothing(server):
    alice, bob, stranger = server.account(), server.account(), server.account(domain=OTHER_DOMAIN)
    room = light_room(server, alice, bob)
    for to in (room, bob.jid):
        post(server, alice.jid, to, "<body>Secret</body>", "1")
    for user, expected in ((bob, [{"body": "Secret"}]), (stranger, [])):
        assert as_user(user).query("message.list", "messages { body }", **{"with": alice.jid}).value == {"messages": expected}
    assert as_user(stranger).query("message.list", "messages { body }", **{"with": room}).code
    token = server.create_token("manage", OTHER_DOMAIN)
    for view in ({"archive": room}, {"archive": bob.jid, "with": alice.jid}, {"archive": stranger.jid, "with": room}):
        assert server.post("message/list", view, token).status in (403, 404), view
