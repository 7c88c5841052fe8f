"""The data that only ejabberd has, written by a real one and moved in two passes."""
import xml.etree.ElementTree as ET
from types import SimpleNamespace

import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import PUBSUB, StanzaError, form, form_values
from moving.client import Clients
from moving.ejabberd import Ejabberd
from moving.target import Target

pytestmark = pytest.mark.long

PASSWORD = "pässwörd пароль"
USERS = ["romeo", "benvolio", "juliet", "nurse", "tybalt", "mercutio"]
ROMEO, BENVOLIO, JULIET, NURSE, TYBALT, MERCUTIO = (f"{user}@{DOMAIN}" for user in USERS)
ROOM = f"ball@{Ejabberd.muc}"
BOOKMARKS = "urn:xmpp:bookmarks:1"
RULES = """<item type='jid' value='paris@example.net' action='deny' order='1'/>
    <item type='jid' value='example.net' action='deny' order='5'><presence-out/></item>
    <item type='subscription' value='both' action='allow' order='9'/>"""
PARTLY_MNESIA = {"modules": {name: {"db_type": "mnesia"} for name in ("mod_mam", "mod_roster")}}


@pytest.fixture(scope="module", params=["mnesia", "postgres", "mariadb", "sqlite-and-mnesia"])
def move(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp(request.param)
    if request.param == "mnesia":
        old = Ejabberd(folder / "old")
    elif request.param == "sqlite-and-mnesia":
        old = Ejabberd(folder / "old", "sqlite", settings=PARTLY_MNESIA)
    else:
        old = Ejabberd(folder / "old", request.getfixturevalue(request.param).create_database(), has_new_schema=True)
    target = Target(folder / "new", {"modules": {"muc": {"domain": old.muc}, "pubsub": {"domain": old.pubsub}}})
    with old, Clients() as clients:
        for user in USERS:
            old.register(user, PASSWORD)
        fill_groups(old)
        romeo, juliet = (clients.log_in(old, jid, PASSWORD) for jid in (ROMEO, JULIET))
        fill_privacy(juliet)
        fill_room(old, romeo, juliet)
        fill_through_forms_and_commands(old, romeo)
        fill_whitelist(romeo, juliet)
        fill_bookmarks(romeo)
        fill_affiliations(romeo, juliet)
        benvolio = clients.log_in(old, BENVOLIO, PASSWORD)
        benvolio.set("<query xmlns='jabber:iq:roster'><item jid='gateway.example/registered'/></query>")
        romeo.say(ROMEO, "a note to himself")
        romeo.say(MERCUTIO, "before the first pass")
        romeo.sync()
        old.dump()
        target.import_from("ejabberd", *old.sources(), status=1)

        old.call("unregister", user="mercutio", host=DOMAIN)
        old.call("ban_account", user="tybalt", host=DOMAIN, reason="duelling--twice")
        romeo.say(NURSE, "just before the cut-over")
        seen = SimpleNamespace(ids=romeo.mam().ids, rosters=[roster(romeo), roster(juliet)])
        old.stop()
    seen.report = target.import_from("ejabberd", *old.sources(), "--finish", "--accept-losses")
    with target as seen.target, Clients() as clients:
        seen.romeo, seen.juliet, seen.nurse = (clients.log_in(target, jid, PASSWORD) for jid in (ROMEO, JULIET, NURSE))
        yield seen


def test_report_lists_exactly_the_unsupported_data(move):
    losses = {loss["subject"]: loss["count"] for loss in move.report["losses"]}
    publishers = "publishers of PubSub nodes with the access model `presence` or `roster`"
    assert losses == {"MUC/Sub subscriptions": 1, "registered nicks": 1, publishers: 1}
    assert "temporary rooms" in str(move.report["alwaysLost"])


def test_final_pass_has_the_changes_since_the_first(move):
    assert move.romeo.mam().ids == move.ids
    move.nurse.hears("just before the cut-over")
    assert MERCUTIO not in move.target.ctl("account", "listUsers", "--domain", DOMAIN)


def test_shared_groups_are_contacts_of_those_who_saw_them(move):
    assert [roster(move.romeo), roster(move.juliet)] == move.rosters
    assert roster(move.juliet) == {ROMEO: ("both", ["Монтекки"]), BENVOLIO: ("both", ["Монтекки"])}


def test_shared_groups_become_groups(move):
    groups = move.target.ctl("group", "list", "--domain", DOMAIN).replace(", pending", "")
    assert groups.splitlines() == ["Capulets  2 members, shown to Монтекки",
                                   "Монтекки  2 members, shown to Capulets and Монтекки"]


def test_ban_keeps_its_reason(move):
    banned = move.target.ctl("blocklist", "listBlockedUsers", "--domain", DOMAIN)
    assert TYBALT in banned and "duelling--twice" in banned


def test_default_privacy_list_holds_the_block_list(move):
    blocked = {item.get("jid") for item in move.juliet.get("<blocklist xmlns='urn:xmpp:blocking'/>")}
    assert blocked == {"paris@example.net", "spam.example", "ads.example"}
    assert move.juliet.get(privacy("")).find("{*}default").get("name") == "public"
    assert rules(move.juliet, "spare") == [
        ("paris@example.net", "deny", []), ("example.net", "deny", ["presence-out"]), ("both", "allow", []),
    ]
    assert rules(move.juliet, "public")[3:] == rules(move.juliet, "spare")[1:]


def test_anonymous_room_gives_voice_and_hides_real_jids(move):
    stanzas = [stanza.xml for stanza in move.nurse.join(ROOM, "Nurse")]
    [archived] = move.nurse.mam(to=ROOM).messages
    assert archived.message.get("from") == f"{ROOM}/Mask"
    assert not any(ROMEO in ET.tostring(stanza, "unicode") for stanza in [*stanzas, archived.message])
    assert any(stanza.find("*/*[@role='participant']") is not None for stanza in stanzas)


def test_room_keeps_its_vcard_and_reserved_nick(move):
    assert move.romeo.get("<vCard xmlns='vcard-temp'/>", ROOM).findtext("{*}PHOTO/{*}BINVAL") == "AAAA"
    [owner] = move.romeo.get("<query xmlns='http://jabber.org/protocol/muc#admin'><item affiliation='owner'/></query>", ROOM)
    assert (owner.get("jid"), owner.get("nick")) == (ROMEO, "Mask")


def test_room_from_a_command_stays_closed(move):
    move.romeo.join(f"vault@{Ejabberd.muc}", "Mask")
    with pytest.raises(StanzaError, match="registration-required"):
        move.nurse.join(f"vault@{Ejabberd.muc}", "Nurse")


def test_node_stays_limited_to_a_roster_group(move, log_in):
    assert len(log_in(move.target, BENVOLIO, PASSWORD).items(ROMEO, "sonnets")) == 1
    with pytest.raises(StanzaError):
        move.juliet.items(ROMEO, "sonnets")


def test_affiliations_grant_no_new_read_access(move):
    move.nurse.set(publication("sonnets"), ROMEO)
    for owner, node in [(ROMEO, "sonnets"), (JULIET, "diary")]:
        with pytest.raises(StanzaError):
            move.nurse.items(owner, node)
    assert len(move.romeo.items(JULIET, "diary")) == 1


def test_subscriber_stays_on_the_whitelist(move):
    assert move.juliet.items(Ejabberd.pubsub, "letters") == []
    with pytest.raises(StanzaError):
        move.nurse.items(Ejabberd.pubsub, "letters")


def test_contact_with_a_resource_is_kept(move, log_in):
    assert "gateway.example" in roster(log_in(move.target, BENVOLIO, PASSWORD))


def test_private_bookmarks_do_not_join_a_readable_node(move):
    assert len(move.romeo.items(ROMEO, BOOKMARKS)) == 2
    with pytest.raises(StanzaError):
        move.juliet.items(ROMEO, BOOKMARKS)


def test_push_registration_is_kept(move):
    assert move.report["counts"][DOMAIN]["pushRegistrations"] == 1


def fill_groups(old):
    """The Montagues see both houses, and the Capulets see only the Montagues."""
    groups = [("m", "Монтекки", "m\\nc", ["romeo", "benvolio"]), ("c", "Capulets", "m", ["juliet", "nurse"])]
    for group, label, display, _ in groups:
        old.call("srg_create", group=group, host=DOMAIN, label=label, description="", display=display)
    for group, _, _, users in groups:
        for user in users:
            old.call("srg_user_add", user=user, host=DOMAIN, group=group, grouphost=DOMAIN)


def fill_privacy(juliet):
    for name in ("public", "spare"):
        juliet.set(privacy(f"<list name='{name}'>{RULES}</list>"))
    juliet.set(privacy("<default name='public'/>"))
    juliet.set("<block xmlns='urn:xmpp:blocking'><item jid='spam.example'/><item jid='ads.example'/></block>")
    options = form("http://jabber.org/protocol/pubsub#publish-options", {"secret": "of the app"})
    juliet.set(f"<enable xmlns='urn:xmpp:push:0' jid='{BENVOLIO}/push' node='phone'>{options}</enable>")


def fill_room(old, romeo, juliet):
    registration = form("http://jabber.org/protocol/muc#register", {"muc#register_roomnick": "Mask"})
    romeo.set(f"<query xmlns='jabber:iq:register'>{registration}</query>", old.muc)
    romeo.join(ROOM, "Mask")
    options = form("http://jabber.org/protocol/muc#roomconfig", {"muc#roomconfig_persistentroom": 1, "allow_subscription": 1})
    romeo.set(f"<query xmlns='http://jabber.org/protocol/muc#owner'>{options}</query>", ROOM)
    romeo.set("<vCard xmlns='vcard-temp'><PHOTO><TYPE>image/png</TYPE><BINVAL>AAAA</BINVAL></PHOTO></vCard>", ROOM)
    juliet.set("<subscribe xmlns='urn:xmpp:mucsub:0' nick='J'><event node='urn:xmpp:mucsub:nodes:messages'/></subscribe>", ROOM)
    romeo.send(f"<message xmlns='jabber:client' to='{ROOM}' type='groupchat'><body>Guess who</body></message>")
    romeo.hears("Guess who")


def fill_through_forms_and_commands(old, romeo):
    """Submits a node's whole form, as a desktop client does, and creates a room as a backend does."""
    romeo.set(publication("sonnets"))
    request = f"<pubsub xmlns='{PUBSUB}#owner'><configure node='sonnets'>{{}}</configure></pubsub>"
    fields = {name: "".join(values) for name, values in form_values(romeo.get(request.format(""))).items()}
    fields |= {"pubsub#access_model": "roster", "pubsub#roster_groups_allowed": "Монтекки", "pubsub#item_expire": "max"}
    romeo.set(request.format(form(fields.pop("FORM_TYPE"), fields)))
    options = [{"name": name, "value": "true"} for name in ("persistent", "members_only")]
    old.call("create_room_with_opts", name="vault", service=old.muc, host=DOMAIN, options=options)
    old.call("set_room_affiliation", name="vault", service=old.muc, jid=ROMEO, affiliation="owner")
    old.call("send_message", type="chat", to=ROMEO, subject="", body="from a backend", **{"from": DOMAIN})


def fill_whitelist(romeo, juliet):
    service, options = Ejabberd.pubsub, form(f"{PUBSUB}#node_config", {"pubsub#access_model": "whitelist"})
    romeo.set(f"<pubsub xmlns='{PUBSUB}'><create node='letters'/></pubsub>", service)
    juliet.set(f"<pubsub xmlns='{PUBSUB}'><subscribe node='letters' jid='{JULIET}'/></pubsub>", service)
    romeo.set(f"<pubsub xmlns='{PUBSUB}#owner'><configure node='letters'>{options}</configure></pubsub>", service)
    assert juliet.items(service, "letters") == []


def fill_bookmarks(romeo):
    """Without publish options, ejabberd 23.01 lets contacts read the node."""
    native = f"<item id='{ROOM}'><conference xmlns='{BOOKMARKS}'/></item>"
    romeo.set(f"<pubsub xmlns='{PUBSUB}'><publish node='{BOOKMARKS}'>{native}</publish></pubsub>")
    secret = f"<conference jid='vault@{Ejabberd.muc}'><password>poison</password></conference>"
    romeo.set(f"<query xmlns='jabber:iq:private'><storage xmlns='storage:bookmarks'>{secret}</storage></query>")


def fill_affiliations(romeo, juliet):
    """Juliet and the nurse are not in the group that may read the sonnets, and the nurse is no contact of Juliet."""
    juliet.set(publication("diary"))
    for owner, node, affiliations in [
        (romeo, "sonnets", {JULIET: "member", NURSE: "publisher"}),
        (juliet, "diary", {ROMEO: "member", NURSE: "member"}),
    ]:
        entries = "".join(f"<affiliation jid='{jid}' affiliation='{name}'/>" for jid, name in affiliations.items())
        owner.set(f"<pubsub xmlns='{PUBSUB}#owner'><affiliations node='{node}'>{entries}</affiliations></pubsub>")
    with pytest.raises(StanzaError, match="not-in-roster-group"):
        juliet.items(ROMEO, "sonnets")


def publication(node):
    return f"<pubsub xmlns='{PUBSUB}'><publish node='{node}'><item><poem xmlns='urn:example'/></item></publish></pubsub>"


def privacy(children):
    return f"<query xmlns='jabber:iq:privacy'>{children}</query>"


def rules(client, name):
    items = client.get(privacy(f"<list name='{name}'/>")).find("*")
    return [(item.get("value"), item.get("action"), [kind.tag.partition("}")[2] for kind in item]) for item in items]


def roster(client):
    items = client.get("<query xmlns='jabber:iq:roster'/>")
    return {item.get("jid"): (item.get("subscription"), sorted(group.text for group in item)) for item in items}
