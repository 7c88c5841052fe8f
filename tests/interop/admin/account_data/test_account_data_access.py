"""Rights and disabled modules in GraphQL, after the groups `domain_admin` and `not_configured` of MongooseIM's
graphql_*_SUITE.erl for these categories."""
import pytest
from meerkat_tests import http
from meerkat_tests.server import ADMIN, DOMAIN, OTHER_DOMAIN, SUBDOMAIN
from support.graphql import Enum, GraphQL

LONG_AGO = "1971-01-01T00:00:00Z"
MODULES = {"last": "mod_last", "inbox": "mod_inbox", "offline": "mod_offline", "vcard": "mod_vcard", "private": "mod_private",
           "httpUpload": "mod_http_upload", "externalServices": "mod_extdisco"}
GLOBAL = [
    ("query", "last.listOldUsers", "jid", {"timestamp": LONG_AGO}),
    ("mutate", "last.removeOldUsers", "jid", {"timestamp": LONG_AGO}),
    ("mutate", "inbox.flushGlobalBin", "", {"hostType": DOMAIN}),
    ("query", "stat.globalStats", "onlineUsers", {}),
]


def changes_of_account(jid, domain):
    user = {"user": jid}
    broadcast = {"name": "a", "domain": domain, "messageSubject": "", "messageBody": "b", "senderJid": jid, "messageRate": 1,
                 "recipientGroup": Enum("ALL_USERS_IN_DOMAIN")}
    return [
        ("mutate", "last.setLast", "user", {**user, "status": ""}),
        ("mutate", "inbox.flushUserBin", "", user),
        ("mutate", "vcard.setVcard", "formattedName", {**user, "vcard": {"formattedName": "a", "nameComponents": {}}}),
        ("mutate", "private.setPrivate", "", {**user, "elementString": "<a xmlns='b'/>"}),
        ("query", "private.getPrivate", "", {**user, "element": "a", "nameSpace": "b"}),
        ("mutate", "broadcast.startBroadcast", "ids", broadcast),
    ]


def operations(jid):
    domain = {"domain": jid.partition("@")[2]}
    return [
        *changes_of_account(jid, **domain),
        ("query", "last.getLast", "user", {"user": jid}),
        ("query", "vcard.getVcard", "formattedName", {"user": jid}),
        ("query", "last.countActiveUsers", "", domain),
        ("query", "last.listOldUsers", "jid", {**domain, "timestamp": LONG_AGO}),
        ("mutate", "last.removeOldUsers", "jid", {**domain, "timestamp": LONG_AGO}),
        ("mutate", "inbox.flushDomainBin", "", domain),
        ("mutate", "offline.deleteExpiredMessages", "", domain),
        ("mutate", "offline.deleteOldMessages", "", {**domain, "days": 1}),
        ("query", "stat.domainStats", "onlineUsers", domain),
        ("mutate", "httpUpload.getUrl", "putUrl", {**domain, "filename": "a", "size": 1, "timeout": 1}),
        ("mutate", "externalServices.getServices", "host", domain),
        ("query", "broadcast.getBroadcasts", "id", domain),
        ("query", "broadcast.getBroadcast", "id", {**domain, "id": 1}),
        ("mutate", "broadcast.abortBroadcast", "ids", {**domain, "id": 1}),
        ("mutate", "broadcast.deleteInactiveBroadcastsByIds", "ids", {**domain, "ids": [1]}),
        ("mutate", "broadcast.deleteInactiveBroadcastsByDomain", "ids", domain),
    ]


def run(api, kind, name, fields, arguments):
    return getattr(api, kind)(name, fields, **arguments)


def test_a_domain_admin_is_limited_to_its_domain(start_server):
    server = start_server({"modules": {"external_services": {"services": [{"kind": "stun", "host": "stun.example.com"}]}}})
    server.call("domain/setDomainPassword", domain=DOMAIN, password="of the domain")
    api = GraphQL(server, http.basic(ADMIN, "of the domain"), "graphql-domain")
    server.account("admin", is_exact=True)
    own, *_ = (server.account() for _ in range(5))
    others = [server.account(domain=OTHER_DOMAIN).jid, server.account(domain=SUBDOMAIN).jid, "juliet@unknown.example"]
    for operation in [*GLOBAL, *changes_of_account(ADMIN, DOMAIN), *(each for jid in others for each in operations(jid))]:
        assert run(api, *operation).rejection == (401, "no_permissions"), operation
    for operation in operations(own.jid):
        assert run(api, *operation).value is not None, operation


@pytest.mark.long
def test_disabled_modules(start_server):
    names = ("last_activity", "inbox", "offline", "vcard", "private", "upload")
    server = start_server({"modules": {name: {"enabled": False} for name in names}})
    juliet = server.account("juliet")
    for operation in [*GLOBAL, *operations(juliet.jid)]:
        if module := MODULES.get(operation[1].partition(".")[0]):
            assert run(GraphQL(server), *operation).extensions == {"code": "deps_not_loaded", "not_loaded_modules": [module]}
    error = server.post("last/getLast", {"user": juliet.jid}).json
    assert error["code"] == "disabled" and "modules.last_activity.enabled" in error["message"]
