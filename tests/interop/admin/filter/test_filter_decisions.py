"""The decisions of the message filter, and their effect on everything that stores or copies a message."""
import xml.etree.ElementTree as ET
from contextlib import closing

import pytest
from meerkat_tests.filter_service import ALLOW, HANG_UP, REJECT, FilterService, Held
from meerkat_tests.messages import (
    archive,
    change,
    create_light_room,
    create_room,
    error_of,
    join,
    metric,
    received,
    results,
    send,
)
from meerkat_tests.server import Server, unique
from meerkat_tests.xmpp import StanzaError, form
from standardwebhooks import Webhook
from support.graphql import as_user
from support.rooms import LIGHT, MUC
from support.webhook_receiver import Receiver, body_of

XHTML = "<html xmlns='http://jabber.org/protocol/xhtml-im'><body xmlns='http://www.w3.org/1999/xhtml'>{}</body></html>"
ATTACHMENT = "<x xmlns='jabber:x:oob'><url>{}</url></x>"
PUBSUB, NICK, BOOKMARKS = "http://jabber.org/protocol/pubsub", "http://jabber.org/protocol/nick", "urn:xmpp:bookmarks:1"
FORBIDDEN, RUDE, CLEANED = "forbidden words", "rude words", "cleaned <words> & ✓"
REJECTION = ("modify", "policy-violation", "Not <here> ✓")


@pytest.fixture(scope="module")
def service():
    with FilterService() as service:
        service.responses[FORBIDDEN] = {"action": "reject", "text": REJECTION[2]}
        service.responses[RUDE] = {"action": "replace", "body": CLEANED}
        yield service


@pytest.fixture(scope="module")
def receiver():
    with closing(Receiver("messages")) as receiver:
        yield receiver


@pytest.fixture(scope="module")
def server(service, receiver, tmp_path_factory):
    settings = service.settings(authorization="Bearer of the filter") | {"webhook": [receiver.settings()]}
    settings["modules"]["push"] = {"content": "body"}
    with Server(tmp_path_factory.mktemp("filter"), settings) as server:
        server.secrets |= {FORBIDDEN, RUDE, CLEANED, service.secret, "Bearer of the filter"}
        yield server
        server.assert_no_secrets_in_log()


@pytest.fixture
def romeo(server, log_in):
    return log_in(server.account("romeo"))


@pytest.fixture
def juliet(server, log_in):
    return log_in(server.account("juliet"))


def say_both(sender, to, type="chat"):
    """Sends a message that is rejected and then one that is replaced. Returns the ID of the second."""
    assert error_of(sender, send(sender, to, f"<body>{FORBIDDEN}</body>", type)) == REJECTION
    return send(sender, to, f"<body>{RUDE}</body>", type)


def test_the_request_is_signed_and_describes_the_message(service, romeo, juliet):
    id = romeo.say(juliet.account.jid, "Hello <you> ✓")
    juliet.hears("Hello <you> ✓")
    request = service.request_for("Hello <you> ✓")
    fields = Webhook(service.secret).verify(request.raw, request.headers)
    stanza = ET.fromstring(fields.pop("stanza"))
    assert fields == {
        "check": "message",
        "from": romeo.jid,
        "to": juliet.account.jid,
        "type": "chat",
        "message_id": id,
        "body": "Hello <you> ✓",
        "subject": None,
    }
    assert (stanza.tag, stanza.findtext("{jabber:client}body")) == ("{jabber:client}message", "Hello <you> ✓")
    assert request.headers["authorization"] == "Bearer of the filter"


def test_recipients_carbons_archives_and_inboxes_have_only_the_replaced_text(server, log_in, romeo, juliet):
    counters = [f'meerkat_filter_decisions_total{{action="{action}"}}' for action in ("replace", "reject")]
    before = [metric(server, counter) for counter in counters]
    phone = log_in(romeo.account, "phone")
    change(phone, None, "<enable xmlns='urn:xmpp:carbons:2'/>")
    say_both(romeo, juliet.account.jid)
    juliet.hears(CLEANED)
    phone.hears(CLEANED, carbon="sent")
    assert juliet.bodies() == phone.bodies("sent") == [CLEANED]
    for session in (romeo, juliet):
        assert archive(session) == [CLEANED]
        assert results(session, "<inbox xmlns='urn:xmpp:inbox:1'/>", type="get") == [CLEANED]
    assert [metric(server, counter) - 1 for counter in counters] == before


