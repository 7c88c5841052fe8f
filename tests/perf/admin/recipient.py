"""A minimal XMPP session that counts messages. A full client would limit the measured rate."""
import base64
import socket
import ssl
import threading

SASL = "urn:ietf:params:xml:ns:xmpp-sasl"
STREAMS = "http://etherx.jabber.org/streams"
END = b"</message>"


class Recipient:
    def __init__(self, server, user, domain, password):
        self.received = 0
        header = f"<stream:stream xmlns='jabber:client' xmlns:stream='{STREAMS}' to='{domain}' version='1.0'>"
        self._socket = socket.create_connection((server.address, server.starttls), 30)
        self._exchange(header, b"</stream:features>")
        self._exchange("<starttls xmlns='urn:ietf:params:xml:ns:xmpp-tls'/>", b"<proceed")
        self._socket = ssl.create_default_context(cafile=server.certificates.ca).wrap_socket(self._socket, server_hostname=domain)
        self._exchange(header, b"</stream:features>")
        credentials = base64.b64encode(f"\0{user}\0{password}".encode()).decode()
        self._exchange(f"<auth xmlns='{SASL}' mechanism='PLAIN'>{credentials}</auth>", b"<success")
        self._exchange(header, b"</stream:features>")
        self._exchange("<iq type='set' id='bind'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>", b"</iq>")
        self._exchange("<presence/>", b"<presence")
        self._socket.settimeout(None)
        threading.Thread(target=self._count, daemon=True).start()

    def _exchange(self, request, expected):
        self._socket.sendall(request.encode())
        response = b""
        while expected not in response:
            data = self._socket.recv(65536)
            assert data, f"the server closed the stream: {response}"
            response += data

    def _count(self):
        tail = b""
        try:
            while data := self._socket.recv(1 << 20):
                text = tail + data
                self.received += text.count(END)
                tail = text[1 - len(END):]
        except OSError:
            pass  # The benchmark has stopped the server.
