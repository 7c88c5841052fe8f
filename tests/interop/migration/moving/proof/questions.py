"""The questions that both servers get. Answers omit only what the protocol leaves to the server, such as the order of a set."""
from urllib.parse import urlsplit

from meerkat_tests import http
from meerkat_tests.xmpp import MAM, MUC, PUBSUB, StanzaError, form_values

from . import content
from .people import JULIET, NURSE, ROMEO

# Servers choose different conditions to deny access.
DENIALS = {"forbidden", "not-authorized", "not-allowed", "registration-required", "item-not-found", "service-unavailable"}
ROOM_FIELDS = ["roomname", "roomdesc", "persistentroom", "publicroom", "membersonly", "moderatedroom", "changesubject",
               "whois", "roomsecret"]
NODE_FIELDS = ["title", "access_model", "publish_model", "max_items", "persist_items", "deliver_payloads"]


def ask_all(people, old, upload_url):
    """Asks every question that changes nothing."""
    answers = {**_accounts(people), **_nodes(people, old), **archives(people, old)}
    for name in content.ROOMS:
        answers |= {f"{name}: {question}": answer for question, answer in _room(people, f"{name}@{old.muc}").items()}
    rooms = people.stranger.get("<query xmlns='http://jabber.org/protocol/disco#items'/>", old.muc)
    answers["public rooms"] = [room.get("jid") for room in rooms.findall("{*}item")]
    url = urlsplit(upload_url)
    download = http.request(people.server.http_port, "GET", url.path, headers={"Host": url.netloc})
    assert (download.status, download.body) == (200, content.FILE)
    return answers | {"media type of the upload": download.headers["Content-Type"]}


def at_login(people):
    """Returns what the nurse receives when she comes online."""
    nurse = people.connect(NURSE, is_available=False)
    roster = _roster(nurse)
    nurse.appear()
    request = nurse.sees_presence(ROMEO, "subscribe")
    nurse.hears(f"2 {content.TEXT}")
    messages = [stanza for stanza in nurse.stanzas if stanza.body]
    # Clients recognize the archived copy of an offline message by this ID.
    ids = [id.get("id") for stanza in messages for id in stanza.xml.findall(f"{{*}}stanza-id[@by='{NURSE}']")]
    assert ids == nurse.mam(max=3, before="").ids
    nurse.stop()
    offline = [(_message(stanza.xml) | {"id": None}, len(stanza.xml.findall("{*}delay"))) for stanza in messages]
    return {"offline messages": offline, "pending request": request.text("status"), "roster with only a request": roster}


def archives(people, old):
    answers = {}
    for name, (client, room) in archive_readers(people, old).items():
        whole = client.mam(room, max=50)
        assert len(whole.ids) >= 4
        answers[f"archive of {name}"] = [(found.id, int(found.time.timestamp()), _message(found.message))
                                         for found in whole.messages]
        pages = [client.mam(room, max=2, after=whole.ids[0]), client.mam(room, max=2, after=whole.ids[-1])]
        answers[f"archive of {name} after an ID"] = [(page.ids, page.is_complete) for page in pages]
        assert page_backwards(client, room) == whole.ids
    return answers | {"archive with one contact": people.juliet.mam(fields={"with": ROMEO}).ids}


def archive_readers(people, old):
    return {
        ROMEO: (people.romeo, None),
        JULIET: (people.juliet, None),
        content.ANONYMOUS_ROOM: (people.stranger, f"{content.ANONYMOUS_ROOM}@{old.muc}"),
        content.MEMBERS_ROOM: (people.juliet, f"{content.MEMBERS_ROOM}@{old.muc}"),
    }


def page_backwards(client, room):
    ids = []
    while page := client.mam(room, max=3, before=ids[0] if ids else "").ids:
        assert not set(page) & set(ids)
        ids = page + ids
    return ids


def _accounts(people):
    romeo = people.romeo
    preferences = romeo.get(f"<prefs xmlns='{MAM}'/>")
    bookmarks = romeo.get("<query xmlns='jabber:iq:private'><storage xmlns='storage:bookmarks'/></query>")[0]
    return {
        "rosters": [_roster(romeo), _roster(people.juliet), _roster(people.stranger)],
        "block list": sorted(item.get("jid") for item in romeo.get("<blocklist xmlns='urn:xmpp:blocking'/>")),
        "vCard": sorted(_leaves(people.juliet.get("<vCard xmlns='vcard-temp'/>", ROMEO))),
        "private XML": _tree(romeo.get("<query xmlns='jabber:iq:private'><note xmlns='urn:example:note'/></query>")),
        "bookmarks": [(room.get("jid"), room.get("name"), room.get("autojoin") in ("1", "true"), room.findtext("{*}nick"))
                      for room in bookmarks],
        "bookmarks for a contact": [_unless_denied(_items, people.juliet, ROMEO, node)
                                    for node in ("storage:bookmarks", "urn:xmpp:bookmarks:1")],
        "archiving preferences": (preferences.get("default"), sorted(_leaves(preferences))),
    }


