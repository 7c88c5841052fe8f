"""Attachments, replies, mentions, data and reactions: as slixmpp reads them, and as events report them."""
from contextlib import closing

import pytest
from meerkat_tests.messages import received, send
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, Server, unique
from slixmpp import Message
from support.graphql import as_user
from support.rooms import full_jid, light_room, muc_room, refusal
from support.webhook_receiver import Receiver

PHOTO = {"url": "https://files.example/a.png?x=1&y='2'", "name": "<b>a</b>.png", "mediaType": "image/png", "size": 7,
         "width": 4, "height": 3, "description": "A & B"}
INVOICE = {"url": "https://files.example/b.pdf"}
DATA = {"order": 42, "note": "</json><body>\uffff\x00"}
PARTS = ("text", "attachments", "reply_to", "mentions", "data", "encrypted", "reactions")
KINDS = pytest.mark.parametrize("kind", ["chat", "muc", "muc_light"])


@pytest.fixture(scope="module")
def backend():
    with closing(Receiver("backend")) as receiver:
        yield receiver


@pytest.fixture(scope="module")
def server(backend, tmp_path_factory):
    with Server(tmp_path_factory.mktemp("content"), {"webhook": [backend.settings(events=["message.accepted"])]}) as own:
        yield own


class Chat:
    """A conversation of one kind, in which Romeo uses the API and Juliet uses slixmpp."""

    def __init__(self, server, log_in, kind):
        self.server, self.type = server, "chat" if kind == "chat" else "groupchat"
        self.romeo, self.juliet = romeo, juliet = log_in(server.account("romeo")), log_in(server.account("juliet"))
        for plugin in ("0066", "0335", "0372", "0385", "0444", "0447", "0461"):
            juliet.xmpp.register_plugin(f"xep_{plugin}")
        self.sender = {"from": full_jid(romeo) if kind == "muc" else romeo.account.jid}
        if kind == "chat":
            self.to, self.archive = juliet.account.jid, romeo.account.jid
            self.command, self.address = "stanza/sendMessage", {"to": self.to}
            return
        self.to = self.archive = muc_room(server) if kind == "muc" else light_room(server, romeo.account, juliet.account)
        self.command, self.address = f"{kind}/sendMessageToRoom", {"room": self.to}
        if kind == "muc":
            romeo.join(self.to, "Romeo")
            juliet.join(self.to, "Juliet")

    def send(self, **content):
        return self.server.call(self.command, **self.sender, **self.address, **content)

    def react(self, id, reactions):
        return self.server.call("message/react", **self.sender, to=self.to, id=id, reactions=reactions)

    def shown(self, result):
        return Message(xml=received(self.juliet, result["id"]).xml)

    def from_juliet(self, children):
        return received(self.romeo, send(self.juliet, self.archive, children, self.type))


def parts(backend, id):
    event = backend.expect("message.accepted", message_id=id)
    return {name: event[name] for name in PARTS if name in event}


@KINDS
def test_attachments_mentions_and_data(server, backend, log_in, kind):
    chat = Chat(server, log_in, kind)
    alone = chat.send(attachments=[PHOTO])
    message = chat.shown(alone)
    # Dino shows a file only if the body is its URL, and no XEP-0447 element is beside it.
    assert message["body"] == message["oob"]["url"] == PHOTO["url"] and message.get_plugin("sfs", check=True) is None
    assert message["reference"]["sims"]["file"]["name"] == PHOTO["name"]
    assert parts(backend, alone["id"]) == {"text": None, "attachments": [PHOTO]}

    mention = {"jid": chat.juliet.account.jid, "begin": 2, "end": 8}
    full = chat.send(body="🌹 Juliet <3", attachments=[INVOICE, PHOTO], mentions=[mention], data=DATA)
    message = chat.shown(full)
    assert message["body"].splitlines() == ["🌹 Juliet <3", INVOICE["url"], PHOTO["url"]]
    # slixmpp returns the last file.
    assert [message["sfs"]["file"][name] for name in ("name", "media-type", "size")] == [PHOTO["name"], "image/png", 7]
    assert [source["target"] for source in message["sfs"]["sources"]] == [PHOTO["url"]]
    assert [message["reference"][name] for name in ("type", "uri", "begin")] == ["mention", f"xmpp:{mention['jid']}", "2"]
    assert message["json"]["value"] == DATA
    expected = {"text": "🌹 Juliet <3", "attachments": [INVOICE, PHOTO], "mentions": [mention], "data": DATA}
    assert parts(backend, full["id"]) == expected

    only_data, plain = chat.send(data=DATA), chat.send(body="Plain")
    assert chat.shown(only_data)["json"]["value"] == DATA and parts(backend, plain["id"]) == {}
    for sent in (alone, full, only_data, plain):
        assert server.call("message/get", archive=chat.archive, id=sent["id"])["stanzaId"] == sent["stanzaId"]


