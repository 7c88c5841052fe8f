import json
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest
from meerkat_tests.databases import PostgresServer
from meerkat_tests.server import Server
from meerkat_tests.waiting import TIMEOUT


@pytest.fixture(scope="session")
def newest_programs():
    """conda-forge's newest PostgreSQL. It is not in the tests' cache, which the user `postgres` may be unable to reach."""
    if not shutil.which("micromamba"):
        pytest.skip("no micromamba")
    folder = Path(tempfile.mkdtemp(prefix="postgresql-"))
    folder.chmod(0o755)
    subprocess.run(["micromamba", "create", "--quiet", "--yes", "--prefix", folder / "conda", "--channel", "conda-forge",
                    "postgresql"], check=True)
    yield folder / "conda/bin"
    shutil.rmtree(folder)


@pytest.fixture(scope="session", params=["debian", pytest.param("newest", marks=pytest.mark.long)])
def programs(request):
    return request.getfixturevalue("newest_programs") if request.param == "newest" else None


@pytest.fixture(scope="session")
def postgres(programs):
    with PostgresServer(programs, "max_connections = 40") as server:
        yield server


class Node(Server):
    def doctor(self, check="postgres"):
        """Returns the findings of one check as lines: the level, what was seen, and the advice."""
        done = subprocess.run(self.offline_command("doctor", "--json"), capture_output=True, text=True, timeout=2 * TIMEOUT)
        findings = json.loads(done.stdout)["data"]["server"]["doctor"]["findings"]
        return "\n".join(f"{one['level']}: {one['seen']}: {one.get('advice')}" for one in findings if one["check"] == check)


@pytest.fixture
def new_node(tmp_path):
    """Configures a server on a database, and does not start it. It stops with the test."""
    nodes = []

    def create(url, **settings):
        storage = {"main": "postgres", "postgres": {"url": url, **settings}}
        nodes.append(Node(tmp_path / f"node-{len(nodes)}", {"storage": storage}))
        return nodes[-1]

    yield create
    for node in nodes:
        node.stop()
