"""Samples a server's memory and database size during a long run, and decides whether they stay level."""

import itertools
import sqlite3
import statistics
import sys
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import phones
from formatting import markdown, number

GROWTH_LIMIT = 1.1


@dataclass(frozen=True)
class Sample:
    anonymous_kib: int
    rss_kib: int
    # This includes the pages that are only in the WAL so far.
    database_bytes: int
    wal_bytes: int
    last_id: int
    new_messages: int


class Sampler:
    """A hook that takes a sample before the first interval, and after each."""

    def __init__(self, pid: int, file: Path) -> None:
        self.pid, self.file = pid, file
        self.samples: list[Sample] = []

    def __call__(self, edge: str, _name: str) -> None:
        if edge == "begin" and self.samples:
            return
        status = dict(line.split(":", 1) for line in Path(f"/proc/{self.pid}/status").read_text().splitlines())
        anonymous, rss = (int(status[name].split()[0]) for name in ("RssAnon", "VmRSS"))
        with closing(sqlite3.connect(f"{self.file.as_uri()}?mode=ro", uri=True)) as database:
            # A row without owners records acknowledgements, and is not a message.
            size, last, messages = database.execute(
                """SELECT page_count * page_size, (SELECT max(id) FROM message),
                          (SELECT count(*) FROM message WHERE id > ? AND length(owners) > 0)
                   FROM pragma_page_count, pragma_page_size""", [self.samples[-1].last_id if self.samples else None]).fetchone()
        self.samples.append(Sample(anonymous, rss, size, Path(f"{self.file}-wal").stat().st_size, last, messages))
        print(f"  {self.samples[-1]}", file=sys.stderr)


def table(samples: list[Sample], phases: list[phones.Phase]) -> str:
    ends = samples[1:]
    columns = {
        "anonymous memory, MiB": [sample.anonymous_kib / 1024 for sample in ends],
        "RSS, MiB": [sample.rss_kib / 1024 for sample in ends],
        "file growth per message, bytes": [(end.database_bytes - start.database_bytes) / max(end.new_messages, 1)
                                           for start, end in itertools.pairwise(samples)],
        "WAL, MiB": [sample.wal_bytes / 2**20 for sample in ends],
        "CPU per operation, ms": [phones.FIGURES["CPU, ms"](phase) for phase in phases],
        "disk writes per operation, KB": [phones.disk_kilobytes(phase) for phase in phases],
    }
    lines = [[str(interval), f"{sample.new_messages:,}", *map(number, figures)]
             for interval, (sample, *figures) in enumerate(itertools.zip_longest(ends, *columns.values()), 1)]
    return markdown(["interval", "messages", *columns], [*lines, ["trend", "", *map(trend, columns.values())]])


def trend(figures: list[float]) -> str:
    """Compares the last third of the intervals with the third before it. Caches fill during the first."""
    third = len(figures) // 3
    if not third or None in figures or (middle := statistics.mean(figures[-2 * third:-third])) <= 0:
        return "**unknown**"
    ratio = statistics.mean(figures[-third:]) / middle
    return f"{ratio:.2f}, {'level' if ratio <= GROWTH_LIMIT else '**grows**'}"