@pytest.mark.long
@KINDS
def test_replies_and_reactions_use_the_id_that_clients_know(server, backend, log_in, kind):
    chat = Chat(server, log_in, kind)
    question = chat.from_juliet("<body>Wherefore?</body><origin-id xmlns='urn:xmpp:sid:0' id='the-origin-id'/>")
    stanza_id = question.xml.find("{*}stanza-id").get("id")
    known = "the-origin-id" if kind == "chat" else stanza_id
    for id in (stanza_id, question.xml.get("id")):
        answer = chat.send(body="Because", replyTo=id, attachments=[PHOTO], data=DATA)
        reply = chat.shown(answer)["reply"]
        assert (reply["id"], reply["to"]) == (known, question.sender)
        for emoji in (["👍", "👩‍👩‍👧"], []):
            sent = chat.react(id, emoji)
            reactions = chat.shown(sent)["reactions"]
            assert (reactions["id"], reactions["values"], sent["stanzaId"]) == (known, set(emoji), stanza_id)
            assert parts(backend, sent["id"]) == {"reactions": emoji}

    edit = server.call("message/edit", archive=chat.archive, id=answer["stanzaId"], body="Therefore")
    expected = {"attachments": [PHOTO], "reply_to": {"id": known, "author": question.sender}, "data": DATA}
    assert [parts(backend, it["id"]) for it in (answer, edit)] == [expected | {"text": text} for text in ("Because", "Therefore")]
    assert chat.shown(edit)["body"] == f"Therefore\n{PHOTO['url']}"

    server.call("message/remove", archive=chat.archive, id=stanza_id)
    assert "was removed" in refusal(server, "message/react", **chat.sender, to=chat.to, id=stanza_id, reactions=["👍"])[2]
    if kind != "chat":
        outsider = {"from": server.account().jid, "to": chat.to, "id": answer["stanzaId"], "reactions": ["👍"]}
        assert refusal(server, "message/react", **outsider)[:2] == (403, "notAllowed")
        notice = server.call(f"{kind}/sendSystemMessage", room=chat.to, data=DATA, replyTo=answer["id"])
        assert chat.shown(notice)["reply"]["id"] == answer["stanzaId"] and notice["stanzaId"]


