"""Generates XEP-0227 documents."""
from datetime import UTC, datetime, timedelta

from meerkat_tests.server import DOMAIN

JULIET, ROMEO = f"juliet@{DOMAIN}", f"romeo@{DOMAIN}"
PASSWORD = "wherefore art thou"
SID = "urn:xmpp:sid:0"


def document(*users):
    return f"<server-data xmlns='urn:xmpp:pie:0'>\n<host jid='{DOMAIN}'>\n{''.join(users)}</host>\n</server-data>\n"


def user(name, *sections):
    return f"<user name='{name}' password='{PASSWORD}'>\n{''.join(sections)}</user>\n"


def message(body, more="", sender=ROMEO, to=JULIET):
    """Returns a chat message whose `id` is its body."""
    return (f"<message xmlns='jabber:client' type='chat' id='{body}' from='{sender}/old' to='{to}'>"
            f"<body>{body}</body>{more}</message>")


def delay(microseconds):
    time = datetime.fromtimestamp(0, UTC) + timedelta(microseconds=microseconds)
    return f"<delay xmlns='urn:xmpp:delay' from='{DOMAIN}' stamp='{time:%Y-%m-%dT%H:%M:%S.%fZ}'/>"


def archive(entries):
    """Each entry has an archive ID, a time in microseconds, and a message."""
    results = (f"<result xmlns='urn:xmpp:mam:2' id='{id}'>"
               f"<forwarded xmlns='urn:xmpp:forward:0'>{delay(time)}{xml}</forwarded></result>\n"
               for id, time, xml in entries)
    return f"<archive xmlns='urn:xmpp:pie:0#mam'>\n{''.join(results)}</archive>\n"


def stanza_ids(message):
    return [element.get("id") for element in message.findall(f"{{{SID}}}stanza-id")]
