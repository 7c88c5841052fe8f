"""Fills a server through XMPP, with names and texts outside Latin-1."""
import base64
from urllib.parse import urlsplit
from xml.sax.saxutils import escape

from meerkat_tests import component, http
from meerkat_tests.server import DOMAIN, unique
from meerkat_tests.xmpp import MAM, MUC, PUBSUB, form

from .people import JULIET, NURSE, ROMEO, STRANGER

TEXT = "Привет, 世界 🌹 <&> \"quoted\" \\195\nitem({});\n\tsecond line."
# Has a foreign namespace, an attribute in a namespace, and mixed content.
EXTENSION = "<note xmlns='urn:example:note' xmlns:e='urn:example:e' e:mood='ясно' xml:lang='ru'>до<b>жирно</b>после</note>"
PHOTO = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="
FILE = base64.b64decode(PHOTO) + bytes(range(256))
BUNDLE = "eu.siacs.conversations.axolotl.bundles:31415"
# Romeo's nodes, with their access models. None leaves the default.
PEP_NODES = {BUNDLE: "open", "urn:example:дневник": "whitelist", "http://example.com/contacts-only": None}
# The nodes of the service.
NEWS, CLOSED_NODE = "новости/верона", "closed"
ANONYMOUS_ROOM, MEMBERS_ROOM, PASSWORD_ROOM = "площадь", "family", "crypt"
ROOM_PASSWORD = "секрет"
ROOMS = {
    ANONYMOUS_ROOM: {"whois": "moderators", "publicroom": 1, "changesubject": 1, "moderatedroom": 0},
    MEMBERS_ROOM: {"whois": "anyone", "publicroom": 0, "membersonly": 1, "changesubject": 0, "moderatedroom": 1},
    PASSWORD_ROOM: {"publicroom": 0, "passwordprotectedroom": 1, "roomsecret": ROOM_PASSWORD, "moderatedroom": 0},
}
PUSH_NODE, PUSH_SECRET = "телефон", "тайна"


def fill(people, old):
    """Returns the URL of the uploaded file."""
    _contacts(people)
    _profile(people.romeo, old)
    _nodes(people, old)
    for name, config in ROOMS.items():
        _room(people, f"{name}@{old.muc}", config)
    _conversation(people)
    send_offline_messages(people)
    return _upload(people.romeo, old)


def send_offline_messages(people):
    for number in range(3):
        send(people.juliet, NURSE, f"{number} {TEXT}")
    people.juliet.sync()


def enable_push(people):
    nurse = people.connect(NURSE, is_available=False)
    options = form(f"{PUBSUB}#publish-options", {"secret": PUSH_SECRET})
    nurse.set(f"<enable xmlns='urn:xmpp:push:0' jid='{component.NAME}' node='{PUSH_NODE}'>{options}</enable>")
    nurse.stop()


def send(client, to, body, type="chat"):
    """Sends the message as text, because slixmpp's serializer drops attributes in unknown namespaces."""
    xml = f"<message to='{to}' type='{type}' id='{unique('message')}'><body>{escape(body)}</body>{EXTENSION}</message>"
    client.xmpp.loop.call_soon_threadsafe(client.xmpp.send, xml)


def publish(client, service, node, id, options=None):
    options = f"<publish-options>{form(f'{PUBSUB}#publish-options', options)}</publish-options>" if options else ""
    item = f"<item id='{id}'>{EXTENSION}</item>"
    client.set(f"<pubsub xmlns='{PUBSUB}'><publish node='{node}'>{item}</publish>{options}</pubsub>", service)


def leave(client, room, nick):
    since = len(client.stanzas)
    client.appear(to=f"{room}/{nick}", type="unavailable")
    client.sees_presence(f"{room}/{nick}", "unavailable", since=since)


def _contacts(people):
    romeo, juliet = people.romeo, people.juliet
    for item in (f"<item jid='{JULIET}' name='Джульетта 🌹'><group>Верона</group><group>家族</group></item>",
                 "<item jid='rosaline@remote.example'/>"):
        romeo.set(f"<query xmlns='jabber:iq:roster'>{item}</query>")
    juliet.get("<query xmlns='jabber:iq:roster'/>")
    for subscriber, contact in ((romeo, juliet), (juliet, romeo)):
        subscriber.appear(to=contact.account.jid, type="subscribe")
        contact.sees_presence(subscriber.account.jid, "subscribe")
        contact.appear(to=subscriber.account.jid, type="subscribed")
        subscriber.sees_presence(contact.account.jid)
    romeo.send(f"<presence xmlns='jabber:client' to='{NURSE}' type='subscribe'><status>Это я, Ромео</status></presence>")
    romeo.set(f"<block xmlns='urn:xmpp:blocking'><item jid='тибальт@{DOMAIN}'/><item jid='spam.example'/></block>")


