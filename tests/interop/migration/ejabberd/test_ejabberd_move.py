"""The common proof, for each storage of a real ejabberd."""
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
