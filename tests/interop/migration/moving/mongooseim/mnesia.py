"""The Mnesia tables. Each is a list of its field names, followed by its rows."""
from meerkat_tests.server import DOMAIN

from . import content as c
from .content import at
from .erlang import Atom, proplist, xmlel

NONE = Atom("none")


def tables():
    return _accounts() | _account_data() | _rooms() | _pubsub()


def _accounts():
    def contact(owner, jid, name, subscription, ask, groups=(), request=""):
        return (_us(owner), _usr(jid)), _us(owner), _usr(jid), name, Atom(subscription), Atom(ask), [*groups], request, []

    fields = [Atom("salt"), Atom("stored_key"), Atom("server_key")]
    keys = {Atom(digest.removesuffix("1")): dict(zip(fields, c.scram(digest), strict=True))
            for digest in ("sha1", "sha224", "sha256", "sha384", "sha512")}
    keys[Atom("iteration_count")] = c.ITERATIONS
    return {
        "passwd": ["us password", (_us(c.NURSE), c.PASSWORD),
                   *((_us(jid), keys) for jid in (c.JULIET, c.ROMEO, c.TYBALT, c.PARIS))],
        "roster": ["usj us jid name subscription ask groups askmessage xs",
                   contact(c.JULIET, c.ROMEO, "Ромео", "both", "none", ["Love", "Verona"]),
                   contact(c.JULIET, c.PARIS, "", "none", "in", request="Marry me"),
                   contact(c.ROMEO, c.JULIET, "", "both", "none"), contact(c.PARIS, c.JULIET, "", "none", "out")],
        "roster_version": ["us version", (_us(c.JULIET), "abc")],
    }


def _account_data():
    def offline(second, body, expiry):
        sender, recipient = (Atom("jid"), "juliet", DOMAIN, "balcony"), (Atom("jid"), *_usr(c.NURSE))
        return _us(c.NURSE), at(second), expiry, sender, recipient, xmlel(c.chat(body, c.NURSE)), []

    blocked = Atom("listitem"), Atom("jid"), _usr(c.TYBALT), Atom("block"), 1, True, False, False, False, False
    strangers = Atom("listitem"), Atom("subscription"), NONE, Atom("deny"), 7, False, False, True, False, False
    return {
        "last_activity": ["us timestamp status", (_us(c.ROMEO), c.START // 10**6, "Banished")],
        "vcard": ["us vcard", (_us(c.JULIET), xmlel(c.VCARD))],
        "private_storage": ["usns xml", (("juliet", DOMAIN, "urn:example:diary"), xmlel(c.PRIVATE, is_old=True))],
        "privacy": ["us default lists", (_us(c.JULIET), "blocking", [("blocking", [blocked]), ("quiet", [strangers])]),
                    (_us(c.ROMEO), NONE, [("blocking", [])])],
        "mam_prefs": ["host_user default_mode always_rules never_rules",
                      ((DOMAIN, "juliet"), Atom("roster"), ["няня"], [("far.example", "spy")])],
        "offline_msg": ["us timestamp expire from to packet permanent_fields", offline(2, "second", Atom("never")),
                        offline(1, "first", Atom("never")), offline(3, "expired", at(4))],
        "push_subscription": ["user_jid pubsub_jid pubsub_node form",
                              (_us(c.JULIET), (Atom("jid"), "", c.PUSH_HOST, ""), "phone", c.PUSH_FORM)],
    }


def _rooms():
    affiliations = [(_usr(c.JULIET), Atom("owner")), (_usr(c.ROMEO), (Atom("member"), "")), (_usr(c.NURSE), Atom("admin")),
                    (_usr(c.TYBALT), (Atom("outcast"), "Duels"))]
    members = [(_us(c.JULIET), Atom("member")), (_us(c.NURSE), Atom("owner"))]
    return {
        "muc_room": ["name_host opts", (_us(c.BALL), proplist(c.ROOM_OPTIONS | {"affiliations": affiliations}))],
        "muc_registered": ["us_host nick"],
        "muc_light_room": ["room config aff_users version",
                           (_us(c.FAMILY), proplist({"roomname": "Семья", "subject": "Plans"}), members, "1")],
        "muc_light_user_room": ["user room", *((user, _us(c.FAMILY)) for user, _ in members)],
        "muc_light_blocking": ["user item", (_us(c.JULIET), (Atom("room"), ("duel", c.LIGHT_HOST))),
                               (_us(c.JULIET), (Atom("user"), _us(c.PARIS)))],
    }


def _pubsub():
    juliet = _usr(c.JULIET)

    def node(id, service, name, type, *options):
        return (service, name), id, [], type, [juliet], proplist(c.node_options(*options))

    def item(node, id, created, modified):
        return (id, node), (at(created), juliet), (at(modified), juliet), Atom("undefined"), [xmlel(c.payload(id))]

    return {
        "pubsub_index": ["index last free", (Atom("node"), 4, [])],
        "pubsub_node": ["nodeid id parents type owners options",
                        node(1, juliet, c.BUNDLE, "pep", "open"), node(2, juliet, c.SECRETS, "pep", "whitelist"),
                        node(3, c.PUBSUB_HOST, "news", "flat", "open", 10), node(4, c.PUSH_HOST, "phone", "push", "whitelist")],
        "pubsub_state": ["stateid items affiliation subscriptions", *(((juliet, n), [], Atom("owner"), []) for n in (1, 2, 3, 4)),
                         ((_usr(c.PARIS), 3), [], Atom("outcast"), []),
                         ((_usr(c.ROMEO), 3), [], NONE, [(Atom("subscribed"), "s1")])],
        "pubsub_item": ["itemid creation modification publisher payload",
                        item(1, "keys", 1, 1), item(2, "potion", 1, 1), item(3, "edited", 1, 3), item(3, "older", 2, 2)],
    }


def _us(jid):
    return tuple(jid.split("@"))


def _usr(jid):
    return *_us(jid), ""
