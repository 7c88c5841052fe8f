"""Damaged sources, old messages, and the formats of releases after 23.01. These tests write their own sources."""
import gzip
import hashlib
import hmac
import re
import sqlite3
import subprocess
from base64 import b64encode
from contextlib import closing

import pytest
from moving.ejabberd import SCHEMAS

PASSWORD = "wherefore art thou"
ROMEO = "romeo@example.com"
US = '{<<"romeo">>,<<"example.com">>}'
ACCOUNT = f'{{passwd,{US},<<"{PASSWORD}">>}}.'
FIELDS = {
    "passwd": "us,password",
    "private_storage": "usns,xml",
    "muc_room": "name_host,opts",
    "archive_msg": "us,id,timestamp,peer,bare_peer,packet,nick,type,origin_id",
    "custom": "key,value",
}
HEADER = "{tables,[" + ",".join(f"{{{name},[{{attributes,[{fields}]}}]}}" for name, fields in FIELDS.items()) + "]}."


@pytest.fixture
def dump(tmp_path):
    """Writes a dump whose first record is on line 2, as an editor on Windows would save it."""
    def write(*records):
        (tmp_path / "dump").write_text("\n".join([HEADER, *records, ""]), "utf-8-sig", newline="\r\n")
        return tmp_path / "dump"
    return write


@pytest.fixture
def database(tmp_path):
    """Creates an SQLite file with the old schema and one account."""
    def create(statements="", name="ejabberd.db"):
        account = f"INSERT INTO users (username, password) VALUES ('romeo', '{PASSWORD}');"
        with closing(sqlite3.connect(tmp_path / name)) as connection:
            connection.executescript(f"BEGIN; {(SCHEMAS / 'lite.sql').read_text()} {account} {statements}; COMMIT")
        return tmp_path / name
    return create


def test_unusable_file_names_place_and_cause(new_target, tmp_path):
    target, path = new_target(), tmp_path / "dump"
    for text, expected in [
        (f"{HEADER}\n{ACCOUNT}\n{ACCOUNT[:-3]}", "dump:3: the dump is truncated"),
        (HEADER[:40], "dump:1: the dump is truncated"),
        ("\1\2\3\4cXM", "ejabberdctl dump"),
        ("--\n-- PostgreSQL database dump", "SQL dumps are not supported"),
        ("{tables,[{pubsub_node,[{attributes,[nodeid,id,options]}]}]}.\n{pubsub_node,1,2,3}.", "without table pubsub_state"),
        ("", "not a Mnesia dump"),
        (HEADER.replace("password", "secret"), "table passwd has no field `password`"),
        ("{tables,[{sr_user,[{attributes,[us,group_host]}]}]}.\n{sr_user,1,2}.", "without table sr_group"),
    ]:
        path.write_text(text)
        assert expected in failure(target, path)
    path.write_bytes(gzip.compress(HEADER.encode()))
    assert "decompress" in failure(target, path)
    piped = subprocess.run(target.import_command("ejabberd", "/dev/stdin"), input=HEADER, capture_output=True, text=True)
    assert "pipe" in piped.stderr
    (tmp_path / "schema.DAT").touch()
    assert "ejabberdctl dump" in failure(target, tmp_path)


@pytest.mark.long
def test_dump_cut_between_records_is_noticed(new_target, dump):
    target, messages = new_target(), list(map(message, range(40)))

    def advice(records, *options):
        return str(target.import_from("ejabberd", dump(ACCOUNT, *records), *options)["advice"])

    assert "archive_msg 0, custom 0, muc_room 0, passwd 1," in advice([], "--dry-run")
    assert ": archive_msg 40, custom 0." in advice(messages)
    assert "archive_msg 39 (1 fewer than in the previous pass)" in advice(messages[:39])
    assert "table archive_msg at its end has 5 rows, and had 39" in failure(target, dump(ACCOUNT, *messages[:5]))
    # A record of a later table proves that the messages were deleted.
    assert "archive_msg" not in advice([*messages[:20], "{custom,1,2}."])
    assert "archive_msg 5," in advice(messages[:5], "--finish", "--replace-sources")


def test_overridden_room_settings_are_named_with_their_keys(new_target, dump):
    rooms = {
        "quiet": "{allow_user_invites,false},{mam,true}",
        "closed": "{allow_user_invites,false},{members_only,true},{mam,true}",
        "open": "{allow_user_invites,true},{mam,false},{max_users,500}",
    }
    source = dump(ACCOUNT, *(f'{{muc_room,{{<<"{name}">>,<<"conference.example.com">>}},[{rooms[name]}]}}.' for name in rooms))

    def named(modules):
        advice = new_target({"modules": modules}).import_from("ejabberd", source, "--dry-run")["advice"]
        return {it["key"]: re.findall(r"(\w+)@conference", it["message"]) for it in advice if "@conference" in it["message"]}

    assert named({}) == {"modules.muc.inviters": ["quiet"]}
    assert named({"muc": {"inviters": "configured", "occupants": 100}, "mam": {"enforce": True}}) \
        == {"modules.muc.occupants": ["open"], "modules.mam.enforce": ["open"]}


