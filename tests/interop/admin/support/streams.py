"""Reads the endless response of `stanza/subscribeForMessages` from the HTTP API."""
import http.client
import json

from meerkat_tests import http as plain

OBSERVER = "/meerkat-observer-"


class MessageStream:
    """It is created once the subscription has started or failed. Use it in a `with` statement."""

    def __init__(self, server, jid, token=None, **options):
        self.connection = http.client.HTTPConnection("127.0.0.1", server.ports["api"], timeout=plain.TIMEOUT)
        headers = {**plain.bearer(token or server.token), "Content-Type": "application/json"}
        self.connection.request("POST", "/v1/stanza/subscribeForMessages", json.dumps({"caller": jid, **options}), headers)
        self.response = self.connection.getresponse()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.response.close()
        self.connection.close()

    def next(self):
        """Returns the next line that is not empty, or None at the end."""
        assert self.response.status == 200, self.response.read()
        while line := self.response.readline():
            if line.strip():
                return json.loads(line)
        return None

    def body(self):
        return self.next()["item"]["body"]

    def end(self):
        """Skips the remaining messages, and returns the code with which the server ended the stream."""
        while "item" in (line := self.next()):
            pass
        assert self.next() is None
        return line["error"]["code"]


def observers(server, jid):
    """Returns the full JIDs of an account's subscriptions."""
    return [session["user"] for session in server.call("session/listUserSessions", user=jid) if OBSERVER in session["user"]]
