"""The records that 0.2 has added: rooms, PubSub nodes, devices, push registrations, invitations and domains."""
from users import log_in_device, wait_for_sessions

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


async def record(server):
    """Leaves the server with nobody logged in."""
    nurse = await log_in_device(server, "nurse", "kitchen")
    await nurse.ask("set", "<enable xmlns='urn:xmpp:push:0' jid='push.example' node='phone'/>")

    server.call("muc", "createInstantRoom", "--room", ROOM, "--owner", "nurse@localhost", "--nick", "Angelica")
    server.call("muc", "changeRoomConfiguration", "--room", ROOM, "--set", "roomname=The ball")
    server.call("muc", "setUserAffiliation", "--room", ROOM, "--user", "montague.example", "--affiliation", "outcast")
    nurse.send(f"<presence to='{ROOM}/Angelica'><x xmlns='http://jabber.org/protocol/muc'/></presence>")
    for child, content in (("subject", "Masks"), ("body", "Your mother craves a word with you")):
        nurse.send(f"<message to='{ROOM}' type='groupchat'><{child}>{content}</{child}></message>")
        await nurse.wait_for(content)

    for to in ("", SERVICE):
        entry = "<entry xmlns='http://www.w3.org/2005/Atom'><title>Fourteen</title></entry>"
        await nurse.ask("set", "<pubsub xmlns='http://jabber.org/protocol/pubsub'>"
                               f"<publish node='news'><item id='lammas'>{entry}</item></publish></pubsub>", to)
    server.call("invite", "create", "--domain", "localhost", "--username", "benvolio")
    server.call("domain", "add", "mantua.example")
    await nurse.leave("anon")
    wait_for_sessions(server, 0)
