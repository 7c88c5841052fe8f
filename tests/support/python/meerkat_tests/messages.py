"""Messages and rooms, for the sessions of `xmpp.py`."""
from . import http
from .server import DOMAIN, unique
from .xmpp import MUC

LIGHT = "urn:xmpp:muclight:0"
STANZAS = "{urn:ietf:params:xml:ns:xmpp-stanzas}"


def send(session, to, children, type="chat"):
    """Sends a message, and returns its ID."""
    id = unique("message")
    session.send(f"<message xmlns='jabber:client' to='{to}' type='{type}' id='{id}'>{children}</message>")
    return id


def received(session, id):
    return session.sees(lambda stanza: stanza.name == "message" and stanza.xml.get("id") == id, f"the message {id}")


def error_of(session, id):
    """Waits for the error reply to a message, and returns its type, condition and text."""
    reply = session.sees(lambda stanza: stanza.type == "error" and stanza.xml.get("id") == id, f"an error for {id}")
    error = reply.xml.find("{jabber:client}error")
    return error.get("type"), error[0].tag.removeprefix(STANZAS), error.findtext(f"{STANZAS}text")


def change(session, to, payload):
    """Sends an IQ set, which must succeed."""
    reply = session.ask("set", payload, to)
    assert reply.type == "result", str(reply)


def join(session, room, nick):
    session.send(f"<presence xmlns='jabber:client' to='{room}/{nick}'><x xmlns='{MUC}'/></presence>")
    session.sees_presence(f"{room}/{nick}")


def configure(session, room, **fields):
    values = "".join(f"<field var='muc#roomconfig_{name}'><value>{value}</value></field>" for name, value in fields.items())
    change(session, room, f"<query xmlns='{MUC}#owner'><x xmlns='jabber:x:data' type='submit'>{values}</x></query>")


def create_room(owner, nick):
    room = f"{unique('room')}@conference.{DOMAIN}"
    join(owner, room, nick)
    configure(owner, room)
    return room


def create_light_room(owner, *members):
    room = f"{unique('room')}@muclight.{DOMAIN}"
    users = "".join(f"<user affiliation='member'>{member.jid}</user>" for member in members)
    change(owner, room, f"<query xmlns='{LIGHT}#create'><occupants>{users}</occupants></query>")
    return room


def results(session, query, to=None, type="set"):
    """Sends a query such as MAM's, and returns the non-empty bodies of the messages that it forwards."""
    since = len(session.stanzas)
    assert session.ask(type, query, to).type == "result"
    path = ".//{urn:xmpp:forward:0}forwarded/{jabber:client}message/{jabber:client}body"
    return [body.text for stanza in session.stanzas[since:] for body in stanza.xml.findall(path) if body.text]


def archive(session, room=None):
    return results(session, "<query xmlns='urn:xmpp:mam:2'/>", room)


def metric(server, sample):
    """Returns the value of a sample, given by its name and labels."""
    lines = http.request(server.metrics_port, "GET", "/metrics").body.decode().splitlines()
    return next(float(line.removeprefix(sample)) for line in lines if line.startswith(f"{sample} "))
