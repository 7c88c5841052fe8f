"""A server or a cluster with all checks of the filter, and the actions that these checks cover."""
import asyncio
import xml.etree.ElementTree as ET
from collections.abc import Callable
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from unittest.mock import ANY

from meerkat_tests import component
from meerkat_tests.filter_service import CHECKS, FilterService
from meerkat_tests.messages import STANZAS
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, Server, merge, unique
from meerkat_tests.stream import Refused, Stream
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import Sessions
from ports import free_port

from .rooms import LIGHT, LIGHT_SERVICE, MUC, MUC_SERVICE, light_room, muc_room
from .webhook_receiver import Receiver

REMOTE = f"tybalt@{component.NAME}/street"
ANONYMOUS_DOMAIN = OTHER_DOMAIN


class Site:
    """The session `romeo` and the component are connected to `server`, which is the first node."""

    @classmethod
    @contextmanager
    def start(cls, folder, count=1, **keys):
        with ExitStack() as running:
            yield cls(running, folder, count, keys)

    def __init__(self, running, folder, count, keys):
        self.service = running.enter_context(FilterService())
        self.receiver = running.enter_context(closing(Receiver("events")))
        self.component = component.Component()
        shared = merge(self.service.settings(**{"checks": CHECKS, **keys}), {
            "modules": {"register": {"enabled": True, "registrations_per_address": "none"}, "invites": {"who": "everybody"}},
            "webhook": [self.receiver.settings(events=["message.accepted", "account", "room", "push"])],
            "component": self.component.settings["component"],
            "domain": [{"name": ANONYMOUS_DOMAIN, "auth": {"directory": "anonymous"}}],
        })
        addresses = sorted(f"127.0.0.1:{free_port()}" for _ in range(count))
        self.nodes = [Server(folder / f"node-{number}") for number in range(count)]
        self.server = self.nodes[0]
        for number, (node, address) in enumerate(zip(self.nodes, addresses, strict=True)):
            node.name = f"meerkat@node-{number}"
            c2s = {"ip": node.address, "port": node.starttls, "tls": "starttls-optional"}
            node.settings = shared | {"listen": {"c2s": [c2s]}}
            if node is self.server:
                node.settings = merge(node.settings, self.component.settings)
            if count > 1:
                node.settings["cluster"] = {"node": node.name, "listen": address, "advertise": address, "seeds": addresses,
                                            "cookie": "the cookie of the filter tests"}
            node.configure(node.settings)
            running.callback(node.assert_no_secrets_in_log)
            running.enter_context(node)
        eventually(lambda: count == 1 or self.server.call("cluster/status")["voters"] == count, "all voters")
        running.enter_context(self.component)
        self.romeo = running.enter_context(Sessions()).log_in(self.server.account("romeo"))

    def rooms(self, service):
        """Maps the JIDs of the rooms to their owner nodes."""
        return {room["jid"]: room["node"] for room in self.server.call("muc/listRooms", mucDomain=service)}

    def room(self, create=muc_room, **arguments):
        """Creates a room of Romeo's. In a cluster, it is on another node than his session."""
        while True:
            room = create(self.server, self.romeo.account, **arguments)
            if len(self.nodes) == 1 or self.rooms(room.partition("@")[2])[room] != self.server.name:
                return room

    def members(self, room):
        return {user["jid"] for user in self.server.call("muc/listRoomAffiliations", room=room)}

    def nicks(self, room):
        return {user["nick"] for user in self.server.call("muc/listRoomUsers", room=room)}

    def events(self):
        """Returns all events so far. A marker flushes the durable events and the best-effort ones."""
        marker = self.server.account("marker").jid
        self.server.call("stanza/sendMessage", to=marker, body="marker", **{"from": DOMAIN})
        kinds = {"account", "message.accepted", "push"}
        eventually(lambda: {it["event"] for it in self.receiver.events() if marker in str(it)} == kinds, "the marker's events")
        return [event for event in self.receiver.events() if "marker" not in str(event)]

    def send(self, kind, to, children="", type=None, session=None):
        """Sends a stanza, by default as Romeo. Returns the condition and text of its error, or None."""
        session, id = session or self.romeo, unique("stanza")
        type = f"type='{type}'" if type else ""
        session.send(f"<{kind} xmlns='jabber:client' to='{to}' id='{id}' {type}>{children}</{kind}>")
        session.sync()
        return next((error_in(it.xml) for it in session.stanzas if it.type == "error" and it.xml.get("id") == id), None)

    def send_remotely(self, kind, to, children="", type=None, sender=REMOTE):
        """Like `send`, from the component. The reply to a ping confirms all earlier stanzas."""
        id, type = unique("stanza"), f"type='{type}'" if type else ""
        self.component.received = b""
        self.component.send(f"<{kind} from='{sender}' to='{to}' id='{id}' {type}>{children}</{kind}>"
                            f"<iq from='{sender}' to='{DOMAIN}' type='get' id='after-{id}'><ping xmlns='urn:xmpp:ping'/></iq>")
        replies = self.component.wait_for(f"^(.*)<iq[^>]*after-{id}")[1]
        error = replies.partition("<error")[2].partition("</error>")[0]
        return error_in(ET.fromstring(f"<reply><error{error}</error></reply>")) if error else None

    def register(self, name, token=None):
        async def register():
            stream = await Stream.open(self.server.address, self.server.starttls, DOMAIN)
            try:
                if token:
                    await stream.ask("set", f"<preauth xmlns='urn:xmpp:pars:0' token='{token}'/>")
                await stream.register(name, "a password")
            except Refused as refusal:
                return error_in(ET.fromstring(str(refusal)))
            finally:
                stream.abort()

        return asyncio.run(register())

    def invitation(self):
        """Returns a token that creates an account, or makes its user a contact of Romeo's."""
        result = self.romeo.set("<command xmlns='http://jabber.org/protocol/commands' node='urn:xmpp:invite#invite'/>", DOMAIN)
        return result.findtext(".//*[@var='uri']/{*}value").partition("preauth=")[2].partition(";")[0]


