"""The site that packaging/manual/build makes, as the package ships it: opened from the disk."""
import json
import re
import subprocess
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
from support.browser import DESKTOP, PHONE, Browser

ROOT = Path(__file__).parents[4]
BUILD = ROOT / "packaging/manual/build"
# The first build compiles mdBook.
pytestmark = pytest.mark.long


class Page(HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.anchors, self.links, self.loads = set(), [], []
        self.feed(path.read_text())

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        self.anchors.add(attributes.get("id"))
        if url := attributes.get("src") or attributes.get("href"):
            (self.links if tag == "a" else self.loads).append(url)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    directory = tmp_path_factory.mktemp("site")
    subprocess.run([BUILD, directory], check=True)
    return directory


@pytest.fixture(scope="module")
def pages(site):
    # The tutorial's page is source code for the reader, and is served by the tutorial's backend.
    return {path: Page(path) for path in site.rglob("*.html") if site / "integrate/tutorial" not in path.parents}


@pytest.fixture(scope="module")
def reader():
    with Browser() as browser:
        yield browser


def test_every_link_leads_to_a_file_and_an_anchor(site, pages):
    broken = []
    for path, page in pages.items():
        for url in map(urlsplit, page.links + page.loads):
            target = (path.parent / unquote(url.path)).resolve() if url.path else path
            exists = target.is_file() and target.is_relative_to(site)
            if not url.scheme and not (exists and (not url.fragment or unquote(url.fragment) in pages[target].anchors)):
                broken.append(f"{path.relative_to(site)}: {url.geturl()}")
    assert len(pages) > len(list((ROOT / "docs").rglob("*.md")))
    assert broken == []


def test_nothing_is_loaded_from_other_sites(site, pages):
    loads = {url for page in pages.values() for url in page.loads}
    for style in site.rglob("*.css"):
        loads.update(re.findall(r"(?:url\(|@import )['\"]?([^)'\"]+)", style.read_text()))
    assert "book.js" in loads
    assert [url for url in loads if urlsplit(url).netloc] == []


def test_the_reference_has_each_command_of_the_api(site, pages):
    paths = json.loads((ROOT / "priv/openapi.json").read_text())["paths"]
    commands = {path.removeprefix("/v1/").replace("/", "").lower() for path, methods in paths.items() if "post" in methods}
    assert commands - pages[site / "reference/http-api.html"].anchors == set()


def test_a_directory_with_other_files_is_not_emptied(tmp_path):
    (tmp_path / "notes.txt").write_text("mine")
    result = subprocess.run([BUILD, tmp_path], capture_output=True, text=True)
    assert result.returncode == 1 and "contains files other than the manual" in result.stderr
    assert (tmp_path / "notes.txt").read_text() == "mine"


@pytest.mark.parametrize("size", [DESKTOP, PHONE])
def test_the_search_finds_the_page_for_a_task(site, reader, size):
    for words, page in {"fail2ban": "operate/hardening", "caddy": "configure/reverse-proxy", "uninstall": "install/debian",
                        "restore backup": "operate/backup", "upgrade": "operate/upgrade"}.items():
        reader.open((site / "index.html").as_uri(), size)
        reader.click("Toggle Searchbar")
        reader.run("waitFor", "document.activeElement.type === 'search' && !document.querySelector('.searching')")
        reader.run("type", words)
        reader.sees(f"for '{words}'", within="#mdbook-searchresults-header")
        results = reader.evaluate("[...document.querySelectorAll('#mdbook-searchresults a')].map((link) => link.pathname)")
        assert str(site / f"{page}.html") in results[:5], words
        assert reader.problems() == []


def test_every_page_fits_a_phone(site, pages, reader):
    reader.open((site / "index.html").as_uri(), PHONE)
    too_wide = []
    for path in sorted(pages):
        reader.run("goto", path.as_uri())
        if reader.evaluate("[...document.querySelectorAll('html, .content')].some((box) => box.scrollWidth > innerWidth)"):
            too_wide.append(path.name)
    assert (too_wide, reader.problems()) == ([], [])
