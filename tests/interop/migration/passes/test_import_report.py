"""The dry run, losses and advice."""
import json
from datetime import UTC, datetime

import pytest
from moving.generated import JULIET, NURSE, archive, archived, offline, roster, user, write_export


def test_dry_run_gives_advice_and_writes_nothing(new_target, tmp_path):
    target = new_target({"limits": {"roster_items": 1, "offline_messages": 1}, "modules": {"mam": {"retention_days": 7}}})
    source = write_export(tmp_path / "old.xml", user("romeo", roster(JULIET, NURSE), offline("a", "b"), archive(archived(1))))
    report = target.import_from("xep-0227", source, "--dry-run")
    assert report["counts"] == {"example.com": {"accounts": 1, "contacts": 2, "offlineMessages": 2, "archivedMessages": 1}}
    advice = {entry["key"]: entry["message"] for entry in report["advice"]}
    assert advice.keys() >= {"limits.roster_items", "limits.offline_messages", "modules.mam.retention_days"}
    assert advice["auth.mechanisms"].endswith('auth.mechanisms = ["SCRAM-SHA-1-PLUS", "SCRAM-SHA-1", "PLAIN"]')
    assert "weak SCRAM" in advice[None]
    assert not target.data.exists()


def test_every_loss_has_a_reason_and_a_place(new_target, tmp_path):
    rejected = [user(f"♥{number}") for number in range(30)]
    source = write_export(tmp_path / "old\x1b.xml", user("romeo"), user("ROMEO"), *rejected, unserved=user("stranger"))
    done = new_target().run_import("xep-0227", source, "--dry-run", "--loss-file", tmp_path / "losses")
    assert done.returncode == 1
    for text in ("romeo@example.com occurs more than once", "old\\u001b.xml:3", "other reasons", 'Add "unserved.example"'):
        assert text in done.stdout
    assert len({json.loads(line)["location"] for line in (tmp_path / "losses").read_text().splitlines()}) == 32


@pytest.mark.long
def test_damaged_salt_and_time_are_explained(new_target, tmp_path):
    romeo = user("romeo", archive(archived(1), archived(2, time=datetime(2200, 1, 1, tzinfo=UTC))))
    source = write_export(tmp_path / "old.xml", romeo.replace("<salt>", "<salt>!"))
    report = new_target().run_import("xep-0227", source, "--finish").stdout
    assert "damaged salt" in report and "Some messages were dated in the future" in report


def test_unselected_domains_are_no_loss(new_target, tmp_path):
    source = write_export(tmp_path / "old.xml", user("romeo"), other=user("a", roster(NURSE)), unserved=user("b"))
    report = new_target().import_from("xep-0227", source, "--dry-run", "--domain", "Example.COM")
    assert (list(report["counts"]), report["skippedDomains"]) == (["example.com"], ["other.example", "unserved.example"])


def test_missing_source_leaves_the_target_untouched(new_target, tmp_path):
    target = new_target()
    done = target.run_import("xep-0227", write_export(tmp_path / "old.xml", user("romeo")), tmp_path / "absent.xml")
    assert (done.returncode, "absent.xml" in done.stderr, target.data.exists()) == (1, True, False)
