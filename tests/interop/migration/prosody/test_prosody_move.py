"""Moves from a real Prosody."""
import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import MUC, StanzaError
from moving import proof
from moving.proof import content
from moving.proof.people import JULIET, ROMEO, STRANGER, People
from moving.prosody import Prosody

SQL = {"storage": '"sql"'}
INSTALLATIONS = {
    "files": {},
    "sqlite": SQL,
    "postgres": SQL,
    "mariadb": {**SQL, "vcard": "vcard"},
    "mixed": {"storage": '{ archive = "sql", pep_data = "sql" }', "vcard": "vcard", "upload": "http_upload",
              "authentication": "internal_plain"},
}


def long(*values):
    return [pytest.param(value, marks=pytest.mark.long) for value in values]


def contents(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


@pytest.fixture(scope="module", params=["files", *long("sqlite", "postgres", "mariadb", "mixed")])
def filled(request, tmp_path_factory):
    name = request.param
    database = request.getfixturevalue(name).create_database() if name in ("postgres", "mariadb") else None
    with Prosody(tmp_path_factory.mktemp(name), database=database, **INSTALLATIONS[name]) as old:
        return old, proof.fill_and_record(old)


@pytest.mark.parametrize("store", ["sqlite", *long("postgres")])
def test_clients_get_the_same_answers(filled, new_target, store):
    old, seen = filled
    before = contents(old.data)
    proof.move_and_compare(old, seen, new_target, store)
    assert contents(old.data) == before


@pytest.mark.long
@pytest.mark.parametrize("name", ["files", "sqlite"])
def test_the_final_pass_takes_what_changed_after_an_early_one(tmp_path, new_target, log_in, name):
    with Prosody(tmp_path / "old", **INSTALLATIONS[name]) as old:
        proof.fill_and_record(old)
        target, room = new_target(proof.target_settings(old)), f"{content.ANONYMOUS_ROOM}@{old.muc}"
        assert target.import_from("prosody", *old.sources())["counts"][DOMAIN]["archivedMessages"] > 0
        with People(old) as people:
            romeo = people.romeo
            people.juliet.say(ROMEO, "between the passes")
            romeo.hears("between the passes")
            romeo.join(room, "Ромео")
            regretted = romeo.mam(room).messages[1]
            romeo.set(f"<apply-to xmlns='urn:xmpp:fasten:0' id='{regretted.id}'><moderate xmlns='urn:xmpp:message-moderate:0'>"
                      "<retract xmlns='urn:xmpp:message-retract:0'/></moderate></apply-to>", room)
            romeo.set(f"<vCard xmlns='vcard-temp'><PHOTO><TYPE>image/png</TYPE><BINVAL>{content.PHOTO}</BINVAL></PHOTO></vCard>",
                      room)
            romeo.set(f"<query xmlns='{MUC}#owner'><destroy/></query>", f"{content.PASSWORD_ROOM}@{old.muc}")
            romeo.set("<query xmlns='jabber:iq:register'><username>romeo.m</username><password>changed</password></query>")
            people.stranger.set("<query xmlns='jabber:iq:register'><remove/></query>")
            expected = {archive: romeo.mam(archive) for archive in (None, room)}
            assert regretted.body not in expected[room].bodies

    target.import_from("prosody", *old.sources(), "--finish")
    romeo = log_in(target.start(), ROMEO, "changed")
    for archive, page in expected.items():
        assert (romeo.mam(archive).ids, romeo.mam(archive).bodies) == (page.ids, page.bodies)
    assert romeo.mam(fields={"with": JULIET}).bodies[-1] == "between the passes"
    assert romeo.get("<vCard xmlns='vcard-temp'/>", room).findtext("*/{*}BINVAL") == content.PHOTO
    with pytest.raises(StanzaError, match="item-not-found"):
        romeo.mam(f"{content.PASSWORD_ROOM}@{old.muc}")
    # The name of the deleted account stays taken.
    user = {"domain": DOMAIN, "username": STRANGER.partition("@")[0], "password": "another person"}
    assert target.post("account/registerUser", user).status == 409
