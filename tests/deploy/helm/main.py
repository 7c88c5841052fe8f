"""Tests of the chart: `tests/deploy/helm/run [--list | --write | --long | TEST...]`."""
import sys
import time
import traceback

import checks
import documents
import effects
import moving


def main(arguments):
    if arguments == ["--write"]:
        documents.write()
        effects.write_all()
        return 0
    defined = vars(checks) | vars(moving)
    tests = {name.replace("_", "-"): test for name, test in defined.items() if getattr(test, "is_test", False)}
    if arguments == ["--list"]:
        print("\n".join(f"{name:34}{test.__doc__}" for name, test in tests.items()))
        return 0
    if arguments in ([], ["--long"]):
        arguments = [name for name, test in tests.items() if arguments or not getattr(test, "is_long", False)]
    if unknown := set(arguments) - tests.keys():
        print(f"tests/deploy/helm/run: there is no test {', '.join(sorted(unknown))}; --list names them", file=sys.stderr)
        return 2
    chosen = {name: test for name, test in tests.items() if name in arguments}
    failed = sum(not passes(name, test) for name, test in chosen.items())
    print(f"{len(chosen) - failed} passed, {failed} failed")
    return int(failed > 0)


def passes(name, test):
    began = time.monotonic()
    try:
        faults = list(test())
    except Exception:
        faults = [traceback.format_exc()]
    print(f"test {name} ... {'FAILED' if faults else 'ok'} <{time.monotonic() - began:.1f}s>", flush=True)
    for fault in faults:
        print("  " + str(fault).replace("\n", "\n  "))
    return not faults


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
