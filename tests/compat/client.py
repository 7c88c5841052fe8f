"""Clients of the barest kind."""
import base64
import hashlib
import re
import socket
import ssl


class Client:
    """Logged in without TLS, with the password that everybody has."""

    _sender = ""

    def __init__(self, address, name, resource):
        self.name = name
        host, _, port = address.rpartition(":")
        self._socket = socket.create_connection((host, int(port)), timeout=30)
        self._heard = ""
        self._log_in(base64.b64encode(f"\0{name}\0secret".encode()).decode(), resource)

    def _log_in(self, login, resource):
        self._open()
        self.send(f"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{login}</auth>")
        self.hear("<success")
        self._open()
        self.ask("set", f"<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>{resource}</resource></bind>")

    def _open(self):
        self.send("<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' "
                  "to='localhost' version='1.0'>")
        self.hear("</stream:features>")

    def send(self, xml):
        self._socket.sendall(xml.encode())

    def hear(self, what):
        """Reads until this has come; gives what came up to its end."""
        while what not in self._heard:
            if not (read := self._socket.recv(65536)):
                raise RuntimeError(f"it ended with {self._heard!r}, without {what}")
            self._heard += read.decode()
        before, _, self._heard = self._heard.partition(what)
        return before + what

    def ask(self, type, payload, to=""):
        """An IQ, and its answer."""
        to = f" to='{to}'" if to else ""
        self.send(f"<iq type='{type}' id='asked'{to}{self._sender}>{payload}</iq>")
        said = self.hear("id='asked'")
        answer = said[said.rindex("<"):] + self.hear(">")
        if not answer.endswith("/>"):
            answer += self.hear("</iq>")
        if not re.search("type='result'", answer):
            raise RuntimeError(f"{payload}: {answer}")
        return answer

    def say(self, other, body):
        """A message that has arrived when this returns."""
        body = body.replace("&", "&amp;")
        self.send(f"<message to='{other.name}@localhost' type='chat' id='m'><body>{body}</body></message>")
        other.hear(body)

    def appear(self):
        """Is there for others, and knows its contacts."""
        self.ask("get", "<query xmlns='jabber:iq:roster'/>")
        self.send("<presence/>")
        self.hear("<presence")

    def leave(self, status):
        self.send(f"<presence type='unavailable'><status>{status}</status></presence></stream:stream>")
        while self._socket.recv(65536):
            pass
        self._socket.close()


class Component(Client):
    """Connected by XEP-0114."""

    def __init__(self, address, name):
        self._sender = f" from='{name}'"
        super().__init__(address, name, None)

    def _log_in(self, login, resource):
        self.send("<stream:stream xmlns='jabber:component:accept' xmlns:stream='http://etherx.jabber.org/streams' "
                  f"to='{self.name}'>")
        self.hear(" id='")
        digest = hashlib.sha1((self.hear("'")[:-1] + "secret").encode()).hexdigest()
        self.send(f"<handshake>{digest}</handshake>")
        self.hear("<handshake")


class Device(Client):
    """Logged in by SASL2 under TLS, with a token for the next time."""

    def _log_in(self, login, resource):
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        self._socket = context.wrap_socket(self._socket)
        self._open()
        self.send(f"<authenticate xmlns='urn:xmpp:sasl:2' mechanism='PLAIN'><initial-response>{login}</initial-response>"
                  "<user-agent id='d4565fa7-4d72-4749-b3d3-740edbf87770'><software>App</software><device>Phone</device></user-agent>"
                  "<request-token xmlns='urn:xmpp:fast:0' mechanism='HT-SHA-256-NONE'/>"
                  f"<bind xmlns='urn:xmpp:bind:0'><tag>{resource}</tag></bind></authenticate>")
        self.hear("<token")
        self.hear("</stream:features>")
