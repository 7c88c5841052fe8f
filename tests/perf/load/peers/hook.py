"""Connects the load tool's `--hook` to a function of the calling script."""

import os
import tempfile
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

# Takes "begin" or "end", and the name of the measured interval.
Callback = Callable[[str, str], None]
PROGRAM = """#!/bin/sh
cd "${0%/*}" || exit
echo "$1 $2" >requests
read -r status <responses
exit "$status"
"""


@contextmanager
def hook(callback: Callback) -> Iterator[Path]:
    """Yields a program that returns once `callback` has run. An exception of the callback is raised on exit."""
    errors: list[Exception] = []
    with tempfile.TemporaryDirectory(prefix="meerkat-hook-") as directory:
        program = Path(directory, "hook")
        program.write_text(PROGRAM)
        program.chmod(0o700)
        for name in ("requests", "responses"):
            os.mkfifo(program.with_name(name))
        # A FIFO that is open in both directions neither blocks in `open` nor ends between two calls.
        with open(f"{directory}/requests", "r+b", 0) as requests, open(f"{directory}/responses", "r+b", 0) as responses:
            def serve() -> None:
                while words := requests.readline().decode().split():
                    try:
                        callback(*words)
                    except Exception as error:
                        errors.append(error)
                    responses.write(b"1\n" if errors else b"0\n")

            thread = threading.Thread(target=serve, daemon=True)
            thread.start()
            try:
                yield program
            finally:
                requests.write(b"\n")
                thread.join()
    if errors:
        raise errors[0]