@pytest.mark.long
def test_push_and_the_offline_queue_have_only_the_replaced_text(server, log_in, romeo, juliet):
    push = log_in(server.account("push"))
    change(juliet, None, f"<enable xmlns='urn:xmpp:push:0' jid='{push.jid}' node='juliet'/>")
    juliet.stop()
    say_both(romeo, juliet.account.jid)
    notification = push.sees(lambda stanza: "last-message-body" in str(stanza), "a notification")
    assert notification.xml.findtext(".//*[@var='last-message-body']/*") == CLEANED
    again = log_in(juliet.account)
    again.hears(CLEANED)
    assert again.bodies() == [CLEANED]


def test_room_messages_private_messages_and_subjects_are_filtered(service, romeo, juliet):
    room = create_room(romeo, "romeo")
    join(juliet, room, "juliet")
    assert received(juliet, say_both(romeo, room, "groupchat")).body == CLEANED
    assert received(juliet, say_both(romeo, f"{room}/juliet")).body == CLEANED
    assert juliet.bodies() == [CLEANED, CLEANED]
    assert archive(juliet, room) == [CLEANED]

    service.responses[""] = [{"action": "replace", "subject": "polite", "body": "ignored"}]
    subject = received(juliet, send(romeo, room, "<subject>impolite</subject>", "groupchat"))
    assert (subject.text("subject"), subject.body) == ("polite", None)
    assert service.requests[-1].json["subject"] == "impolite"


@pytest.mark.long
def test_the_texts_of_rooms_are_filtered_like_subjects(server, service, romeo, juliet):
    def light(kind, children):
        return f"<query xmlns='{LIGHT}#{kind}'>{children}</query>"

    def owner(children):
        return f"<query xmlns='{MUC}#owner'>{children}</query>"

    def seen():
        request = service.requests[-1].json
        assert (request["check"], request["type"], request["body"]) == ("message", "groupchat", "")
        return request["subject"]

    hall, coven = create_room(romeo, "romeo"), create_light_room(romeo, juliet.account)
    described = form(f"{MUC}#roomconfig", {"muc#roomconfig_roomname": "vile", "muc#roomconfig_roomdesc": "base"})
    for to, query, texts in [
        (coven, light("configuration", "<subject>vile</subject>"), "vile"),
        (coven.partition("@")[2], light("create", "<configuration><roomname>vile</roomname></configuration>"), "vile"),
        (hall, owner(described), "vile\nbase"),
        (hall, owner("<destroy><reason xmlns=''>vile</reason></destroy>"), "vile"),
        (hall, "<vCard xmlns='vcard-temp'><DESC>vile</DESC></vCard>", "vile"),
    ]:
        service.responses[""] = [REJECT]
        with pytest.raises(StanzaError, match="policy-violation"):
            romeo.set(query, to)
        assert seen() == texts
    service.responses[""] = [REJECT]
    assert as_user(romeo.account).mutate("muc_light.changeRoomConfiguration", "jid", room=coven, subject="foul").code
    assert seen() == "foul"

    both = light("configuration", "<roomname>vile</roomname><subject>very\nbase</subject>")
    service.responses[""] = [{"action": "replace", "subject": subject} for subject in ("one line", "v***\nvery\nb***")]
    with pytest.raises(StanzaError, match="policy-violation"):
        romeo.set(both, coven)
    romeo.set(both, coven)
    stored = server.call("muc_light/getRoomConfig", room=coven)
    assert (stored["name"], stored["subject"]) == ("v***", "very\nb***")
    juliet.sync()
    assert not [stanza for stanza in juliet.stanzas if "vile" in str(stanza) or "foul" in str(stanza)]


