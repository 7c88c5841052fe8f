"""Damaged data, unusual combinations of sources, and the formats that Debian's Prosody does not write."""
import sqlite3
from base64 import b64decode
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import MUC, Session, StanzaError, form_values
from moving.mongooseim.content import ITERATIONS, PASSWORD, scram
from moving.target import Target

pytestmark = pytest.mark.long

HOST, ROOMS, UPLOADS = "example%2ecom", "conference%2eexample%2ecom", "upload%2eexample%2ecom"
ROMEO, JULIET = f"romeo@{DOMAIN}", f"juliet@{DOMAIN}"
ACCOUNT = 'return { password = "confidential" };'


def message(key, body="confidential"):
    return (f'item({{ name = "message"; attr = {{ from = "{JULIET}/x"; type = "chat" }};\n'
            f'\t{{ "{body}"; name = "body"; attr = {{}} }}; key = "{key}"; when = 1700000000.25 }});\n')


def room_with(settings):
    return f'return {{ ["{ROMEO}"] = "owner"; _data = {{ persistent = true; {settings} }} }};'


@pytest.fixture
def data(tmp_path):
    """Writes files into a data directory that has Romeo's account, and returns the directory."""
    def write(files):
        for name, text in {f"{HOST}/accounts/romeo.dat": ACCOUNT, **files}.items():
            path = tmp_path / "prosody" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)
        return tmp_path / "prosody"
    return write


def write_database(path, documents=(), items=()):
    with closing(sqlite3.connect(path)) as database, database:
        database.execute("CREATE TABLE prosody (host, user, store, key, type, value)")
        database.execute('CREATE TABLE prosodyarchive (sort_id, host, user, store, key, "when", "with", type, value)')
        database.executemany("INSERT INTO prosody VALUES (?, ?, ?, ?, ?, ?)", documents)
        database.executemany("INSERT INTO prosodyarchive VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)", items)
    return path


def losses(report):
    assert "confidential" not in str(report)
    return [f"{location}: {loss['reason']}" for loss in report["losses"] for location in loss["locations"]]


DAMAGE = {
    "truncated": (f"{HOST}/accounts/a.dat", 'return {\n password = "confidential', ":2: unexpected end"),
    "empty": (f"{HOST}/accounts/a.dat", "", "truncated"),
    "empty list": (f"{HOST}/archive/romeo.list", "", "the file is empty"),
    "other storage": (f"{JULIET}.xml", "<server-data/>", "prosody-migrator"),
    "code": (f"{HOST}/accounts/a.dat", "return { password = os.date() };", "not executed"),
    "incomplete keys": (f"{HOST}/accounts/a.dat", 'return { salt = "confidential" };', "`stored_key` is missing"),
    "rejected name": (f"{HOST}/accounts/a%20b.dat", ACCOUNT, "not a valid JID"),
    "name not in UTF-8": (f"{HOST}/accounts/%ff.dat", ACCOUNT, "the name is not"),
    "copy": (f"{HOST}/accounts/romeo.old.dat", ACCOUNT, "the name is not"),
    "deep": (f"{HOST}/private/romeo.dat", "return " + "{" * 100_000, "nested"),
    "contact": (f"{HOST}/roster/romeo.dat", 'return { ["a@b"] = { subscription = "?" } };', "key a@b: `subscription`"),
    "text not in UTF-8": (f"{HOST}/offline/romeo.list", message("a", r"confidential \255"), "not valid UTF-8"),
    "markup in a name": (f"{HOST}/vcard/romeo.dat", 'return { name = "a><b/" };', "an XML name"),
    "unknown store": (f"{HOST}/polls/romeo.dat", "return { 1 };", "does not know"),
    "role": (f"{HOST}/account_roles/romeo.dat", 'return { _default = "prosody:admin" };', "general.admins"),
    "invitation": (f"{HOST}/invite_token.dat", "return { confidential = { expires = 9e9 } };", "create new ones"),
    "room without settings": (f"{ROOMS}/config/a.dat", f'return {{ ["{ROMEO}"] = "owner" }};', "`_data` is missing"),
    "exempt moderators": (f"{ROOMS}/config/a.dat", room_with('allow_pm = "none"; allow_modpm = true'), "from moderators"),
    "unknown room setting": (f"{ROOMS}/config/a.dat", room_with('webhook = "confidential"'), "`webhook` is not"),
    "node without settings": (f"{HOST}/pep/romeo.dat", "return { a = {} };", "`config` is missing"),
    "items without a node": (f"{HOST}/pep_a/romeo.list", message("a"), "the node is missing"),
    "file without a slot": (f"{UPLOADS}/http_file_share/a.bin", "", "upload slot"),
    "file elsewhere": (f"{HOST}/http_upload/romeo.list", 'item({ dir = ".."; filename = "a"; time = 1 });', "a path inside"),
}


