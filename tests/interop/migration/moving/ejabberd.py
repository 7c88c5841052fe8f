"""Debian's ejabberd as the old server, on Mnesia or SQL."""
import json
import subprocess
from pathlib import Path

from meerkat_tests import ejabberd
from meerkat_tests.server import DOMAIN, merge

from .old_server import OldServer

SCHEMAS = Path("/usr/share/ejabberd/sql")
# Modules of Debian's configuration that need no options.
MODULES = ["blocking", "caps", "carboncopy", "mqtt", "privacy", "private", "push", "shared_roster", "vcard"]


class Ejabberd(ejabberd.Ejabberd, OldServer):
    kind, upload_path = "ejabberd", "/upload"

    def __init__(self, folder, database=None, has_new_schema=False, settings=None):
        """`database` is None for Mnesia, "sqlite", or an empty `meerkat_tests.databases.Database`."""
        super().__init__(folder)
        self.http_port, self.database, self.has_new_schema = self.port, database, has_new_schema
        self.dump_file, self.docroot, self.sqlite = folder / "ejabberd.dump", folder / "upload", folder / "ejabberd.db"
        self.docroot.mkdir()
        self.config = json.loads((folder / "ejabberd.yml").read_text())
        self.config["listen"][1]["request_handlers"][self.upload_path] = "mod_http_upload"
        for changes in ({"hosts": [DOMAIN], "modules": self._modules()}, self._prepare_storage(), settings or {}):
            self.config = merge(self.config, changes)
        self._write_config()

    @property
    def scram_mechanism(self):
        return "SCRAM-SHA-" + (self.config.get("auth_scram_hash", "sha").removeprefix("sha") or "1")

    def call(self, command, **arguments):
        response = self.post(command, arguments)
        assert response.status == 200, response

    def register(self, user, password):
        self.call("register", user=user, host=DOMAIN, password=password)

    def sources(self):
        if not self.database:
            return [self.dump_file, self.docroot]
        database = self.sqlite if self.database == "sqlite" else self.database.url
        return [database, self.dump_file, self.docroot, *([] if self.has_new_schema else ["--domain", DOMAIN])]

    def dump(self):
        """Dumps Mnesia while clients are connected, for an early pass."""
        self.call("dump", file=str(self.dump_file))

    def stop(self):
        """Follows the guide's cut-over: stops the node, and starts it without listeners for the last dump."""
        if self.process.poll() is not None:
            return
        OldServer.stop(self)
        self._write_config(listen=[])
        self.process = self.spawn_node(f'ejabberd_ctl:process(["dump", "{self.dump_file}"]), init:stop()')
        try:
            assert self.process.wait(self.start_timeout) == 0, self.log_text()
        except subprocess.TimeoutExpired:
            self.process.kill()
            raise
        self._write_config()

    def __exit__(self, *_):
        super().stop()

    def _write_config(self, **changes):
        (self.folder / "ejabberd.yml").write_text(json.dumps(self.config | changes, indent=2))

    def _modules(self):
        put_url = f"http://{self.address}:{self.port}{self.upload_path}"
        return {f"mod_{name}": {} for name in MODULES} | {
            "mod_http_upload": {"hosts": [self.upload], "docroot": str(self.docroot), "put_url": put_url, "access": "all"},
            "mod_mam": {"default": "always"},
            "mod_muc": {"hosts": [self.muc], "default_room_options": {"mam": True}},
            "mod_pubsub": {"hosts": [self.pubsub], "plugins": ["flat", "pep"]},
            "mod_roster": {"versioning": True, "store_current_id": True},
            "mod_stream_mgmt": {"resend_on_timeout": "if_offline"},
        }

    def _prepare_storage(self):
        """Creates the tables, and returns the options that select them."""
        database = self.database
        if not database:
            return {}
        options = {"default_db": "sql", "auth_method": "sql", "new_sql_schema": self.has_new_schema, "sql_pool_size": 1}
        if database == "sqlite":
            return options | {"sql_type": "sqlite", "sql_database": str(self.sqlite)}
        driver, schema = ("pgsql", "pg") if database.server.scheme == "postgres" else ("mysql", "mysql")
        database.load(SCHEMAS / f"{schema}{'.new' if self.has_new_schema else ''}.sql")
        return options | {"sql_type": driver, "sql_server": database.host, "sql_port": database.port,
                          "sql_database": database.name, "sql_username": database.user, "sql_password": database.password}
