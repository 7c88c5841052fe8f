"""The Meerkat that an installation moves to."""
import json
import subprocess

from meerkat_tests.server import Server, merge

IMPORT_TIMEOUT = 180


class Target(Server):
    """A server that is configured, and starts only with `start`, so that `meerkatctl import` can run first."""

    def __init__(self, folder, settings=None, postgres_url=None):
        self.postgres_url = postgres_url
        super().__init__(folder, settings)
        self.log.touch()

    def configure(self, settings=None):
        storage = {"main": "postgres", "postgres": {"url": self.postgres_url}} if self.postgres_url else {}
        super().configure(merge({"storage": storage}, settings or {}))

    def import_command(self, kind, *arguments):
        return self.offline_command("import", kind, *arguments)

    def run_import(self, kind, *arguments):
        """Runs `meerkatctl import`, and returns the completed process."""
        done = subprocess.run(self.import_command(kind, *arguments), capture_output=True, text=True, timeout=IMPORT_TIMEOUT)
        assert "panicked" not in done.stderr
        return done

    def import_from(self, kind, *arguments, status=0):
        """Runs `meerkatctl import`, which must exit with `status`, and returns its JSON report."""
        done = self.run_import(kind, *arguments, "--json")
        assert done.returncode == status, done.stdout + done.stderr
        return json.loads(done.stdout)["data"]["server"]["import"]
