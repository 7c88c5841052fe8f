"""Inbox entries whose last message differs from the archive's."""
from collections.abc import Callable

import pytest
from meerkat_tests.messages import send
from meerkat_tests.server import DOMAIN
from moving.mongooseim import content as c
from moving.mongooseim import sql
from moving.mongooseim.checks import LIGHT, conversations

pytestmark = pytest.mark.long

AN_HOUR_LATER = 3_600
RETRACTION = "<apply-to xmlns='urn:xmpp:fasten:0' id='o1'><retract xmlns='urn:xmpp:message-retract:0'/></apply-to>"
TOMBSTONES = ["urn:xmpp:message-retract:0", "urn:esl:message-retract-by-stanza-id:0"]


def message(children, sender=c.ROMEO):
    type = "chat" if sender == c.ROMEO else "groupchat"
    return f"<message from='{sender}' to='{c.JULIET}' type='{type}' id='last'>{children}</message>".encode()


def entry(children, second, sender=c.ROMEO, box="inbox"):
    """Returns a row of Juliet's inbox, with two unread messages."""
    return "juliet", DOMAIN, sender.partition("/")[0], message(children, sender), c.at(second), 2, box, 0


@pytest.fixture
def source(postgres):
    """Returns the URL of an installation with the given inbox, and the given messages from Romeo in Juliet's archive."""
    def create(entries, archived):
        tables = sql.tables()
        tables["inbox"] = [tables["inbox"][0], *entries]
        tables["mam_message"] = [sql.MAM_COLUMNS, *(sql.from_romeo(n, message(xml)) for n, xml in enumerate(archived))]
        return sql.create(postgres, tables).url

    return create


@pytest.fixture
def move(source, new_target, log_in):
    """Runs an early and a final pass, and returns Juliet's session."""
    def run(entries, archived):
        target, url = new_target(c.SETTINGS), source(entries, archived)
        target.import_from("mongooseim", url)
        target.import_from("mongooseim", url, "--finish")
        return log_in(target.start(), c.JULIET, c.PASSWORD)

    return run


@pytest.mark.parametrize("namespace", TOMBSTONES)
def test_conversation_whose_only_message_was_retracted(move, namespace):
    juliet = move([entry(RETRACTION, AN_HOUR_LATER)], [f"<retracted xmlns='{namespace}'/>", RETRACTION])
    assert conversations(juliet) == [(None, "2", "inbox", False)]
    assert len(juliet.mam().ids) == 2


@pytest.mark.parametrize("namespace", TOMBSTONES)
def test_operator_cannot_edit_a_message_that_was_retracted_before_the_import(source, new_target, namespace):
    target = new_target(c.SETTINGS)
    tombstone = f"<retracted xmlns='{namespace}'/>"
    target.import_from("mongooseim", source([entry(RETRACTION, AN_HOUR_LATER)], [tombstone]), "--finish")
    edit = target.start().run_ctl("message", "edit", "--archive", c.JULIET, "--id", "last", "--body", "Back")
    assert edit.returncode != 0 and "was removed" in edit.stderr, edit


def test_inbox_that_is_newer_than_the_archives(move):
    entries = [entry("<body>new</body>", AN_HOUR_LATER), entry("<body>tea</body>", AN_HOUR_LATER, f"{c.FAMILY}/{c.NURSE}")]
    juliet = move(entries, ["<body>old</body>"])
    assert sorted(conversations(juliet)) == [("new", "2", "inbox", False), ("tea", "2", "inbox", False)]
    assert juliet.mam().bodies == ["old", "new"]
    send(juliet, c.ROMEO, "<displayed xmlns='urn:xmpp:chat-markers:0' id='last'/>")
    assert ("new", "0", "inbox", False) in conversations(juliet)


def test_archives_get_no_duplicates_and_nothing_from_a_binned_room(move):
    binned = entry("<body>of a destroyed room</body>", AN_HOUR_LATER, f"{c.FAMILY}/{c.NURSE}", "bin")
    juliet = move([entry("<body>once</body>", 5), binned], ["<body>once</body>"])
    assert (juliet.mam().bodies, juliet.mam(c.FAMILY).bodies) == (["once"], ["dinner"])


@pytest.mark.parametrize("order", [1, -1])
def test_new_member_of_an_unarchived_room_does_not_displace_its_last_message(
    source: Callable, new_target: Callable, log_in: Callable, order: int,
) -> None:
    joined = f"<body/><x xmlns='{LIGHT}#affiliations'><user affiliation='owner'>{c.NURSE}</user></x>"
    entries = [entry("<body>tea</body>", AN_HOUR_LATER, f"{c.FAMILY}/{c.ROMEO}"),
               ("няня", *entry(joined, AN_HOUR_LATER + 1, c.FAMILY)[1:])]
    target = new_target(c.SETTINGS)
    target.import_from("mongooseim", source(entries[::order], ["<body>old</body>"]), "--finish")
    target.start()
    for member, body in (c.JULIET, "tea"), (c.NURSE, ""):
        assert conversations(log_in(target, member, c.PASSWORD)) == [(body, "2", "inbox", False)]


@pytest.mark.parametrize("change", [
    f"<x xmlns='{LIGHT}#affiliations'><user affiliation='none'>{c.ROMEO}</user></x>",
    f"<x xmlns='{LIGHT}#configuration'><subject>Plans</subject></x>",
])
@pytest.mark.parametrize(("kept", "shown"), [(True, "dinner"), (False, "")])
def test_archived_notification_is_shown_only_in_a_room_without_messages(
    postgres: object, new_target: Callable, log_in: Callable, change: str, kept: bool, shown: str,
) -> None:
    tables, target = sql.tables(), new_target(c.SETTINGS)
    columns, *rows = tables["mam_muc_message"]
    notification = c.row_id(20), 5, 5, "", message(f"<body/>{change}", c.FAMILY)
    tables["mam_muc_message"] = [columns, *(rows if kept else []), notification]
    target.import_from("mongooseim", sql.create(postgres, tables).url, "--finish")
    assert (shown, "1", "inbox", False) in conversations(log_in(target.start(), c.JULIET, c.PASSWORD))


def test_conversation_without_any_body_is_a_loss(source, new_target):
    sticker = "<sticker xmlns='urn:example:stickers'/><store xmlns='urn:xmpp:hints'/>"
    report = new_target(c.SETTINGS).import_from("mongooseim", source([entry(sticker, 0)], [sticker]), "--dry-run", status=1)
    assert [(loss["subject"], loss["count"]) for loss in report["losses"]] == [("inbox entries", 1)]
