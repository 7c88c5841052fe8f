"""A caller of version 0 of ejabberd's HTTP API, for tests that run against both servers."""
from meerkat_tests import http
from meerkat_tests.server import DOMAIN, Account, unique

YES, NO = (200, 0), (200, 1)


class Text:
    """Equals any message, because the two servers have their own."""

    def __eq__(self, other):
        return isinstance(other, str) and other != ""

    def __repr__(self):
        return "<a message>"


BAD_REQUEST = (400, Text())


def error(status, code):
    return status, {"status": "error", "code": code, "message": Text()}


class Peer:
    def __init__(self, server, port, headers):
        self.server, self.port, self.headers = server, port, headers

    def send(self, method, path, body=None, headers=None):
        response = http.request(self.port, method, f"/api/v0/{path}", body, self.headers if headers is None else headers)
        assert response.headers["Content-Type"] == "application/json"
        return response.status, response.json

    def __call__(self, command, /, **arguments):
        return self.send("POST", command, arguments)

    def account(self):
        name = unique("peer")
        account = Account(self.server, f"{name}@{DOMAIN}", f"secret of {name}")
        getattr(self.server, "secrets", set()).add(account.password)
        registered = self("register", **named(account), password=account.password)
        assert registered == (200, f"User {account.jid} successfully registered")
        return account


def named(account):
    return {"user": account.user, "host": account.domain}
