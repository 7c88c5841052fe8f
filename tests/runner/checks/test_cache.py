"""Tests that the first run reuses what `cargo run` has compiled."""
import contextlib
import io
import os
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "suite"))
import cache  # noqa: E402

DEPENDENCY = [".fingerprint/libc-1/lib-libc", "build/libc-2/output", "deps/liblibc-1.rlib"]
WORKSPACE = [".fingerprint/xmpp-core-3/lib-xmpp_core", "deps/libmeerkat_base-4.rlib", "incremental/state", "meerkat"]


class Seed(unittest.TestCase):
    def setUp(self):
        self.own, self.target = (Path(self.enterContext(tempfile.TemporaryDirectory())) for _ in range(2))
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        for name in DEPENDENCY + WORKSPACE:
            file = self.own / "debug" / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.touch()
            os.utime(file, (1, 1))

    def seeded(self):
        cache.seed(self.target, self.own)
        debug = self.target / "debug"
        return {str(file.relative_to(debug)): file.stat().st_mtime for file in debug.rglob("*") if file.is_file()}

    def test_only_dependencies_are_copied_and_keep_their_times(self):
        self.assertEqual(self.seeded(), dict.fromkeys(DEPENDENCY, 1))

    def test_an_earlier_build_is_left_alone(self):
        (self.target / "debug").mkdir()
        self.assertEqual(self.seeded(), {})
