"""Sends a message with nbxmpp, and prints the answer. `TO BODY CLIENT_CERTIFICATE` precede the arguments of nbxmpp_client."""
import importlib
import sys

from gi.repository import Gio
from nbxmpp.client import Client
from nbxmpp.protocol import Message, Presence

to, body, certificate = (sys.argv.pop(1) for _ in range(3))
new_connection = Gio.TlsClientConnection.new


def with_certificate(*arguments):
    connection = new_connection(*arguments)
    connection.set_certificate(Gio.TlsCertificate.new_from_file(certificate))
    return connection


if certificate:
    # nbxmpp 4.2 has SASL EXTERNAL, but never passes the certificate of `set_client_cert` to GLib.
    Gio.TlsClientConnection.new = with_certificate
    Client.mechs = property(lambda _: {"EXTERNAL"})

# Importing this module logs in.
session = importlib.import_module("nbxmpp_client")
session.client.send_stanza(Presence())
session.client.send_stanza(Message(to, body, typ="chat"))
print(session.sees("body").body)
