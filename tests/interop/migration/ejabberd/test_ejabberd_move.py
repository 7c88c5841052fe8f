"""The common proof, for each storage of a real ejabberd."""
import re

import pytest
from moving import proof
from moving.ejabberd import Ejabberd

pytestmark = pytest.mark.long

# The database, whether it has the new schema, and the hash of the SCRAM credentials (None: plain passwords).
INSTALLATIONS = {
    "mnesia-scram": (None, False, "sha"),
    "postgres-old-plain": ("postgres", False, None),
    "postgres-new-scram": ("postgres", True, "sha256"),
    "mariadb-old-scram": ("mariadb", False, "sha"),
    "sqlite-new-scram": ("sqlite", True, "sha512"),
}


@pytest.fixture(scope="module", params=INSTALLATIONS)
def filled(request, tmp_path_factory):
    database, has_new_schema, scram_hash = INSTALLATIONS[request.param]
    if database in ("postgres", "mariadb"):
        database = request.getfixturevalue(database).create_database()
    # The proof compares `moderatedroom`, which has its standard meaning only with this option.
    settings = {"modules": {"mod_muc": {"default_room_options": {"members_by_default": False}}}}
    if scram_hash:
        settings |= {"auth_password_format": "scram", "auth_scram_hash": scram_hash}
    with Ejabberd(tmp_path_factory.mktemp("ejabberd"), database, has_new_schema, settings) as old:
        seen = proof.fill_and_record(old)
        old.stop()
    return old, seen


@pytest.mark.parametrize("store", ["sqlite", "postgres"])
def test_clients_get_the_same_answers(filled, new_target, store):
    proof.move_and_compare(*filled, new_target, store)


@pytest.mark.parametrize("filled", ["mnesia-scram"], indirect=True)
def test_cut_between_records_is_an_error_or_names_the_table(filled, new_target, tmp_path):
    old, _ = filled
    target, text, cut = new_target(proof.target_settings(old)), old.dump_file.read_bytes(), tmp_path / "cut"
    last_records = {record[1].decode(): record.start() for record in re.finditer(rb"\n\{(\w+),", text)}
    for table, offset in last_records.items():
        cut.write_bytes(text[:offset])
        done = target.run_import("ejabberd", cut, "--dry-run")
        if table == "vcard" or table.startswith("pubsub_"):
            assert done.returncode != 0 and "cut: the dump is truncated" in done.stderr, table
        else:
            assert re.search(rf"no end marker.* {table} \d", done.stdout), table
