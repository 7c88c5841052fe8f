"""Checks with a real client that Meerkat serves the installation."""
import xml.etree.ElementTree as ET

import pytest
from meerkat_tests.xmpp import MAM, MUC, PUBSUB, StanzaError, form, form_values

from . import content as c
from .content import archive_id

INBOX = "erlang-solutions.com:xmpp:inbox:0"
LIGHT = "urn:xmpp:muclight:0"


class Users:
    """Starts the server, and logs the users in with their old passwords."""

    def __init__(self, target, log_in):
        self.target = target.start()
        self.juliet, self.romeo, self.nurse, self.paris = (
            log_in(target, jid, c.PASSWORD, is_available=jid != c.ROMEO) for jid in (c.JULIET, c.ROMEO, c.NURSE, c.PARIS))


def state(users):
    """Checks the data that both Mnesia and SQL can hold."""
    for check in _roster, _account_data, _privacy, _offline_messages, _muc, _muc_light, _pubsub:
        check(users)


def archives(users):
    page = users.juliet.mam(max=6)
    assert page.ids == [archive_id(second) for second in range(1, 7)]
    assert page.bodies == ["один < два", "la" * 100, None, "far", "plain", "last"]
    romeo = f"{c.ROMEO}/orchard"
    senders = [result.message.get("from") for result in page.messages]
    assert senders == [romeo, f"{c.JULIET}/balcony", romeo, "friar@far.example/a/b", romeo, romeo]
    assert page.messages[0].time.timestamp() == c.at(1) / 10**6
    assert page.messages[2].message.find("{urn:xmpp:message-retract:0}retracted") is not None
    assert users.romeo.mam().ids == [archive_id(2)]

    users.juliet.say(f"{c.ROMEO}/desk", "new")
    users.romeo.hears("new")
    assert conversations(users.romeo) == [("new", "1", "inbox", False)]
    assert users.juliet.mam(fields={"with": c.ROMEO}, after=archive_id(5)).bodies == ["last", "new"]

    [dance] = users.paris.mam(to=c.BALL, max=1).messages
    assert (dance.id, dance.message.get("from")) == (archive_id(7), f"{c.BALL}/Pilgrim")
    assert b"romeo" not in ET.tostring(dance.message)
    assert b"romeo" in ET.tostring(users.juliet.mam(to=c.BALL, max=1).messages[0].message)
    [dinner] = users.juliet.mam(to=c.FAMILY, max=1).messages
    assert (dinner.id, dinner.message.get("from")) == (archive_id(8), f"{c.FAMILY}/{c.NURSE}")


def inbox(users):
    assert conversations(users.juliet) == [("not archived", "1", "inbox", True), ("dinner", "1", "inbox", False),
                                            ("last", "2", "inbox", False), ("far", "0", "archive", False)]
    # Romeo has an archive, but had emptied his inbox.
    assert conversations(users.romeo) == []


def conversations(client):
    """Returns each conversation's last body, unread count and box, and whether it is muted."""
    since = len(client.stanzas)
    client.set(f"<inbox xmlns='{INBOX}'>{form(INBOX, {'box': 'all'})}</inbox>")
    results = [result for stanza in client.stanzas[since:] for result in stanza.xml.findall(f"{{{INBOX}}}result")]
    return [(r.findtext(".//{*}body"), r.get("unread"), r.findtext("{*}box"), r.findtext("{*}mute") != "0") for r in results]


def _roster(users):
    [romeo] = users.juliet.get("<query xmlns='jabber:iq:roster'/>")
    assert romeo.attrib == {"jid": c.ROMEO, "name": "Ромео", "subscription": "both"}
    assert {group.text for group in romeo} == {"Love", "Verona"}
    assert users.juliet.sees_presence(c.PARIS, "subscribe").text("status") == "Marry me"
    assert users.paris.get("<query xmlns='jabber:iq:roster'/>")[0].get("ask") == "subscribe"


