"""An administrator at /admin/ who needs no browser."""
import re

from meerkat_tests import http

from .openid import Visitor, with_cookies

ENABLED = {"admin": {"site": True}}
NAVIGATION = {"Sec-Fetch-Dest": "document", "Sec-Fetch-Mode": "navigate"}


class Administrator(Visitor):
    token = ""

    @classmethod
    def signed_in(cls, account):
        """Signs in on the account page, and opens /admin/."""
        own = cls(account.server)
        assert own.post("login", user=account.jid, password=account.password).status == 200
        own.open()
        return own

    def open(self, headers=NAVIGATION):
        """Requests the page, and keeps its token."""
        page = with_cookies(self.cookies, self.server.http_port, "GET", "/admin/", None, {"Host": self.host} | headers)
        if found := re.search(r'name="meerkat-token" content="(\w+)"', page.body.decode()):
            self.token = found[1]
            self.server.secrets.add(self.token)
        return page

    def headers(self):
        cookies = "; ".join(f"{name}={value}" for name, value in self.cookies.items())
        return {"Host": self.host, "Origin": f"http://{self.host}", "Cookie": cookies} | http.bearer(self.token)

    def request(self, command, arguments=None, **changes):
        """Sends a GET request if there are no `arguments`. A header that is None in `changes` is omitted."""
        headers = {name: value for name, value in (self.headers() | changes).items() if value is not None}
        method = "GET" if arguments is None else "POST"
        return http.request(self.server.http_port, method, f"/admin/v1/{command}", arguments, headers)

    def call(self, command, /, **arguments):
        response = self.request(command, arguments)
        assert response.status == 200, f"{command}: {response.body}"
        return response.json

    def has_access(self):
        status = self.request("server/status", {}).status
        assert status in (200, 401, 404)
        assert (self.open().status == 200) == (status == 200)
        return status == 200
