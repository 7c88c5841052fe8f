"""The output of Rust's test runner.

In its text format, the runner prints the output of failed tests only after the last test, so a program that is killed at its
time limit loses it. The JSON format reports each test as it ends, and this module converts it to the usual text.
"""
import json

OPTIONS = ["-Zunstable-options", "--report-time", "--format=json"]
# The options are unstable.
ENVIRONMENT = {"RUSTC_BOOTSTRAP": "1"}
_EVENT_START = '{ "type": "'


def to_text(log: str) -> str:
    """Converts the events in a log. Other lines, such as those of child processes, stay."""
    lines, running, failures, totals = [], {}, [], []
    for line in log.split("\n"):
        before, event = _split(line)
        if before or not event:
            lines.append(before)
        match event:
            case {"type": "test", "event": "started", "name": name}:
                running[name] = None
            case {"type": "test", "event": "ok" | "failed" | "ignored" as outcome, "name": name}:
                running.pop(name, None)
                seconds = event.get("exec_time", 0)
                lines.append(f"test {name} ... {outcome.replace('failed', 'FAILED')} <{seconds:.3f}s>")
                if outcome == "failed":
                    failures += [f"---- {name} stdout ----", event.get("stdout", "") + event.get("message", "")]
            case {"type": "suite", "event": outcome, "passed": passed, "failed": failed}:
                totals = [f"test result: {outcome.replace('failed', 'FAILED')}. {passed} passed; {failed} failed", ""]
    unfinished = [f"test {name} did not finish" for name in running]
    report = ["failures:", *unfinished, *failures, ""] if failures or unfinished else []
    return "\n".join(lines + report + totals)


def _split(line: str) -> tuple[str, dict]:
    """Returns the text before an event, which a child process wrote without a line break, and the event."""
    before, start, rest = line.partition(_EVENT_START)
    try:
        event = json.loads(start + rest)
    except ValueError:
        return line, {}
    return (before, event) if event["type"] in ("test", "suite") else (line, {})
