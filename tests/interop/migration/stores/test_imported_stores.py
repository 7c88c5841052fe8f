"""An imported store works with the operator's commands."""
import subprocess
from datetime import timedelta

import pytest
from moving.generated import LAST_MONTH, PASSWORD, ROMEO, SETTINGS, archive, archived, user, write_export
from moving.target import Target

pytestmark = pytest.mark.long


@pytest.fixture
def twelve_years(tmp_path):
    messages = archive(*(archived(number, time=LAST_MONTH - timedelta(days=11 * (399 - number))) for number in range(400)))
    return write_export(tmp_path / "old.xml", user("romeo", messages), user("juliet", messages))


def db(target, *words):
    return subprocess.run(target.offline_command("db", *words), check=True, timeout=60)


def assert_archive_continues(target, log_in):
    romeo = log_in(target, ROMEO, PASSWORD)
    romeo.say(ROMEO, "new")
    romeo.hears("new")
    assert romeo.mam(before="id-2").ids == ["id-0", "id-1"]
    assert romeo.mam(after="id-398").bodies == ["399", "new"]
    start = (LAST_MONTH - timedelta(days=1)).isoformat()
    assert romeo.mam(fields={"start": start}).bodies == ["399", "new"]
    target.ctl("mam", "verify")


def test_backup_of_an_imported_file_is_restored(new_target, log_in, twelve_years, tmp_path):
    imported, restored = new_target(SETTINGS), new_target(SETTINGS)
    imported.import_from("xep-0227", twelve_years, "--finish")
    db(imported, "backup", tmp_path / "backup")
    db(restored, "restore", tmp_path / "backup")
    assert_archive_continues(restored.start(), log_in)
    db(restored, "check")


def test_postgres_that_dropped_its_first_partition_gets_sixty_months(postgres, log_in, twelve_years, tmp_path):
    database = postgres.create_database()
    target = Target(tmp_path / "target", SETTINGS, database.url)
    target.start().stop()
    database.execute("SELECT meerkat_drop_partition('first', 'test', meerkat_lease('test', 'test', 60000))")
    target.import_from("xep-0227", twelve_years, "--finish")
    assert int(database.execute("SELECT count(*) FROM part WHERE first > 0 AND behind <= meerkat_now()")) == 60
    with target:
        assert_archive_continues(target, log_in)
