"""Runs an installed release of MongooseIM like the other servers of a comparison, without writing to its directory."""

import shutil
from pathlib import Path
from typing import Any

from credentials import scram_keys
from servers import NO_BUSY_WAITING, Server, Unavailable

# The flags of a production release, without a node name: it then needs neither epmd nor a distribution port.
FLAGS = ["+P", "10000000", "+Q", "250000", "-env", "ERL_FULLSWEEP_AFTER", "2", "-setup", "verify_directories", "false"]


class MongooseServer(Server):
    """MongooseIM with its accounts and archives in PostgreSQL."""

    def __init__(self, release: Path | None, *arguments: Any) -> None:
        if not release or not (release / "releases/start_erl.data").is_file():
            raise Unavailable("--mongooseim must name an installed release: the directory with releases/start_erl.data")
        self.release = release.resolve()
        self.runtime_version, self.version = (release / "releases/start_erl.data").read_text().split()
        self.schema = next(self.release.glob("lib/mongooseim-*/priv/pg.sql"), None)
        if not self.schema:
            raise Unavailable(f"{release} has no lib/mongooseim-*/priv/pg.sql")
        super().__init__(*arguments)

    def mongooseim(self, configuration: Path) -> tuple[list[str], dict[str, str]]:
        # PostgreSQL's user may be unable to read the release.
        self.database.load(shutil.copyfile(self.schema, self.folder / "schema.sql"))
        programs = self.release / f"erts-{self.runtime_version}/bin"
        environment = {"ROOTDIR": str(self.release), "BINDIR": str(programs), "EMU": "beam", "PROGNAME": "mongooseim",
                       "EJABBERD_CONFIG_PATH": str(configuration), "ERL_CRASH_DUMP_BYTES": "0"}
        boot = self.release / "releases" / self.version / "start"
        return [str(programs / "erlexec"), "-noinput", "-boot", str(boot), *FLAGS, *NO_BUSY_WAITING], environment

    def make_accounts(self, count: int, from_passwords: bool = False) -> None:
        """Inserts the accounts. With `mod_privacy`, 6.8.0 logs long errors for each in-band registration."""
        details = "==MULTI_SCRAM==,1,===SHA1===" + "|".join(scram_keys(1))
        script = self.folder / "accounts.sql"
        script.write_text("INSERT INTO users (server, username, password, pass_details) "
                          f"SELECT 'localhost', 'load' || n, '', '{details}' FROM generate_series(0, {count - 1}) AS n")
        self.database.load(script)
