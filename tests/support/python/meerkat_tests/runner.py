"""The runner of the suites that enter their own namespaces. The other suites use pytest."""
import contextlib
import textwrap
import time
import traceback


class Runner:
    def __init__(self):
        self.passed = self.failed = 0

    @contextlib.contextmanager
    def case(self, name, diagnostics=lambda: ""):
        """Runs the block as a test. An exception fails only this test, and is printed with the text of `diagnostics()`."""
        started = time.monotonic()
        try:
            yield
        except Exception:
            self.record(name, False, time.monotonic() - started, traceback.format_exc())
            _print_details(diagnostics())
        else:
            self.record(name, True, time.monotonic() - started)

    def record(self, name, has_passed, seconds, details=""):
        self.passed += has_passed
        self.failed += not has_passed
        print(f"{'ok' if has_passed else 'FAILED':6} {name} ({seconds:.0f} s)", flush=True)
        _print_details(details)

    def finish(self):
        """Prints the totals in the form that tests/run reads, and returns the exit code."""
        print(f"{self.passed} passed, {self.failed} failed", flush=True)
        return int(self.failed > 0)


def _print_details(text):
    if text:
        print(textwrap.indent(text.rstrip(), " " * 7), flush=True)
