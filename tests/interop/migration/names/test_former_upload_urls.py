"""Imported files stay available at the URLs that old messages contain."""
import time
from urllib.parse import quote

import pytest
from meerkat_tests import http

CONTENT = b"0123456789" * 60_000
FILES = {"a/Grüße +1.JPG": CONTENT, "b/page.html": b"<script/>", "c/empty": b""}


@pytest.fixture
def source(tmp_path):
    """A data directory of Prosody with mod_http_upload, whose URLs have the same form as ours."""
    slots = ""
    files = {"example%2ecom/accounts/romeo.dat": b'return {["password"] = "secret"};'}
    for path, content in FILES.items():
        directory, name = path.split("/")
        slots += f'item({{["dir"] = "{directory}"; ["filename"] = "{name}"; ["time"] = {int(time.time())}}});\n'
        files[f"http_upload/{path}"] = content
    files["example%2ecom/http_upload/romeo.list"] = slots.encode()
    for path, content in files.items():
        file = tmp_path / "prosody" / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)
    return tmp_path / "prosody"


@pytest.mark.parametrize("store", ["sqlite", pytest.param("postgres", marks=pytest.mark.long)])
def test_files_are_served_below_each_former_path(new_target, source, store):
    target = new_target({"modules": {"upload": {"former_paths": ["/upload", "/old/files/", "/"]}}}, store)
    picture, page, empty = FILES
    # The first pass sees an upload that is still in progress.
    (source / "http_upload" / picture).write_bytes(CONTENT[:10])
    target.import_from("prosody", source)
    (source / "http_upload" / picture).write_bytes(CONTENT)
    target.import_from("prosody", source, "--finish")
    target.start()

    def request(method, path, **headers):
        return http.request(target.http_port, method, quote(path), headers=headers)

    for prefix in ("/upload", "/old/files", ""):
        assert request("GET", f"{prefix}/{picture}").body == CONTENT
        assert request("HEAD", f"{prefix}/{picture}").headers["content-type"] == "image/jpeg"
        assert request("GET", f"{prefix}/{picture}", Range="bytes=2-4").body == b"234"
        assert request("GET", f"{prefix}/{page}").headers["content-disposition"].startswith("attachment")
        assert request("GET", f"{prefix}/{empty}").status == 200
        assert request("OPTIONS", f"{prefix}/{page}").status == 204
        assert request("PUT", f"{prefix}/{page}").status in (403, 404)
        assert request("GET", f"{prefix}/a/page.html").status == 404
    assert request("GET", f"/other/{picture}").status == 404
    target.call("account/removeUser", user="romeo@example.com")
    assert request("GET", f"/upload/{picture}").status == 404
