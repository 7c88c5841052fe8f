"""The programs under test."""
import os
from pathlib import Path

_TARGET = Path(os.environ.get("CARGO_TARGET_DIR", Path(__file__).resolve().parents[4] / "target"))
MEERKAT = Path(os.environ.get("MEERKAT_BIN") or _TARGET / "debug/meerkat").absolute()
MEERKATCTL = MEERKAT.with_name("meerkatctl")
# The directory of the test build, which also has the tests' own programs. `MEERKAT` may be the program that ships instead.
TEST_BUILD = Path(os.environ.get("MEERKAT_TEST_BUILD") or MEERKAT.parent)
