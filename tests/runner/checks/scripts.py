#!/usr/bin/env python3
"""Lints the scripts of the repository: ruff for Python, shellcheck for shell, and mypy for Python outside tests/.

    tests/runner/checks/scripts.py [ROOT]

The files named in tests/runner/checks/lint-exempt.txt are skipped. The check needs no git history.
"""
import os
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
EXEMPT = "tests/runner/checks/lint-exempt.txt"
SUFFIXES = {".py": "python", ".pyi": "python", ".sh": "shell", ".bash": "shell"}
SHEBANGS = {"python": re.compile(rb"#!.*[/ ]python[0-9.]*(\s|$)"), "shell": re.compile(rb"#!.*[/ ](ba|da|k)?sh(\s|$)")}
# An imported module may be exempt, or a package that the linters' environment does not have.
MYPY_OPTIONS = ["--strict", "--allow-untyped-calls", "--follow-imports=silent", "--ignore-missing-imports",
                "--scripts-are-modules", f"--cache-dir={os.devnull}"]


def main():
    root = Path(sys.argv[1]).resolve() if sys.argv[1:] else HERE.parents[2]
    names, exempt = list_files(root), read_exempt(root)
    stale = sorted(exempt - names)
    for name in stale:
        print(f"{EXEMPT}: {name} does not exist; update the entry if the file moved, or delete it", flush=True)
    languages = {name: detect_language(root / name) for name in sorted(names - exempt)}
    python = [name for name, language in languages.items() if language == "python"]
    shell = [name for name, language in languages.items() if language == "shell"]
    codes = [subprocess.call(command, cwd=root) for command in linter_commands(python, shell)]
    print(f"scripts: linted {len(python)} Python and {len(shell)} shell files; {len(exempt)} are exempt")
    return int(bool(stale) or any(codes))


def list_files(root):
    """Returns the paths of all files that are not ignored. The copy that tests/run works on lists them in `.copied`."""
    if (root / ".copied").exists():
        listing = (root / ".copied").read_bytes()
    else:
        listing = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=root)
    return {name for name in map(os.fsdecode, listing.split(b"\0")) if (root / name).is_file()}


def read_exempt(root):
    return {line for line in (root / EXEMPT).read_text().splitlines() if line and not line.startswith("#")}


def detect_language(path):
    """Returns "python", "shell" or None, from the extension or else the shebang."""
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with open(path, "rb") as file:
        first_line = file.readline(256)
    return next((language for language, shebang in SHEBANGS.items() if shebang.match(first_line)), None)


def linter_commands(python, shell):
    programs = linters() / "bin"
    if python:
        yield [programs / "ruff", "check", "--no-cache", "--quiet", "--config", HERE / "ruff.toml", "--", *python]
    if shell:
        yield [programs / "shellcheck", "--norc", "--external-sources", "--source-path=SCRIPTDIR", "--", *shell]
    # One run per file: mypy refuses two modules of the same name, such as two scripts called `run`.
    for name in python:
        if not name.startswith("tests/"):
            yield [programs / "mypy", *MYPY_OPTIONS, "--", name]


def linters():
    """Returns the virtual environment with the pinned linters, and installs it if necessary."""
    installed = os.environ.get("MEERKAT_TESTS_LINTERS")
    return Path(installed or subprocess.check_output([HERE.parents[1] / "install", "linters"], text=True).strip())


if __name__ == "__main__":
    sys.exit(main())
