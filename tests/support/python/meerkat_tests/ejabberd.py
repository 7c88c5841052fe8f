"""Debian's ejabberd on loopback, with the domains and the administrator of `meerkat_tests.server`."""
import glob
import json
import os
import subprocess
from datetime import datetime, timedelta
from pathlib import Path
from types import SimpleNamespace

import trustme
from ports import free_port

from . import http
from .server import ADMIN, DOMAINS, _merge
from .waiting import TIMEOUT, eventually

ADMIN_PASSWORD = "password of the administrator"
MODULES = ["admin_extra", "disco", "http_api", "last", "muc", "muc_admin", "offline", "ping", "roster"]
START_TIMEOUT = 120


class Ejabberd:
    """Use it in a `with` statement. `port` serves /api/COMMAND, and `headers` has the credentials for it."""

    address = "127.0.0.1"

    def __init__(self, folder, settings=None, prefix=()):
        """`settings` is merged into ejabberd.yml, table by table: `{"modules": {"mod_mam": {"default": "always"}}}`.

        `prefix` is a command that runs the Erlang VM, such as `["taskset", "-c", "0"]`.
        """
        folder.mkdir(parents=True, exist_ok=True)
        self.folder, self.log, self.prefix = folder, folder / "log", prefix
        self.port, self.starttls = free_port(), free_port()
        self.headers = http.basic(ADMIN, ADMIN_PASSWORD)
        self.certificates = SimpleNamespace(ca=folder / "ca.pem")
        self.process = None
        authority = trustme.CA()
        authority.cert_pem.write_to_path(self.certificates.ca)
        names = [*DOMAINS, *(f"*.{domain}" for domain in DOMAINS)]
        # ejabberd sets a timer for the expiry, which trustme's default of the year 3000 overflows.
        issued = authority.issue_cert(*names, not_after=datetime.now() + timedelta(days=365))
        issued.private_key_and_cert_chain_pem.write_to_path(folder / "server.pem")
        # Each API version needs its own handler, and ejabberd takes the first one whose path is a prefix.
        handlers = {path: "mod_http_api" for path in ("/api/v0", "/api/v1", "/api")}
        defaults = {
            "hosts": DOMAINS,
            # At the level info, ejabberd logs each API call.
            "loglevel": "warning",
            "certfiles": [str(folder / "server.pem")],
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
        (folder / "ejabberd.yml").write_text(json.dumps(_merge(defaults, settings or {}), indent=2))

    def start(self):
        user, domain = ADMIN.split("@")
        register = f'ejabberd_auth:try_register(<<"{user}">>, <<"{domain}">>, <<"{ADMIN_PASSWORD}">>)'
        self.launch(register)
        try:
            eventually(self._is_ready, "ejabberd to start", START_TIMEOUT)
        except BaseException:
            self.stop()
            raise
        return self

    def launch(self, expression):
        """Starts the node, which evaluates the Erlang `expression` once ejabberd runs."""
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
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                command, env=os.environ | environment, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )

    def stop(self):
        if self.process and self.process.poll() is None:
            self.process.kill()
            self.process.wait(TIMEOUT)

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.stop()

    def post(self, command, arguments):
        """Sends a command as the administrator, and returns the response."""
        return http.request(self.port, "POST", f"/api/{command}", arguments, self.headers)

    def _is_ready(self):
        assert self.process.poll() is None, f"ejabberd exited:\n{self.log.read_text(errors='replace')}"
        try:
            return self.post("connected_users_number", {}).status == 200
        except OSError:
            return False
