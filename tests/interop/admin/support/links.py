"""Invitations and password reset links."""
from meerkat_tests import http
from meerkat_tests.server import Server


def is_open(server: Server, link: dict[str, str]) -> bool:
    """Returns whether the page of a link accepts its token."""
    token = link["uri"].partition("preauth=")[2]
    status = http.request(server.http_port, "POST", "/invite/details", token.encode()).status
    assert status in (200, 404)
    return status == 200
