"""Limits a server's memory, including its page cache."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

ROOT = Path("/sys/fs/cgroup")


@contextmanager
def limited_cgroup(limit_bytes: int, parent: Path | None) -> Iterator[Path]:
    """Yields a new cgroup without swap. Its default parent is this process's cgroup, so that outer limits still apply."""
    group = (parent or own_cgroup()) / f"meerkat-size-{os.getpid()}"
    group.mkdir()
    try:
        if (group / "memory.limit_in_bytes").exists():
            limit, swap = group / "memory.limit_in_bytes", group / "memory.swappiness"
        elif (group / "memory.max").exists():
            limit, swap = group / "memory.max", group / "memory.swap.max"
        else:
            raise RuntimeError(f"{group.parent} does not enable the memory controller for its children; use --cgroup")
        limit.write_text(str(limit_bytes))
        if swap.exists():
            swap.write_text("0")
        yield group
    finally:
        group.rmdir()


def command_in(cgroup: Path | None, command: list[str]) -> list[str]:
    """Returns a command that runs `command` in the cgroup, if there is one."""
    return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(cgroup / "cgroup.procs"), *command] if cgroup else command


def own_cgroup() -> Path:
    """Returns the memory cgroup of version 1 if there is one, and else the cgroup of version 2."""
    paths = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    return ROOT / ("memory" + paths["memory"] if "memory" in paths else paths[""].lstrip("/"))


def drop_cache(file: Path) -> None:
    """Evicts a file from the page cache. Pages that another process has read would not count against the limit."""
    with open(file, "rb") as opened:
        os.fsync(opened.fileno())
        os.posix_fadvise(opened.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
