"""etcd and two PostgreSQL servers that Patroni manages."""
import json
import shutil

import sql
import web
from network import DRIVER, SCRATCH, Host, spawn
from timing import now, until

PROGRAMS = "/usr/lib/postgresql/15/bin"
AS_POSTGRES = ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"]
KEYS = "/v2/keys/service/meerkat"


class Server(Host):
    def __init__(self, name, number, logs, mode):
        super().__init__(name, number, logs)
        shutil.chown(self.folder, "postgres", "postgres")
        # JSON is valid YAML.
        (self.folder / "patroni.yml").write_text(json.dumps(self._configuration(mode)))

    def start(self):
        self.spawn(*AS_POSTGRES, "patroni", self.folder / "patroni.yml")

    def start_without_patroni(self):
        """Starts PostgreSQL as it was left. Without its synchronous standby it could not commit, so it requires none."""
        self.spawn(*AS_POSTGRES, f"{PROGRAMS}/postgres", "-D", self.folder / "data", "-c", "synchronous_standby_names=")

    async def query(self, statement, database="postgres"):
        return await sql.query(self.address, statement, database)

    async def holds(self, condition):
        """Evaluates an SQL condition. It is false while the server is unavailable."""
        try:
            return await self.query(f"SELECT {condition}") == ["t"]
        except (OSError, sql.SqlError):
            return False

    async def first_commit(self):
        """Waits until the server accepts a commit, and returns that time."""
        # Emitting a transactional message writes WAL, so the commit waits for a synchronous standby like any other.
        commit = "CASE WHEN pg_is_in_recovery() THEN false ELSE pg_logical_emit_message(true, 'probe', '') IS NOT NULL END"
        await until(lambda: self.holds(commit), f"a commit on {self.name}", timeout=60)
        return now()

    async def has_role(self, role):
        return (await web.request(self.address, 8008, f"/{role}"))[0] == 200

    def _configuration(self, mode):
        return {
            "scope": "meerkat",
            "name": self.name,
            "etcd": {"host": f"{DRIVER}:2379"},
            "restapi": {"listen": f"{self.address}:8008", "connect_address": f"{self.address}:8008"},
            "watchdog": {"mode": "off"},
            "bootstrap": {
                "initdb": [{"encoding": "UTF8"}, {"locale": "C.UTF-8"}, "no-sync"],
                "dcs": {
                    # A busy machine must not cause a failover. `expire_leader` shortens the wait for an intended one.
                    "ttl": 60,
                    "loop_wait": 1,
                    "retry_timeout": 20,
                    "maximum_lag_on_failover": 1 << 30,
                    "synchronous_mode": mode != "asynchronous",
                    "synchronous_mode_strict": mode == "strict",
                    "postgresql": {"use_pg_rewind": True},
                },
            },
            "postgresql": {
                "listen": f"{self.address}:5432",
                "connect_address": f"{self.address}:5432",
                "bin_dir": PROGRAMS,
                "data_dir": str(self.folder / "data"),
                "pgpass": str(self.folder / "pgpass"),
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
                # A debug build needs tenths of a second for each SCRAM exchange, which would dominate the timings.
                "pg_hba": ["host all meerkat 192.0.2.0/24 password", "host all all 192.0.2.0/24 trust",
                           "host replication all 192.0.2.0/24 trust"],
                "basebackup": {"checkpoint": "fast"},
                "parameters": {"unix_socket_directories": str(self.folder), "shared_buffers": "32MB"},
            },
        }


class PatroniCluster:
    """`old` is the primary before the fault, and `new` is the replica that replaces it."""

    def __init__(self, mode, logs):
        self.mode, self._logs = mode, logs
        self.old, self.new = Server("db1", 11, logs, mode), Server("db2", 12, logs, mode)
        # The old primary comes first, so a node that takes the first writable host takes the wrong one when it returns.
        self.url = f"postgres://meerkat:secret@{self.old.address}:5432,{self.new.address}:5432/meerkat"

    async def start(self):
        """Returns when the primary has an empty database that an ordinary user owns. The replica is still starting."""
        url = f"http://{DRIVER}:2379"
        spawn(["etcd", "--data-dir", SCRATCH / "etcd", "--enable-v2", "--listen-client-urls", url,
               "--advertise-client-urls", url, "--heartbeat-interval", "20", "--election-timeout", "100"],
              self._logs / "etcd.log")
        await until(lambda: self._etcd("PUT", "/v2/keys/started", "value=yes"), "etcd")
        self.old.start()
        # Patroni's start and initdb can take a minute on a busy machine.
        await until(lambda: self.old.has_role("primary"), "the primary", timeout=120)
        self.new.start()
        await self.old.query("CREATE ROLE meerkat LOGIN PASSWORD 'secret'")
        await self.old.query("CREATE DATABASE meerkat OWNER meerkat")

    async def until_replicated(self):
        """Waits until Patroni would promote the replica, and the replica has replayed all that was written so far."""
        role = "asynchronous" if self.mode == "asynchronous" else "synchronous"
        await until(lambda: self.new.has_role(role), f"the {role} replica")
        (position,) = await self.old.query("SELECT pg_current_wal_flush_lsn()")
        await until(lambda: self.new.holds(f"pg_last_wal_replay_lsn() >= '{position}'"), "the replica to catch up")

    async def expire_leader(self, seconds):
        """Shortens the remaining lifetime of a dead leader's key. Patroni then fails over by itself."""
        assert await self._etcd("PUT", f"{KEYS}/leader", f"ttl={seconds}&refresh=true&prevExist=true"), "no leader key"

    async def switch_over(self):
        body = json.dumps({"leader": self.old.name, "candidate": self.new.name})
        status, text = await web.request(self.old.address, 8008, "/switchover", "POST", body, seconds=60)
        assert status == 200, f"Patroni refused the switchover: {text}"

    async def _etcd(self, method, path, body):
        return (await web.request(DRIVER, 2379, path, method, body))[0] in (200, 201)
