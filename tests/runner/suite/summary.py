"""Prints the end of a run's output."""
from progress import Progress
from results import SLOWEST, Result

NAMED_FAILURES = 15
# The last line names at most so many parts for each reason.
NAMED_SKIPS = 8


def report(progress: Progress, budgets: dict[str, int], notes: list[str]) -> int:
    """Returns the exit code. `budgets` has the planned seconds of jobs, and `notes` further lines to print."""
    results = progress.results + progress.earlier
    _print_details(results)
    print(f"\n{'part':32}{'seconds':>8}{'budget':>8}{'busy':>8}{'passed':>8}{'failed':>8}")
    for one in sorted(results, key=lambda one: -one.seconds):
        origin = f"  earlier run, {one.commit}" if one.run else ""
        print(f"{one.name:32}{one.seconds:8.0f}{budgets.get(one.name, ''):>8}{one.busy:8.0f}{one.passed:8}{one.failed:8}{origin}")
    print(f"\n{progress.commit}: {progress.build_seconds:.0f} seconds for the builds, {progress.test_seconds:.0f} seconds "
          f"({progress.test_seconds / 60:.0f} minutes) for the tests; what each part printed is in {progress.records.directory}")
    for line in [*_describe_earlier(progress), *notes, ""]:
        print(line)
    # CI services often keep only the end of the output.
    for test in [test for one in results for test in one.failed_tests()][:NAMED_FAILURES]:
        print(f"FAILED {test}")
    passed, failed = sum(one.passed for one in results), sum(one.failed for one in results)
    print(f"{passed} passed, {failed} failed, {_describe_skips(progress.skipped, results)}", flush=True)
    return int(failed > 0 or passed == 0)


def _print_details(results: list[Result]) -> None:
    tests = [(seconds, f"{one.name}: {name}") for one in results for seconds, name in one.slowest]
    if slowest := sorted(tests, reverse=True)[:SLOWEST]:
        print(f"\nThe {len(slowest)} slowest tests:")
        for seconds, name in slowest:
            print(f"{seconds:8.1f} s  {name}")
    if told := [line for one in results for line in one.told]:
        print("\n" + "\n".join(told))


def _describe_earlier(progress: Progress) -> list[str]:
    lines = []
    for run, commit in sorted({(one.run, one.commit) for one in progress.earlier}):
        count = sum((one.run, one.commit) == (run, commit) for one in progress.earlier)
        place = "the same commit" if commit == progress.commit else f"ANOTHER COMMIT, {commit}"
        lines.append(f"Results from the run of {run}, on {place}: {count}")
    return lines


def _describe_skips(skipped: dict[str, str], results: list[Result]) -> str:
    by_reason: dict[str, list[str]] = {}
    for name, reason in skipped.items():
        by_reason.setdefault(reason, []).append(name)
    for one in results:
        for reason in one.skipped:
            by_reason.setdefault(reason, []).append(f"some of {one.name}")
    reasons = []
    for reason, names in by_reason.items():
        more = f" and {len(names) - NAMED_SKIPS} more" if len(names) > NAMED_SKIPS else ""
        reasons.append(f"{reason}: {', '.join(names[:NAMED_SKIPS])}{more}")
    count = len({name for names in by_reason.values() for name in names})
    return f"{count} {'part' if count == 1 else 'parts'} skipped" + f" ({'; '.join(reasons)})" * bool(reasons)
