"""`meerkatctl import xep-0227` with unusual and damaged files."""
import pytest
from meerkat_tests.server import DOMAIN
from moving.xep0227 import JULIET, PASSWORD, archive, document, message, user

pytestmark = pytest.mark.long

ARCHIVE = archive((f"id-{number}", 1_704_100_001_000_000, message(f"secret {number}")) for number in range(2))
VALID = document(user("juliet", ARCHIVE)).encode()


def include(href):
    return f"<include xmlns='http://www.w3.org/2001/XInclude' href='{href}'/>"


@pytest.fixture
def file(tmp_path):
    (tmp_path / "outside.xml").write_text(user("tybalt"))
    (tmp_path / "export").mkdir()
    (tmp_path / "export/link").symlink_to(tmp_path / "outside.xml")
    return tmp_path / "export/main.xml"


@pytest.mark.parametrize(("content", "error"), [
    (VALID[:VALID.index(b"</archive>")], "main.xml:7: the file is truncated"),
    (VALID[:-5], "main.xml:10"),
    (VALID.replace(b"secret 1<", b"secret \xff<"), "main.xml:6"),
    (VALID.decode().encode("utf-16"), "UTF-16"),
    (VALID * 2, "more than one root"),
    (b"", "no XML element"),
    (b"<html/>", "not an XEP-0227 export"),
    (document(include("../outside.xml")).encode(), "outside the export's directory"),
    (document(include("link")).encode(), "outside the export's directory"),
    (document(include("missing.xml")).encode(), "missing.xml"),
    (document(user("juliet", "<a>" * 100_001)).encode(), "levels deep"),
], ids=lambda value: value if isinstance(value, str) else "")
def test_damaged_file_is_named_with_the_cause(new_target, file, content, error):
    file.write_bytes(content)
    done = new_target().run_import("xep-0227", file, "--finish")
    assert done.returncode == 1 and error in done.stderr
    assert "secret" not in done.stderr and PASSWORD not in done.stderr


def test_unusable_entries_are_losses(new_target, file):
    damaged = ARCHIVE.replace("stamp='", "stamp='x", 1)
    file.write_text(document(user("juliet", damaged, "<diary xmlns='urn:example'/>"), user("two words")))
    report = new_target().import_from("xep-0227", file, "--dry-run", status=1)
    assert sorted(loss["subject"] for loss in report["losses"]) == ["accounts", "archived messages", "unknown elements"]
    assert report["counts"][DOMAIN]["archivedMessages"] == 1


def test_a_deeply_nested_message_costs_only_itself(new_target, file):
    file.write_bytes(VALID.replace(b"</body>", b"</body>" + b"<a>" * 2000 + b"</a>" * 2000, 1))
    report = new_target().import_from("xep-0227", file, "--dry-run", status=1)
    assert [loss["subject"] for loss in report["losses"]] == ["archived messages"]
    assert report["counts"][DOMAIN]["archivedMessages"] == 1


def test_edited_files_are_read(new_target, file, log_in):
    """Both files have a byte order mark, CRLF and comments. The main file also includes itself."""
    edited = user("juliet", ARCHIVE).replace("secret 1<", "one\n<!-- note --><![CDATA[<two>]]> &amp; &#x416;<")
    for path, text in [(file, document(include("my%20user.xml"), include("main.xml"))), (file.with_name("my user.xml"), edited)]:
        path.write_text(f"<?xml version='1.0'?>\n<!-- edited -->\n{text}", encoding="utf-8-sig", newline="\r\n")
    target = new_target()
    target.import_from("xep-0227", file.parent, "--finish")
    assert log_in(target.start(), JULIET, PASSWORD).mam().bodies == ["secret 0", "one\n<two> & Ж"]