def error_in(stanza):
    error = stanza.find("{*}error")
    return error[0].tag.removeprefix(STANZAS), error.findtext(f"{STANZAS}text")


def light_users(*jids, affiliation="member"):
    return "".join(f"<user affiliation='{affiliation}'>{jid}</user>" for jid in jids)


@dataclass
class Action:
    check: str
    # The other fields of the request to the service.
    fields: dict
    # Returns the error, as `Site.send` does.
    attempt: Callable
    is_stored: Callable


def message(site, check="message"):
    juliet = site.server.account("juliet").jid
    sender, send = (site.romeo.jid, site.send) if check == "message" else (REMOTE, site.send_remotely)
    fields = {"from": sender, "to": juliet, "type": "chat", "message_id": ANY, "body": "hi", "subject": None, "stanza": ANY}
    return Action(check, fields, lambda: send("message", juliet, "<body>hi</body>", "chat"),
                  lambda: ">hi<" in str(site.server.call("stanza/getLastMessages", caller=juliet)))


def remote_message(site):
    return message(site, "remote_message")


def subscription(site):
    romeo, juliet = site.romeo.account.jid, site.server.account("juliet").jid
    return Action("subscription", {"from": romeo, "to": juliet, "stanza": ANY},
                  lambda: site.send("presence", f"{juliet}/balcony", type="subscribe"),
                  lambda: juliet in str(site.server.call("roster/listContacts", user=romeo)))


def muc_creation(site):
    site.server.call("muc/deleteRoom", room=(room := site.room()), release=True)
    return Action("room_create", {"from": site.romeo.jid, "room": room, "members": []},
                  lambda: site.send("presence", f"{room}/Romeo", f"<x xmlns='{MUC}'/>"), lambda: room in site.rooms(MUC_SERVICE))


def light_creation(site):
    site.server.call("muc_light/deleteRoom", room=(room := site.room(light_room)))
    members = [site.server.account(name).jid for name in ("juliet", "nurse")]
    query = f"<query xmlns='{LIGHT}#create'><occupants>{light_users(*members)}</occupants></query>"
    return Action("room_create", {"from": site.romeo.jid, "room": room, "members": members},
                  lambda: site.send("iq", room, query, "set"), lambda: room in site.rooms(LIGHT_SERVICE))


def join(site):
    room = site.room()
    return Action("room_join", {"from": site.romeo.jid, "room": room, "nick": "Romeo", "password": "sesame"},
                  lambda: site.send("presence", f"{room}/Romeo", f"<x xmlns='{MUC}'><password>sesame</password></x>"),
                  lambda: site.nicks(room))


def invitation(site):
    room, members = site.room(set=["membersonly=true"]), [site.server.account(name).jid for name in ("juliet", "nurse")]
    # The room also accepts white space and a missing namespace.
    x = f"<x xmlns='{MUC}#user'><invite to='{members[0]}'/><invite xmlns='' to=' {members[1]}'/></x>"
    return Action("room_invite", {"from": site.romeo.jid, "room": room, "members": members},
                  lambda: site.send("message", room, x), lambda: site.members(room) & set(members))


def light_addition(site):
    room, members = site.room(light_room), [site.server.account(name).jid for name in ("juliet", "nurse")]
    return Action("room_invite", {"from": site.romeo.jid, "room": room, "members": members},
                  lambda: site.send("iq", room, f"<query xmlns='{LIGHT}#affiliations'>{light_users(*members)}</query>", "set"),
                  lambda: len(site.server.call("muc_light/listRoomUsers", room=room)) > 1)


def registration(site, token=None):
    name = unique("paris")
    fields = {"account": f"{name}@{DOMAIN}", "address": "127.0.0.1", "inviter": token and site.romeo.account.jid}
    return Action("register", fields, lambda: site.register(name, token),
                  lambda: site.server.call("account/checkUser", user=fields["account"])["exist"])


def invited_registration(site):
    return registration(site, site.invitation())


# Each action, with the condition of its rejection.
ACTIONS = {
    message: "policy-violation", remote_message: "policy-violation", subscription: "policy-violation",
    muc_creation: "not-allowed", light_creation: "not-allowed", join: "forbidden", invitation: "forbidden",
    light_addition: "forbidden", registration: "not-acceptable", invited_registration: "not-acceptable",
}
