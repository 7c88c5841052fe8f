"""Records that overlap or exceed a limit, which the real servers' tests do not produce."""
import pytest
from meerkat_tests.xmpp import PUBSUB, StanzaError
from moving.generated import JULIET, NURSE, PASSWORD, ROMEO, SETTINGS, node, roster, user, write_export

pytestmark = pytest.mark.long
METADATA, BOOKMARKS = "urn:xmpp:avatar:metadata", "urn:xmpp:bookmarks:1"


@pytest.fixture(params=["sqlite", "postgres"])
def move(request, new_target, log_in, tmp_path):
    """Imports Romeo with the given data, and returns his session and that of Juliet, who has a plain password."""
    def run(*sections, losses=0):
        target = new_target({**SETTINGS, "modules": {"pubsub": {"items_per_node": 10}}}, request.param)
        source = write_export(tmp_path / "old.xml", user("romeo", *sections), "<user name='juliet' password='µ'/>")
        assert len(target.import_from("xep-0227", source, "--finish", "--accept-losses")["losses"]) == losses
        return log_in(target.start(), ROMEO, PASSWORD), log_in(target, JULIET, "µ")
    return run


def test_photo_and_avatar_stay_apart_until_one_changes(move):
    def photo():
        return juliet.get("<vCard xmlns='vcard-temp'/>", ROMEO).findtext("{*}PHOTO/{*}BINVAL")

    romeo, juliet = move(
        "<vCard xmlns='vcard-temp'><FN>Romeo</FN><PHOTO><BINVAL>Y2FyZA==</BINVAL></PHOTO></vCard>",
        node("urn:xmpp:avatar:data", {"hash": "<data xmlns='urn:xmpp:avatar:data'>cGVw</data>"}),
        node(METADATA, {"hash": f"<metadata xmlns='{METADATA}'><info id='hash' bytes='3' type='image/png'/></metadata>"}),
    )
    for _ in range(2):
        assert (photo(), [item.get("id") for item in romeo.items(ROMEO, METADATA)]) == ("Y2FyZA==", ["hash"])
    removal = f"<item><metadata xmlns='{METADATA}'/></item>"
    romeo.set(f"<pubsub xmlns='{PUBSUB}'><publish node='{METADATA}'>{removal}</publish></pubsub>")
    assert photo() is None


def test_bookmarks_are_merged_and_the_native_one_counts(move):
    def legacy(*rooms):
        entries = "".join(f"<conference jid='{room}@rooms.example' name='legacy'/>" for room in rooms)
        return f"<storage xmlns='storage:bookmarks'>{entries}</storage>"

    romeo, _ = move(
        f"<query xmlns='jabber:iq:private'>{legacy('a', 'b')}</query>",
        node("storage:bookmarks", {"current": legacy("b", "c")}),
        node(BOOKMARKS, {"a@rooms.example": f"<conference xmlns='{BOOKMARKS}' name='native'/>"}),
    )
    names = {item.get("id")[0]: item[0].get("name") for item in romeo.items(ROMEO, BOOKMARKS)}
    assert names == {"a": "native", "b": "legacy", "c": "legacy"}


def test_large_node_is_complete_and_unknown_access_model_is_closed(move):
    items = {str(number): f"<note xmlns='urn:example'>{'x' * 40_000}</note>" for number in range(30, 0, -1)}
    romeo, juliet = move(roster(JULIET), node("notes", items, access_model="friends", max_items="max", color="red"), losses=1)
    for item_id in items:
        assert len(romeo.get(f"<pubsub xmlns='{PUBSUB}'><items node='notes'><item id='{item_id}'/></items></pubsub>")[0]) == 1
    assert [item.get("id") for item in romeo.items(ROMEO, "notes")][-3:] == ["3", "2", "1"]
    with pytest.raises(StanzaError):
        juliet.items(ROMEO, "notes")


def test_requests_keep_their_text_and_denials_join_the_block_list(move):
    romeo, _ = move(
        f"<presence xmlns='jabber:client' type='subscribe' from='{NURSE}'><status>A word, sir</status></presence>",
        "<blocklist xmlns='urn:xmpp:blocking'><item jid='paris@example.com'/></blocklist>",
        "<query xmlns='jabber:iq:privacy'><default name='foes'/>"
        "<list name='foes'><item type='jid' value='tybalt@example.com' action='deny' order='1'/></list></query>",
    )
    assert romeo.sees(lambda stanza: stanza.type == "subscribe", "the request").text("status") == "A word, sir"
    blocked = romeo.get("<blocklist xmlns='urn:xmpp:blocking'/>")
    assert [item.get("jid") for item in blocked] == ["paris@example.com", "tybalt@example.com"]


def test_many_nodes_keep_their_own_items_and_accept_new_ones(move):
    note = "<note xmlns='urn:example'/>"
    romeo, _ = move(*(node(f"node{number}", {"old": note, number: note}, max_items=2) for number in range(40)))
    for number in range(40):
        romeo.set(f"<pubsub xmlns='{PUBSUB}'><publish node='node{number}'><item id='new'>{note}</item></publish></pubsub>")
        assert [item.get("id") for item in romeo.items(ROMEO, f"node{number}")] == [str(number), "new"]
