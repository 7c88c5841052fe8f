"""Runs the checks: `main.py [--list] [--short] [CHECK...]`. `run` beside it prepares what this needs."""
import argparse
import signal
import sys
import time
import traceback
from pathlib import Path

import checks
# Each module adds its checks, in this order.
from checks import single, contents, stack, cluster, names, membership, replicated, connections, moving  # noqa: F401
from harness import images
from harness.lab import Lab


def main():
    arguments = argparse.ArgumentParser(prog="tests/deploy/docker/run")
    arguments.add_argument("--list", action="store_true", help="what there is")
    arguments.add_argument("--short", action="store_true", help="only what the short form of the tests has")
    arguments.add_argument("--except", action="append", default=[], dest="others", metavar="CHECK", help="leave out this check")
    arguments.add_argument("--prepare", action="store_true", help="only build and download what the checks use")
    arguments.add_argument("checks", nargs="*", metavar="CHECK")
    wanted = arguments.parse_args()
    if unknown := {*wanted.checks, *wanted.others} - {check.name for check in checks.ALL}:
        arguments.error(f"no check is named {', '.join(sorted(unknown))}; --list tells their names")
    chosen = [
        check for check in checks.ALL
        if (check.name in wanted.checks or not wanted.checks) and (check.is_short or not wanted.short)
        and check.name not in wanted.others
    ]
    if wanted.list:
        for check in chosen:
            print(f"{check.name}\n    {check.about}")
        return 0
    begun = time.monotonic()
    images.build_meerkat()
    print(f"the image is built ({time.monotonic() - begun:.1f} s)", flush=True)
    try:
        if wanted.prepare:
            images.postgres()
            contents.validator()
            return 0
        failed = len([check for check in chosen if not run(check)])
    finally:
        images.remove_meerkat()
    print(f"{len(chosen) - failed} passed, {failed} failed")
    return 1 if failed else 0


def run(check):
    """Says how it went, and gives whether it passed."""
    begun = time.monotonic()
    signal.signal(signal.SIGALRM, _take_too_long)
    signal.alarm(check.seconds)
    lab = Lab()
    try:
        said = check.run(lab)
        print(f"PASS {check.name} ({time.monotonic() - begun:.1f} s)" + (f": {said}" if said else ""), flush=True)
        return True
    except Exception as error:
        signal.alarm(0)
        print(f"FAIL {check.name} ({time.monotonic() - begun:.1f} s): {_reason(error)}", flush=True)
        for line in lab.last_lines():
            print(f"    {line}", flush=True)
        return False
    finally:
        signal.alarm(0)
        lab.close()


def _take_too_long(_signal, _frame):
    raise TimeoutError("it took too long")


def _reason(error):
    where = [frame for frame in traceback.extract_tb(error.__traceback__) if "/checks/" in frame.filename][-1:]
    place = "".join(f" ({Path(frame.filename).name}, line {frame.lineno}: {frame.line})" for frame in where)
    return f"{type(error).__name__}: {error}{place}"


if __name__ == "__main__":
    sys.exit(main())