def _profile(romeo, old):
    romeo.set("<vCard xmlns='vcard-temp'><FN>Ромео Монтекки</FN><N><FAMILY>Монтекки</FAMILY><GIVEN>Ромео</GIVEN></N>"
              "<NICKNAME>ロミオ</NICKNAME><BDAY>1980-07-31</BDAY><URL>https://example.com/</URL>"
              "<ORG><ORGNAME>Дом</ORGNAME></ORG><TEL><WORK/><NUMBER>+39045</NUMBER></TEL>"
              "<EMAIL><HOME/><INTERNET/><USERID>romeo@example.com</USERID></EMAIL><ADR><HOME/><LOCALITY>Верона</LOCALITY></ADR>"
              f"<PHOTO><TYPE>image/png</TYPE><BINVAL>{PHOTO}</BINVAL></PHOTO></vCard>")
    romeo.set(f"<query xmlns='jabber:iq:private'>{EXTENSION}</query>")
    bookmark = f"<conference jid='{ANONYMOUS_ROOM}@{old.muc}' name='Площадь' autojoin='true'><nick>Ромео</nick></conference>"
    romeo.set(f"<query xmlns='jabber:iq:private'><storage xmlns='storage:bookmarks'>{bookmark}</storage></query>")
    romeo.set(f"<prefs xmlns='{MAM}' default='roster'>"
              f"<always><jid>{NURSE}</jid></always><never><jid>{STRANGER}</jid></never></prefs>")


def _nodes(people, old):
    romeo = people.romeo
    for node, model in PEP_NODES.items():
        publish(romeo, None, node, "current", model and {"pubsub#access_model": model})
    for node, model in ((NEWS, "open"), (CLOSED_NODE, "whitelist")):
        config = form(f"{PUBSUB}#node_config", {"pubsub#title": "Новости", "pubsub#max_items": 7, "pubsub#access_model": model})
        romeo.set(f"<pubsub xmlns='{PUBSUB}'><create node='{node}'/><configure>{config}</configure></pubsub>", old.pubsub)
        affiliations = "".join(f"<affiliation jid='{jid}' affiliation='{affiliation}'/>"
                               for jid, affiliation in ((ROMEO, "owner"), (JULIET, "publisher")))
        romeo.set(f"<pubsub xmlns='{PUBSUB}#owner'><affiliations node='{node}'>{affiliations}</affiliations></pubsub>",
                  old.pubsub)
        for id in ("я", "a", "m"):
            publish(romeo, old.pubsub, node, id)
    people.stranger.set(f"<pubsub xmlns='{PUBSUB}'><subscribe node='{NEWS}' jid='{STRANGER}'/></pubsub>", old.pubsub)


def _room(people, room, config):
    romeo, juliet = people.romeo, people.juliet
    romeo.join(room, "Ромео")
    config = {"persistentroom": 1, "roomname": "Комната 🏰", "roomdesc": "説明", **config}
    fields = {f"muc#roomconfig_{name}": value for name, value in config.items()}
    romeo.set(f"<query xmlns='{MUC}#owner'>{form(f'{MUC}#roomconfig', fields)}</query>", room)
    for jid, affiliation in ((JULIET, "member"), (f"friar@{DOMAIN}", "admin"), (f"тибальт@{DOMAIN}", "outcast")):
        romeo.set(f"<query xmlns='{MUC}#admin'><item jid='{jid}' affiliation='{affiliation}'/></query>", room)
    romeo.send(f"<message xmlns='jabber:client' to='{room}' type='groupchat'><subject>Тема ✓</subject></message>")
    juliet.join(room, "ジュリエット", config.get("roomsecret"))
    for number, sender in enumerate((romeo, juliet, romeo, juliet)):
        body = f"{number} in {room}: {TEXT}"
        send(sender, room, body, "groupchat")
        sender.hears(body)
    leave(juliet, room, "ジュリエット")
    leave(romeo, room, "Ромео")


def _conversation(people):
    sender, recipient = people.romeo, people.juliet
    for number in range(7):
        send(sender, recipient.account.jid, f"{number} {TEXT}")
        recipient.hears(f"{number} {TEXT}")
        sender, recipient = recipient, sender


def _upload(romeo, old):
    request = f"<request xmlns='urn:xmpp:http:upload:0' filename='балкон 1+1.png' size='{len(FILE)}' content-type='image/png'/>"
    slot = romeo.get(request, old.upload)
    put = slot.find("{*}put")
    url = urlsplit(put.get("url"))
    headers = {"Host": url.netloc, "Content-Type": "image/png", **{header.get("name"): header.text for header in put}}
    assert http.request(old.http_port, "PUT", url.path, FILE, headers).status == 201
    return slot.find("{*}get").get("url")