def test_damaged_records_are_losses_with_their_lines(new_target, dump):
    path = dump(
        ACCOUNT.replace("romeo", "open")[:-5],
        ACCOUNT,
        ACCOUNT.replace("romeo", "two words"),
        message(1).replace('<<"1">>', "<<255>>"),
        message(2).replace('<<"2">>', "[" * 5000),
        '{muc_room,{<<"vault">>,<<"conference.example.com">>},[{members_only,ture}]}.',
        "garbage.",
        "{custom,1,2}.",
        message(3),
        '{muc_room,{<<"crypt">>,<<"conference.example.com">>},[{members_only}]}.',
    )
    report = new_target().import_from("ejabberd", path, "--dry-run", status=1)
    expected = {":2": "truncated", ":4": "valid JID", ":5": "UTF-8", ":6": "nested", ":7": "members_only", ":8": "no table",
                ":11": "list of options", "table custom": "known schema"}
    assert_losses(report, expected)
    assert report["counts"]["example.com"] == {"accounts": 1, "archivedMessages": 1}


def test_damaged_rows_are_losses_with_their_keys(new_target, database):
    path = database("""
        INSERT INTO archive (username, timestamp, peer, bare_peer, xml) VALUES
            ('romeo', 1700000001000000, '', '', char(1, 5, 4)), ('romeo', 1700000002000000, '', '', '<message>');
        INSERT INTO pubsub_node (host, node, plugin, nodeid) VALUES ('romeo@example.com', 'diary', 'pep', 7);
        INSERT INTO pubsub_node_option VALUES (7, 'access_model', 'white list')""")
    report = new_target().import_from("ejabberd", path, "--domain", "example.com", "--dry-run", status=1)
    assert_losses(report, {" id=1": "compress_xml", " id=2": "invalid XML", "nodeid=7": "invalid Erlang term"})


def test_unknown_schema_is_an_error(new_target, database):
    assert "opts" in failure(new_target(), database("ALTER TABLE muc_room DROP COLUMN opts"), "--domain", "example.com")


@pytest.mark.long
@pytest.mark.parametrize("table", ["rosterusers", "privacy_list", "sr_group", "pubsub_state", "pubsub_node_option"])
def test_table_that_others_need_is_required(new_target, database, table):
    assert f"table {table}" in failure(new_target(), database(f"DROP TABLE {table}"), "--domain", "example.com")


def test_old_schema_needs_the_domain_of_each_database(new_target, database):
    domains = ["example.com", "example.org"]
    target = new_target({"general": {"hosts": domains}})
    assert "--domain" in failure(target, database())
    report = target.import_from("ejabberd", *(f"{database(name=domain)}#{domain}" for domain in domains), "--dry-run")
    assert report["counts"] == {domain: {"accounts": 1} for domain in domains}


def test_docroot_yields_only_regular_files_in_slots(new_target, dump, tmp_path):
    path, docroot = dump(ACCOUNT), tmp_path / "upload"
    (docroot / "romeo/secret").mkdir(parents=True)
    (docroot / "romeo/secret/rose.txt").write_text("a rose")
    (docroot / "romeo/secret/link").symlink_to(path)
    (docroot / "stray").touch()
    report = new_target().import_from("ejabberd", path, docroot, "--dry-run", status=1)
    assert_losses(report, {"link": "not a regular file", "stray": "not a regular file"})
    assert report["counts"]["example.com"]["uploads"] == 1


@pytest.mark.parametrize("later", [[4, 2, 1, 3], pytest.param([4, 1, 3], marks=pytest.mark.long)], ids=["grown", "retracted"])
def test_final_pass_follows_a_dump_in_another_order(new_target, dump, log_in, later):
    target = new_target()
    target.import_from("ejabberd", dump(ACCOUNT, *map(message, [3, 1, 2])))
    target.import_from("ejabberd", dump(*map(message, later), ACCOUNT), "--finish")
    assert log_in(target.start(), ROMEO, PASSWORD).mam().ids == [archive_id(number) for number in sorted(later)]