@pytest.mark.long
def test_embedded_texts_are_filtered_like_bodies(service, romeo, juliet):
    def field(var):
        return f"<x xmlns='jabber:x:data' type='submit'><field var='{var}'><value>TEXT</value></field></x>"

    def publish(node, item):
        return f"<pubsub xmlns='{PUBSUB}'><publish node='{node}'><item>{item}</item></publish></pubsub>"

    room, to = create_room(romeo, "romeo"), juliet.account.jid
    nick = f"<nick xmlns='{NICK}'>TEXT</nick>"
    for kind, attributes, children in [
        ("message", f"to='{room}'", f"<x xmlns='{MUC}#user'><invite to='{to}'><reason>TEXT</reason></invite></x>"),
        ("message", f"to='{room}'", f"<x xmlns='{MUC}#user'><decline to='{to}'><reason xmlns=''>TEXT</reason></decline></x>"),
        ("message", f"to='{to}'", f"<x xmlns='jabber:x:conference' jid='{room}' reason='TEXT'/>"),
        ("message", f"to='{to}' type='chat'", f"<body>Hi</body>{nick}"),
        ("message", f"to='{to}' type='chat'",
         "<reactions xmlns='urn:xmpp:reactions:0' id='a'><reaction>TEXT</reaction></reactions>"),
        ("message", f"to='{to}'", "<forwarded xmlns='urn:xmpp:forward:0'><message><body>TEXT</body></message></forwarded>"),
        ("presence", f"to='{to}' type='subscribe'", "<status><b>TEXT</b></status>"),
        ("iq", "type='set'", "<vCard xmlns='vcard-temp'><NICKNAME>TEXT</NICKNAME></vCard>"),
        ("iq", "type='set'", publish(NICK, nick)),
        ("iq", f"to='{room}' type='set'", f"<query xmlns='jabber:iq:register'>{field('muc#register_roomnick')}</query>"),
    ]:
        id = unique("text")
        romeo.send(f"<{kind} xmlns='jabber:client' id='{id}' {attributes}>{children.replace('TEXT', FORBIDDEN)}</{kind}>")
        refusal = romeo.sees(lambda stanza, id=id: stanza.xml.get("id") == id, f"the error for {children}")
        assert "policy-violation" in str(refusal), children
        assert (service.embedded[-1].json["carrier"], service.embedded[-1].check) == (kind, "message")
    vcard = {"formattedName": FORBIDDEN, "nameComponents": {}}
    assert as_user(romeo.account).mutate("vcard.setVcard", "formattedName", vcard=vcard).code
    assert service.embedded[-1].body == FORBIDDEN
    juliet.sync()
    assert not [stanza for stanza in juliet.stanzas if FORBIDDEN in str(stanza)]

    invitation = received(juliet, send(romeo, to, f"<x xmlns='jabber:x:conference' jid='{room}' reason='{RUDE}'/>"))
    assert invitation.xml.find("{jabber:x:conference}x").attrib == {"jid": room, "reason": CLEANED}

    asked = len(service.embedded)
    bookmark = publish(BOOKMARKS, f"<conference xmlns='{BOOKMARKS}'><nick>private</nick></conference>")
    romeo.set(bookmark.replace("<item>", f"<item id='{room}'>"))
    received(juliet, send(romeo, to, "<reactions xmlns='urn:xmpp:reactions:0' id='a'><reaction>🌹</reaction></reactions>"))
    assert len(service.embedded) == asked


@pytest.mark.long
def test_presence_arrives_without_a_status_that_has_not_passed(service, romeo, juliet):
    service.responses["undecided status"] = 422
    for status, shown in [(FORBIDDEN, ""), ("undecided status", ""), (RUDE, CLEANED), ("in love", "in love")]:
        id = unique("status")
        romeo.send(f"<presence xmlns='jabber:client' id='{id}' to='{juliet.jid}'>"
                   f"<show>dnd</show><status>{status}</status></presence>")
        presence = juliet.sees(lambda stanza, id=id: stanza.xml.get("id") == id, "the presence")
        assert [presence.xml.findtext(f"{{jabber:client}}{name}") for name in ("show", "status")] == ["dnd", shown]


