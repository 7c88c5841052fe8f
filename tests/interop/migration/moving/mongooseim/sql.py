"""The SQL tables. Each is a list of its column names, followed by its rows."""
import json
from functools import cache

from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import MUC

from . import content as c
from .content import at, chat, payload, row_id
from .erlang import Atom, encode, xmlel

# The types in PostgreSQL and in MySQL, by column name or else by the type of the values.
TYPES = {
    "direction": ("direction", "ENUM('I', 'O')"),
    "from_jid": ("VARCHAR(250)", "VARBINARY(250)"),
    "id": ("BIGINT", "BIGINT UNSIGNED"),
    "user_id": ("INT", "INT UNSIGNED"),
    "aff": ("SMALLINT", "TINYINT UNSIGNED"),
    bool: ("BOOLEAN", "BOOLEAN"),
    int: ("BIGINT", "BIGINT"),
    str: ("TEXT", "TEXT"),
    bytes: ("BYTEA", "MEDIUMBLOB"),
    dict: ("JSON", "JSON"),
    list: ("JSON", "JSON"),
}
EXTRA_DEFINITIONS = {
    "users": ", created_at TIMESTAMP DEFAULT '2020-02-03 04:05:06'",
    "mam_message": ", PRIMARY KEY (user_id, id)",
    "mam_muc_message": ", PRIMARY KEY (room_id, id)",
}
MAM_COLUMNS = "id user_id direction from_jid remote_bare_jid remote_resource message is_groupchat"
TOMBSTONE = (f"<message type='chat' to='{c.JULIET}'><retracted xmlns='urn:xmpp:message-retract:0' "
             "stamp='2024-01-01T00:00:00Z'><origin-id xmlns='urn:xmpp:sid:0' id='o1'/></retracted></message>")


def tables():
    """Returns the installation in the schema of MongooseIM 6.8."""
    return accounts() | _account_data() | _rooms() | _old_pubsub() | _new_pubsub() | archives()


def create(server, tables):
    """Returns a new database with the tables."""
    database, is_mysql = server.create_database(), server.scheme == "mysql"
    statements = [] if is_mysql else ["CREATE TYPE direction AS ENUM ('I', 'O')"]
    for table, (columns, *rows) in tables.items():
        definitions = []
        for column, *values in zip(columns.split(), *rows, strict=True):
            kind = next((type(value) for value in values if value is not None), str)
            definitions.append(f"{column} {TYPES.get(column, TYPES[kind])[is_mysql]}")
        statements.append(f"CREATE TABLE {table} ({', '.join(definitions)}{EXTRA_DEFINITIONS.get(table, '')})")
    database.execute(";".join(statements))
    insert(database, tables)
    return database


def insert(database, tables):
    is_mysql = database.server.scheme == "mysql"
    statements = ["SET sql_mode = 'NO_BACKSLASH_ESCAPES,STRICT_ALL_TABLES'"] if is_mysql else []
    for table, (columns, *rows) in tables.items():
        values = ", ".join(f"({', '.join(_literal(value, is_mysql) for value in row)})" for row in rows)
        statements.append(f"INSERT INTO {table} ({', '.join(columns.split())}) VALUES {values}")
    database.execute(";".join(statements))


def from_romeo(second, message):
    """Returns a row of Juliet's archive."""
    return row_id(second), 1, "I", "romeo/orchard", "romeo", "orchard", message, False


def accounts():
    keys = _multi_scram("sha1", "sha224", "sha256", "sha384", "sha512")
    return {
        "users": ["username server password pass_details", ("няня", DOMAIN, c.PASSWORD, None),
                  *((name, DOMAIN, "", keys) for name in ("juliet", "romeo", "tybalt", "paris"))],
        "rosterusers": ["server username jid nick subscription ask askmessage",
                        (DOMAIN, "juliet", c.ROMEO, "Ромео", "B", "N", ""), (DOMAIN, "romeo", c.JULIET, "", "B", "N", ""),
                        (DOMAIN, "juliet", c.PARIS, "", "N", "I", "Marry me"), (DOMAIN, "paris", c.JULIET, "", "N", "O", "")],
        "rostergroups": ["server username jid grp", *((DOMAIN, "juliet", c.ROMEO, group) for group in ("Love", "Verona"))],
    }


