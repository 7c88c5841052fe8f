"""The data that the export tests create through XMPP, and the checks that it has arrived."""
import base64

import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import PUBSUB, StanzaError, form

from moving.xep0227 import JULIET, PASSWORD, ROMEO

NURSE = f"кормилица@{DOMAIN}"
USERS = ["juliet", "romeo", "кормилица"]
TYBALT = f"tybalt@{DOMAIN}"
TEXT = "Джульетта 🌹"
PHOTO = base64.b64encode(b"\x89PNG\r\n\x1a\n portrait").decode()
# Each node's access model, and whether a contact and a stranger may read it.
NODES = {
    "eu.siacs.conversations.axolotl.bundles:1": ("open", True, True),
    "urn:example:mood": ("presence", True, False),
    "urn:example:diary": ("whitelist", False, False),
}


def fill(server, log_in, nodes=NODES):
    """Juliet and Romeo are contacts. Juliet has a pending request from the nurse, who has an offline message."""
    juliet, romeo, nurse = (log_in(server, jid, PASSWORD, is_available=jid != NURSE) for jid in (JULIET, ROMEO, NURSE))
    juliet.set(f"<query xmlns='jabber:iq:roster'><item jid='{ROMEO}' name='{TEXT}'><group>&lt;3</group></item></query>")
    for sender, type, to in [(juliet, "subscribe", ROMEO), (romeo, "subscribed", JULIET), (romeo, "subscribe", JULIET),
                             (juliet, "subscribed", ROMEO), (nurse, "subscribe", JULIET)]:
        sender.send(f"<presence xmlns='jabber:client' type='{type}' to='{to}'/>")
        sender.sync()
    juliet.set(f"<vCard xmlns='vcard-temp'><FN>{TEXT}</FN><PHOTO><TYPE>image/png</TYPE><BINVAL>{PHOTO}</BINVAL></PHOTO></vCard>")
    for xml in [f"<note xmlns='urn:example'>{TEXT}</note>",
                f"<storage xmlns='storage:bookmarks'><conference jid='ball@{DOMAIN}'/></storage>"]:
        juliet.set(f"<query xmlns='jabber:iq:private'>{xml}</query>")
    juliet.set(f"<block xmlns='urn:xmpp:blocking'><item jid='{TYBALT}'/></block>")
    for node, (access, *_) in nodes.items():
        for item in ("b", "a"):
            publish(juliet, node, item, {"pubsub#access_model": access, "pubsub#max_items": 5})
    juliet.say(NURSE, "while you were out")
    juliet.say(ROMEO, TEXT)
    romeo.hears(TEXT)
    return juliet


def publish(client, node, item, options):
    options = f"<publish-options>{form(f'{PUBSUB}#publish-options', options)}</publish-options>"
    item = f"<item id='{item}'><x xmlns='urn:example'/></item>"
    client.set(f"<pubsub xmlns='{PUBSUB}'><publish node='{node}'>{item}</publish>{options}</pubsub>")


def assert_account(server, log_in):
    """Checks the data that every server carries, and returns Juliet's client."""
    juliet = log_in(server, JULIET, PASSWORD)
    contacts = [(item.get("jid"), item.get("name"), item.get("subscription"), item.findtext("{*}group"))
                for item in juliet.get("<query xmlns='jabber:iq:roster'/>")]
    assert contacts == [(ROMEO, TEXT, "both", "<3")]
    juliet.sees_presence(NURSE, "subscribe")
    card = juliet.get("<vCard xmlns='vcard-temp'/>")
    assert (card.findtext("{*}FN"), card.findtext("{*}PHOTO/{*}BINVAL")) == (TEXT, PHOTO)
    assert juliet.get("<query xmlns='jabber:iq:private'><note xmlns='urn:example'/></query>").findtext("*") == TEXT
    bookmarks = juliet.get("<query xmlns='jabber:iq:private'><storage xmlns='storage:bookmarks'/></query>")
    assert [room.get("jid") for room in bookmarks.findall("*/*")] == [f"ball@{DOMAIN}"]
    return juliet


def assert_block_list_and_offline_message(server, log_in, juliet):
    assert [item.get("jid") for item in juliet.get("<blocklist xmlns='urn:xmpp:blocking'/>")] == [TYBALT]
    message = log_in(server, NURSE, PASSWORD).hears("while you were out").xml
    assert len(message.findall("{*}delay")) == 1
    return message


def assert_pep(server, log_in, nodes=NODES):
    readers = [log_in(server, jid, PASSWORD, resource="pep", is_available=False) for jid in (JULIET, ROMEO, NURSE)]
    for node, (_, *rights) in nodes.items():
        for reader, may_read in zip(readers, [True, *rights], strict=True):
            if may_read:
                assert {item.get("id") for item in reader.items(JULIET, node)} == {"a", "b"}
            else:
                pytest.raises(StanzaError, reader.items, JULIET, node)
    pytest.raises(StanzaError, readers[1].items, JULIET, "urn:xmpp:bookmarks:1")


def start_meerkat(new_target, store="sqlite", users=USERS):
    server = new_target(store=store).start()
    for name in users:
        server.call("account/registerUser", domain=DOMAIN, username=name, password=PASSWORD)
    return server
