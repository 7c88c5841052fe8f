"""The base classes of the generated sources."""
import json
import os
import shutil
import subprocess
from contextlib import contextmanager

from meerkat_tests.databases import PostgresServer


class Source:
    """Subclasses implement `generate()`, and `add(batches)`, which archives more messages in an open source."""

    # The first argument of `meerkatctl import`.
    kind = None

    def __init__(self, installation, folder):
        self.installation, self.folder = installation, folder

    def prepare(self):
        """Generates the files, or removes the messages that an earlier run has added to them."""
        manifest = self.folder.with_suffix(".json")
        if not (manifest.exists() and self.folder.exists()):
            manifest.unlink(missing_ok=True)
            shutil.rmtree(self.folder, ignore_errors=True)
            self.folder.mkdir(parents=True)
            self.generate()
            manifest.write_text(json.dumps(self._sizes()))
        generated = json.loads(manifest.read_text())
        for name, size in self._sizes().items():
            if name not in generated:
                (self.folder / name).unlink()
            elif size > generated[name]:
                os.truncate(self.folder / name, generated[name])

    @contextmanager
    def open(self):
        """Yields the remaining arguments of `meerkatctl import`."""
        yield [self.folder]

    def _sizes(self):
        return {str(path.relative_to(self.folder)): path.stat().st_size for path in self.folder.rglob("*") if path.is_file()}


class SqlSource(Source):
    """Subclasses yield the lines of psql scripts from `script()` and `archive(batches)`."""

    arguments = ()

    def generate(self):
        with open(self.folder / "load.sql", "w", encoding="utf-8") as script:
            script.writelines(self.script())
            script.write("VACUUM ANALYZE; CHECKPOINT;\n")

    @contextmanager
    def open(self):
        with PostgresServer() as server:
            self._database = server.create_database()
            subprocess.run([*server.client(self._database.name), "-f", self.folder / "load.sql"], check=True)
            yield [self._database.read_only_url(), *self.arguments]

    def add(self, batches):
        self._database.execute("".join(self.archive(batches)))


def copy(table, rows):
    """Yields a COPY statement. The values must be escaped for its text format."""
    yield f"COPY {table} FROM STDIN;\n"
    for row in rows:
        yield "\t".join(map(str, row)) + "\n"
    yield "\\.\n"
