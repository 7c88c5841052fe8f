"""The life of a room through nbxmpp: `nbxmpp_room.py HOST:PORT USER DOMAIN PASSWORD CERTIFICATE`."""
import signal
import sys

from nbxmpp.client import Client
from nbxmpp.const import ConnectionProtocol, ConnectionType, StatusCode
from nbxmpp.namespaces import Namespace
from nbxmpp.protocol import JID, Message, Presence
from nbxmpp.structs import StanzaHandler

from gi.repository import Gio, GLib

signal.alarm(40)
where, user, domain, password, certificate = sys.argv[1:]
client, room, seen, connected = Client(), JID.from_string(f"cell@conference.{domain}"), [], []


def until(found):
    while not (it := found()):
        GLib.MainContext.default().iteration(True)
    return it


def sees(name):
    """The first stanza of which the library says this."""
    return until(lambda: next((properties for properties in seen if getattr(properties, name, None)), None))


def ask(request, *arguments):
    done = []

    def callback(task):
        done.append(task.finish())
    request(*arguments, callback=callback)
    return until(lambda: done)[0]


client.set_domain(domain)
client.set_username(user)
client.set_password(password)
client.set_resource("gajim")
client.set_custom_host(where, ConnectionProtocol.TCP, ConnectionType.START_TLS)
client.set_accepted_certificates([Gio.TlsCertificate.new_from_file(certificate)])
client.subscribe("connected", lambda *_: connected.append(True))
for kind in ("message", "presence"):
    client.register_handler(StanzaHandler(kind, lambda _client, _stanza, properties: seen.append(properties), priority=99))
client.connect()
until(lambda: connected)

muc, join = client.get_module("MUC"), Presence(f"{room}/Romeo")
join.setTag("x", namespace=Namespace.MUC)
client.send_stanza(join)
assert StatusCode.CREATED in sees("is_muc_self_presence").muc_status_codes
form = ask(muc.request_config, room).form
form["muc#roomconfig_roomname"].value, form["muc#roomconfig_membersonly"].value, form.type_ = "The cell", True, "submit"
ask(muc.set_config, room, form)
info = ask(muc.request_info, room).info
assert (info.muc_name, info.muc_is_members_only, info.has_mam_2, info.muc_users) == ("The cell", True, True, "1"), info
ask(muc.set_affiliation, room, {f"friar@{domain}": {"affiliation": "member"}})
assert list(map(str, ask(muc.get_affiliation, room, "member").users)) == [f"friar@{domain}"]

client.send_stanza(Message(room, "Good morrow", typ="groupchat"))
said = sees("body")
assert ask(client.get_module("MAM").make_query, room, "q").complete
assert sees("is_mam_message").body == said.body
ask(client.get_module("Moderation").send_retract_request, room, said.stanza_ids[0].id, "Too early")
assert sees("is_moderation").moderation.stanza_id == said.stanza_ids[0].id
ask(muc.destroy, room, "Day")
sees("is_muc_destroyed")
print(f"{info.muc_name}: {said.muc_nickname} said {said.body!r}")