def _nodes(people, old):
    answers = {}
    personal = [(ROMEO, node) for node in content.PEP_NODES]
    for service, node in [*personal, (old.pubsub, content.NEWS), (old.pubsub, content.CLOSED_NODE)]:
        for client in (people.romeo, people.juliet, people.stranger):
            answers[f"{node} for {client.account.user}"] = _unless_denied(_items, client, service, node)
        config = people.romeo.get(f"<pubsub xmlns='{PUBSUB}#owner'><configure node='{node}'/></pubsub>", service)
        answers[f"configuration of {node}"] = _settings(config, "pubsub#", NODE_FIELDS)
    assert len(_items(people.stranger, ROMEO, content.BUNDLE)) == 1
    newest = people.stranger.get(f"<pubsub xmlns='{PUBSUB}'><items node='{content.NEWS}' max_items='1'/></pubsub>", old.pubsub)
    answers["newest item"] = [item.get("id") for item in newest.findall("*/{*}item")]
    for kind in ("affiliation", "subscription"):
        listed = people.romeo.get(f"<pubsub xmlns='{PUBSUB}#owner'><{kind}s node='{content.NEWS}'/></pubsub>", old.pubsub)
        answers[f"node {kind}s"] = sorted((entry.get("jid"), entry.get(kind)) for entry in listed[0])
    return answers


def _room(people, room):
    config = people.romeo.get(f"<query xmlns='{MUC}#owner'/>", room)
    answers = {
        "configuration": _settings(config, "muc#roomconfig_", ROOM_FIELDS),
        "a stranger's visit": _unless_denied(_visit, people.stranger, room, None),
        "a member's visit": _visit(people.juliet, room, content.ROOM_PASSWORD if content.PASSWORD_ROOM in room else None),
    }
    for affiliation in ("owner", "admin", "member", "outcast"):
        items = people.romeo.get(f"<query xmlns='{MUC}#admin'><item affiliation='{affiliation}'/></query>", room)
        answers[affiliation] = sorted(item.get("jid") for item in items)
    if room.startswith(content.ANONYMOUS_ROOM):
        received = "".join(str(stanza) for stanza in people.stranger.stanzas if stanza.sender.startswith(room))
        assert ROMEO not in received and JULIET not in received
    return answers


def _visit(client, room, password):
    stanzas = client.join(room, "гость", password)
    content.leave(client, room, "гость")
    history = [(stanza.sender, stanza.body, [id.get("id") for id in stanza.xml.findall("{*}stanza-id")])
               for stanza in stanzas if stanza.body and stanza.delay]
    return history, [(stanza.sender, stanza.text("subject")) for stanza in stanzas if stanza.text("subject")]


def _roster(client):
    return {item.get("jid"): (item.get("name"), item.get("subscription", "none"), item.get("ask"), sorted(_leaves(item)))
            for item in client.get("<query xmlns='jabber:iq:roster'/>")}


def _items(client, service, node):
    return {item.get("id"): _tree(item[0]) for item in client.items(service, node)}


def _message(message):
    return {
        **{name: message.get(name) for name in ("from", "id", "type", "stamp")},
        "to": None if message.get("type") == "groupchat" else message.get("to"),
        "body": message.findtext("{*}body"),
        "extensions": [_tree(note) for note in message.findall("{*}note")],
        "real sender": [item.get("jid").partition("/")[0] for item in message.findall("{*}x/{*}item[@jid]")],
    }


def _settings(parent, prefix, names):
    """An empty boolean field is false (XEP-0004 section 3.3). ejabberd omits a title that was never set."""
    values = {name: "".join(form_values(parent).get(prefix + name, [])) for name in names}
    return {name: {"true": "1", "false": "", "0": ""}.get(value, value) for name, value in values.items()}


def _unless_denied(ask, *arguments):
    try:
        return ask(*arguments)
    except StanzaError as error:
        assert error.condition in DENIALS
        return "denied"


def _tree(element):
    return element.tag, element.attrib, element.text, [(_tree(child), child.tail) for child in element]


def _leaves(element, path=""):
    """Yields the path and text of each descendant that has text, or is a vCard's marker."""
    for child in element:
        name = child.tag.partition("}")[2]
        if child.text or name in ("HOME", "WORK"):
            yield f"{path}/{name}", child.text or ""
        yield from _leaves(child, f"{path}/{name}")
