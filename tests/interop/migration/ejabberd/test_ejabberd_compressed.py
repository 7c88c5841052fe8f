"""An archive that a real ejabberd wrote with `compress_xml`, using each element of the format's dictionary."""
import sqlite3
from contextlib import closing

import pytest
from moving.client import Clients
from moving.ejabberd import Ejabberd

pytestmark = pytest.mark.long

PASSWORD = "wherefore art thou"
ROMEO, JULIET = "romeo@example.com", "juliet@example.com"
OMEMO, PROTOCOL = "eu.siacs.conversations.axolotl", "http://jabber.org/protocol"
NOTICE = ("I sent you an OMEMO encrypted message but your client doesn\u2019t seem to support that. "
          "Find more information on https://conversations.im/omemo")
FIXED = f"""
    <encrypted xmlns='{OMEMO}'><header sid='1'><key rid='2' prekey='true'>a</key><key prekey='1'/><iv>b</iv></header>
        <payload>{"c" * 5000}</payload></encrypted>
    <encryption xmlns='urn:xmpp:eme:0' name='OMEMO' namespace='{OMEMO}'/>
    <encryption xmlns='urn:xmpp:eme:0' name='d' namespace='e'/>
    <store xmlns='urn:xmpp:hints'/><origin-id xmlns='urn:xmpp:sid:0' id='f'/>
    <stanza-id xmlns='urn:xmpp:sid:0' by='g' id='h'/><archived xmlns='urn:xmpp:mam:tmp' by='i' id='j'/>
    <markable xmlns='urn:xmpp:chat-markers:0'/><received xmlns='urn:xmpp:chat-markers:0' id='k'/>
    <request xmlns='urn:xmpp:receipts'/><received xmlns='urn:xmpp:receipts' id='l'/>
    <active xmlns='{PROTOCOL}/chatstates'/><composing xmlns='{PROTOCOL}/chatstates'/>
    <event xmlns='{PROTOCOL}/pubsub#event'><items node='urn:xmpp:mucsub:nodes:messages'><item id='m'/></items>
        <items node='n'/></event>
    <x xmlns='p1:push:custom' key='o' value='p'/><x xmlns='p1:pushed'/><replace xmlns='urn:xmpp:message-correct:0' id='q'/>
    <message xmlns='jabber:client' from='{JULIET}' xml:lang='en'/>
    <other name='t'>{"ж&amp;" * 50}</other>"""


def test_messages_are_those_that_ejabberd_returns(tmp_path, new_target, log_in):
    variants = [(ROMEO, "chat"), (f"{ROMEO}/r", "groupchat"), (JULIET, "normal"), (f"{JULIET}/j", "error"), ("a.example", "chat")]
    samples = FIXED + "".join(addressed(jid, kind) for jid, kind in variants)
    with Ejabberd(tmp_path / "old", "sqlite", settings={"modules": {"mod_mam": {"compress_xml": True}}}) as old:
        for user in ("romeo", "juliet"):
            old.register(user, PASSWORD)
        with Clients() as clients:
            romeo = clients.log_in(old, ROMEO, PASSWORD)
            romeo.send(f"<message xmlns='jabber:client' to='{JULIET}' type='chat' id='1'><body>{NOTICE}</body>"
                       f"<samples xmlns='urn:example'>{samples}</samples></message>")
            expected = archived(romeo)
    with closing(sqlite3.connect(old.sqlite)) as database:
        assert database.execute("SELECT DISTINCT hex(substr(xml, 1, 1)) FROM archive").fetchall() == [("01",)]
    target = new_target()
    target.import_from("ejabberd", f"{old.sqlite}#example.com", "--finish")
    assert archived(log_in(target.start(), ROMEO, PASSWORD)) == expected


def addressed(jid, kind):
    """Returns the elements whose attributes abbreviate a JID."""
    # An empty suffix is encoded as a NUL byte, which ejabberd fails to store.
    full = jid if "/" in jid else f"{jid}/phone"
    return f"""
        <message xmlns='jabber:client' from='{full}' to='{jid}' type='{kind}' xml:lang='it'><subject/><thread/></message>
        <displayed xmlns='urn:xmpp:chat-markers:0' id='r' sender='{full}'/><delay xmlns='urn:xmpp:delay' from='{jid}' stamp='s'/>
        <addresses xmlns='{PROTOCOL}/address'><address jid='{full}' type='ofrom'/><address type='cc'/></addresses>
        <x xmlns='{PROTOCOL}/muc#user'><invite from='{full}'><reason/></invite></x><x xmlns='jabber:x:conference' jid='{jid}'/>"""


def archived(client):
    [message] = (entry.message for entry in client.mam().messages)
    elements = [message, message.find("{*}body"), *message.find("{*}samples").iter()]
    return [(element.tag, element.attrib, element.text) for element in elements]