@pytest.mark.parametrize("name, text, cause", DAMAGE.values(), ids=DAMAGE)
def test_a_loss_names_its_place_and_cause(data, new_target, name, text, cause):
    report = new_target().import_from("prosody", data({name: text}), "--dry-run", status=1)
    [loss] = losses(report)
    assert name.removesuffix("/romeo.dat") in loss and cause in loss
    assert report["counts"][DOMAIN]["accounts"] == 1


def test_a_truncated_upload_is_a_loss(data, new_target):
    slot = 'item({ name = "request"; attr = { filename = "a.txt"; size = "3" }; key = "a"; when = 1700000000 });'
    source = data({f"{UPLOADS}/uploads.list": slot, f"{UPLOADS}/http_file_share/a.bin": "ab"})
    [loss] = losses(new_target().import_from("prosody", source, "--dry-run", status=1))
    assert "a.bin: the file is truncated" in loss


def test_a_damaged_item_costs_only_itself(data, new_target, log_in):
    items = message("a") + message("b")[:40] + "\n   " + message("c") + message("d")[:-9]
    source, target = data({f"{HOST}/archive/romeo.list": items, f"{HOST}/archive/romeo.lidx": "\0"}), new_target()
    refused = target.import_from("prosody", source, "--finish", status=1)
    assert not refused["finished"] and len(losses(refused)) == 2
    target.import_from("prosody", source, "--finish", "--accept-losses")
    archive = log_in(target.start(), ROMEO, "confidential").mam()
    assert [(found.id, found.time.timestamp()) for found in archive.messages] == [("a", 1700000000.25), ("c", 1700000000.25)]


def test_nul_bytes_cost_no_complete_item(data, new_target, log_in):
    name, target = f"{HOST}/archive/romeo.list", new_target()
    crashed = message("a") + "\0" * 100_000
    target.import_from("prosody", data({name: crashed}), status=1)
    [loss] = losses(target.import_from("prosody", data({name: crashed + message("b")}), "--finish", "--accept-losses"))
    assert "romeo.list:3: NUL bytes" in loss
    assert log_in(target.start(), ROMEO, "confidential").mam().ids == ["a", "b"]


@pytest.mark.parametrize("name", [ROOMS, "prosody.sqlite", f"{HOST}/roster", f"{HOST}/archive/romeo.list"])
def test_a_broken_link_is_named(data, new_target, name):
    source = data({})
    (source / name).parent.mkdir(exist_ok=True)
    (source / name).symlink_to("unmounted")
    done = new_target().run_import("prosody", source, "--finish")
    assert done.returncode == 1 and name in done.stdout + done.stderr


def test_messages_that_expire_between_passes_are_removed(data, new_target, log_in):
    target = new_target()
    target.import_from("prosody", data({f"{HOST}/archive/romeo.list": "".join(map(message, "abc"))}))
    target.import_from("prosody", data({f"{HOST}/archive/romeo.list": "".join(map(message, "cdef"))}), "--finish")
    assert log_in(target.start(), ROMEO, "confidential").mam().ids == list("cdef")


def test_a_database_overrides_the_files_that_a_migration_left(data, new_target, log_in):
    source, target = data({f"{HOST}/accounts/deleted.dat": ACCOUNT}), new_target()
    write_database(source / "prosody.sqlite", [(DOMAIN, "romeo", "accounts", "password", "string", "current")])
    write_database(source / "backup.db", [(DOMAIN, "older", "accounts", "password", "string", "confidential")])
    report = target.import_from("prosody", source, source / "prosody.sqlite", "--finish", "--accept-losses")
    assert {loss["subject"] for loss in report["losses"]} == {"duplicate stores", "databases"}
    assert report["counts"][DOMAIN]["accounts"] == 1
    log_in(target.start(), ROMEO, "current")


def test_unusable_rows_are_named(tmp_path, new_target):
    documents = [(DOMAIN, "romeo", "accounts", "password", "string", "confidential"),
                 (DOMAIN, "romeo", "roster", "a@b", "json", '{"subscription":"none"}'),
                 (DOMAIN, "romeo", "roster", "c@d", "json", '{"confidential')]
    items = [(1, DOMAIN, "romeo", "archive", "a", 1700000000.25, JULIET, "xml", f"<message from='{JULIET}'/>"),
             (2, DOMAIN, "romeo", "archive", "b", 1700000001, JULIET, "xml", "<message>confidential"),
             (3, f"upload.{DOMAIN}", "", "uploads", "c", 1700000002, ROMEO, "xml", "<request filename='a'/>")]
    report = new_target().import_from("prosody", write_database(tmp_path / "db", documents, items), "--dry-run", status=1)
    contact, archived, upload = sorted(losses(report))
    assert "user=romeo key=c@d" in contact and "sort_id=2: invalid XML" in archived and "data directory" in upload
    assert report["counts"][DOMAIN] == {"accounts": 1, "contacts": 1, "archivedMessages": 1}


