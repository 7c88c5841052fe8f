"""What happens on a server before its data is kept: a little of everything that it can keep."""
import html
import re
import time
import urllib.request

PASSWORD = "secret"
# It is normalised before it is hashed (RFC 8265).
UNICODE_PASSWORD = "Stern \u2606 \ud558\ub298"


def live(server, between):
    """Starts the server, and leaves it with nobody logged in. Gives accounts with passwords, and one with a wrong one.

    `between`: what else is done to it in the middle.
    """
    # Of a password is kept what the mechanisms need that are offered then.
    for number in (1, 256, 512):
        server.start(MEERKAT__AUTH__MECHANISMS=f"SCRAM-SHA-{number}")
        register(server, f"sha{number}")
        server.stop()
    server.start()
    for name in ("juliet", "romeo", "mercutio", "nurse", "paris", "tybalt"):
        register(server, name)
    register(server, "rosaline", UNICODE_PASSWORD)
    server.says("account", "changeUserPassword", "--user", "paris@localhost", "--newPassword", "wealth")
    server.says("account", "banUser", "--user", "tybalt@localhost", "--reason", "He fights in the street")

    juliet, romeo = server.login("juliet", "balcony"), server.login("romeo", "orchard")
    juliet.appear()
    romeo.appear()
    befriend(juliet, romeo)
    ask_and_block(server, juliet)
    keep_items(juliet, romeo)

    for body in ("But soft, what light through yonder window breaks?", "It is the east & Juliet is the sun."):
        romeo.say(juliet, body)
    for body in ("O Romeo, Romeo, wherefore art thou Romeo?", "\u201eWas ist ein Name?\u201c \U0001f339"):
        juliet.say(romeo, body)
    between(server)
    moved = server.says("mam", "cold", "move", "--before", "2100-01-01")
    assert moved["messages"] == 4 + server.has_app_data + 4 * server.has_import, moved
    # In the database, and not in files.
    romeo.say(juliet, "It is my lady, O, it is my love!")
    upload(server, romeo, "sonnet.txt")

    juliet.leave("in the chapel")
    until(lambda: server.says("session", "countSessions") == 1)
    for number in (1, 2, 3):
        romeo.send(f"<message to='juliet@localhost' type='chat'><body>He waits {number}</body></message>")
    until(lambda: len(server.says("account", "exportData", "--user", "juliet@localhost")["waiting"]) == 3)
    romeo.leave("banished")
    until(lambda: server.says("session", "countSessions") == 0)
    return [
        *((f"{name}@localhost", PASSWORD) for name in ("sha1", "sha256", "sha512", "juliet", "tybalt")),
        ("rosaline@localhost", UNICODE_PASSWORD), ("paris@localhost", "wealth"), ("romeo@localhost", "wrong"),
    ]


def register(server, name, password=PASSWORD):
    server.says("account", "registerUser", "--domain", "localhost", "--username", name, "--password", password)


def befriend(juliet, romeo):
    """Both see each other's presence (RFC 6121 section 3)."""
    romeo.ask("set", "<query xmlns='jabber:iq:roster'><item jid='juliet@localhost' name='Juliet &amp; \u2665'>"
                     "<group>Capulets</group><group>Die Sch\u00f6nen</group></item></query>")
    for one, other in ((romeo, juliet), (juliet, romeo)):
        one.send(f"<presence to='{other.name}@localhost' type='subscribe'/>")
        other.hear("type='subscribe'")
        other.send(f"<presence to='{one.name}@localhost' type='subscribed'/>")
        one.hear("type='subscribed'")


def ask_and_block(server, juliet):
    """One asks and waits for an answer, one was answered before he asked (section 3.4), one does not answer."""
    mercutio = server.login("mercutio", "street")
    mercutio.send("<presence to='juliet@localhost' type='subscribe'><status>A friend of Romeo</status></presence>")
    juliet.hear("A friend of Romeo")
    mercutio.leave("a plague o' both your houses")
    juliet.send("<presence to='nurse@localhost' type='subscribed'/>")
    juliet.send("<presence to='rosaline@localhost' type='subscribe'/>")
    juliet.ask("set", "<query xmlns='jabber:iq:roster'><item jid='tybalt@localhost' name='Tybalt'/></query>")
    juliet.ask("set", "<block xmlns='urn:xmpp:blocking'><item jid='paris@localhost'/><item jid='montague.example'/></block>")


def keep_items(juliet, romeo):
    juliet.ask("set", "<vCard xmlns='vcard-temp'><FN>Juliet Capulet</FN><NICKNAME>\u30b8\u30e5\u30ea\u30a8\u30c3\u30c8</NICKNAME>"
                      "<PHOTO><TYPE>image/png</TYPE><BINVAL>iVBORw0KGgo=</BINVAL></PHOTO></vCard>")
    juliet.ask("set", "<query xmlns='jabber:iq:private'><storage xmlns='storage:bookmarks'>"
                      "<conference jid='ball@rooms.example.com' autojoin='true' name='The ball'/></storage></query>")
    juliet.ask("set", "<query xmlns='jabber:iq:private'><notes xmlns='urn:example:notes'>Swear not by the moon</notes></query>")
    romeo.ask("set", "<prefs xmlns='urn:xmpp:mam:2' default='always'><always><jid>juliet@localhost</jid></always>"
                     "<never><jid>nurse@localhost</jid></never></prefs>")


def upload(server, client, name, purpose=""):
    """A file whose content is its name."""
    slot = client.ask("get", f"<request xmlns='urn:xmpp:http:upload:0' filename='{name}' size='{len(name)}' "
                             f"content-type='text/plain'>{purpose}</request>", to="upload.localhost")
    path = html.unescape(re.search("<put url='https://files.example.com([^']*)'", slot)[1])
    put = urllib.request.Request(f"http://{server.address('http')}{path}", name.encode(), method="PUT",
                                 headers={"Content-Type": "text/plain"})
    assert urllib.request.urlopen(put).status == 201


def until(is_so):
    """Waits for what happens by itself."""
    for _ in range(600):
        if is_so():
            return
        time.sleep(0.05)
    raise RuntimeError("it does not come to it")
