"""The cluster's name server: what CoreDNS answers for services and their pods."""
import socket
import struct
import threading

from network import HOST

DOMAIN = "cluster.local"
A, NO_SUCH_NAME = 1, 3


class NameServer(threading.Thread):
    def __init__(self, proxy):
        super().__init__(daemon=True)
        self._proxy = proxy
        self._socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self._socket.bind((HOST, 53))
        self.start()

    def run(self):
        while True:
            query, client = self._socket.recvfrom(4096)
            self._socket.sendto(self._answer(query), client)

    def _answer(self, query):
        name, end = _name(query)
        kind, = struct.unpack_from(">H", query, end)
        addresses = self.addresses(name)
        records = (addresses or []) if kind == A else []
        # Authoritative, and with the bit by which the client asked for recursion.
        flags = 0x8480 | struct.unpack_from(">H", query, 2)[0] & 0x0100 | (NO_SUCH_NAME if addresses is None else 0)
        head = query[:2] + struct.pack(">5H", flags, 1, len(records), 0, 0)
        answers = (struct.pack(">3HIH", 0xC00C, A, 1, 5, 4) + socket.inet_aton(address) for address in records)
        return head + query[12:end + 4] + b"".join(answers)

    def addresses(self, name):
        """Those of SERVICE.NAMESPACE.svc.DOMAIN, or of a pod's host name before it. `None`: there is no such name."""
        labels = name.lower().removesuffix("." + DOMAIN).split(".")
        if not name.lower().endswith("." + DOMAIN) or labels[-1] != "svc" or len(labels) not in (3, 4):
            return None
        *host, service, namespace, _ = labels
        found = self._proxy.services.objects.get((namespace, service))
        if found is None:
            return None
        if not host and found["spec"]["clusterIP"] != "None":
            return [found["spec"]["clusterIP"]]
        endpoints = [endpoint for endpoint, _ in self._proxy.endpoints(namespace, service)]
        chosen = [endpoint for endpoint in endpoints if not host or endpoint.get("hostname") == host[0]]
        # A name without an address is no name, as long as there are others it could be one of.
        return [endpoint["addresses"][0] for endpoint in chosen] or None


def _name(query):
    """The name that is asked for, and where it ends."""
    labels, at = [], 12
    while length := query[at]:
        labels.append(query[at + 1:at + 1 + length].decode(errors="replace"))
        at += 1 + length
    return ".".join(labels), at + 1