def test_unusable_sources_are_errors(data, tmp_path, new_target):
    source, target = data({"prosody.sqlite": "overwritten"}), new_target()
    with closing(sqlite3.connect(tmp_path / "other.db")) as database:
        database.execute("CREATE TABLE prosody (host)")
    for path, cause in ((tmp_path / "absent", "No such file"), (source / HOST / "accounts", "no Prosody data"),
                        (source / HOST, "one host"), (source, "prosody.sqlite: neither"), (tmp_path / "other.db", "schema")):
        done = target.run_import("prosody", path, "--finish")
        assert done.returncode == 1 and str(path) in done.stderr and cause in done.stderr


def test_formats_of_other_releases(data, new_target, log_in):
    room = f"old@conference.{DOMAIN}"
    target = new_target()
    target.import_from("prosody", "--finish", data({
        f"{HOST}/accounts/juliet.dat": ACCOUNT,
        f"{HOST}/accounts/tybalt.dat": 'return { password = "x"; disabled = true; disabled_meta = { reason = "duelling" } };',
        f"{HOST}/account_roles/romeo.dat": 'return { _default = "prosody:member" };',
        f"{HOST}/roster/romeo.dat": f'return {{ pending = {{ ["{JULIET}"] = true }} }};',
        f"{HOST}/archive2/romeo.list": message("a"),
        f"{HOST}/offline/romeo.list": message("b", "old").replace("when", "unused").replace(
            "type =", 'stamp = "2023-01-02T03:04:05Z"; ["http://www.w3.org/XML/1998/namespace|lang"] = "it"; type ='),
        f"{HOST}/pep/romeo.dat": 'return { ["urn:xmpp:vcard4"] = true };',
        f"{HOST}/pep_urn%3axmpp%3avcard4/romeo.list": """item({ name = "vcard"; key = "current"; when = 1700000000;
            attr = { xmlns = "urn:ietf:params:xml:ns:vcard-4.0" }; { name = "fn"; { "Romeo"; name = "text" } } });""",
        f"{ROOMS}/config/old.dat": f"""return {{ jid = "{room}"; _affiliations = {{ ["{ROMEO}"] = "owner" }};
            _data = {{ persistent = true; allow_pm = "moderator"; presence_broadcast = {{ moderator = true }} }} }};""",
    }))
    romeo = log_in(target.start(), ROMEO, "confidential")
    romeo.sees_presence(JULIET, "subscribe")
    assert romeo.hears("old").delay[0].startswith("2023-01-02T03:04:05")
    assert romeo.mam().ids == ["a"]
    assert "duelling" in str(target.call("account/getUserDetails", user=f"tybalt@{DOMAIN}"))
    config = form_values(romeo.get(f"<query xmlns='{MUC}#owner'/>", room))
    assert (config["muc#roomconfig_allowpm"], config["muc#roomconfig_presencebroadcast"]) == (["moderators"], ["moderator"])
    # Only contacts could read this profile.
    assert len(romeo.items(ROMEO, "urn:xmpp:vcard4")) == 1
    with pytest.raises(StanzaError):
        log_in(target, JULIET, "confidential").get("<vCard xmlns='vcard-temp'/>", ROMEO)


def test_a_binary_salt_from_ejabberd2prosody_is_kept(data, new_target, log_in):
    salt, stored_key, server_key = map(b64decode, scram("sha1"))
    escaped = "".join(f"\\{byte:03}" for byte in salt)
    account = (f'return {{ salt = "{escaped}"; iteration_count = {ITERATIONS}; '
               f'stored_key = "{stored_key.hex()}"; server_key = "{server_key.hex()}" }};')
    target = new_target({"auth": {"mechanisms": ["SCRAM-SHA-1"]}})
    target.import_from("prosody", data({f"{HOST}/accounts/juliet.dat": account}), "--finish")
    log_in(target.start(), JULIET, PASSWORD)


def test_room_settings_without_a_counterpart_are_reported(data, new_target):
    settings = "history_length = 500; default_history_messages = 5; presence_broadcast = { none = true }; allow_modpm = true"
    report = new_target().import_from("prosody", data({f"{ROOMS}/config/a.dat": room_with(settings)}), "--dry-run")
    assert [entry["subject"] for entry in report["transient"]] == ["room settings"] * 3


