"""Debian's Prosody and ejabberd import Meerkat's export, and Meerkat imports theirs."""
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import TIMEOUT
from moving import portable
from moving.ejabberd import Ejabberd
from moving.prosody import Prosody
from moving.xep0227 import PASSWORD

pytestmark = pytest.mark.long

SCRAM = {"auth_password_format": "scram"}
# Both servers store credentials only for this mechanism.
SHA_1 = {"auth": {"mechanisms": ["SCRAM-SHA-1"]}}


def migrate(prosody, source, destination):
    """Runs prosody-migrator as docs/migrate/xep-0227.md describes. Its data directory is built in, so a copy runs."""
    program, config = prosody.folder / "migrator", prosody.folder / "migrator.cfg.lua"
    script = Path(shutil.which("prosody-migrator")).read_text()
    script = re.sub(r"(?m)^CFG_DATADIR=.*", f"CFG_DATADIR='{prosody.data}'", script)
    program.write_text(script)
    program.chmod(0o700)
    stores = '"accounts", "roster", "vcard", "private", "pep-pubsub", "archive-archive"'
    config.write_text(f'input {{ type = "{source}"; hosts = {{ ["{DOMAIN}"] = {{ {stores} }} }} }}\n'
                      f'output {{ type = "{destination}" }}')
    command = [program, "--root", "--keep-going", "--config", config]
    done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
    assert done.returncode == 0 and "Error migrating data for user" not in done.stdout, done.stdout + done.stderr


def fill(old, log_in, **options):
    for name in portable.USERS:
        old.register(name, PASSWORD)
    return portable.fill(old, log_in, **options)


def test_prosody_imports_our_export(new_target, log_in, tmp_path):
    meerkat, prosody = portable.start_meerkat(new_target), Prosody(tmp_path / "prosody")
    before = portable.fill(meerkat, log_in).mam()
    meerkat.ctl("export", "--domain", DOMAIN, prosody.data)
    migrate(prosody, "xep0227", "internal")
    with prosody:
        juliet = portable.assert_account(prosody, log_in)
        assert juliet.mam(after=before.ids[0]).ids == before.ids[1:]
        portable.assert_pep(prosody, log_in)


def test_we_import_prosodys_export(new_target, log_in, tmp_path):
    # This node has Prosody's default access model, which the export omits. Meerkat's default for it is `open`.
    devices = "urn:xmpp:omemo:2:devices"
    with Prosody(tmp_path / "prosody") as prosody:
        juliet = fill(prosody, log_in)
        for item in ("a", "b"):
            portable.publish(juliet, devices, item, {"pubsub#max_items": 5})
        before = juliet.mam()
    migrate(prosody, "internal", "xep0227")
    target = new_target(SHA_1)
    target.import_from("xep-0227", prosody.data, "--finish")
    juliet = portable.assert_account(target.start(), log_in)
    assert juliet.mam(after=before.ids[0]).ids == before.ids[1:]
    portable.assert_pep(target, log_in, {**portable.NODES, devices: ("presence", True, False)})


def test_sha_256_keys_that_the_migrator_labels_as_sha_1_are_kept(new_target, log_in, tmp_path):
    prosody = Prosody(tmp_path / "prosody")
    prosody.config.write_text('password_hash = "SHA-256"' + prosody.config.read_text())
    prosody.register("juliet", PASSWORD)
    migrate(prosody, "internal", "xep0227")
    target = new_target({"auth": {"mechanisms": ["SCRAM-SHA-256"]}})
    target.import_from("xep-0227", prosody.data, "--finish")
    log_in(target.start(), f"juliet@{DOMAIN}", PASSWORD)


def test_ejabberd_imports_our_export(new_target, log_in, tmp_path):
    meerkat = portable.start_meerkat(new_target)
    juliet = portable.fill(meerkat, log_in)
    juliet.set("<query xmlns='jabber:iq:privacy'><list name='quiet'><item action='deny' order='1'/></list></query>")
    meerkat.ctl("export", "--domain", DOMAIN, tmp_path / "export", "--for", "ejabberd")
    with Ejabberd(tmp_path / "ejabberd", settings=SCRAM) as ejabberd:
        ejabberd.call("import_piefxis", file=str(tmp_path / f"export/{DOMAIN}.xml"))
        juliet = portable.assert_account(ejabberd, log_in)
        portable.assert_block_list_and_offline_message(ejabberd, log_in, juliet)
        lists = juliet.get("<query xmlns='jabber:iq:privacy'/>").findall("{*}list")
        assert {one.get("name") for one in lists} == {"blocked", "quiet"}


def test_we_import_ejabberds_export(new_target, log_in, tmp_path):
    (tmp_path / "export").mkdir()
    with Ejabberd(tmp_path / "ejabberd", settings=SCRAM) as ejabberd:
        # ejabberd does not export PEP.
        fill(ejabberd, log_in, nodes={})
        ejabberd.call("export_piefxis", dir=str(tmp_path / "export"))
    target = new_target(SHA_1)
    target.import_from("xep-0227", tmp_path / "export", "--finish")
    juliet = portable.assert_account(target.start(), log_in)
    portable.assert_block_list_and_offline_message(target, log_in, juliet)
