"""`meerkatctl export`, and the import of its files into another Meerkat."""
import json
import resource
import signal
import stat
import xml.etree.ElementTree as ET

import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.xmpp import PUBSUB, form
from moving import portable
from moving.portable import NURSE, start_meerkat
from moving.xep0227 import JULIET, PASSWORD, ROMEO, archive, document, message, stanza_ids, user


def export(server, directory, *options):
    return json.loads(server.ctl("export", "--domain", DOMAIN, directory, "--json", *options))["data"]["server"]["export"]


@pytest.mark.parametrize("store", ["sqlite", pytest.param("postgres", marks=pytest.mark.long)])
def test_round_trip(new_target, log_in, tmp_path, store):
    old, directory = start_meerkat(new_target, store), tmp_path / "new/export"
    before = portable.fill(old, log_in).mam()
    assert export(old, directory)["omitted"] == {}
    modes = {file.name: stat.S_IMODE(file.stat().st_mode) for file in directory.iterdir()}
    assert modes == {f"{jid}.xml": 0o600 for jid in (JULIET, ROMEO, NURSE)}
    new = new_target(store=store)
    new.import_from("xep-0227", directory, "--finish")
    juliet = portable.assert_account(new.start(), log_in)
    after = [(one.id, one.time, one.body) for one in juliet.mam().messages]
    assert after == [(one.id, one.time, one.body) for one in before.messages]
    assert juliet.mam(after=before.ids[0]).ids == before.ids[1:]
    offline = portable.assert_block_list_and_offline_message(new, log_in, juliet)
    assert stanza_ids(offline) == [one["stanza_id"] for one in old.call("stanza/getLastMessages", caller=NURSE)["stanzas"]]
    portable.assert_pep(new, log_in)
    assert [item.get("id") for item in juliet.items(JULIET, "urn:example:diary")] == ["b", "a"]


@pytest.mark.long
def test_long_archive_keeps_its_former_ids(new_target, tmp_path):
    entries = [(f"id-{number}", 1_704_100_000_000_000, message("я" * 200)) for number in range(300)]
    (tmp_path / "in.xml").write_text(document(user("juliet", archive(entries))))
    server = new_target()
    server.import_from("xep-0227", tmp_path / "in.xml", "--finish")
    export(server.start(), tmp_path / "out")
    results = ET.parse(tmp_path / f"out/{JULIET}.xml").findall(".//{*}result")
    assert [(result.get("id"), result.findtext(".//{*}body")) for result in results] == [(id, "я" * 200) for id, *_ in entries]


@pytest.mark.long
@pytest.mark.parametrize("options", [[], ["--for", "ejabberd"]])
def test_unusual_names_and_omitted_data(new_target, log_in, tmp_path, options):
    old = start_meerkat(new_target, users=["juliet", "romeo", "..", "100%41#?", "a\\27b", "я" * 200])
    log_in(old, JULIET, PASSWORD).join(f"ball@conference.{DOMAIN}", "Juliet")
    old.call("account/banUser", user=ROMEO, reason="banished")
    assert export(old, tmp_path / "export", *options)["omitted"] == {"bans": 1, "passwords of banned accounts": 1, "rooms": 1}
    assert "scram-credentials" not in (tmp_path / f"export/{ROMEO}.xml").read_text()
    new = new_target()
    assert "without a usable password: 1" in str(new.import_from("xep-0227", tmp_path / "export", "--finish"))
    log_in(new.start(), JULIET, PASSWORD)
    assert new.call("account/listUsers", domain=DOMAIN) == old.call("account/listUsers", domain=DOMAIN)
    assert json.loads(new.ctl("account", "exportData", "--user", ROMEO))["account"]["banned"] is not None


@pytest.mark.long
def test_password_from_before_an_external_backend_is_omitted(new_target, tmp_path):
    server = start_meerkat(new_target)
    server.stop()
    server.configure({"auth": {"directory": "jwt", "jwt": {"secret": "a shared secret of at least 32 bytes"}}})
    assert export(server.start(), tmp_path / "export")["omitted"] == {"passwords (not stored)": 3}
    assert "scram-credentials" not in (tmp_path / f"export/{JULIET}.xml").read_text()


@pytest.mark.long
def test_restricted_avatar_is_not_copied_into_the_vcard(new_target, log_in, tmp_path):
    server = start_meerkat(new_target)
    restricted = form(f"{PUBSUB}#node_config", {"pubsub#access_model": "presence"})
    juliet = portable.fill(server, log_in)
    juliet.set(f"<pubsub xmlns='{PUBSUB}#owner'><configure node='urn:xmpp:avatar:data'>{restricted}</configure></pubsub>")
    assert export(server, tmp_path / "export", "--for", "ejabberd")["omitted"]["avatars that are not public"] == 1
    assert portable.PHOTO not in (tmp_path / f"export/{JULIET}.xml").read_text()


@pytest.mark.long
def test_failed_export_leaves_no_files(new_target, tmp_path):
    server, directory = start_meerkat(new_target), tmp_path / "export"

    def failure(domain=DOMAIN, **options):
        done = server.run_ctl("export", "--domain", domain, directory, **options)
        assert done.returncode == 1
        return done.stderr

    def limit_file_size():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (100, 100))

    assert "unknown.example" in failure("unknown.example") and not directory.exists()
    assert "failed to write" in failure(preexec_fn=limit_file_size)
    (directory / f"{ROMEO}.xml").write_text("earlier")
    assert f"{ROMEO}.xml already exists" in failure()
    assert [file.read_text() for file in directory.iterdir()] == ["earlier"]


@pytest.mark.long
def test_http_api_does_not_offer_the_export(new_target):
    assert new_target().start().post("account/exportDomain", {"domain": DOMAIN}).status == 404
