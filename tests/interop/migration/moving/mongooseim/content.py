"""The content that the SQL tables and the Mnesia dump have in common."""
import hashlib
import hmac
import time
from base64 import b32hexencode, b64encode

from meerkat_tests.server import DOMAIN

from .erlang import Atom

PASSWORD = "пароль ✓"
# The value in MongooseHelm's chart.
ITERATIONS = 64
# One day ago, in microseconds.
START = (int(time.time()) - 86_400) * 10**6

JULIET, ROMEO, NURSE, TYBALT, PARIS = (f"{name}@{DOMAIN}" for name in ("juliet", "romeo", "няня", "tybalt", "paris"))
MUC_HOST, LIGHT_HOST, PUBSUB_HOST, PUSH_HOST = (f"{name}.{DOMAIN}" for name in ("muc", "muclight", "pubsub", "push"))
BALL, FAMILY = f"ball@{MUC_HOST}", f"family@{LIGHT_HOST}"
SETTINGS = {"modules": {"muc": {"domain": "muc.@HOST@"}}}

VCARD = "<vCard xmlns='vcard-temp'><FN>Джульетта &amp; Co</FN></vCard>"
PRIVATE = "<diary xmlns='urn:example:diary'>Rosé</diary>"
PUSH_FORM = {"service": "fcm", "device_id": "phone-of-juliet"}
BUNDLE, SECRETS = "eu.siacs.conversations.axolotl.bundles:1", "urn:example:secrets"
ROOM_OPTIONS = {
    "title": "Бал", "description": "", "allow_change_subj": True, "allow_query_users": True, "allow_private_messages": True,
    "allow_visitor_status": True, "allow_visitor_nickchange": True, "public": False, "public_list": True, "persistent": True,
    "moderated": True, "members_by_default": True, "members_only": False, "allow_user_invites": False,
    "allow_multiple_sessions": False, "password_protected": True, "password": "mask", "anonymous": True, "max_users": 200,
    "maygetmemberlist": [], "subject": "Tonight", "subject_author": "Jule",
}


def node_options(access_model, max_items=1):
    return {
        "access_model": Atom(access_model), "max_items": max_items, "publish_model": Atom("publishers"), "subscribe": True,
        "deliver_notifications": True, "deliver_payloads": True, "max_payload_size": 60_000, "persist_items": True,
        "notification_type": Atom("headline"), "notify_config": False, "notify_delete": False, "notify_retract": False,
        "presence_based_delivery": False, "purge_offline": False, "roster_groups_allowed": [],
        "send_last_published_item": Atom("never"),
    }


def payload(text):
    return f"<entry xmlns='urn:example:entry'>{text}</entry>"


def chat(body, to):
    """Returns a message as its sender wrote it, without `from`."""
    return f"<message type='chat' to='{to}' xml:lang='en'><body>{body}</body></message>"


def at(second):
    return START + second * 10**6


def row_id(second):
    """Returns the ID of a message that cluster node 3 archived."""
    return at(second) << 8 | 3


def archive_id(second):
    """Returns `row_id` as clients know it."""
    return b32hexencode(row_id(second).to_bytes(10)).decode().lstrip("0")


def scram(digest):
    """Returns the salt, StoredKey and ServerKey in Base64."""
    salt = digest.encode().ljust(16, b"\xff")
    salted = hashlib.pbkdf2_hmac(digest, PASSWORD.encode(), salt, ITERATIONS)
    stored_key = hashlib.new(digest, hmac.digest(salted, b"Client Key", digest)).digest()
    return [b64encode(value).decode() for value in (salt, stored_key, hmac.digest(salted, b"Server Key", digest))]