@pytest.mark.long
def test_events_describe_what_apps_send(server, backend, log_in):
    chat = Chat(server, log_in, "chat")
    url, reply = INVOICE["url"], "<reply xmlns='urn:xmpp:reply:0' id='first'/>"

    def fallback(namespace, start, end):
        return f"<fallback xmlns='urn:xmpp:fallback:0' for='{namespace}'><body start='{start}' end='{end}'/></fallback>"

    def link(target):
        return f"<x xmlns='jabber:x:oob'><url>{target}</url></x>"

    mention = "<reference xmlns='urn:xmpp:reference:0' type='mention' uri='xmpp:a@b/C%20D' begin='4' end='7'/>"
    for children, expected in [
        (f"<body>{url}</body>{link(url)}", {"text": None, "attachments": [INVOICE]}),
        (f"<body>&gt; 🌹\nC D!</body>{reply}{fallback('urn:xmpp:reply:0', 0, 4)}{mention}",
         {"text": "C D!", "reply_to": {"id": "first"}, "mentions": [{"jid": "a@b/C D", "begin": 0, "end": 3}]}),
        (f"<body>Hi</body>{reply}{fallback('urn:xmpp:reply:0', 9, 1)}", {"text": "Hi", "reply_to": {"id": "first"}}),
        (f"<body>Hidden</body>{link(url)}{fallback('jabber:x:oob', 0, 6)}", {"text": "Hidden", "attachments": [INVOICE]}),
        ("<body>Hi</body><payload xmlns='urn:xmpp:json-msg:0' datatype='urn:example'>"
         "<json xmlns='urn:xmpp:json:0'>[1]</json></payload>",
         {"text": "Hi", "data": [1]}),
        ("<body>Use OMEMO</body><encryption xmlns='urn:xmpp:eme:0' namespace='urn:xmpp:omemo:2'/>",
         {"text": None, "encrypted": True}),
        (f"<body>Hi</body>{link('javascript:alert(1)')}<json xmlns='urn:xmpp:json:0'>{{</json>", {}),
        (f"<body>Hi</body><json xmlns='urn:xmpp:json:0'>{'[' * 33}{']' * 33}</json>", {}),
    ]:
        assert parts(backend, chat.from_juliet(children).xml.get("id")) == expected, children


@pytest.mark.long
def test_invalid_content_is_refused_with_its_cause(server):
    sender, recipient = server.account(), server.account()
    address = {"from": sender.jid, "to": recipient.jid}
    elsewhere = server.call("stanza/sendMessage", **address | {"to": server.account().jid}, body="Elsewhere")
    for content, code, cause in [
        ({}, "badRequest", "missing argument: body"),
        ({"attachments": []}, "badRequest", "needs a body"),
        *(({"attachments": [PHOTO, {"url": url}]}, "badRequest", "attachments[1].url")
          for url in ("javascript:alert(1)", "a.png", "https://", "https://a/b c", "https://a/" + "b" * 4096, PHOTO["url"])),
        ({"attachments": [INVOICE | {"mimeType": "text/plain"}]}, "badRequest", "mimeType"),
        ({"attachments": [INVOICE | {"name": "n" * 1025}]}, "limit", "attachments[0].name"),
        ({"attachments": 17 * [INVOICE]}, "limit", "at most 16 attachments"),
        ({"body": "Hi", "mentions": 17 * [{"jid": sender.jid}]}, "limit", "at most 16 mentions"),
        ({"body": "Hi", "mentions": [{"jid": "@"}]}, "badRequest", "mentions[0].jid"),
        ({"body": "Hi", "mentions": [{"jid": sender.jid, "begin": 0, "end": 3}]}, "badRequest", "within the body"),
        ({"data": "{"}, "badRequest", "invalid value for data"),
        ({"data": {"text": "x" * 32768}}, "limit", "data is larger"),
        *(({"body": "Hi", "replyTo": id}, "notFound", "has no message")
          for id in ("missing", elsewhere["id"], elsewhere["stanzaId"])),
    ]:
        refused = refusal(server, "stanza/sendMessage", **address, **content)
        assert refused[1] == code and cause in refused[2], (content, refused)
    assert "--data" in server.run_ctl("stanza", "sendMessage", "--from", sender.jid, "--to", recipient.jid, "--data", "{").stderr
    assert server.call("stanza/getLastMessages", caller=recipient.jid)["stanzas"] == []
    for reactions in (["yes"], [""], ["👍", "👍"], ["👍" * 17], [chr(0x1F600 + number) for number in range(33)]):
        assert "reactions" in refusal(server, "message/react", **address, id="any", reactions=reactions)[2]


def test_tenant_cannot_search_the_room_of_another(server):
    own, other, token = server.account(), server.account(domain=OTHER_DOMAIN), server.create_token("manage", DOMAIN)
    room = light_room(server, other)
    id = server.call("stanza/sendMessage", **{"from": other.jid}, to=room, body="Secret")["stanzaId"]

    def attempts(id):
        address = {"from": own.jid, "to": room}
        return [server.post("message/react", address | {"id": id, "reactions": ["👍"]}, token),
                server.post("stanza/sendMessage", address | {"body": "Hi", "replyTo": id}, token)]

    assert [(it.status, it.json) for it in attempts(id)] == [(404, it.json) for it in attempts("missing")]
    server.call("muc_light/addMembers", room=room, users=[own.jid])
    assert [it.status for it in attempts(id)] == [200, 200]


