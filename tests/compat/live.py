"""The records that every release has. `stored_data.rs` checks them."""
from meerkat_tests.waiting import eventually
from users import PASSWORD, export, log_in, register, upload, wait_for_sessions

# It is normalized before it is hashed (RFC 8265).
UNICODE_PASSWORD = "Stern \u2606 \ud558\ub298"


async def record(server, before_cold_move):
    """Starts the server, and leaves it with nobody logged in. Returns pairs of a JID and a password, one of them wrong."""
    # Setting a password stores credentials only for the mechanisms that are enabled.
    for number in (1, 256, 512):
        server.start(MEERKAT__AUTH__MECHANISMS=f"SCRAM-SHA-{number}")
        register(server, f"sha{number}")
        server.stop()
    server.start()
    for name in ("juliet", "romeo"):
        register(server, name)
    create_accounts(server)
    juliet, romeo = await meet(server)
    await before_cold_move()
    moved = server.call("mam", "cold", "move", "--before", "2100-01-01")
    assert moved["messages"] == (9 if server.has("0.3") else 4), moved
    # This message stays in the database.
    await romeo.say(juliet, "It is my lady, O, it is my love!")
    await upload(server, romeo, "sonnet.txt")

    await juliet.leave("in the chapel")
    wait_for_sessions(server, 1)
    for number in (1, 2, 3):
        romeo.send(f"<message to='juliet@localhost' type='chat'><body>He waits {number}</body></message>")
    eventually(lambda: len(export(server, "juliet")["waiting"]) == 3, "the offline messages")
    await romeo.leave("banished")
    wait_for_sessions(server, 0)
    return [
        *((f"{name}@localhost", PASSWORD) for name in ("sha1", "sha256", "sha512", "juliet", "tybalt")),
        ("rosaline@localhost", UNICODE_PASSWORD), ("paris@localhost", "wealth"), ("romeo@localhost", "wrong"),
    ]


def stored(server, passwords):
    """Returns the commands that show the records."""
    users = server.call("account", "listUsers", "--domain", "localhost")
    return [
        ["account", "listUsers", "--domain", "localhost"],
        *(["account", "checkPassword", "--user", user, "--password", password] for user, password in passwords),
        *(["account", "exportData", "--user", user] for user in users),
        *(["roster", "listContacts", "--user", user] for user in users),
        ["mam", "count"], ["mam", "verify"], ["mam", "cold", "verify"], ["upload", "list"], ["upload", "usage"],
    ]


def create_accounts(server):
    for name in ("mercutio", "nurse", "paris", "tybalt"):
        register(server, name)
    register(server, "rosaline", UNICODE_PASSWORD)
    server.call("account", "changeUserPassword", "--user", "paris@localhost", "--newPassword", "wealth")
    server.call("account", "banUser", "--user", "tybalt@localhost", "--reason", "He fights in the street")


async def meet(server):
    """Returns Juliet and Romeo, logged in."""
    juliet, romeo = await log_in(server, "juliet", "balcony"), await log_in(server, "romeo", "orchard")
    await juliet.appear()
    await romeo.appear()
    await befriend(juliet, romeo)
    await ask_and_block(server, juliet)
    await keep_items(juliet, romeo)

    for body in ("But soft, what light through yonder window breaks?", "It is the east & Juliet is the sun."):
        await romeo.say(juliet, body)
    for body in ("O Romeo, Romeo, wherefore art thou Romeo?", "\u201eWas ist ein Name?\u201c \U0001f339"):
        await juliet.say(romeo, body)
    return juliet, romeo


async def befriend(juliet, romeo):
    """Both see each other's presence (RFC 6121 section 3)."""
    await romeo.ask("set", "<query xmlns='jabber:iq:roster'><item jid='juliet@localhost' name='Juliet &amp; \u2665'>"
                           "<group>Capulets</group><group>Die Sch\u00f6nen</group></item></query>")
    for one, other in ((romeo, juliet), (juliet, romeo)):
        one.send(f"<presence to='{other.local_part}@localhost' type='subscribe'/>")
        await other.wait_for('type="subscribe"')
        other.send(f"<presence to='{one.local_part}@localhost' type='subscribed'/>")
        await one.wait_for('type="subscribed"')


async def ask_and_block(server, juliet):
    """Leaves an incoming request, a pre-approval (RFC 6121 section 3.4), an outgoing request and a block list."""
    mercutio = await log_in(server, "mercutio", "street")
    mercutio.send("<presence to='juliet@localhost' type='subscribe'><status>A friend of Romeo</status></presence>")
    await juliet.wait_for("A friend of Romeo")
    await mercutio.leave("a plague o' both your houses")
    juliet.send("<presence to='nurse@localhost' type='subscribed'/>")
    juliet.send("<presence to='rosaline@localhost' type='subscribe'/>")
    await juliet.ask("set", "<query xmlns='jabber:iq:roster'><item jid='tybalt@localhost' name='Tybalt'/></query>")
    await juliet.ask("set", "<block xmlns='urn:xmpp:blocking'><item jid='paris@localhost'/>"
                            "<item jid='montague.example'/></block>")


async def keep_items(juliet, romeo):
    await juliet.ask("set", "<vCard xmlns='vcard-temp'><FN>Juliet Capulet</FN>"
                            "<NICKNAME>\u30b8\u30e5\u30ea\u30a8\u30c3\u30c8</NICKNAME>"
                            "<PHOTO><TYPE>image/png</TYPE><BINVAL>iVBORw0KGgo=</BINVAL></PHOTO></vCard>")
    await juliet.ask("set", "<query xmlns='jabber:iq:private'><storage xmlns='storage:bookmarks'>"
                            "<conference jid='ball@rooms.example.com' autojoin='true' name='The ball'/></storage></query>")
    await juliet.ask("set", "<query xmlns='jabber:iq:private'>"
                            "<notes xmlns='urn:example:notes'>Swear not by the moon</notes></query>")
    await romeo.ask("set", "<prefs xmlns='urn:xmpp:mam:2' default='always'><always><jid>juliet@localhost</jid></always>"
                           "<never><jid>nurse@localhost</jid></never></prefs>")
