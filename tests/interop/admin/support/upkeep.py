"""Helpers for the tests of backups and alerts, and disks that a test can fill."""
import os
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from meerkat_tests import http
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import eventually

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="mounts a file system")


def with_small_disk(directory, megabytes):
    """Returns a prefix that gives only the server a disk of this size at `directory`."""
    directory.mkdir()
    return ["unshare", "--mount", "sh", "-c", f'mount -t tmpfs -o size={megabytes}m tmpfs "$0" && exec "$@"', directory]


def as_seen_by(server, path):
    return Path(f"/proc/{server.process.pid}/root{path}")


def await_runs(server, job, count):
    """Waits until a job has completed this many runs that began after the call."""
    seen = set()

    def has_run():
        seen.update(one["lastRun"] for one in server.call("server/jobs") if one["name"] == job)
        return len(seen) > count + 1

    eventually(has_run, f"{count} runs of {job}", timeout=60, interval=0.1)


def upload(server, content):
    """Returns the path of the file's URL."""
    slot = server.call("httpUpload/getUrl", domain=DOMAIN, filename="a.bin", size=len(content), timeout=60)
    url = urlsplit(slot["putUrl"])
    assert http.request(server.http_port, "PUT", f"{url.path}?{url.query}", content).status == 201
    return urlsplit(slot["getUrl"]).path
