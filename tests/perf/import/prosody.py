"""Prosody's data directory."""
import re
import time
from base64 import b64decode
from collections import defaultdict
from functools import cache
from xml.dom import minidom

from installation import END, MUC_HOST, RECIPIENT, SECOND, SENDER, VCARD, Stanzas, payload, pep_nodes
from meerkat_tests.server import DOMAIN
from moving.mongooseim.content import ITERATIONS, scram
from sources import Source

CONTACT = {"name": "A friend", "subscription": "both", "groups": {"Friends": True}}
NODE = {"subscribers": {}, "affiliations": {}, "config": {"access_model": "open"}}
ESCAPED = re.compile(r'[^ -~]|["\\]')


class ProsodyFiles(Source):
    kind = "prosody"

    def generate(self):
        salt, stored_key, server_key = map(b64decode, scram("sha1"))
        keys = {"salt": salt, "stored_key": stored_key.hex(), "server_key": server_key.hex(), "iteration_count": ITERATIONS}
        vcard = _element(minidom.parseString(VCARD).documentElement)
        for user, contacts in self.installation.rosters.items():
            roster = {False: {"version": 1, "pending": {}}} | {f"{name}@{DOMAIN}": CONTACT for name in contacts}
            nodes = {name: {"name": name, **NODE} for name in pep_nodes(user)}
            for store, value in {"accounts": keys, "vcard": vcard, "roster": roster, "pep": nodes}.items():
                self._append(DOMAIN, store, user, "dat", _document(value))
            for name in nodes:
                item = _item_start(payload(name)) + _item_end("current", END, f"{user}@{DOMAIN}")
                self._append(DOMAIN, f"pep_{name}", user, "list", item)
        for room, members in self.installation.rooms.items():
            config = {"_jid": f"{room}@{MUC_HOST}", "_data": {"name": "A room", "persistent": True, "members_only": True}}
            config |= {f"{user}@{DOMAIN}": "member" if rank else "owner" for rank, user in enumerate(members)}
            self._append(MUC_HOST, "config", room, "dat", _document(config))
        self.add(self.installation.history())

    def add(self, batches):
        stanzas = Stanzas(_item_start, room_sender=f"{RECIPIENT}@{MUC_HOST}/{SENDER}")
        for batch in batches:
            lists = defaultdict(list)
            for message in batch:
                peer = "message<groupchat" if message.is_in_room else f"{message.peer}@{DOMAIN}"
                item = stanzas.of(message) + _item_end(f"{message.id >> 32:024x}", message.time, peer)
                lists[message.owner, message.is_in_room].append(item)
            for (owner, is_room), items in lists.items():
                host, store = (MUC_HOST, "muc_log") if is_room else (DOMAIN, "archive")
                self._append(host, store, owner, "list", "".join(items))

    def _append(self, host, store, user, extension, text):
        directory = self.folder / _file_name(host) / _file_name(store)
        directory.mkdir(parents=True, exist_ok=True)
        with open(directory / f"{user}.{extension}", "a") as file:
            file.write(text)


def _document(value):
    return f"return {_lua(value)};\n"


@cache
def _item_start(xml):
    """Returns an item of a list up to its last attribute."""
    return "item(" + _lua(_element(minidom.parseString(xml).documentElement)).removesuffix("\t};\n}")


def _item_end(key, microseconds, peer):
    when = microseconds // SECOND
    stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(when))
    return f'\t\t["stamp"] = "{stamp}";\n\t}};\n\t["key"] = "{key}";\n\t["when"] = {when};\n\t["with"] = "{peer}";\n}});\n'


def _element(node):
    if node.nodeType == node.TEXT_NODE:
        return node.data
    return dict(enumerate(map(_element, node.childNodes), 1)) | {"name": node.tagName, "attr": dict(node.attributes.items())}


def _lua(value, indent=""):
    """Serializes a value. The integer keys of a dictionary are the table's sequence."""
    match value:
        case int():
            return str(value).lower()
        case str():
            return _lua(value.encode())
        case bytes():
            return '"' + ESCAPED.sub(lambda byte: f"\\{ord(byte[0]):03}", value.decode("latin-1")) + '"'
    inner = indent + "\t"
    fields = (f"{inner}{'' if type(key) is int else f'[{_lua(key)}] = '}{_lua(item, inner)};\n" for key, item in value.items())
    return f"{{\n{''.join(fields)}{indent}}}" if value else "{}"


def _file_name(name):
    return re.sub(r"\W", lambda character: f"%{ord(character[0]):02x}", name)
