"""Generates XEP-0227 files, the cheapest source for tests of the import itself."""
import base64
import hashlib
import hmac
from datetime import UTC, datetime, timedelta

from meerkat_tests.xmpp import MAM, PUBSUB, form

PASSWORD = "wherefore art thou"
ROMEO, JULIET, NURSE = (f"{name}@example.com" for name in ("romeo", "juliet", "nurse"))
# The accounts have only weak SHA-1 credentials, which cost no time.
SETTINGS = {"auth": {"mechanisms": ["SCRAM-SHA-1"]}}
LAST_MONTH = datetime.now(UTC) - timedelta(days=30)


def write_export(path, *users, **other_hosts):
    """Writes the users of example.com, and those of each NAME.example."""
    hosts = {"example.com": "\n".join(users), **{f"{name}.example": xml for name, xml in other_hosts.items()}}
    content = "\n".join(f"<host jid='{name}'>\n{xml}\n</host>" for name, xml in hosts.items())
    path.write_text(f"<server-data xmlns='urn:xmpp:pie:0'>{content}</server-data>")
    return path


def user(name, *sections):
    salted = hashlib.pbkdf2_hmac("sha1", PASSWORD.encode(), b"salt", 64)
    keys = {
        "salt": b"salt",
        "server-key": hmac.digest(salted, b"Server Key", "sha1"),
        "stored-key": hashlib.sha1(hmac.digest(salted, b"Client Key", "sha1")).digest(),
    }
    values = "".join(f"<{key}>{base64.b64encode(value).decode()}</{key}>" for key, value in keys.items())
    return (f"<user name='{name}'><scram-credentials xmlns='urn:xmpp:pie:0#scram' mechanism='SCRAM-SHA-1'>"
            f"<iter-count>64</iter-count>{values}</scram-credentials>{''.join(sections)}</user>")


def roster(*contacts):
    items = "".join(f"<item jid='{jid}' subscription='both'><group>Verona</group></item>" for jid in contacts)
    return f"<query xmlns='jabber:iq:roster'>{items}</query>"


def archive(*results):
    return "<archive xmlns='urn:xmpp:pie:0#mam'>" + "\n".join(results) + "</archive>"


def archived(number, content=None, time=None, sender=JULIET):
    """Returns a message with the archive ID `id-NUMBER`, and by default the body NUMBER."""
    stamp = (time or LAST_MONTH + timedelta(seconds=number)).isoformat()
    return (f"<result xmlns='{MAM}' id='id-{number}'><forwarded xmlns='urn:xmpp:forward:0'>"
            f"<delay xmlns='urn:xmpp:delay' stamp='{stamp}'/>{_message(number, content, sender)}</forwarded></result>")


def offline(*bodies):
    return f"<offline-messages>{''.join(_message(body, None, JULIET) for body in bodies)}</offline-messages>"


def node(name, items, **config):
    """Returns a PEP node. `items` maps IDs to payloads."""
    fields = form(f"{PUBSUB}#node_config", {f"pubsub#{field}": value for field, value in config.items()})
    content = "".join(f"<item id='{item_id}'>{payload}</item>" for item_id, payload in items.items())
    return (f"<pubsub xmlns='{PUBSUB}#owner'><configure node='{name}'>{fields}</configure></pubsub>"
            f"<pubsub xmlns='{PUBSUB}'><items node='{name}'>{content}</items></pubsub>")


def _message(name, content, sender):
    return f"<message xmlns='jabber:client' type='chat' id='{name}' from='{sender}'>{content or f'<body>{name}</body>'}</message>"
