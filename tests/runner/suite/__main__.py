"""Runs the tests; `tests/run` starts it, and docs/development/testing.md says what there is."""
import argparse
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support/python"))

import cache
import packages
import parts
from build import C, ENVIRONMENT, BuildFailed
from schedule import Schedule

SLOWEST = 10
NAMED_FAILURES = 15


def main():
    arguments = argparse.ArgumentParser(
        prog="tests/run", formatter_class=argparse.RawDescriptionHelpFormatter, epilog=parts.described(),
        description="Without arguments: what decides whether a change lands.")
    arguments.add_argument("parts", nargs="*", metavar="PART", help="only these, or `all` for the long form of all")
    arguments.add_argument("--cargo", action="store_true",
                           help="instead of tests: Cargo with what follows, on what the tests have compiled already")
    arguments.add_argument("--install", nargs="+", metavar=("NAME", "COMMIT"),
                           help="instead of tests: what tests/install installs, with what the tests have compiled already")
    # Cargo's arguments are its own, `--` included.
    words = sys.argv[1:]
    own = words.index("--cargo") + 1 if "--cargo" in words else len(words)
    given = arguments.parse_args(words[:own])
    is_long = "all" in given.parts
    chosen = [part for part in given.parts if part != "all"]
    if unknown := set(chosen) - set(parts.PARTS):
        arguments.error(f"no part is named {', '.join(sorted(unknown))}; there are: {' '.join(parts.PARTS)}")

    folder = cache.folder()
    with cache.locked(folder):
        began = time.monotonic()
        # A test run installs the packages of the other parts while it compiles.
        wanted = chosen or parts.PARTS
        packages.install(wanted if given.cargo or given.install else {"lint"} & set(wanted), is_long)
        target = folder / f"target-{compiler()}"
        cache.clean(folder, target)
        cache.seed(target, Path(os.environ.get("CARGO_TARGET_DIR", cache.CHECKOUT / "target")))
        cache.mirror(folder / "source")
        os.environ["CARGO_TARGET_DIR"] = str(target)
        if given.cargo:
            return subprocess.call(["cargo", *words[own:]], cwd=folder / "source",
                                   env={**os.environ, **ENVIRONMENT, "MEERKAT_CHECKOUT": str(cache.CHECKOUT)})
        if given.install:
            return subprocess.call([cache.CHECKOUT / "tests/install", *given.install], env={**os.environ, **C})
        return run(chosen, is_long, folder, began)


def compiler():
    return subprocess.check_output(["rustc", "--version"], text=True).split()[1]


def run(chosen, is_long, folder, began):
    logs = folder / "logs"
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir()
    schedule = Schedule(logs)
    try:
        parts.run(chosen, is_long, folder / "source", schedule)
    except BuildFailed:
        print("tests/run: it does not compile, or Clippy has something to say (above)", flush=True)
        return 1
    return report(schedule.done, time.monotonic() - began, logs)


def report(done, seconds, logs):
    slowest = sorted((test for one in done for test in one.tests), reverse=True)[:SLOWEST]
    if slowest:
        print(f"\nThe {len(slowest)} slowest tests:")
        for took, name in slowest:
            print(f"{took:8.1f} s  {name}")
    told = [line for one in done for line in one.told]
    print("\n" + "\n".join(told) if told else "")
    print(f"\n{'part':28}{'seconds':>8}{'busy':>8}{'passed':>8}{'failed':>8}")
    for one in sorted(done, key=lambda one: -one.seconds):
        print(f"{one.job.name:28}{one.seconds:8.0f}{one.busy:8.0f}{one.passed:8}{one.failed:8}")
    passed, failed = sum(one.passed for one in done), sum(one.failed for one in done)
    print(f"\n{seconds:.0f} seconds in all; what each part printed is in {logs}\n")
    # CI services often keep only the end of the output.
    for test in [test for one in done for test in one.failed_tests()][:NAMED_FAILURES]:
        print(f"FAILED {test}")
    print(f"{passed} passed, {failed} failed", flush=True)
    return int(failed > 0 or passed == 0)


if __name__ == "__main__":
    sys.exit(main())
