"""Rehearses what an operator does with the Helm chart. `run` starts it, in a network of its own."""
import argparse
import shutil
import sys
import tempfile
import time
import traceback
from pathlib import Path

from operations import Operator, say
from steps import INDEPENDENT, STEPS

STATE = Path("/mnt")
MACHINES = ["machine-1", "machine-2", "machine-3"]


def main():
    parser = argparse.ArgumentParser(prog="tests/deploy/kubernetes/run", description=__doc__)
    parser.add_argument("steps", nargs="*", metavar="STEP", help="only these, after `install` if they need it")
    parser.add_argument("--except", dest="omitted", action="append", default=[], metavar="STEP", help="not this one")
    parser.add_argument("--list", action="store_true", help="print the steps")
    chosen = parser.parse_args()
    if unknown := {*chosen.steps, *chosen.omitted} - set(STEPS):
        parser.error(f"there is no step {' or '.join(sorted(unknown))}; --list prints them")
    if chosen.list:
        return print("\n".join(f"{name:21}{step.__doc__}" for name, step in STEPS.items()))
    names = {*(chosen.steps or STEPS)} - {*chosen.omitted}
    if names - {*INDEPENDENT}:
        names.add("install")
    steps = {name: step for name, step in STEPS.items() if name in names}
    sys.exit(rehearse(steps))


def rehearse(steps):
    failed, times = [], {}
    operator = Operator(STATE, MACHINES)
    for name, step in steps.items():
        print(f"\n{name}: {step.__doc__}", flush=True)
        began, known = time.monotonic(), len(operator.kubelet.failures)
        try:
            step(operator)
            if failures := operator.kubelet.failures[known:]:
                raise RuntimeError(f"the rehearsal itself failed: {failures[0]}")
        except Exception as failure:
            say(f"FAILED: {failure}")
            if not isinstance(failure, AssertionError):
                traceback.print_exc(file=sys.stdout)
            failed.append(name)
        times[name] = time.monotonic() - began
        if "install" in failed:
            break  # Everything else needs it.
    print()
    for name, seconds in times.items():
        print(f"{name:21}{'failed' if name in failed else 'passed'}  {seconds:5.0f} s")
    if failed:
        kept = tempfile.mkdtemp(prefix="rehearsal-")
        shutil.copytree(STATE / "logs", kept, dirs_exist_ok=True)
        print(f"the logs of pods and control plane are in {kept}")
    print(f"{len(times) - len(failed)} passed, {len(failed)} failed", flush=True)
    return int(bool(failed))


if __name__ == "__main__":
    main()
