"""Sending to rooms and services, and the options for other servers' APIs."""
import xml.etree.ElementTree as ET

import pytest
from meerkat_tests.messages import LIGHT, create_room, received
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, unique
from support.rooms import await_text, refusal


def message(sender, to, body, **others):
    return {"from": sender, "to": to, "body": body, **others}


def ask(server, sender, to, type, payload):
    result = server.call("stanza/sendStanza", stanza=f"<iq type='{type}' id='own'>{payload}</iq>", to=to, **{"from": sender})
    answer = ET.fromstring(result["answer"])
    assert (result["id"], answer.get("id"), answer.get("type")) == ("own", "own", "result")
    return answer


def test_backend_creates_a_muc_light_room_and_writes_to_it(server, log_in):
    juliet, romeo = log_in(server.account("juliet")), server.account("romeo")
    room = f"{unique('room')}@muclight.{DOMAIN}"
    occupants = f"<occupants><user affiliation='member'>{juliet.account.jid}</user></occupants>"
    ask(server, romeo.jid, room, "set", f"<query xmlns='{LIGHT}#create'>{occupants}</query>")
    server.call("stanza/sendMessage", **message(romeo.jid, room, "To all", type="groupchat"))
    assert "To all" in server.call("muc_light/getRoomMessages", room=room)["stanzas"][-1]["stanza"]
    assert await_text(juliet, room, "To all").sender == f"{room}/{romeo.jid}"
    stranger = message(server.account().jid, room, "Let me in", type="groupchat")
    assert refusal(server, "stanza/sendMessage", **stranger)[:2] == (400, "badStanza")
    assert server.call("stanza/sendMessage", bounce=True, **stranger)["rejected"] == "item-not-found"


@pytest.mark.long
def test_message_to_a_muc_room_needs_an_occupant(server, log_in):
    juliet = log_in(server.account("juliet"))
    room = create_room(juliet, "Rose")
    server.call("stanza/sendMessage", **message(juliet.jid, room, "To all", type="groupchat"))
    assert await_text(juliet, room, "To all").sender == f"{room}/Rose"
    stranger = message(server.account().jid, room, "Let me in", type="groupchat")
    assert "not-acceptable" in refusal(server, "stanza/sendMessage", **stranger)[2]


def test_iq_to_the_server_the_own_account_and_a_service(server):
    juliet = server.account("juliet").jid
    ask(server, juliet, DOMAIN, "get", "<ping xmlns='urn:xmpp:ping'/>")
    ask(server, f"{juliet}/api", juliet, "set", "<vCard xmlns='vcard-temp'><FN>Juliet</FN></vCard>")
    assert ask(server, DOMAIN, juliet, "get", "<vCard xmlns='vcard-temp'/>").findtext(".//{vcard-temp}FN") == "Juliet"
    pubsub = "<pubsub xmlns='http://jabber.org/protocol/pubsub'>{}</pubsub>"
    ask(server, juliet, juliet, "set", pubsub.format("<publish node='n'><item id='i'><a xmlns='urn:example'/></item></publish>"))
    assert ask(server, juliet, juliet, "get", pubsub.format("<items node='n'/>")).find(".//{urn:example}a") is not None
    info = ask(server, juliet, f"conference.{DOMAIN}", "get", "<query xmlns='http://jabber.org/protocol/disco#info'/>")
    assert info.find(".//*[@category='conference']") is not None


@pytest.mark.long
@pytest.mark.parametrize("payload", [
    "<enable xmlns='urn:xmpp:carbons:2'/>", "<query xmlns='urn:xmpp:mam:2'/>", "<unknown xmlns='urn:example'/>",
])
def test_iq_that_needs_a_session_is_rejected(server, payload):
    juliet = server.account("juliet").jid
    stanza = f"<iq type='set' from='{juliet}' to='{juliet}'>{payload}</iq>"
    assert refusal(server, "stanza/sendStanza", stanza=stanza)[:2] == (400, "badStanza")


@pytest.mark.long
def test_type_subject_and_unknown_sender(server, log_in):
    juliet = log_in(server.account("juliet"))
    notice = message(f"noreply@{DOMAIN}", juliet.account.jid, "Text", type="normal", subject="Title")
    assert refusal(server, "stanza/sendMessage", **notice)[:2] == (404, "notFound")
    seen = received(juliet, server.call("stanza/sendMessage", allowUnknownSender=True, **notice)["id"])
    assert (seen.sender, seen.type, seen.text("subject"), seen.body) == (f"noreply@{DOMAIN}", "normal", "Title", "Text")
    notice["from"] = "noreply@remote.example"
    assert refusal(server, "stanza/sendMessage", allowUnknownSender=True, **notice)[:2] == (404, "notServed")
    ask(server, f"{server.account().jid}/api", juliet.jid, "get", "<ping xmlns='urn:xmpp:ping'/>")


def test_both_senders_of_a_stanza_must_be_in_the_callers_domain(server):
    juliet, token = server.account("juliet").jid, server.create_token("manage", DOMAIN)

    def status(attributes, sender):
        arguments = {"stanza": f"<message {attributes}><body>Hi</body></message>", "from": sender, "to": juliet}
        return server.post("stanza/sendStanza", arguments, token).status

    ping = {"stanza": f"<iq type='get' from='{juliet}' to='{DOMAIN}'><ping xmlns='urn:xmpp:ping'/></iq>"}
    assert server.post("stanza/sendStanza", ping, token).json["id"], "an IQ gets an ID, as in MongooseIM"
    assert [status("", juliet), status("", None)] == [200, 400]
    assert [status(f"from='{juliet}'", OTHER_DOMAIN), status(f"from='{OTHER_DOMAIN}'", juliet)] == [403, 403]


@pytest.mark.long
def test_account_cache_follows_registration_and_removal(server):
    name = unique("late")
    notice = message(DOMAIN, f"{name}@{DOMAIN}", "Hi")
    assert server.post("stanza/sendMessage", notice).status == 404
    account = server.account(name, is_exact=True)
    assert server.post("stanza/sendMessage", notice).status == 200
    server.call("account/removeUser", user=account.jid)
    assert server.post("stanza/sendMessage", notice).status == 404


@pytest.mark.long
def test_last_messages_are_read_in_chunks_up_to_a_size(server):
    juliet = server.account("juliet").jid
    for number in range(120):
        server.call("stanza/sendMessage", **message(DOMAIN, juliet, str(number)))
    result = server.call("stanza/getLastMessages", caller=juliet, limit=110)
    assert ([one["body"] for one in result["stanzas"]], result["truncated"]) == (list(map(str, range(10, 120))), False)
    for _ in range(25):
        server.call("stanza/sendMessage", **message(DOMAIN, juliet, "x" * 200_000))
    result = server.call("stanza/getLastMessages", caller=juliet)
    assert (len(result["stanzas"]), result["truncated"]) == (21, True)