def test_wider_access_to_affiliation_lists_is_reported(data, new_target):
    rooms = {"open": 'whois = "anyone"', "closed": 'whois = "anyone"; members_only = true', "anonymous": ""}
    source = data({f"{ROOMS}/config/{name}.dat": room_with(settings) for name, settings in rooms.items()})
    [entry] = new_target().import_from("prosody", source, "--finish")["transient"]
    assert "can list its members" in entry["reason"] and entry["locations"] == [f"{source}/{ROOMS}/config/open.dat"]


def test_a_room_keeps_its_history_length_and_the_ranks_of_senders(data, new_target, log_in):
    def sender(jid, affiliation):
        return f"""{{ name = "x"; attr = {{ xmlns = "{MUC}#user" }};
                      {{ name = "item"; attr = {{ jid = "{jid}"; affiliation = "{affiliation}"; role = "moderator" }} }} }};"""

    room, target = f"a@conference.{DOMAIN}", new_target()
    logged = message("a").replace(JULIET, room).replace("chat", "groupchat")
    forged, recorded = sender(ROMEO, "owner"), sender(JULIET, "admin")
    target.import_from("prosody", "--finish", data({
        f"{ROOMS}/config/a.dat": room_with('history_length = 0; whois = "anyone"'),
        f"{ROOMS}/muc_log/a.list": logged.replace("key =", f"{forged} {recorded} key ="),
    }))
    romeo = log_in(target.start(), ROMEO, "confidential")
    config = form_values(romeo.get(f"<query xmlns='{MUC}#owner'/>", room))
    assert config["muc#maxhistoryfetch"] == ["0"]
    assert (config["muc#roomconfig_enablearchiving"], config["muc#roomconfig_enablelogging"]) == (["1"], ["0"])
    [item] = romeo.mam(room).messages[0].message.findall("{*}x/{*}item")
    assert item.attrib == {"jid": JULIET, "affiliation": "admin", "role": "moderator"}


def test_a_vcard_follows_changes_of_the_imported_profile(data, new_target, log_in):
    vcard4, target = "urn:ietf:params:xml:ns:vcard-4.0", new_target()
    target.import_from("prosody", "--finish", data({
        f"{HOST}/pep/romeo.dat": 'return { ["urn:xmpp:vcard4"] = { config = { access_model = "open" } } };',
        f"{HOST}/pep_urn%3axmpp%3avcard4/romeo.list": f"""item({{ name = "vcard"; key = "current"; when = 1700000000;
            attr = {{ xmlns = "{vcard4}" }}; {{ name = "fn"; {{ "Romeo Montague"; name = "text" }} }} }});""",
    }))
    romeo = log_in(target.start(), ROMEO, "confidential")
    empty = "<vCard xmlns='vcard-temp'/>"
    assert romeo.get(empty).findtext("{*}FN") == "Romeo Montague"
    romeo.set(f"<vcard xmlns='{vcard4}'><fn><text>Romeo</text></fn></vcard>")
    assert romeo.get(empty).findtext("{*}FN") == "Romeo"
    romeo.set(empty)
    assert romeo.get(empty).find("{*}FN") is None


@pytest.mark.parametrize(("access", "readers"), [("open", ["romeo", "juliet", "tybalt"]), ("presence", ["juliet"])])
def test_a_vcard_has_the_nickname_for_its_readers(data: Callable[..., Path], new_target: Callable[..., Target],
                                                  log_in: Callable[..., Session], access: str, readers: list[str]) -> None:
    nick, target = "http://jabber.org/protocol/nick", new_target()
    target.import_from("prosody", "--finish", data({
        f"{HOST}/accounts/juliet.dat": ACCOUNT,
        f"{HOST}/accounts/tybalt.dat": ACCOUNT,
        f"{HOST}/roster/romeo.dat": f'return {{ ["{JULIET}"] = {{ subscription = "from"; groups = {{}} }} }};',
        f"{HOST}/pep/romeo.dat": f'return {{ ["{nick}"] = {{ config = {{ access_model = "{access}" }} }} }};',
        f"{HOST}/pep_http%3a%2f%2fjabber%2eorg%2fprotocol%2fnick/romeo.list":
            f'item({{ "Pilgrim"; name = "nick"; key = "current"; when = 1700000000; attr = {{ xmlns = "{nick}" }} }});',
    }))
    target.start()
    for name in ("romeo", "juliet", "tybalt"):
        reply = log_in(target, f"{name}@{DOMAIN}", "confidential").ask("get", "<vCard xmlns='vcard-temp'/>", ROMEO)
        assert reply.xml.findtext("{*}vCard/{*}NICKNAME") == ("Pilgrim" if name in readers else None), name
