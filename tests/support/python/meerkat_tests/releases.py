"""The earlier releases, from tests/compat/releases.txt."""
from pathlib import Path

_LINES = (Path(__file__).resolve().parents[3] / "compat/releases.txt").read_text().splitlines()
# The commit of each release by its name, oldest first.
RELEASES = dict(line.split() for line in _LINES if not line.startswith("#"))
