"""The API behind a proxy, without a quorum, and around a restart or a restore."""
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from urllib.parse import urlencode

import pytest
import speed
from meerkat_tests import http
from meerkat_tests.server import Server
from meerkat_tests.waiting import eventually
from ports import free_port
from support.streams import MessageStream

pytestmark = pytest.mark.long


def test_subscriptions_disable_the_buffering_of_a_proxy(server):
    jid = server.account().jid
    with MessageStream(server, jid) as stream:
        assert (stream.response.status, stream.response.headers["X-Accel-Buffering"]) == (200, "no")
    query = urlencode({"query": f'subscription {{ stanza {{ subscribeForMessages(caller: "{jid}") {{ stanza }} }} }}'})
    with closing(HTTPConnection("127.0.0.1", server.ports["api"], timeout=http.TIMEOUT)) as connection:
        connection.request("GET", f"/api/graphql/sse?{query}", headers=http.bearer(server.token))
        with connection.getresponse() as events:
            assert (events.status, events.headers["X-Accel-Buffering"]) == (200, "no")


def test_a_request_that_is_too_large_is_not_worth_a_retry(server):
    jid = server.account().jid
    response = server.post("stanza/sendMessage", {"from": jid, "to": jid, "body": "x" * 300_000})
    assert (response.status, response.json["code"]) == (400, "limit")


def test_requests_without_a_quorum_fail_together_in_time(tmp_path):
    addresses = [f"127.0.0.1:{free_port()}" for _ in range(3)]
    common = {"seeds": addresses, "cookie": "the cookie of the quorum test"}
    nodes = [Server(tmp_path / name, {"cluster": {"node": f"{name}@127.0.0.1", "listen": at, "advertise": at, **common}})
             for name, at in zip("abc", addresses, strict=True)]
    with ExitStack() as running, ThreadPoolExecutor(6) as pool:
        for node in nodes:
            running.callback(node.stop)
        list(pool.map(Server.start, nodes))
        eventually(lambda: nodes[0].call("cluster/status")["voters"] == 3, "three voters")
        for node in nodes[1:]:
            node.process.kill()
        eventually(lambda: nodes[0].post("server/version").status == 503, "the cached tokens to expire")
        started = time.monotonic()
        assert list(pool.map(lambda _: nodes[0].post("server/version").status, range(6))) == [503] * 6
        # A read fails after three seconds, so six in a row would take 18.
        speed.assert_under("six requests", time.monotonic() - started, 9)
        nodes[0].process.kill()


def test_a_restart_is_refused_if_a_file_is_unreadable(start_server, tmp_path):
    server = start_server()
    server.configure({"modules": {"filter": {"url": "https://127.0.0.1/", "ca": str(tmp_path / "missing.pem")}}})
    response = server.post("server/restart")
    assert (response.status, response.json["code"]) == (400, "badConfiguration")
    assert response.json["message"].startswith("modules.filter.ca: cannot read")
    assert server.call("server/status")["statusCode"] == "RUNNING"
