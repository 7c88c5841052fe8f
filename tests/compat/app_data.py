"""The records that commit 6676382 did not have. `tests/compat/app_data.rs` checks their effect."""
import re

from client import Component
from live import register, until, upload

ROOM = "feast@conference.localhost"
CONFIGURATION = """\
[[listen.component]]
ip = "127.0.0.1"
port = 0
[[component]]
name = "gate.localhost"
secret = "secret"
privileges.upload = true
"""
STORED = [["report", "list"], ["muc", "getRoomConfig", "--room", ROOM], ["muc", "listRoomAffiliations", "--room", ROOM]]


def before_cold_move(server):
    """Archives a message that is retracted once it is in a cold archive file."""
    for name in ("capulet", "peter", "herald"):
        register(server, name)
    peter = server.login("peter", "kitchen")
    peter.send(chat("regret", "<body>Out, you baggage</body>"))
    until(lambda: export(server)["waiting"])
    peter.leave("anon")


def live(server):
    """Leaves the server with nobody logged in."""
    capulet, peter = server.login("capulet", "phone"), server.login("peter", "kitchen")
    capulet.appear()
    edit_messages(capulet, peter)
    filter_and_report(capulet)
    use_room(server, capulet, peter)
    upload(server, capulet, "avatar.txt", "<profile xmlns='urn:xmpp:http:upload:purpose:0'/>")
    upload(server, Component(server.address("components"), "gate.localhost"), "login.txt")
    capulet.ask("set", "<enable xmlns='urn:xmpp:push:0' jid='herald@localhost/push' node='phone'>"
                       "<encrypt xmlns='tigase:push:encrypt:0' alg='aes-128-gcm'>AAAAAAAAAAAAAAAAAAAAAA==</encrypt>"
                       "<jingle xmlns='tigase:push:jingle:0'/>"
                       "<muted xmlns='tigase:push:filter:muted:0'><item jid='nurse@localhost'/></muted></enable>")
    reject_push(server, peter)
    capulet.leave("to bed")
    until(lambda: server.says("session", "countSessions") == 0)


def chat(id_, payload, to="capulet"):
    return f"<message to='{to}@localhost' type='chat' id='{id_}'>{payload}</message>"


def export(server, name="capulet"):
    return server.says("account", "exportData", "--user", f"{name}@localhost")


def edit_messages(capulet, peter):
    """Reading the inbox stores its summary."""
    peter.send(chat("retraction", "<retract xmlns='urn:xmpp:message-retract:1' id='regret'/>"))
    peter.send(chat("day", "<body>Wednesday</body>"))
    peter.send(chat("fix", "<body>Thursday</body><replace xmlns='urn:xmpp:message-correct:0' id='day'/>"))
    capulet.hear("Thursday")
    capulet.ask("get", "<inbox xmlns='urn:xmpp:inbox:1'/>")


def filter_and_report(capulet):
    capulet.ask("set", "<query xmlns='jabber:iq:roster'><item jid='mercutio@localhost'><group>Foes</group></item></query>")
    for request in (
        "<list name='feud'><item type='group' value='Foes' action='deny' order='1'><message/></item>"
        "<item type='subscription' value='none' action='deny' order='2'><presence-in/><iq/></item>"
        "<item action='allow' order='3'/></list>",
        "<default name='feud'/>",
    ):
        capulet.ask("set", f"<query xmlns='jabber:iq:privacy'>{request}</query>")
    capulet.ask("set", "<block xmlns='urn:xmpp:blocking'><item jid='anna\u2665@montague.example'>"
                       "<report xmlns='urn:xmpp:reporting:1' reason='urn:xmpp:reporting:spam'><text>Serenades</text>"
                       "<stanza-id xmlns='urn:xmpp:sid:0' by='capulet@localhost' id='1'/></report></item></block>")


def use_room(server, capulet, peter):
    server.says("muc", "createInstantRoom", "--room", ROOM, "--owner", "capulet@localhost", "--nick", "Host")
    server.says("muc", "changeRoomConfiguration", "--room", ROOM, "--set", "pubsub=xmpp:pubsub.localhost?;node=news")
    capulet.send(f"<presence to='{ROOM}/Host \U0001f98a'><x xmlns='http://jabber.org/protocol/muc'/></presence>")
    capulet.send(f"<message to='{ROOM}' type='groupchat'><body>Welcome, gentlemen</body></message>")
    capulet.hear("Welcome, gentlemen")
    peter.ask("set", "<query xmlns='jabber:iq:register'><x xmlns='jabber:x:data' type='submit'>"
                     "<field var='muc#register_roomnick'><value>Peter</value></field>"
                     "<field var='{http://tigase.org/protocol/muc}offline'><value>1</value></field></x></query>", ROOM)


def reject_push(server, peter):
    """The push service rejects a notification for Peter, which his registration records."""
    service = server.login("herald", "old")
    peter.ask("set", "<enable xmlns='urn:xmpp:push:0' jid='herald@localhost/old' node='phone'/>")
    peter.leave("anon")
    service.send(chat("errand", "<body>Go, trudge about</body>", to="peter"))
    id_ = re.search("<iq [^>]*id='([^']*)'", service.hear("</iq>"))[1]
    service.send(f"<iq type='error' id='{id_}' to='localhost'><error type='auth'>"
                 "<forbidden xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error></iq>")
    until(lambda: "rejected" in str(export(server, "peter")["items"]))
    service.leave("anon")
    # With a pending message, a later server could retry and delete the registration before the test reads it.
    peter = server.login("peter", "street")
    peter.appear()
    peter.hear("trudge")
    until(lambda: not export(server, "peter")["waiting"])
    peter.leave("anon")