@pytest.mark.long
def test_a_nick_is_filtered_once_at_a_join_or_a_change(service, romeo, juliet):
    def present(nick, children=""):
        id = unique("nick")
        juliet.send(f"<presence xmlns='jabber:client' id='{id}' to='{room}/{nick}'>{children}</presence>")
        return str(juliet.sees(lambda stanza: stanza.xml.get("id") == id, "the room's reply"))

    room, x = create_room(romeo, "romeo"), f"<x xmlns='{MUC}'/>"
    for nick in (FORBIDDEN, RUDE):
        assert "policy-violation" in (reply := present(nick, x)) and MUC in reply
    join(juliet, room, "Rose")
    assert "policy-violation" in present(FORBIDDEN)
    juliet.send(f"<presence xmlns='jabber:client' to='{room}/Rose'><show>away</show></presence>")
    romeo.sees(lambda stanza: "away" in str(stanza), "Juliet's presence")
    [request] = [it.json for it in service.embedded if it.body == "Rose"]
    assert (request["to"], request["type"]) == (room, "groupchat")
    assert not [stanza for stanza in romeo.stanzas if FORBIDDEN in str(stanza) or RUDE in str(stanza)]


@pytest.mark.long
def test_muc_light_messages_are_filtered(romeo, juliet):
    room = create_light_room(romeo, juliet.account)
    assert received(juliet, say_both(romeo, room, "groupchat")).body == CLEANED
    assert juliet.bodies() == archive(juliet, room) == [CLEANED]


@pytest.mark.long
def test_corrections_are_filtered(romeo, juliet):
    to = juliet.account.jid
    correction = f"<replace xmlns='urn:xmpp:message-correct:0' id='{romeo.say(to, 'harmless')}'/>"
    assert error_of(romeo, send(romeo, to, f"<body>{FORBIDDEN}</body>{correction}")) == REJECTION
    corrected = received(juliet, send(romeo, to, f"<body>{RUDE}</body>{correction}"))
    assert corrected.xml.find("{urn:xmpp:message-correct:0}replace") is not None
    assert juliet.bodies() == ["harmless", CLEANED]


@pytest.mark.long
def test_the_service_sees_every_version_of_the_text(service, romeo, juliet):
    link = "https://files.example/a.png"
    for children, body in [
        ("<body>Hi</body><body xml:lang='de'>Hallo</body><body xml:lang='en-GB'>Hi</body>", "Hi\nHallo"),
        ("<body/><body xmlns='urn:other'>hidden</body>", "hidden"),
        ("<body>one two</body>" + XHTML.format("<p>o<em>n</em>e<br/>two</p>"), "one two"),
        ("<body>plain</body>" + XHTML.format(f"<a href='{link}'>rich</a>"), f"plain\nrich\n{link}"),
        (XHTML.format("<p>only rich</p>"), "only rich"),
        (f"<body>{link}</body>" + ATTACHMENT.format(link), link),
        (ATTACHMENT.format(link), link),
    ]:
        received(juliet, send(romeo, juliet.account.jid, children))
        assert service.requests[-1].body == body, children


@pytest.mark.long
def test_a_replacement_leaves_no_other_version_of_the_text(service, romeo, juliet):
    good, bad = "https://files.example/good", "https://files.example/bad"
    service.responses[f"nasty\nfies\nvile\n{good}\n{bad}"] = {"action": "replace", "body": f"see {good}"}
    children = [
        "<body>nasty</body><body xml:lang='de'>fies</body>",
        XHTML.format("<p>vile</p>"),
        ATTACHMENT.format(good),
        ATTACHMENT.format(bad),
        "<file-sharing xmlns='urn:xmpp:sfs:0'><file xmlns='urn:xmpp:file:metadata:0'/>"
        f"<sources><url-data xmlns='http://jabber.org/protocol/url-data' target='{bad}'/></sources></file-sharing>",
        "<fallback xmlns='urn:xmpp:fallback:0' for='urn:xmpp:reply:0'><body start='0' end='3'/></fallback>",
        "<request xmlns='urn:xmpp:receipts'/>",
    ]
    message = received(juliet, send(romeo, juliet.account.jid, "".join(children)))
    assert [child.tag.partition("}")[2] for child in message.xml] == ["x", "request", "body", "stanza-id"]
    assert (message.body, message.xml.findtext(".//{jabber:x:oob}url")) == (f"see {good}", good)


