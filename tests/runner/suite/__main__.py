"""Runs the tests; `tests/run` starts it, and docs/development/testing.md says what there is."""
import argparse
import os
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "support/python"))

import affected
import budgets
import cache
import forms
import packages
import parts
import summary
from build import C, ENVIRONMENT, BuildFailed
from progress import Progress, interrupt_on_signals
from results import Records

INTERRUPTED = 130


def main():
    arguments = argparse.ArgumentParser(
        prog="tests/run", formatter_class=argparse.RawDescriptionHelpFormatter, epilog=parts.described(),
        description="Without arguments: what decides whether a change lands.")
    arguments.add_argument("parts", nargs="*", metavar="PART",
                           help="only these; `all` selects the long form, and `soak` the same with many more seeds and longer faults")
    arguments.add_argument("--since", metavar="COMMIT", help="only the parts that the changes since this commit touch")
    arguments.add_argument("--list", action="store_true", help="instead of tests: print the selected parts")
    arguments.add_argument("--continue", action="store_true", dest="continues",
                           help="run only the jobs that have not passed since the last whole run of this form began")
    arguments.add_argument("--seed", type=int, help="with `soak`: the first seed (default: a new one)")
    arguments.add_argument("--cargo", action="store_true",
                           help="instead of tests: Cargo with what follows, on what the tests have compiled already")
    arguments.add_argument("--install", nargs="+", metavar=("NAME", "COMMIT"),
                           help="instead of tests: what tests/install installs, with what the tests have compiled already")
    # Cargo's arguments are its own, `--` included.
    words = sys.argv[1:]
    own = words.index("--cargo") + 1 if "--cargo" in words else len(words)
    given = arguments.parse_intermixed_args(words[:own])
    form = forms.SOAK if "soak" in given.parts else forms.LONG if "all" in given.parts else forms.SHORT
    chosen = [part for part in given.parts if part not in ("all", "soak")]
    if given.seed is not None and (form is not forms.SOAK or not 0 < given.seed < 2**31):
        arguments.error("--seed needs `soak`, and a number from 1 to 2147483647")
    if unknown := set(chosen) - {*parts.PARTS, *parts.integration_suites()}:
        arguments.error(f"no part is named {', '.join(sorted(unknown))}; there are: {' '.join(parts.PARTS)}")
    if given.since:
        try:
            chosen = with_affected(chosen, affected.changed_files(given.since), form)
        except subprocess.CalledProcessError:
            arguments.error(f"--since needs a commit of this repository, not {given.since}")
    wanted = parts.wanted_parts(chosen, form)
    if given.list:
        print(*chosen or wanted)
        return 0

    folder = cache.folder()
    with cache.locked(folder):
        if not (given.cargo or given.install):
            form, progress = begin(form, chosen, given, folder)
        # A test run installs the packages of the other parts while it compiles.
        packages.install(wanted if given.cargo or given.install else {"lint"} & set(wanted), form.is_long)
        target = folder / f"target-{compiler()}"
        cache.clean(folder, target)
        cache.seed(target, Path(os.environ.get("CARGO_TARGET_DIR", cache.CHECKOUT / "target")))
        cache.mirror(folder / "source")
        os.environ["CARGO_TARGET_DIR"] = str(target)
        # The copy has no history, and the real commit would recompile the integration tests after each commit.
        os.environ["MEERKAT_COMMIT"] = "00000000"
        if given.cargo:
            return subprocess.call(["cargo", *words[own:]], cwd=folder / "source",
                                   env={**os.environ, **ENVIRONMENT, "MEERKAT_CHECKOUT": str(cache.CHECKOUT)})
        if given.install:
            return subprocess.call([cache.CHECKOUT / "tests/install", *given.install], env={**os.environ, **C})
        return run(form, chosen, folder / "source", progress)


def with_affected(chosen, files, form):
    """Adds the parts of this form that the files touch."""
    touched = affected.parts(files)
    if affected.EVERYTHING in touched:
        return [*chosen, *parts.wanted_parts([], form)]
    known = [*parts.wanted_parts([], form), *parts.integration_suites()]
    return list(dict.fromkeys(["lint", *chosen, *(name for name in known if name in touched)]))


def compiler():
    return subprocess.check_output(["rustc", "--version"], text=True).split()[1]


def commit():
    def git(*words):
        return subprocess.run(["git", *words], cwd=cache.CHECKOUT, capture_output=True, text=True).stdout.strip()

    return git("rev-parse", "--short=8", "HEAD") + " with local changes" * bool(git("--no-optional-locks", "status", "--porcelain"))


def begin(form, chosen, given, folder):
    """Returns the form with its seed, and the progress of the new run."""
    # Each form has its own directory, so that the short form can check a fix before the long one continues.
    records = Records(folder / (f"logs-{form.name}" if form.is_long else "logs"))
    if not given.continues and not (chosen and form.is_long):
        records.clear()
    if form is forms.SOAK:
        form = forms.soak(given.seed or (records.load_seed() if given.continues else None))
        records.store_seed(form.seed)
        print(f"tests/run: {seed_note(form)}", flush=True)
    return form, Progress(records, commit(), given.continues)


def seed_note(form):
    return f"`tests/run soak --seed {form.seed}` repeats the seeds of this run"


def run(form, chosen, source, progress):
    interrupt_on_signals()
    is_interrupted = False
    try:
        parts.run(chosen, form, source, progress)
    except BuildFailed:
        print("tests/run: it does not compile, or Clippy has something to say (above)", flush=True)
        return 1
    except KeyboardInterrupt:
        is_interrupted = True
        progress.stop("interrupted")
    notes = [seed_note(form)] if form.seed else []
    if is_interrupted or progress.has_failed:
        notes.append("Add --continue to run only the jobs that have not passed")
    code = summary.report(progress, budgets.seconds(form), notes)
    return INTERRUPTED if is_interrupted else code


if __name__ == "__main__":
    sys.exit(main())