@KINDS
def test_user_has_the_rights_of_a_client(server, log_in, kind):
    chat, stranger = Chat(server, log_in, kind), as_user(server.account())
    api, first = as_user(chat.romeo.account), chat.send(body="First")["stanzaId"]
    content = {"attachments": [PHOTO], "replyTo": first, "data": {"order": 42}, "mentions": [{"jid": chat.juliet.account.jid}]}
    sent = api.mutate("message.send", "id stanzaId", **chat.sender, to=chat.to, **content).value
    assert chat.shown(sent)["json"]["value"] == {"order": 42} and chat.shown(sent)["oob"]["url"] == PHOTO["url"]
    reaction = {"to": chat.to, "id": sent["stanzaId"], "reactions": ["👍"]}
    assert chat.shown(api.mutate("message.react", "id", **reaction).value)["reactions"]["values"] == {"👍"}
    assert stranger.mutate("message.react", "id", **reaction).code == ("not_allowed" if kind == "muc" else "not_found")
    assert stranger.mutate("message.send", "id", **chat.sender, to=chat.to, body="Forged").code == "not_allowed"


@pytest.mark.long
@KINDS
def test_retry_is_marked_and_has_the_stanza_id(server, log_in, kind):
    chat = Chat(server, log_in, kind)
    target = chat.send(body="First")["id"]
    for command, arguments in [
        (chat.command, chat.address | {"body": "Second", "replyTo": target}),
        ("stanza/sendMessage", {"to": chat.to, "body": "Without a type"}),
        ("message/react", {"to": chat.to, "id": target, "reactions": ["👍"]}),
    ]:
        key = unique("key")
        first, retry = (server.post(command, chat.sender | arguments, key=key) for _ in range(2))
        assert first.json["stanzaId"] and retry.json == first.json and chat.shown(first.json)["type"] == chat.type
        assert [it.headers.get("Idempotent-Replayed") for it in (first, retry)] == [None, "true"]
    assert server.post("stanza/sendMessage", chat.sender | {"to": chat.to, "body": "New"}, key=key).json["reason"] == "keyReused"


@pytest.mark.long
def test_blocks_and_boundaries_have_a_reason(server, start_server, log_in):
    def reason(on, sender, recipient, token=None):
        error = on.post("stanza/sendMessage", {"from": sender.jid, "to": recipient.jid, "body": "Hi"}, token).json
        return error["code"], error.get("reason")

    own, other, token = server.account(), server.account(domain=OTHER_DOMAIN), server.create_token("manage", DOMAIN)
    log_in(other).set(f"<block xmlns='urn:xmpp:blocking'><item jid='{own.jid}'/></block>")
    assert reason(server, own, other) == ("badStanza", "blockedByRecipient")
    assert reason(server, other, own) == ("badStanza", "blockedBySender")
    assert reason(server, own, other, token) == ("badStanza", None)
    assert reason(server, other, own, token) == ("forbidden", "otherDomain")

    isolated = start_server({"modules": {"reach": {"level": "domain"}}})
    own, other, token = isolated.account(), isolated.account(domain=OTHER_DOMAIN), isolated.create_token("manage", DOMAIN)
    assert reason(isolated, own, other, token) == ("badStanza", "outOfReach")
    to_room = {"from": own.jid, "room": light_room(isolated, other), "body": "Hi"}
    assert isolated.post("muc_light/sendMessageToRoom", to_room, token).json["reason"] == "outOfReach"


@pytest.mark.long
def test_empty_list_is_not_called_missing(server):
    refused = refusal(server, "muc_light/addMembers", room=light_room(server, server.account()), users=[])
    assert refused == (400, "badRequest", "the argument users must not be empty")
