"""Runs scripts.py, with the real linters, on small source trees."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import scripts

BAD_PYTHON = "import os\n"
BAD_SHELL = "echo $1\n"
BAD_TYPES = 'COUNT: int = "one"\n'


def lint(files, exempt=(), is_checkout=False):
    """Lints a tree that is a copy made by tests/run, or a git checkout without history. Returns exit code and output."""
    files = {**files, scripts.EXEMPT: "# A comment.\n" + "".join(f"{name}\n" for name in exempt)}
    with tempfile.TemporaryDirectory() as folder:
        root = Path(folder)
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        if is_checkout:
            subprocess.run(["git", "init", "--quiet", root], check=True)
        else:
            (root / ".copied").write_text("\0".join(files))
        done = subprocess.run([sys.executable, "-B", scripts.__file__, root], capture_output=True, text=True)
    return done.returncode, done.stdout + done.stderr


class Lint(unittest.TestCase):
    def assert_fails(self, result, *words):
        code, output = result
        self.assertEqual(code, 1, output)
        for word in words:
            self.assertIn(word, output)

    def assert_passes(self, result):
        self.assertEqual(result[0], 0, result[1])

    def test_a_bad_new_file_fails_and_passes_once_exempt(self):
        for name, text, rule in [
            ("tests/new.py", BAD_PYTHON, "F401"),
            ("tests/new", "#!/usr/bin/env python3\n" + BAD_PYTHON, "F401"),
            ("tests/new.sh", "# shellcheck shell=bash\n" + BAD_SHELL, "SC2086"),
            ("tests/new", "#!/usr/bin/env bash\n" + BAD_SHELL, "SC2086"),
            ("packaging/new", "#!/bin/sh -e\n" + BAD_SHELL, "SC2086"),
            ("docker/new.py", BAD_TYPES, "[assignment]"),
            ("docker/new", "#!/usr/bin/python3\n" + BAD_TYPES, "[assignment]"),
        ]:
            with self.subTest(name=name, text=text):
                self.assert_fails(lint({name: text}), name, rule)
                self.assert_passes(lint({name: text}, exempt=[name]))

    def test_good_files_and_other_languages_pass(self):
        self.assert_passes(lint({
            "tests/new.py": "print(1)\n", "tests/run": '#!/bin/sh\necho "$1"\n', "tests/notes": BAD_SHELL,
            "tests/client": "#!/usr/bin/env node\n" + BAD_SHELL, "tests/empty": "",
        }))

    def test_types_are_not_checked_in_tests(self):
        self.assert_passes(lint({"tests/new.py": BAD_TYPES}))

    def test_an_exempt_module_is_not_checked_through_an_import(self):
        files = {"docker/old.py": BAD_TYPES + "def old(): pass\n", "docker/new.py": "import old\n\nold.old()\n"}
        self.assert_passes(lint(files, exempt=["docker/old.py"]))

    def test_an_exemption_without_its_file_fails(self):
        self.assert_fails(lint({}, exempt=["tests/gone.py"]), "tests/gone.py does not exist")

    def test_a_checkout_is_linted_without_its_ignored_files(self):
        files = {".gitignore": "/target\n", "target/built.py": BAD_PYTHON, "tests/new.py": BAD_PYTHON}
        self.assert_fails(lint(files, is_checkout=True), "tests/new.py")
        self.assert_passes(lint(files, exempt=["tests/new.py"], is_checkout=True))
