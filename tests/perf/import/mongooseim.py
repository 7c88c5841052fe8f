"""MongooseIM on PostgreSQL, with compressed terms in its archives, and with an inbox."""
import json
import zlib

import terms
from installation import END, MUC_HOST, SENDER, VCARD, Stanzas, payload
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import MUC
from moving.mongooseim.content import ITERATIONS, ROOM_OPTIONS, node_options, scram
from moving.mongooseim.erlang import xmlel
from sources import SqlSource, copy

# The columns that the import reads, and the primary key. Columns without a type are text.
TABLES = {
    "users": ("server username password pass_details", "server, username"),
    "rosterusers": ("server username jid nick subscription ask askmessage", "server, username, jid"),
    "rostergroups": ("server username jid grp", "server, username, jid, grp"),
    "vcard": ("server username vcard", "server, username"),
    "muc_rooms": ("id:bigint muc_host room_name options:json", "muc_host, room_name"),
    "muc_room_aff": ("room_id:bigint luser lserver resource aff:smallint", "room_id, luser"),
    "pubsub_nodes": ("nidx:bigint p_key name type owners:json options:json", "nidx"),
    "pubsub_affiliations": ("nidx:bigint luser lserver aff:smallint", "luser, lserver, nidx"),
    "pubsub_items": ("nidx:bigint itemid created_luser created_lserver created_at:bigint modified_luser modified_lserver "
                     "modified_lresource modified_at:bigint payload:bytea", "nidx, itemid"),
    "mam_server_user": ("id:int server user_name", "id"),
    "mam_message": ("id:bigint user_id:int direction from_jid remote_bare_jid message:bytea", "user_id, id"),
    "mam_muc_message": ("id:bigint room_id:int sender_id:int nick_name message:bytea", "room_id, id"),
    "inbox": ("luser lserver remote_bare_jid content:bytea timestamp:bigint unread_count:int box muted_until:bigint",
              "lserver, luser, remote_bare_jid"),
}
OWNER, MEMBER = 1, 3
REAL_SENDER = f"<x xmlns='{MUC}#user'><item affiliation='member' jid='{SENDER}@{DOMAIN}/phone' role='participant'/></x>"


class MongooseIm(SqlSource):
    kind = "mongooseim"

    def __init__(self, installation, folder):
        super().__init__(installation, folder)
        self._ids = {name: id for id, name in enumerate([*installation.users, *installation.rooms], 1)}
        self._stanzas = Stanzas(lambda xml: terms.external(xmlel(xml)).decode("latin-1"), room_extension=REAL_SENDER)
        self._last_messages = {}

    def script(self):
        for table, (columns, _) in TABLES.items():
            definitions = (column.replace(":", " ") if ":" in column else f"{column} text" for column in columns.split())
            yield f"CREATE TABLE {table} ({', '.join(definitions)});\n"
        for part in (self._accounts(), self._pep(), self._rooms(), self.archive(self.installation.history()), self._inbox()):
            yield from part
        for table, (_, key) in TABLES.items():
            yield f"ALTER TABLE {table} ADD PRIMARY KEY ({key});\n"

    def archive(self, batches):
        for batch in batches:
            of_accounts, of_rooms = [], []
            for message in batch:
                key, peer, term = (message.time << 8 | 1, self._ids[message.owner]), message.peer, self._compressed(message)
                if message.is_in_room:
                    of_rooms.append((*key, self._ids[peer], peer, term))
                else:
                    of_accounts.append((*key, *(("O", "/phone") if message.is_outgoing else ("I", f"{peer}/phone")), peer, term))
                    self._last_messages[message.owner, peer] = message
            yield from copy("mam_message", of_accounts)
            yield from copy("mam_muc_message", of_rooms)

    def _compressed(self, message):
        term = self._stanzas.of(message).encode("latin-1")
        # Initializing a compressor of the default size takes longer than compressing a stanza.
        compressor = zlib.compressobj(level=1, wbits=11, memLevel=4)
        return rf"\\x8350{len(term):08x}{(compressor.compress(term) + compressor.flush()).hex()}"

    def _accounts(self):
        users = self.installation.users
        contacts = [(DOMAIN, user, f"{contact}@{DOMAIN}") for user, contact in self.installation.contacts()]
        keys = ",".join(digest.upper().center(10, "=") + "|".join(scram(digest)) for digest in ("sha1", "sha256", "sha512"))
        yield from copy("users", ((DOMAIN, user, "", f"==MULTI_SCRAM==,{ITERATIONS},{keys}") for user in users))
        yield from copy("rosterusers", ((*key, "A friend", "B", "N", "") for key in contacts))
        yield from copy("rostergroups", ((*key, "Friends") for key in contacts))
        yield from copy("vcard", ((DOMAIN, user, VCARD) for user in users))
        yield from copy("mam_server_user", ((self._ids[user], DOMAIN, user) for user in users))

    def _pep(self):
        nodes, options = self.installation.nodes(), json.dumps(node_options("open"))
        yield from copy("pubsub_nodes", (
            (id, f"{user}@{DOMAIN}", name, "pep", f'["{user}@{DOMAIN}"]', options) for id, user, name in nodes))
        yield from copy("pubsub_affiliations", ((id, user, DOMAIN, OWNER) for id, user, _ in nodes))
        yield from copy("pubsub_items", (
            (id, "current", user, DOMAIN, END, user, DOMAIN, "phone", END, f"<item>{payload(name)}</item>")
            for id, user, name in nodes))

    def _rooms(self):
        rooms = self.installation.rooms
        options = json.dumps(ROOM_OPTIONS, ensure_ascii=False)
        yield from copy("muc_rooms", ((self._ids[room], MUC_HOST, room, options) for room in rooms))
        yield from copy("muc_room_aff", ((self._ids[room], user, DOMAIN, "", MEMBER if rank else OWNER)
                                         for room, members in rooms.items() for rank, user in enumerate(members)))
        yield from copy("mam_server_user", ((self._ids[room], MUC_HOST, room) for room in rooms))

    def _inbox(self):
        stanzas = Stanzas(str)
        yield from copy("inbox", ((last.owner, DOMAIN, f"{last.peer}@{DOMAIN}", stanzas.of(last), last.time,
                                   int(not last.is_outgoing), "inbox", 0) for last in self._last_messages.values()))
