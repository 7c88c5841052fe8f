"""Debian's ejabberd on loopback, with the domains and the administrator of `meerkat_tests.server`."""
import glob
import json
import os
from datetime import datetime, timedelta
from pathlib import Path

from ports import free_port

from . import http
from .certificates import Certificates
from .daemon import Daemon, spawn
from .server import ADMIN, DOMAINS, merge

ADMIN_PASSWORD = "password of the administrator"
MODULES = ["admin_extra", "disco", "http_api", "last", "muc", "muc_admin", "offline", "ping", "roster"]


class Ejabberd(Daemon):
    """Use it in a `with` statement. `port` serves /api/COMMAND, and `headers` has the credentials for it."""

    program, start_timeout = "ejabberd", 120
    address = "127.0.0.1"

    def __init__(self, folder, settings=None, prefix=()):
        """`settings` is merged into ejabberd.yml, table by table: `{"modules": {"mod_mam": {"default": "always"}}}`.

        `prefix` is a command that runs the Erlang VM, such as `["taskset", "-c", "0"]`.
        """
        super().__init__(folder)
        self.prefix = prefix
        self.port, self.starttls = free_port(), free_port()
        self.headers = http.basic(ADMIN, ADMIN_PASSWORD)
        # ejabberd sets a timer for the expiry, which trustme's default of the year 3000 overflows.
        self.certificates = Certificates(folder, DOMAINS, not_after=datetime.now() + timedelta(days=365))
        # Each API version needs its own handler, and ejabberd takes the first one whose path is a prefix.
        handlers = {path: "mod_http_api" for path in ("/api/v0", "/api/v1", "/api")}
        defaults = {
            "hosts": DOMAINS,
            # At the level info, ejabberd logs each API call.
            "loglevel": "warning",
            "certfiles": [str(self.certificates.pem)],
            "acme": {"auto": False},
            "s2s_access": "none",
            "acl": {"admin": {"user": [ADMIN]}},
            "api_permissions": {"administrators": {"who": {"acl": "admin"}, "what": "*"}},
            "listen": [
                {"ip": self.address, "port": self.starttls, "module": "ejabberd_c2s", "starttls": True},
                {"ip": self.address, "port": self.port, "module": "ejabberd_http", "request_handlers": handlers},
            ],
            "modules": {f"mod_{name}": {} for name in MODULES},
        }
        # JSON is valid YAML.
        (folder / "ejabberd.yml").write_text(json.dumps(merge(defaults, settings or {}), indent=2))

    def launch(self):
        user, domain = ADMIN.split("@")
        return self.spawn_node(f'ejabberd_auth:try_register(<<"{user}">>, <<"{domain}">>, <<"{ADMIN_PASSWORD}">>)')

    def spawn_node(self, expression):
        """Returns the process of a node that evaluates the Erlang `expression` once ejabberd runs."""
        installed = glob.glob("/usr/lib/*/ejabberd-*")
        assert installed, "install the Debian package ejabberd"
        environment = {
            "EJABBERD_CONFIG_PATH": str(self.folder / "ejabberd.yml"),
            "EJABBERD_LOG_PATH": str(self.folder / "ejabberd.log"),
            "ERL_LIBS": str(Path(installed[0]).parent),
            "ERL_CRASH_DUMP_BYTES": "0",
        }
        # Busy waiting would count as work in a benchmark.
        erlang = "erl -noinput +sbwt none +sbwtdcpu none +sbwtdio none".split()
        command = [*self.prefix, *erlang, "-mnesia", "dir", f'"{self.folder}/data"', "-s", "ejabberd", "-eval", expression]
        return spawn(command, self.log, env=os.environ | environment, cwd=self.folder)

    def is_ready(self):
        return self.post("connected_users_number", {}).status == 200

    def stop(self):
        self.kill()

    def post(self, command, arguments):
        """Sends a command as the administrator, and returns the response."""
        return http.request(self.port, "POST", f"/api/{command}", arguments, self.headers)
