"""The Markdown of the manual: its links, its index, its length, and the page that is generated from the OpenAPI document."""
import functools
import re
import subprocess
from pathlib import Path

from meerkat_tests.releases import RELEASES

ROOT = Path(__file__).parents[4]
DOCS = ROOT / "docs"
PAGES = sorted(DOCS.rglob("*.md"))
TOP_LEVEL = sorted(ROOT.glob("*.md"))
GENERATED = {DOCS / "reference" / name for name in ("configuration.md", "http-api.md", "xeps.md")}
GENERATED_REGION = re.compile(r"(?s)<!-- (\S+):begin -->.*?<!-- \1:end -->")
MAX_WORDS = 100_000
# The aim is 1,500. The rest is room for the examples of a page.
MAX_WORDS_OF_A_TASK = 1_750
LOOK_UP = ("development/", "reference/", "SECURITY.md", "operate/runbooks.md", "operate/troubleshooting.md")


def hand_written_words(page):
    return 0 if page in GENERATED else len(GENERATED_REGION.sub("", page.read_text()).split())


def prose(page):
    return re.sub(r"(?ms)^ *```.*?^ *```", "", page.read_text())


@functools.cache
def anchors(page):
    """Returns the anchors of the headings, as GitHub and mdBook derive them."""
    headings = re.findall(r"(?m)^#+ (.+)$", prose(page))
    return {re.sub(r"\]\([^)]*\)|[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def test_every_link_leads_to_a_file_and_a_heading():
    broken = []
    for page in PAGES + TOP_LEVEL + [ROOT / "tests/README.md", ROOT / "helm/meerkat/README.md"]:
        for path, anchor in re.findall(r"\]\(([^)#\s:]*)(?:#([^)\s]+))?\)", prose(page)):
            target = (page.parent / path).resolve() if path else page
            if not target.is_file() or anchor and anchor not in anchors(target):
                broken.append(f"{page.relative_to(ROOT)}: {path}#{anchor}")
    assert broken == []


def test_the_index_lists_every_page():
    listed = {(DOCS / link).resolve() for link in re.findall(r"\]\(([^)#]+\.md)\)", (DOCS / "README.md").read_text())}
    assert set(PAGES) - listed == {DOCS / "README.md"}


def test_the_manual_stays_short():
    assert sum(map(hand_written_words, PAGES + TOP_LEVEL)) <= MAX_WORDS


def test_a_page_for_a_task_stays_short():
    words = {str(page.relative_to(DOCS)): hand_written_words(page) for page in PAGES}
    assert {name: count for name, count in words.items() if count > MAX_WORDS_OF_A_TASK and not name.startswith(LOOK_UP)} == {}


def test_releases_are_called_by_their_names():
    with_hashes = [page.name for page in PAGES + TOP_LEVEL if any(commit in page.read_text() for commit in RELEASES.values())]
    # The ledger has the commit of each format version.
    assert with_hashes == ["formats.md"]


def test_the_api_reference_is_current():
    generated = subprocess.check_output([ROOT / "packaging/manual/api-reference"], text=True)
    is_current = generated == (DOCS / "reference/http-api.md").read_text()
    assert is_current, "run: packaging/manual/api-reference >docs/reference/http-api.md"
