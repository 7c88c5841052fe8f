"""The things that the first release did not keep: rooms, nodes, devices, push, invitations and domains."""
from client import Device
from live import until

ROOM, SERVICE = "ball@conference.localhost", "pubsub.localhost"
CONFIGURATION = """\
[[listen.c2s]]
ip = "127.0.0.1"
port = 0
tls = "direct"
[auth.fast]
days = 3650
[modules.devices]
forget_days = 3650
[modules.invites]
days = 3650
"""
STORED = [
    ["muc", "listRooms", "--mucDomain", "conference.localhost"], ["muc", "listRoomAffiliations", "--room", ROOM],
    ["muc", "getRoomConfig", "--room", ROOM],
    ["pubsub", "nodes", SERVICE], ["pubsub", "items", SERVICE, "news"], ["pubsub", "items", "nurse@localhost", "news"],
    ["device", "list", "--user", "nurse@localhost"], ["invite", "list"], ["domain", "list"],
]


def live(server):
    """Leaves the server with nobody logged in."""
    nurse = Device(server.says("status")["clients"][1]["address"], "nurse", "kitchen")
    nurse.ask("set", "<enable xmlns='urn:xmpp:push:0' jid='push.example' node='phone'/>")

    server.says("muc", "createInstantRoom", "--room", ROOM, "--owner", "nurse@localhost", "--nick", "Angelica")
    server.says("muc", "changeRoomConfiguration", "--room", ROOM, "--set", "roomname=The ball")
    server.says("muc", "setUserAffiliation", "--room", ROOM, "--user", "montague.example", "--affiliation", "outcast")
    nurse.send(f"<presence to='{ROOM}/Angelica'><x xmlns='http://jabber.org/protocol/muc'/></presence>")
    for child in ("<subject>Masks</subject>", "<body>Your mother craves a word with you</body>"):
        nurse.send(f"<message to='{ROOM}' type='groupchat'>{child}</message>")
        nurse.hear(child)

    for to in ("", SERVICE):
        nurse.ask("set", "<pubsub xmlns='http://jabber.org/protocol/pubsub'><publish node='news'><item id='lammas'>"
                         "<entry xmlns='http://www.w3.org/2005/Atom'><title>Fourteen</title></entry></item></publish></pubsub>", to)
    server.says("invite", "create", "--domain", "localhost", "--username", "benvolio")
    server.says("domain", "add", "mantua.example")
    nurse.leave("anon")
    until(lambda: server.says("session", "countSessions") == 0)