@pytest.mark.long
def test_current_release_in_mnesia(new_target, dump, log_in):
    keys = '{{passwd,{{<<"romeo">>,<<"example.com">>,{0}}},{{scram,<<"{1}">>,<<"{2}">>,<<"{3}">>,{0},4096}}}}.'
    path = dump(
        keys.format("sha", *scram("sha1")),
        '{passwd,{<<"tybalt">>,<<"example.com">>,plain},<<"prince of cats">>}.',
        keys.format("sha256", *scram("sha256")),
        """{private_storage,{<<"tybalt">>,<<"example.com">>,<<"jabber:ejabberd:banned">>},
            {xmlel,<<"banned">>,[{<<"xmlns">>,<<"jabber:ejabberd:banned">>}],
                [{xmlel,<<"reason">>,[],[{xmlcdata,<<"duelling">>}]}]}}.""",
        """{muc_room,{<<"ball">>,<<"conference.example.com">>},
            [{allowpm,none},{subject,[{text,<<>>,<<"Masks">>}]},{hats_users,[]},
             {affiliations,[{{<<"romeo">>,<<"example.com">>,<<>>},{owner,<<>>}}]},
             {roles,[{{<<"romeo">>,<<"example.com">>,<<>>},moderator}]},
             {subject_author,{<<"Host">>,{jid,<<>>,<<>>,<<>>,<<>>,<<>>,<<>>}}}]}.""",
    )
    target = new_target({"auth": {"mechanisms": ["SCRAM-SHA-256"]}})
    assert target.import_from("ejabberd", path, "--finish")["counts"]["example.com"]["accounts"] == 2
    subject = log_in(target.start(), ROMEO, PASSWORD).join("ball@conference.example.com", "Romeo")[-1]
    assert (subject.sender, subject.text("subject")) == ("ball@conference.example.com/Host", "Masks")
    assert "duelling" in target.ctl("blocklist", "listBlockedUsers", "--domain", "example.com")


@pytest.mark.long
def test_ban_with_an_unreadable_reason_is_kept(new_target, database):
    path = database("""INSERT INTO private_storage (username, namespace, data)
        VALUES ('romeo', 'jabber:ejabberd:banned', '<banned><reason>')""")
    target = new_target()
    target.import_from("ejabberd", path, "--domain", "example.com", "--finish")
    assert ROMEO in target.start().ctl("blocklist", "listBlockedUsers", "--domain", "example.com")


@pytest.mark.long
def test_current_release_in_sql(new_target, database, log_in):
    path = database(f"""
        DROP TABLE users;
        CREATE TABLE users (username, type, password, serverkey, salt, iterationcount);
        INSERT INTO users VALUES {("romeo", 2, *scram("sha1"), 4096)}, {("romeo", 3, *scram("sha256"), 4096)};
        CREATE TABLE schema_version AS SELECT 'ejabberd_auth_sql' AS module, 2 AS version""")
    target = new_target({"auth": {"mechanisms": ["SCRAM-SHA-256"]}})
    target.import_from("ejabberd", path, "--domain", "example.com", "--finish")
    log_in(target.start(), ROMEO, PASSWORD)


def archive_id(number):
    return f"1700{number:06}000007"


def message(number):
    peer = '{<<"juliet">>,<<"example.com">>,<<>>}'
    body = f'{{xmlel,<<"body">>,[],[{{xmlcdata,<<"{number}">>}}]}}'
    packet = f'{{xmlel,<<"message">>,[{{<<"from">>,<<"juliet@example.com">>}}],[{body}]}}'
    return f'{{archive_msg,{US},<<"{archive_id(number)}">>,{{1700,{number},7}},{peer},{peer},{packet},<<>>,chat,<<>>}}.'


def scram(hash_name):
    """Returns StoredKey, ServerKey and salt (RFC 5802 section 3). ejabberd has another salt for each hash."""
    salt = f"salt for {hash_name}".encode()
    salted = hashlib.pbkdf2_hmac(hash_name, PASSWORD.encode(), salt, 4096)
    stored_key = hashlib.new(hash_name, hmac.digest(salted, b"Client Key", hash_name)).digest()
    return [b64encode(value).decode() for value in (stored_key, hmac.digest(salted, b"Server Key", hash_name), salt)]


def failure(target, *arguments):
    done = target.run_import("ejabberd", *arguments, "--finish", "--accept-losses")
    output = done.stdout + done.stderr
    assert done.returncode != 0 and PASSWORD not in output
    return output


def assert_losses(report, expected):
    """`expected` maps the end of each location to a part of the reason."""
    losses = [(location, loss["reason"]) for loss in report["losses"] for location in loss["locations"]]
    assert len(losses) == len(expected) and PASSWORD not in str(report), losses
    for end, part in expected.items():
        assert any(location.endswith(end) and part in reason for location, reason in losses), (end, losses)
