"""A namespace name with `}`, on which the parser of slixmpp fails (delivery: always-parsable)."""
import sqlite3
from contextlib import closing

import pytest
from meerkat_tests.messages import archive, configure, create_room, error_of, received, send

pytestmark = pytest.mark.long

PLACEHOLDER, INVALID, REPAIRED = "urn:example:placeholder", "${namespace}", "invalid-namespace:%24%7Bnamespace%7D"
REASON = "a namespace name is not a valid URI"
NODE = "urn:example:node"


def store_as_an_earlier_release(server):
    """Replaces the placeholder in the database of a stopped server."""
    columns = {"message": "stanza", "roster": "request", "item": "value", "pubsub_item": "payload"}
    with closing(sqlite3.connect(server.data / "meerkat.db")) as database, database:
        for table, column in columns.items():
            update = (f"UPDATE {table} SET {column} = CAST(replace({column}, :old, :new) AS BLOB) "
                      f"WHERE instr({column}, CAST(:old AS BLOB))")
            assert database.execute(update, {"old": PLACEHOLDER, "new": INVALID}).rowcount, table


def send_verbatim(session, to, id, children):
    """Bypasses the parser of slixmpp, which would fail on the namespace and remove CDATA."""
    session.xmpp.loop.call_soon_threadsafe(session.xmpp.send_raw, f"<message to='{to}' id='{id}'>{children}</message>")
    return id


def is_repaired(element):
    return any(child.tag == f"{{{REPAIRED}}}x" and child.text == "kept" for child in element.iter())


def test_clients_and_the_api_are_refused(server, log_in):
    romeo, juliet = log_in(server.account()), log_in(server.account())
    sender, to, child = romeo.account.jid, juliet.account.jid, f"<x xmlns='{INVALID}'/>"
    assert error_of(romeo, send_verbatim(romeo, to, "invalid", child)) == ("modify", "bad-request", REASON)
    for command, arguments in [
        ("stanza/sendStanza", {"stanza": f"<message from='{sender}' to='{to}'>{child}</message>"}),
        ("stanza/sendStanza", {"stanza": f"<iq from='{sender}' to='{to}' type='set'>{child}</iq>"}),
        ("private/setPrivate", {"user": to, "elementString": child}),
    ]:
        response = server.post(command, arguments)
        assert response.status == 400 and REASON in response.body.decode(), response.body

    html = "<td>1</td>" * 15_000
    assert received(juliet, send_verbatim(romeo, to, "large", f"<body><![CDATA[{html}]]></body>")).body == html


def test_stored_stanzas_are_delivered_repaired(start_server, log_in):
    server, child = start_server(), f"<x xmlns='{PLACEHOLDER}'>kept</x>"
    author, reader = server.account(), server.account()
    romeo = log_in(author)
    room = create_room(romeo, "romeo")
    configure(romeo, room, persistentroom=1)
    posted = send(romeo, room, f"<body>In the room</body>{child}", "groupchat")
    received(romeo, posted)
    offline = send(romeo, reader.jid, f"<body>Offline</body>{child}")
    romeo.send(f"<presence xmlns='jabber:client' to='{reader.jid}' type='subscribe'>{child}</presence>")
    romeo.set(f"<pubsub xmlns='http://jabber.org/protocol/pubsub'><publish node='{NODE}'><item>{child}</item></publish></pubsub>")
    romeo.set(f"<vCard xmlns='vcard-temp'><FN>Romeo</FN>{child}</vCard>")
    romeo.set(f"<query xmlns='jabber:iq:private'><notes xmlns='{NODE}'>{child}</notes></query>")
    romeo.stop()
    server.stop()
    store_as_an_earlier_release(server)
    server.start()

    romeo, juliet = log_in(author), log_in(reader)
    assert is_repaired(received(juliet, offline).xml)
    assert is_repaired(juliet.sees(lambda stanza: stanza.type == "subscribe", "the subscription request").xml)
    assert archive(juliet) == ["Offline"]
    juliet.join(room, "juliet")
    assert is_repaired(received(juliet, posted).xml)
    assert archive(juliet, room) == ["In the room"]
    assert is_repaired(juliet.get("<vCard xmlns='vcard-temp'/>", author.jid))
    assert is_repaired(romeo.items(author.jid, NODE)[0])
    assert is_repaired(romeo.get(f"<query xmlns='jabber:iq:private'><notes xmlns='{NODE}'/></query>"))
