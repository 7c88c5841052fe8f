"""The records for mobile apps that 0.3 has added. `tests/compat/app_data.rs` checks their effect."""
import html

from meerkat_tests.component import SECRET, Component
from meerkat_tests.waiting import eventually
from users import export, log_in, put, register, slot_request, upload, wait_for_sessions

ROOM = "feast@conference.localhost"
COMPONENT = "gate.localhost"
CONFIGURATION = f"""\
[[listen.component]]
ip = "127.0.0.1"
port = 0
[[component]]
name = "{COMPONENT}"
secret = "{SECRET}"
privileges.upload = true
"""
STORED = [["report", "list"], ["muc", "getRoomConfig", "--room", ROOM], ["muc", "listRoomAffiliations", "--room", ROOM]]


async def before_cold_move(server):
    """Archives a message that is retracted once it is in a cold archive file."""
    for name in ("capulet", "peter", "herald"):
        register(server, name)
    peter = await log_in(server, "peter", "kitchen")
    peter.send(chat("regret", "<body>Out, you baggage</body>"))
    eventually(lambda: export(server, "capulet")["waiting"])
    await peter.leave("anon")


async def record(server):
    """Leaves the server with nobody logged in."""
    capulet, peter = await log_in(server, "capulet", "phone"), await log_in(server, "peter", "kitchen")
    await capulet.appear()
    await edit_messages(capulet, peter)
    await filter_and_report(capulet)
    await use_room(server, capulet, peter)
    await upload(server, capulet, "avatar.txt", "<profile xmlns='urn:xmpp:http:upload:purpose:0'/>")
    upload_as_component(server, "login.txt")
    await capulet.ask("set", "<enable xmlns='urn:xmpp:push:0' jid='herald@localhost/push' node='phone'>"
                             "<encrypt xmlns='tigase:push:encrypt:0' alg='aes-128-gcm'>AAAAAAAAAAAAAAAAAAAAAA==</encrypt>"
                             "<jingle xmlns='tigase:push:jingle:0'/>"
                             "<muted xmlns='tigase:push:filter:muted:0'><item jid='nurse@localhost'/></muted></enable>")
    await reject_push(server, peter)
    await capulet.leave("to bed")
    wait_for_sessions(server, 0)


def chat(id_, payload, to="capulet"):
    return f"<message to='{to}@localhost' type='chat' id='{id_}'>{payload}</message>"


def upload_as_component(server, file):
    with Component(COMPONENT, server.address("components")[1]) as component:
        component.send(f"<iq type='get' id='slot' from='{COMPONENT}' to='upload.localhost'>{slot_request(file)}</iq>")
        put(server, html.unescape(component.wait_for("<put url='(.+?)'")[1]), file)


async def edit_messages(capulet, peter):
    """Reading the inbox stores its summary."""
    peter.send(chat("retraction", "<retract xmlns='urn:xmpp:message-retract:1' id='regret'/>"))
    peter.send(chat("day", "<body>Wednesday</body>"))
    peter.send(chat("fix", "<body>Thursday</body><replace xmlns='urn:xmpp:message-correct:0' id='day'/>"))
    await capulet.wait_for("Thursday")
    await capulet.ask("get", "<inbox xmlns='urn:xmpp:inbox:1'/>")


async def filter_and_report(capulet):
    await capulet.ask("set", "<query xmlns='jabber:iq:roster'><item jid='mercutio@localhost'><group>Foes</group></item></query>")
    for request in (
        "<list name='feud'><item type='group' value='Foes' action='deny' order='1'><message/></item>"
        "<item type='subscription' value='none' action='deny' order='2'><presence-in/><iq/></item>"
        "<item action='allow' order='3'/></list>",
        "<default name='feud'/>",
    ):
        await capulet.ask("set", f"<query xmlns='jabber:iq:privacy'>{request}</query>")
    await capulet.ask("set", "<block xmlns='urn:xmpp:blocking'><item jid='anna\u2665@montague.example'>"
                             "<report xmlns='urn:xmpp:reporting:1' reason='urn:xmpp:reporting:spam'><text>Serenades</text>"
                             "<stanza-id xmlns='urn:xmpp:sid:0' by='capulet@localhost' id='1'/></report></item></block>")


async def use_room(server, capulet, peter):
    server.call("muc", "createInstantRoom", "--room", ROOM, "--owner", "capulet@localhost", "--nick", "Host")
    server.call("muc", "changeRoomConfiguration", "--room", ROOM, "--set", "pubsub=xmpp:pubsub.localhost?;node=news")
    capulet.send(f"<presence to='{ROOM}/Host \U0001f98a'><x xmlns='http://jabber.org/protocol/muc'/></presence>")
    capulet.send(f"<message to='{ROOM}' type='groupchat'><body>Welcome, gentlemen</body></message>")
    await capulet.wait_for("Welcome, gentlemen")
    await peter.ask("set", "<query xmlns='jabber:iq:register'><x xmlns='jabber:x:data' type='submit'>"
                           "<field var='muc#register_roomnick'><value>Peter</value></field>"
                           "<field var='{http://tigase.org/protocol/muc}offline'><value>1</value></field></x></query>", ROOM)


async def reject_push(server, peter):
    """The push service rejects a notification for Peter, which his registration records."""
    service = await log_in(server, "herald", "old")
    await peter.ask("set", "<enable xmlns='urn:xmpp:push:0' jid='herald@localhost/old' node='phone'/>")
    await peter.leave("anon")
    service.send(chat("errand", "<body>Go, trudge about</body>", to="peter"))
    id_ = (await service.wait_for("urn:xmpp:push:0")).get("id")
    service.send(f"<iq type='error' id='{id_}' to='localhost'><error type='auth'>"
                 "<forbidden xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error></iq>")
    eventually(lambda: "rejected" in str(export(server, "peter")["items"]))
    await service.leave("anon")
    # With a pending message, a later server could retry and delete the registration before the test reads it.
    peter = await log_in(server, "peter", "street")
    await peter.appear()
    await peter.wait_for("trudge")
    eventually(lambda: not export(server, "peter")["waiting"])
    await peter.leave("anon")
