"""Creates what the pages of the console show, as users do."""
from pathlib import Path
from urllib.parse import urlsplit
from xml.sax.saxutils import escape, quoteattr

from meerkat_tests import http

SOURCE = Path(__file__).parents[4] / "priv/console"
PAGES = {
    "": "Overview", "accounts": "Accounts", "groups": "Groups", "invitations": "Invitations", "rooms": "Rooms",
    "reports": "Spam reports", "spam": "Block lists", "domains": "Domains", "federation": "Federation", "calls": "Calls",
    "cluster": "Cluster", "webhooks": "Webhooks", "jobs": "Jobs", "logs": "Server log", "tokens": "API tokens",
    "audit": "Audit log", "commands": "Commands",
}


def join(session, room, nick):
    muc = "<x xmlns='http://jabber.org/protocol/muc'/>"
    session.send(f"<presence xmlns='jabber:client' to={quoteattr(f'{room}/{nick}')}>{muc}</presence>")
    session.sees_presence(f"{room}/{nick}")


def report(session, jid, text, reason="spam", cited=()):
    """Blocks and reports a JID (XEP-0377). `cited` has the archive and the stanza ID of each message."""
    ids = "".join(f"<stanza-id xmlns='urn:xmpp:sid:0' by='{by}' id='{stanza_id}'/>" for by, stanza_id in cited)
    content = f"{ids}<text>{escape(text)}</text>"
    details = f"<report xmlns='urn:xmpp:reporting:1' reason='urn:xmpp:reporting:{reason}'>{content}</report>"
    answer = session.ask("set", f"<block xmlns='urn:xmpp:blocking'><item jid='{jid}'>{details}</item></block>")
    assert answer.type == "result"


def upload(session, name, content=b"content", media_type=None):
    """Uploads a file (XEP-0363), and returns its path."""
    account, namespace = session.account, "urn:xmpp:http:upload:0"
    typed = f" content-type='{media_type}'" if media_type else ""
    request = f"<request xmlns='{namespace}' filename={quoteattr(name)} size='{len(content)}'{typed}/>"
    put = session.ask("get", request, f"upload.{account.domain}").xml.find(f".//{{{namespace}}}put")
    url, headers = urlsplit(put.get("url")), {header.get("name"): header.text for header in put}
    path = f"{url.path}?{url.query}" if url.query else url.path
    headers |= {"Content-Type": media_type} if media_type else {}
    assert http.request(account.server.http_port, "PUT", path, content, headers).status == 201
    return url.path
