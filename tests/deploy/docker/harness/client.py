"""The smallest XMPP client that logs in."""
import base64
import socket
import ssl

PATIENCE = 30


class Client:
    """One session, as far as being online. Certificates are other tests' matter."""

    def __init__(self, address, user, password, domain="localhost", port=5222, invitation=None):
        """With the token of an invitation, it creates the account first."""
        self._socket, self._read = socket.create_connection((address, port), PATIENCE), b""
        self._domain = domain
        self._open()
        self.send("<starttls xmlns='urn:ietf:params:xml:ns:xmpp-tls'/>")
        self.read_until("<proceed")
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        self._socket, self._read = context.wrap_socket(self._socket, server_hostname=domain), b""
        self._open()
        if invitation:
            self._register(user, password, invitation)
        secret = base64.b64encode(f"\0{user}\0{password}".encode()).decode()
        self.send(f"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{secret}</auth>")
        self.read_until("<success")
        self._open()
        self.send("<iq type='set' id='bind'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>")
        assert "type='error'" not in (bound := self.read_until("</iq>")), f"no session: {bound}"
        self.send("<presence/>")
        self.read_until("<presence")

    def __enter__(self):
        return self

    def __exit__(self, *_error):
        self.close()

    def close(self):
        self.send("</stream:stream>")
        self._socket.close()

    def _register(self, user, password, token):
        for request in (f"<preauth xmlns='urn:xmpp:pars:0' token='{token}'/>",
                        f"<query xmlns='jabber:iq:register'><username>{user}</username><password>{password}</password></query>"):
            self.send(f"<iq type='set' id='register'>{request}</iq>")
            self.read_until("<iq")
            assert "type='result'" in (reply := self.read_until(">")), f"registration failed: {reply} {self._read}"

    def _open(self):
        self._read = b""
        self.send("<?xml version='1.0'?><stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' "
                  f"to='{self._domain}' version='1.0'>")
        self.read_until("</stream:features>")

    def send(self, text):
        self._socket.sendall(text.encode())

    def read_until(self, text):
        """Reads on until that has come."""
        while text.encode() not in self._read:
            received = self._socket.recv(65536)
            assert received, f"the stream ended before {text}: {self._read.decode()}"
            self._read += received
        before, _, self._read = self._read.partition(text.encode())
        return before.decode()

    def read_to_end(self):
        """Everything until the server closes."""
        try:
            while received := self._socket.recv(65536):
                self._read += received
        except ssl.SSLEOFError:
            pass  # It closed without a word of TLS.
        return self._read.decode()
