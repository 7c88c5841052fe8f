"""ejabberd on PostgreSQL, and its Mnesia dump."""
import re
from contextlib import contextmanager
from functools import cache
from itertools import chain

import terms
from installation import END, MUC_HOST, SECOND, VCARD, Stanzas, payload
from meerkat_tests.server import DOMAIN
from moving.ejabberd import SCHEMAS
from moving.mongooseim.content import ITERATIONS, node_options, scram
from moving.mongooseim.erlang import Atom, proplist, xmlel
from sources import Source, SqlSource, copy

SALT, STORED_KEY, SERVER_KEY = scram("sha1")
RECORDS = {
    "passwd": "us,password",
    "vcard": "us,vcard",
    "muc_room": "name_host,opts",
    "roster": "usj,us,jid,name,subscription,ask,groups,askmessage,xs",
    "pubsub_item": "itemid,nodeidx,creation,modification,payload",
    "pubsub_state": "stateid,nodeidx,items,affiliation,subscriptions",
    "pubsub_node": "nodeid,id,parents,type,owners,options",
    "archive_msg": "us,id,timestamp,peer,bare_peer,packet,nick,type",
}


class EjabberdSql(SqlSource):
    kind, arguments = "ejabberd", ("--domain", DOMAIN)

    def script(self):
        # Loading is quicker if the archive's indexes are built afterwards.
        schema, index = (SCHEMAS / "pg.sql").read_text(), re.compile(r"^CREATE INDEX \w+ ON archive .*\n", re.MULTILINE)
        history = self.archive(self.installation.history())
        return chain([index.sub("", schema)], self._owners(), self._pep(), history, index.findall(schema))

    def archive(self, batches):
        stanzas = Stanzas(str)

        def row(message):
            owner, peer = message.owner, f"{message.peer}@{DOMAIN}"
            archive = (f"{owner}@{MUC_HOST}", "groupchat", message.peer) if message.is_in_room else (owner, "chat", "")
            return *archive, message.time, f"{peer}/phone", peer, stanzas.of(message)

        return copy("archive (username, kind, nick, timestamp, peer, bare_peer, xml)", map(row, chain.from_iterable(batches)))

    def _owners(self):
        users, rooms = self.installation.users, self.installation.rooms
        contacts = [(user, f"{contact}@{DOMAIN}") for user, contact in self.installation.contacts()]
        yield from copy("users (username, password, serverkey, salt, iterationcount)",
                        ((user, STORED_KEY, SERVER_KEY, SALT, ITERATIONS) for user in users))
        yield from copy("rosterusers (username, jid, nick, subscription, ask, askmessage, server, subscribe, type)",
                        ((*key, "A friend", "B", "N", "", "N", "", "item") for key in contacts))
        yield from copy("rostergroups", ((*key, "Friends") for key in contacts))
        yield from copy("vcard (username, vcard)", ((user, VCARD) for user in users))
        yield from copy("muc_room (name, host, opts)", (
            (room, MUC_HOST, terms.text(_room_options(members)).replace("\n", r"\n")) for room, members in rooms.items()))

    def _pep(self):
        nodes = [(id, f"{user}@{DOMAIN}", name) for id, user, name in self.installation.nodes()]
        options = [(name, terms.text(value)) for name, value in node_options("open").items()]
        time = ":".join(f"{part:06}" for part in _timestamp(END))
        yield from copy("pubsub_node (nodeid, host, node, plugin)", ((*node, "pep") for node in nodes))
        yield from copy("pubsub_node_option", ((id, *option) for id, _, _ in nodes for option in options))
        yield from copy("pubsub_state (nodeid, jid, affiliation)", ((id, jid, "o") for id, jid, _ in nodes))
        yield from copy("pubsub_item", ((id, "current", jid, time, time, payload(name)) for id, jid, name in nodes))


class EjabberdDump(Source):
    kind = "ejabberd"

    def generate(self):
        tables = [(Atom(name), proplist({"record_name": Atom(name), "attributes": [Atom(fields)]}))
                  for name, fields in RECORDS.items()]
        records = chain([("tables", tables)], self._owners(), self._pep())
        self._append(terms.text((Atom(name), *fields)) + ".\n" for name, *fields in records)
        self.add(self.installation.history())

    @contextmanager
    def open(self):
        yield [self.folder / "dump"]

    def add(self, batches):
        stanzas = Stanzas(_element)

        def record(message):
            host, nick, kind = (MUC_HOST, f'"{message.peer}"', "groupchat") if message.is_in_room else (DOMAIN, "", "chat")
            peer, (mega, seconds, micro) = f'<<"{message.peer}">>,<<"{DOMAIN}">>', _timestamp(message.time)
            return (f'{{archive_msg,\n  {{<<"{message.owner}">>,<<"{host}">>}},\n  <<"{message.time}">>,\n'
                    f'  {{{mega},{seconds},{micro}}},\n  {{{peer},<<"phone">>}},\n  {{{peer},<<>>}},\n'
                    f'  {stanzas.of(message)},\n  <<{nick}>>,{kind}}}.\n')

        self._append(map(record, chain.from_iterable(batches)))

    def _append(self, records):
        with open(self.folder / "dump", "a", buffering=2**20) as dump:
            dump.writelines(records)

    def _owners(self):
        users, vcard = self.installation.users, _element(VCARD)
        keys = Atom("scram"), STORED_KEY, SERVER_KEY, SALT, Atom("sha"), ITERATIONS
        yield from (("passwd", (user, DOMAIN), keys) for user in users)
        yield from (("vcard", (user, DOMAIN), vcard) for user in users)
        yield from (("muc_room", (room, MUC_HOST), _room_options(members)) for room, members in self.installation.rooms.items())
        state = Atom('<<"A friend">>,both,none,[<<"Friends">>],<<>>,[]')
        for user, contact in self.installation.contacts():
            yield "roster", (user, DOMAIN, _jid(contact)), (user, DOMAIN), _jid(contact), state

    def _pep(self):
        nodes, options = self.installation.nodes(), Atom(terms.text(proplist(node_options("open")), 2))
        for id, user, name in nodes:
            change = _timestamp(END), _jid(user)
            yield "pubsub_item", ("current", id), id, change, change, [_element(payload(name))]
        yield from (("pubsub_state", (_jid(user), id), id, ["current"], Atom("owner"), []) for id, user, _ in nodes)
        yield from (("pubsub_node", (_jid(user), name), id, [], "pep", [_jid(user)], options) for id, user, name in nodes)


@cache
def _element(xml):
    def convert(node):
        """Converts from MongooseIM's records, which have maps of attributes and a third field in text."""
        return node[:2] if node[0] == "xmlcdata" else (*node[:2], list(node[2].items()), [*map(convert, node[3])])

    return Atom(terms.text(convert(xmlel(xml)), 2))


def _jid(user):
    return user, DOMAIN, ""


def _room_options(members):
    affiliations = [(_jid(user), (Atom("member" if rank else "owner"), "")) for rank, user in enumerate(members)]
    return proplist({"title": "A room", "persistent": True, "members_only": True, "mam": True, "affiliations": affiliations})


def _timestamp(time):
    return *divmod(time // SECOND, 10**6), time % SECOND
