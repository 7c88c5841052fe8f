"""The checks with a slow or failing service, with floods from outside, and across a failover."""
import asyncio

import pytest
from meerkat_tests import component
from meerkat_tests.filter_service import REJECT, Held
from meerkat_tests.messages import metric
from meerkat_tests.server import merge
from meerkat_tests.stream import Stream, name
from meerkat_tests.waiting import eventually
from support.filter_site import ACTIONS, ANONYMOUS_DOMAIN, Site, join, message, registration, remote_message
from support.rooms import MUC_SERVICE

pytestmark = pytest.mark.long


def reload(site, **keys):
    site.server.configure(merge(site.server.settings, {"modules": {"filter": keys}}))
    site.server.ctl("server", "reload")


async def send_anonymously(server):
    """Logs in as a new anonymous user, and sends a message. Returns the stream."""
    stream = await Stream.open(server.address, server.starttls, ANONYMOUS_DOMAIN)
    await stream.authenticate_anonymously()
    await stream.bind("web")
    stream.send(f"<message to='nobody@{ANONYMOUS_DOMAIN}' type='chat'><body>anonymous</body></message>")
    return stream


def test_on_failure_applies_to_each_check_after_the_timeout(tmp_path):
    with Site.start(tmp_path, 3, timeout_ms=100) as site:
        site.service.default = Held(REJECT)
        actions = [prepare(site) for prepare in ACTIONS]
        for action in actions:
            assert action.attempt()[0] == "resource-constraint" and not action.is_stored(), action.check
        assert metric(site.server, 'meerkat_filter_failures_total{reason="timeout"}') == len(actions)
        reload(site, on_failure="allow")
        for action in actions:
            assert action.attempt() is None and action.is_stored(), action.check


def test_only_the_selected_checks_run(tmp_path):
    with Site.start(tmp_path, checks=["message"]) as site:
        assert [prepare(site).attempt() for prepare in ACTIONS] == [None] * len(ACTIONS)
        reload(site, checks=["room_create"])
        assert [prepare(site).attempt() for prepare in ACTIONS] == [None] * len(ACTIONS)
        assert site.service.checks() == ["message", "room_create", "room_create"]


def test_external_senders_open_only_their_own_breaker(tmp_path):
    async def fail_anonymously():
        stream = await send_anonymously(site.server)
        assert name((await stream.read()).find("{*}error")[0]) == "resource-constraint"
        stream.abort()

    def open_breakers():
        return [metric(site.server, f"meerkat_filter_{kind}circuit_open") for kind in ("", "external_")]

    with Site.start(tmp_path) as site:
        site.service.default = 500
        for number in range(6):
            assert site.send_remotely("message", site.romeo.jid, "<body>hi</body>", sender=f"user{number}@{component.NAME}")
        assert open_breakers() == [0, 0]
        assert registration(site).attempt()
        asyncio.run(fail_anonymously())
        site.service.reset()
        assert message(site).attempt() is None
        assert open_breakers() == [0, 1]
        eventually(lambda: remote_message(site).attempt() is None, "a probe")
        assert open_breakers() == [0, 0]


def test_a_flood_stays_within_its_quota_and_does_not_pass_unchecked(tmp_path):
    async def flood():
        for number in range(20):
            site.component.send(f"<message from='u{number}@{component.NAME}' to='{site.romeo.jid}'><body>flood</body></message>")
        eventually(lambda: len(service.requests) >= 2, "the domain's requests")
        streams = [await send_anonymously(site.server) for _ in range(16)]
        eventually(lambda: len(service.requests) >= 8, "the anonymous users' requests")
        assert join(site).attempt() == ("forbidden", REJECT["text"])
        site.component.wait_for("resource-constraint")
        assert [len(service.requests_for(body)) for body in ("flood", "anonymous")] == [2, 6]
        site.romeo.sync()
        assert "flood" not in site.romeo.bodies()
        held.release()
        for stream in streams:
            stream.abort()

    with Site.start(tmp_path, max_requests=16, on_failure="allow") as site:
        service, held = site.service, Held(REJECT)
        service.default, service.responses = held, {"room_join": REJECT}
        asyncio.run(flood())


def test_a_failover_and_a_resumption_ask_nothing(tmp_path, log_in):
    with Site.start(tmp_path, 3, checks=["room_create", "room_join"]) as site:
        room, juliet = site.room(), log_in(site.server.account("juliet"), resumes=True)
        juliet.join(room, "Juliet")
        site.romeo.join(room, "Romeo")
        site.service.default = REJECT
        owner_name = site.rooms(MUC_SERVICE)[room]
        other, owner = sorted(site.nodes[1:], key=lambda node: node.name == owner_name)
        juliet.xmpp.loop.call_soon_threadsafe(juliet.xmpp.abort)
        juliet.experiences("disconnected")
        juliet.xmpp.ca_certs = str(other.certificates.ca)
        juliet.xmpp.loop.call_soon_threadsafe(juliet.xmpp.connect, other.address, other.starttls)
        juliet.experiences("session_resumed")
        owner.kill()
        eventually(lambda: site.rooms(MUC_SERVICE)[room] != owner_name, "the failover", ignore=AssertionError)
        eventually(lambda: site.send("message", room, "<body>still here</body>", "groupchat") is None, "the room")
        juliet.hears("still here")
        assert site.service.checks() == ["room_join"] * 2
