"""Web clients find WebSocket and BOSH at the paths of the previous server."""
import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN

UPGRADE = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
           "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==", "Sec-WebSocket-Protocol": "xmpp"}
NEW_SESSION = (f"<body xmlns='http://jabber.org/protocol/httpbind' xmlns:xmpp='urn:xmpp:xbosh' xmpp:version='1.0' "
               f"to='{DOMAIN}' rid='1' hold='1' wait='5' ver='1.6'/>").encode()
CONFIGURED = {"websocket": {"extra_paths": ["/chat/ws/", "/ws-xmpp"]}, "bosh": {"extra_paths": ["/chat", "/chat"]}}


@pytest.mark.long
@pytest.mark.parametrize("modules, websocket, bosh, unused", [
    ({}, ["/xmpp-websocket", "/ws", "/websocket/"], ["/bosh"], "/chat/ws"),
    (CONFIGURED, ["/chat/ws"], ["/chat/"], "/ws"),
])
def test_endpoints_are_served_at_each_path(new_target, modules, websocket, bosh, unused):
    port = new_target({"modules": modules}).start().http_port
    for path in ["/ws-xmpp", *websocket]:
        assert http.request(port, "GET", path, headers=UPGRADE).status == 101
    for path in ["/http-bind", *bosh]:
        assert " sid=" in str(http.request(port, "POST", path, NEW_SESSION).body)
    assert http.request(port, "GET", unused).status == 404
