"""Several passes, interrupted or not, have the result of one."""
import random
import subprocess
import time
from datetime import UTC, datetime

import pytest
from moving.generated import (
    JULIET,
    NURSE,
    PASSWORD,
    ROMEO,
    SETTINGS,
    archive,
    archived,
    node,
    offline,
    roster,
    user,
    write_export,
)

STORES = ["sqlite", pytest.param("postgres", marks=pytest.mark.long)]
RETRACTION = "urn:xmpp:message-retract:1"


def contacts(client):
    return [item.get("jid") for item in client.get("<query xmlns='jabber:iq:roster'/>")]


@pytest.mark.parametrize("store", STORES)
def test_final_pass_follows_the_changes_since_the_early_pass(new_target, log_in, tmp_path, store):
    target, old = new_target(SETTINGS, store), archive(archived(1), archived(2))
    recent = [archived(number, time=datetime.now(UTC)) for number in (2, 3)]
    others = [user(name, old) for name in ("juliet", "nurse", "tybalt", "paris")]
    source = write_export(tmp_path / "old.xml", user("romeo", roster(NURSE), archive(archived(1), recent[0])), *others)
    assert target.import_from("xep-0227", source)["counts"] == {"example.com": {"accounts": 5, "archivedMessages": 9}}

    tombstone, retraction = f"<retracted xmlns='{RETRACTION}' id='3'/>", f"<retract xmlns='{RETRACTION}' id='1'/>"
    write_export(
        source,
        user("romeo", roster(JULIET), archive(archived(1), *recent)),
        user("juliet", archive(archived(1, tombstone), archived(2), archived(3, retraction))),
        user("nurse", archive(archived(2), archived(3))),
        user("paris"),
    )
    report = target.import_from("xep-0227", source, "--finish")
    assert report["removed"] == {"accounts": 1, "archivedMessages": 4}
    assert report["counts"] == target.import_from("xep-0227", source, "--dry-run")["counts"]

    target.start()
    romeo = log_in(target, ROMEO, PASSWORD)
    assert contacts(romeo) == [JULIET]
    assert romeo.mam(after="id-1").ids == ["id-2", "id-3"]
    assert log_in(target, JULIET, PASSWORD).mam().bodies == [None, "2", None]
    assert log_in(target, NURSE, PASSWORD).mam().bodies == ["2", "3"]
    assert "tybalt" not in target.ctl("account", "listUsers", "--domain", "example.com")


@pytest.mark.long
@pytest.mark.parametrize("store", STORES)
def test_losses_of_earlier_passes_need_acceptance(new_target, log_in, tmp_path, store):
    target = new_target(SETTINGS, store)
    broken = [archived(number, sender="@") for number in range(30)]
    messages = archive(*broken, archived(30), broken[0])
    source = write_export(tmp_path / "old.xml", user("romeo", messages, roster(NURSE), offline("read meanwhile")))
    for arguments in ([], [], ["--finish"]):
        report = target.import_from("xep-0227", source, *arguments, status=1)
        assert (report["finished"], sum(loss["count"] for loss in report["losses"])) == (False, 31)
    with pytest.raises(AssertionError, match="--finish"):
        target.start()

    write_export(source, user("romeo", messages, roster(JULIET), offline("unread")))
    assert target.import_from("xep-0227", source, "--finish", "--accept-losses")["finished"]
    romeo = log_in(target.start(), ROMEO, PASSWORD)
    romeo.hears("unread")
    assert [stanza.body for stanza in romeo.stanzas if stanza.body] == ["unread"]
    assert (contacts(romeo), romeo.mam().ids) == ([JULIET], ["id-30"])


@pytest.mark.long
@pytest.mark.parametrize("store", STORES)
def test_killed_passes_equal_one_pass(new_target, log_in, tmp_path, store):
    # The messages are large, so that batches end in the middle of archives.
    messages = archive(*(archived(number, f"<body>{'x' * 20_000}</body>") for number in range(45)))
    state = roster(ROMEO, JULIET), offline("one", "two"), node("notes", {"a": "<note xmlns='urn:example'/>"})
    source = write_export(tmp_path / "old.xml", *(user(f"user{number}", messages, *state) for number in range(24)))
    reference, target, chance = new_target(SETTINGS, store), new_target(SETTINGS, store), random.Random(227)
    began = time.monotonic()
    expected = reference.import_from("xep-0227", source, "--finish")
    duration = time.monotonic() - began

    # The loss keeps a pass that outruns its signal from finishing the import.
    lossy = write_export(tmp_path / "lossy.xml", unserved=user("stranger"))
    for share in sorted(chance.uniform(0.1, 0.9) for _ in range(10)):
        command = target.import_command("xep-0227", source, lossy, *chance.choice([[], ["--finish"], ["--finish"]]))
        try:
            done = subprocess.run(command, capture_output=True, text=True, timeout=share * duration)
        except subprocess.TimeoutExpired:
            continue
        assert "--accept-losses" in done.stderr
    assert target.import_from("xep-0227", source, lossy, "--finish", "--accept-losses")["counts"] == expected["counts"]

    target.start()
    for number in range(24):
        client = log_in(target, f"user{number}@example.com", PASSWORD)
        client.hears("two")
        assert [stanza.body for stanza in client.stanzas if stanza.body] == ["one", "two"]
        assert client.mam(after="id-0").ids == [f"id-{message}" for message in range(1, 45)]


@pytest.mark.long
def test_other_sources_delete_nothing_without_confirmation(new_target, tmp_path):
    target = new_target(SETTINGS)
    first, second, third = (write_export(tmp_path / f"{name}.xml", user(name, archive(archived(1)))) for name in "abc")
    target.import_from("xep-0227", first, second)
    for arguments in ([first], [first, third], [first, second, "--domain", "other.example"]):
        done = target.run_import("xep-0227", *arguments, "--finish", "--accept-losses")
        assert (done.returncode, "--replace-sources" in done.stderr, "b.xml" in done.stderr) == (1, True, True)
    report = target.import_from("xep-0227", first, "--finish", "--replace-sources")
    assert report["counts"] == {"example.com": {"accounts": 1, "archivedMessages": 1}}


@pytest.mark.long
@pytest.mark.parametrize("store", STORES)
def test_running_server_and_used_store_are_refused(new_target, log_in, tmp_path, store):
    source = write_export(tmp_path / "old.xml", user("romeo"))
    target = new_target(store=store).start()
    account = target.account()
    assert "then run this command again" in target.run_import("xep-0227", source).stderr
    target.import_from("xep-0227", source, "--dry-run")
    target.stop()
    done = target.run_import("xep-0227", source, "--finish")
    assert (done.returncode, "already" in done.stderr) == (1, True), done.stderr
    log_in(target.start(), account.jid, account.password)