def _account_data(users):
    assert users.romeo.get("<vCard xmlns='vcard-temp'/>", c.JULIET).findtext("{*}FN") == "Джульетта & Co"
    assert users.juliet.get("<query xmlns='jabber:iq:private'><diary xmlns='urn:example:diary'/></query>")[0].text == "Rosé"
    assert users.juliet.get("<query xmlns='jabber:iq:last'/>", c.ROMEO).text == "Banished"
    preferences = users.juliet.get(f"<prefs xmlns='{MAM}'/>")
    assert preferences.get("default") == "roster"
    assert [preferences.findtext(path) for path in ("{*}always/*", "{*}never/*")] == [c.NURSE, "spy@far.example"]
    assert c.PUSH_HOST in users.target.ctl("account", "exportData", "--user", c.JULIET)


def _privacy(users):
    assert [item.get("jid") for item in users.juliet.get("<blocklist xmlns='urn:xmpp:blocking'/>")] == [c.TYBALT]
    [[rule]] = users.juliet.get("<query xmlns='jabber:iq:privacy'><list name='quiet'/></query>")
    assert rule.attrib == {"type": "subscription", "value": "none", "action": "deny", "order": "7"}
    assert [child.tag for child in rule] == ["{jabber:iq:privacy}message"]


def _offline_messages(users):
    assert users.nurse.hears("second").sender == f"{c.JULIET}/balcony"
    assert users.nurse.bodies() == ["first", "second"]


def _muc(users):
    for affiliation, jid in {"owner": c.JULIET, "member": c.ROMEO, "admin": c.NURSE, "outcast": c.TYBALT}.items():
        items = users.juliet.get(f"<query xmlns='{MUC}#admin'><item affiliation='{affiliation}'/></query>", c.BALL)
        assert [item.get("jid") for item in items] == [jid]
    config = form_values(users.juliet.get(f"<query xmlns='{MUC}#owner'/>", c.BALL))
    assert [config[f"muc#roomconfig_{name}"] for name in ("roomname", "publicroom", "whois")] == [["Бал"], ["0"], ["moderators"]]
    with pytest.raises(StanzaError, match="not-authorized"):
        users.paris.join(c.BALL, "Count")
    stanzas = users.paris.join(c.BALL, "Count", "mask")
    assert stanzas[0].xml.find("*/{*}item").get("role") == "participant"
    assert stanzas[-1].text("subject") == "Tonight"


def _muc_light(users):
    info = users.juliet.get(f"<query xmlns='{LIGHT}#info'/>", c.FAMILY)
    assert [info.findtext(path) for path in ("*/{*}roomname", "*/{*}subject")] == ["Семья", "Plans"]
    assert {user.text: user.get("affiliation") for user in info.findall("*/{*}user")} == {c.NURSE: "owner", c.JULIET: "member"}
    blocked = users.juliet.get(f"<query xmlns='{LIGHT}#blocking'/>", c.LIGHT_HOST)
    assert [blocked.findtext("{*}room"), blocked.findtext("{*}user")] == [f"duel@{c.LIGHT_HOST}", c.PARIS]
    users.nurse.send(f"<message xmlns='jabber:client' to='{c.FAMILY}' type='groupchat' id='1'><body>Wake up</body></message>")
    users.juliet.hears("Wake up")


def _pubsub(users):
    assert users.nurse.items(c.JULIET, c.BUNDLE)[0].findtext("{urn:example:entry}entry") == "keys"
    assert [item.get("id") for item in users.juliet.items(c.JULIET, c.SECRETS)] == ["potion"]
    with pytest.raises(StanzaError):
        users.romeo.items(c.JULIET, c.SECRETS)
    with pytest.raises(StanzaError, match="forbidden"):
        users.paris.items(c.PUBSUB_HOST, "news")
    [[newest]] = users.romeo.get(f"<pubsub xmlns='{PUBSUB}'><items node='news' max_items='1'/></pubsub>", c.PUBSUB_HOST)
    assert newest.attrib == {"id": "edited"}, "MongooseIM does not reveal the publisher"
    [[subscription]] = users.romeo.get(f"<pubsub xmlns='{PUBSUB}'><subscriptions/></pubsub>", c.PUBSUB_HOST)
    assert (subscription.get("node"), subscription.get("subscription")) == ("news", "subscribed")
