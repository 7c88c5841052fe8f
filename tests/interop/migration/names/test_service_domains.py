"""Services keep the domains that they had on the previous server."""
import pytest
from meerkat_tests import http
from meerkat_tests.server import BACKEND, DOMAIN, OTHER_DOMAIN, SUBDOMAIN, Server
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import PUBSUB, StanzaError

pytestmark = pytest.mark.long

# This name is not below its served domain, and looks like a MUC Light service of another one.
ROOMS = f"muclight.{DOMAIN}"
SETTINGS = {
    "modules": {
        "muc": {"domain": "muc.@HOST@"},
        "muc_light": {"domain": "groups.chat.@HOST@"},
        "pubsub": {"domain": "feeds.example"},
        "push": {"domain": "notify.@HOST@"},
        "upload": {"domain": "share.@HOST@"},
    },
    "domain": [
        {"name": SUBDOMAIN, "modules": {"muc": {"domain": ROOMS}}},
        {"name": OTHER_DOMAIN, "modules": {"muc": {"domain": "muc.added.example"}}},
    ],
}


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with Server(tmp_path_factory.mktemp("service-domains"), SETTINGS) as shared:
        yield shared


@pytest.fixture
def romeo(server, log_in):
    account = server.account("romeo")
    return log_in(server, account.jid, account.password)


def services(client, domain):
    return {item.get("jid") for item in client.get("<query xmlns='http://jabber.org/protocol/disco#items'/>", domain)}


def test_services_answer_at_their_configured_domains(romeo):
    subdomains = {f"{name}.{DOMAIN}" for name in ("muc", "groups.chat", "notify", "share")}
    assert services(romeo, DOMAIN) == {"feeds.example", *subdomains}
    assert {ROOMS, f"pubsub.{SUBDOMAIN}"} < services(romeo, SUBDOMAIN)
    romeo.join(f"hall@{ROOMS}", "romeo")
    romeo.set("<query xmlns='urn:xmpp:muclight:0#create'/>", f"team@groups.chat.{DOMAIN}")
    romeo.set(f"<pubsub xmlns='{PUBSUB}'><create node='news'/></pubsub>", "feeds.example")
    romeo.get("<request xmlns='urn:xmpp:http:upload:0' filename='a' size='1'/>", f"share.{DOMAIN}")
    with pytest.raises(StanzaError, match=f"use muc.{DOMAIN}"):
        romeo.join(f"team@groups.chat.{DOMAIN}", "romeo")
    for unused in (f"conference.{DOMAIN}", f"muc.{SUBDOMAIN}"):
        with pytest.raises(StanzaError, match="remote-server-not-found"):
            services(romeo, unused)


def test_rights_follow_the_served_domain_and_not_the_suffix(server):
    for domain, status in ((SUBDOMAIN, 200), (DOMAIN, 403)):
        assert server.post("muc/listRooms", {"mucDomain": ROOMS}, server.create_token("manage", domain)).status == status


def test_admin_interfaces_use_the_configured_domains(server):
    owner = server.account(domain=SUBDOMAIN)
    room = {"name": "rest", "owner": owner.jid, "nick": "owner"}
    created = http.request(server.ports["mongooseim-rest"], "POST", f"/api/mucs/{SUBDOMAIN}", room, http.basic(*BACKEND))
    assert created.status == 201, created.body
    assert f"rest@{ROOMS}" in [room["jid"] for room in server.call("muc/listRooms")]
    light = server.call("muc_light/createRoom", mucDomain=f"groups.chat.{SUBDOMAIN}", name="Team", owner=owner.jid)
    assert server.call("muc_light/listUserRooms", user=owner.jid) == [light["jid"]]
    server.call("pubsub/nodes", service="feeds.example")
    assert http.request(server.http_port, "GET", "/web-client.json").json["rooms"] == f"muc.{DOMAIN}"


def test_removing_a_domain_deletes_only_its_own_rooms(server):
    owner = server.account().jid
    for domain in ("added.example", "tenant.example"):
        server.call("domain/add", domain=domain)
        server.call("muc/createInstantRoom", room=f"hall@muc.{domain}", owner=owner)
        server.call("domain/remove", domain=domain)
    eventually(lambda: len(server.call("domain/allDomains")) == 3, "the removal of the domains")
    server.call("domain/add", domain="tenant.example")
    assert server.call("muc/listRooms", mucDomain="muc.tenant.example") == []
    assert len(server.call("muc/listRooms", mucDomain="muc.added.example")) == 1
