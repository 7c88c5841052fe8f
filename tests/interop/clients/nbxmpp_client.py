"""A session of nbxmpp, for a script with the arguments `HOST:PORT USER DOMAIN PASSWORD CERTIFICATE`."""
import signal
import sys

from nbxmpp.client import Client
from nbxmpp.const import ConnectionProtocol, ConnectionType
from nbxmpp.structs import StanzaHandler

from gi.repository import Gio, GLib

signal.alarm(40)
where, user, domain, password, certificate = sys.argv[1:]
client, seen, connected = Client(), [], []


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