@pytest.mark.long
def test_an_unusable_replacement_rejects_the_message(service, romeo, juliet):
    for response in [{"action": "replace"}, {"action": "replace", "body": 7}, {"action": "replace", "body": "x" * 300_000}]:
        body = unique("objectionable")
        service.responses[body] = response
        assert error_of(romeo, romeo.say(juliet.account.jid, body))[1] == "policy-violation"


@pytest.mark.long
def test_messages_without_text_and_messages_of_the_api_are_not_filtered(server, service, romeo, juliet):
    requests = len(service.requests)
    received(juliet, send(romeo, juliet.account.jid, "<composing xmlns='http://jabber.org/protocol/chatstates'/>"))
    server.call("stanza/sendMessage", **{"from": romeo.account.jid}, to=juliet.account.jid, body=FORBIDDEN)
    juliet.hears(FORBIDDEN)
    assert len(service.requests) == requests


def test_a_hanging_request_delays_only_its_session_and_keeps_the_order(service, log_in, romeo, juliet):
    phone = log_in(romeo.account, "phone")
    held = service.responses["first"] = Held()
    romeo.say(juliet.account.jid, "first")
    state = send(romeo, juliet.account.jid, "<active xmlns='http://jabber.org/protocol/chatstates'/>")
    romeo.say(juliet.account.jid, "third")
    service.request_for("first")

    phone.say(juliet.account.jid, "from the phone")
    juliet.hears("from the phone")
    juliet.say(romeo.jid, "to the waiting session")
    romeo.hears("to the waiting session")

    held.release()
    juliet.hears("third")
    order = [stanza.body or stanza.xml.get("id") for stanza in juliet.stanzas if stanza.name == "message"]
    assert order == ["from the phone", "first", state, "third"]


@pytest.mark.long
def test_a_rejected_message_is_acknowledged_after_its_error(server, service, log_in, juliet):
    romeo = log_in(server.account("romeo"), resumes=True)
    seen_at_acknowledgement = {}

    def acknowledged(stanza):
        seen_at_acknowledgement[stanza["id"]] = [(seen.type, seen.xml.get("id")) for seen in romeo.stanzas]

    romeo.xmpp.add_event_handler("stanza_acked", acknowledged)
    # The request for an acknowledgement then follows each stanza at once.
    management = romeo.xmpp.plugin["xep_0198"]
    management.window = management.window_counter = 1
    held = service.responses["undecided"] = Held({"action": "reject"})
    id = romeo.say(juliet.account.jid, "undecided")
    service.request_for("undecided")
    juliet.say(romeo.jid, "meanwhile")
    romeo.hears("meanwhile")
    assert id not in seen_at_acknowledgement
    held.release()
    romeo.acknowledged(id)
    assert ("error", id) in seen_at_acknowledgement[id]


@pytest.mark.long
def test_a_request_on_a_closed_connection_is_repeated_once(service, romeo, juliet):
    service.responses["stale"] = [HANG_UP, {"action": "reject"}, ALLOW]
    assert error_of(romeo, romeo.say(juliet.account.jid, "stale"))[1] == "policy-violation"
    first, second = service.requests_for("stale")
    assert first.headers["webhook-id"] == second.headers["webhook-id"]


@pytest.mark.long
def test_events_have_only_the_replaced_text(receiver, romeo, juliet):
    say_both(romeo, juliet.account.jid)
    romeo.say(juliet.account.jid, "last event")
    receiver.wait_for("last event")
    assert receiver.bodies()[-2:] == [CLEANED, "last event"]
    assert not {FORBIDDEN, RUDE} & {body_of(event) for event in receiver.events() if event["from"] == romeo.jid}