@cache
def archives():
    def in_room(body, sender):
        item = f"<x xmlns='{MUC}#user'><item affiliation='member' jid='{sender}' role='participant'/></x>"
        return xmlel(f"<message type='groupchat' from='{sender}'><body>{body}</body>{item}</message>")

    compressed = [Atom("compressed"), (Atom("minor_version"), 2)]
    old, new, tombstone, dance, dinner = encode([
        (xmlel(chat("один &lt; два", c.JULIET), is_old=True), [(Atom("minor_version"), 1)]),
        (xmlel(chat("la" * 100, c.ROMEO)), compressed), (xmlel(TOMBSTONE), compressed),
        (in_room("dance", f"{c.ROMEO}/orchard"), compressed), (in_room("dinner", f"{c.NURSE}/kitchen"), compressed),
    ])
    assert new.startswith(bytes([131, 80]))
    return {
        "mam_server_user": ["id server user_name", (1, DOMAIN, "juliet"), (2, DOMAIN, "romeo"), (3, DOMAIN, "няня"),
                            (4, c.MUC_HOST, "ball"), (5, c.LIGHT_HOST, "family")],
        "mam_message": [
            MAM_COLUMNS, from_romeo(6, chat("last", c.JULIET).encode()), from_romeo(1, old), from_romeo(3, tombstone),
            (row_id(2), 1, "O", "/balcony", "romeo", "", new, False),
            (row_id(2), 2, "I", "juliet/balcony", "juliet", "balcony", new, False),
            (row_id(4), 1, "I", "far.example@friar/a/b", "far.example:friar", "a/b", chat("far", c.JULIET).encode(), False),
            (row_id(5), 1, "I", f"{c.ROMEO}/orchard", c.ROMEO, "orchard", chat("plain", c.JULIET).encode(), False)],
        "mam_muc_message": ["id room_id sender_id nick_name message",
                            (row_id(7), 4, 2, "Pilgrim", dance), (row_id(8), 5, 3, c.NURSE, dinner)],
        "inbox": [
            "luser lserver remote_bare_jid content timestamp unread_count box muted_until",
            ("juliet", DOMAIN, c.ROMEO, _last_message(c.ROMEO, "last"), at(6), 2, "inbox", 0),
            ("juliet", DOMAIN, "friar@far.example", _last_message("friar@far.example", "far"), at(4), 0, "archive", 0),
            ("juliet", DOMAIN, c.PARIS, _last_message(c.PARIS, "not archived"), at(9), 1, "inbox", at(10**6)),
            ("juliet", DOMAIN, c.FAMILY, _last_message(f"{c.FAMILY}/{c.NURSE}", "dinner", "groupchat"), at(8), 1, "inbox", 0)],
    }


