"""Creates MUC and MUC Light rooms, and reads what sessions receive from them."""
import re
import xml.etree.ElementTree as ET

from meerkat_tests.server import DOMAIN, unique

MUC = "http://jabber.org/protocol/muc"
LIGHT = "urn:xmpp:muclight:0"
MUC_SERVICE = f"conference.{DOMAIN}"
LIGHT_SERVICE = f"muclight.{DOMAIN}"


def muc_room(server, owner=None, service=MUC_SERVICE, **arguments):
    room = f"{unique('hall')}@{service}"
    return server.call("muc/createInstantRoom", room=room, owner=owner and owner.jid, **arguments)["jid"]


def light_room(server, owner, *members, **arguments):
    room = server.call("muc_light/createRoom", mucDomain=f"muclight.{owner.domain}", owner=owner.jid, **arguments)["jid"]
    for member in members:
        server.call("muc_light/inviteUser", room=room, sender=owner.jid, recipient=member.jid)
    return room


def full_jid(session):
    return f"{session.account.jid}/{session.resource}"


def join(session, room, nick):
    session.send(f"<presence xmlns='jabber:client' to='{room}/{nick}'><x xmlns='{MUC}'/></presence>")
    await_subject(session, room)


def await_subject(session, room):
    """Waits for the last stanza of the join sequence (XEP-0045 section 7.1), and returns its text."""
    return session.sees(lambda s: s.sender == room and s.text("subject") is not None, f"the subject of {room}").text("subject")


def await_text(session, room, text):
    """Waits for a stanza from the room whose XML contains the text."""
    return session.sees(lambda s: s.sender.startswith(room) and text in str(s), f"{text!r} from {room}")


def transcript(session, room):
    """Returns the messages and presence from a room, without the values that differ between two equal rooms."""
    lines = []
    for stanza in session.stanzas:
        if stanza.name != "iq" and stanza.sender.startswith(room):
            xml = ET.tostring(stanza.xml, "unicode").replace(room, "ROOM")
            xml = re.sub(r' (id|stamp|until|\w+:lang)="[^"]*"', "", xml)
            lines.append(re.sub(r'([>"])\d+-(\d+[<"])', r"\1\2", xml))
    return lines


def refusal(server, command, /, **arguments):
    """Returns the status, code and message of a command that must fail."""
    response = server.post(command, arguments)
    assert response.status != 200, response.body
    return response.status, response.json["code"], response.json["message"]
