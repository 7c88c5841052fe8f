"""The results of jobs: read from their output, and stored so that a later run can continue."""
import json
import re
import shutil
from dataclasses import asdict, dataclass, field
from pathlib import Path

# A test as Rust's runner and the scenarios' runner report it.
TEST = re.compile(r"^test (.+?) \.\.\. (?:ok|FAILED) <([0-9.]+)s>$", re.M)
# The line with which each of the test runners names a failed test.
FAILED_TEST = re.compile(r"^(?:test (.+?) \.\.\. FAILED|FAIL(?:ED)?:? +(\w.*)|ERROR:? (\S*test_.*))", re.M)
CLOSING = re.compile(r"\b(\d+) passed[;,] (\d+) failed")
# The line with which a job reports that it left out a check, and why.
SKIPPED = re.compile(r"^skipped: (.+)$", re.M)
SLOWEST = 10


@dataclass
class Result:
    name: str
    # A digest of the job's command and parameters.
    fingerprint: str = ""
    seconds: float = 0
    # The CPU time of the job and of the processes that it waited for.
    busy: float = 0
    passed: int = 0
    failed: int = 0
    failures: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)
    # The slowest tests, as seconds and name.
    slowest: list[tuple[float, str]] = field(default_factory=list)
    told: list[str] = field(default_factory=list)
    # The commit and the start of the run, once the result is stored.
    commit: str = ""
    run: str = ""

    def read(self, text: str, code: int, stop: str = "") -> None:
        """Takes the counts from a job's output. `stop` is the reason for which the runner ended the job."""
        closing = [(int(passed), int(failed)) for passed, failed in CLOSING.findall(text)]
        tests = [(float(seconds), name) for name, seconds in TEST.findall(text)]
        # pytest names a failure when it happens, and again with its message at the end.
        lines = ("".join(groups) for groups in FAILED_TEST.findall(text))
        named = list({line.partition(" - ")[0]: line for line in lines}.values())
        if closing:
            self.passed, self.failed = (sum(column) for column in zip(*closing, strict=True))
        elif code or stop:
            self.failed = len(named)
        else:
            self.passed = 1
        self.failed = self.failed + 1 if stop else max(self.failed, int(code != 0))
        if self.failed:
            self.failures = [*named, stop] if stop else named or [text.rstrip().rpartition("\n")[2]]
        self.skipped = list(dict.fromkeys(SKIPPED.findall(text)))
        self.slowest = sorted(tests, reverse=True)[:SLOWEST]

    def failed_tests(self) -> list[str]:
        """Returns a line for each failed test, or the job's last line if it names none."""
        return [f"{self.name}: {failure:.300}" for failure in self.failures]


class Records:
    """The directory of one form: the output and the latest result of each job."""

    def __init__(self, directory: Path):
        self.directory = directory
        directory.mkdir(parents=True, exist_ok=True)

    def clear(self) -> None:
        shutil.rmtree(self.directory)
        self.directory.mkdir()

    def load(self, name: str) -> Result | None:
        try:
            return Result(**json.loads(self._file(name).read_text()))
        except (FileNotFoundError, ValueError, TypeError):
            # A killed run can leave part of a file, and another version of the runner other fields.
            return None

    def store(self, result: Result) -> None:
        self._file(result.name).write_text(json.dumps(asdict(result)))

    def forget(self, name: str) -> None:
        self._file(name).unlink(missing_ok=True)

    def load_seed(self) -> int | None:
        file = self.directory / "seed"
        return int(file.read_text()) if file.exists() else None

    def store_seed(self, seed: int) -> None:
        (self.directory / "seed").write_text(f"{seed}\n")

    def _file(self, name: str) -> Path:
        return self.directory / f"{file_stem(name)}.json"


def file_stem(name: str) -> str:
    return name.replace("/", "-")