def _account_data():
    return {
        "domain_settings": ["domain host_type status", ("on.example", "tenants", 1), ("off.example", "tenants", 0)],
        "domain_admins": ["domain pass_details", ("on.example", _multi_scram("sha512"))],
        "blocklist": ["luser lserver reason", ("tybalt", DOMAIN, None)],
        "roster_version": ["server username version", (DOMAIN, "juliet", "abc")],
        "last": ["server username seconds state", (DOMAIN, "romeo", c.START // 10**6, "Banished")],
        "vcard": ["server username vcard", (DOMAIN, "juliet", c.VCARD)],
        "private_storage": ["server username namespace data", (DOMAIN, "juliet", "urn:example:diary", c.PRIVATE)],
        "privacy_list": ["server username name id", (DOMAIN, "juliet", "blocking", 1), (DOMAIN, "juliet", "quiet", 2),
                         (DOMAIN, "romeo", "blocking", 3)],
        "privacy_default_list": ["server username name", (DOMAIN, "juliet", "blocking"), (DOMAIN, "romeo", "blocking")],
        "privacy_list_data": ["id t value action ord match_all match_iq match_message match_presence_in match_presence_out",
                              (1, "j", c.TYBALT, "b", 1, True, False, False, False, False),
                              (2, "s", "none", "d", 7, False, False, True, False, False)],
        "mam_config": ["user_id remote_jid behaviour", (1, "", "R"), (1, c.NURSE, "A"), (1, "spy@far.example", "N")],
        "offline_message": ["id timestamp expire server username from_jid packet",
                            *((n, at(n), expiry, DOMAIN, "няня", f"{c.JULIET}/balcony", chat(body, c.NURSE))
                              for n, expiry, body in [(2, None, "second"), (1, None, "first"), (3, at(4), "expired")])],
        "event_pusher_push_subscription": ["owner_jid node pubsub_jid form created_at",
                                           (c.JULIET, "phone", c.PUSH_HOST, c.PUSH_FORM, at(0))],
    }


def _rooms():
    return {
        "muc_rooms": ["id muc_host room_name options", (1, c.MUC_HOST, "ball", c.ROOM_OPTIONS)],
        "muc_room_aff": ["room_id luser lserver resource aff", *(
            (1, name, DOMAIN, "", code) for code, name in enumerate(["juliet", "romeo", "няня", "tybalt", "paris"], 1))],
        "muc_light_rooms": ["id luser lserver version", (1, "family", c.LIGHT_HOST, "1")],
        "muc_light_occupants": ["room_id luser lserver aff", (1, "няня", DOMAIN, 1), (1, "juliet", DOMAIN, 2)],
        "muc_light_config": ["room_id opt val", (1, "roomname", "Семья"), (1, "subject", "Plans")],
        "muc_light_blocking": ["luser lserver what who",
                               ("juliet", DOMAIN, 1, f"duel@{c.LIGHT_HOST}"), ("juliet", DOMAIN, 2, c.PARIS)],
    }


def _old_pubsub():
    def item(node, id, created, modified):
        return node, id, "juliet", DOMAIN, at(created), "juliet", DOMAIN, "balcony", at(modified), f"<item>{payload(id)}</item>"

    return {
        "pubsub_nodes": ["nidx p_key name type owners options",
                         (1, c.JULIET, c.BUNDLE, "pep", [c.JULIET], c.node_options("open")),
                         (2, c.JULIET, c.SECRETS, "pep", [c.JULIET], c.node_options("whitelist")),
                         (3, c.PUBSUB_HOST, "news", "flat", [c.JULIET], c.node_options("open", 10)),
                         (4, c.PUSH_HOST, "phone", "push", [c.JULIET], c.node_options("whitelist")),
                         (5, c.ROMEO, c.BUNDLE, "pep", [c.ROMEO], c.node_options("presence"))],
        "pubsub_affiliations": ["nidx luser lserver aff", *((node, "juliet", DOMAIN, 1) for node in (1, 2, 3, 4)),
                                (3, "paris", DOMAIN, 5), (3, "romeo", DOMAIN, 0)],
        "pubsub_subscriptions": ["nidx luser lserver lresource type sub_id options", (3, "romeo", DOMAIN, "", 3, "s1", {})],
        "pubsub_items": [
            "nidx itemid created_luser created_lserver created_at modified_luser modified_lserver modified_lresource "
            "modified_at payload", item(1, "keys", 1, 1), item(2, "potion", 1, 1), item(3, "edited", 1, 3),
            item(3, "older", 2, 2), item(5, "stale", 1, 1)],
    }


def _new_pubsub():
    key, node = "service_domain service_user node_id", (DOMAIN, "romeo", c.BUNDLE)
    return {
        "pubsub_node": [f"{key} access_model max_items", (*node, "open", None), (DOMAIN, "romeo", "empty", "presence", 0)],
        "pubsub_item": [f"{key} item_id publisher_domain publisher_user publisher_resource payload published_at",
                        (*node, "fresh", DOMAIN, "romeo", "orchard", payload("fresh"), at(5))],
        "pubsub_subscription": [f"{key} subscriber_domain subscriber_user subscriber_resource", (*node, DOMAIN, "paris", "")],
    }


def _last_message(sender, body, type="chat"):
    return f"<message from='{sender}' to='{c.JULIET}' type='{type}'><body>{body}</body></message>".encode()


def _multi_scram(*digests):
    keys = (digest.upper().center(10, "=") + "|".join(c.scram(digest)) for digest in digests)
    return f"==MULTI_SCRAM==,{c.ITERATIONS},{','.join(keys)}"


def _literal(value, is_mysql):
    match value:
        case None:
            return "NULL"
        case int():
            return str(value)
        case bytes():
            return f"X'{value.hex()}'" if is_mysql else f"'\\x{value.hex()}'"
    text = value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
    return "'" + text.replace("'", "''") + "'"
