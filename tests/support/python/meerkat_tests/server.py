"""The real server, with three domains and a listener for each admin service."""
import itertools
import subprocess
from dataclasses import dataclass

import tomli_w
from ports import free_port

from . import http, openapi
from .certificates import Certificates
from .daemon import Daemon, spawn
from .programs import MEERKAT, MEERKATCTL
from .waiting import TIMEOUT

DOMAIN = "example.com"
OTHER_DOMAIN = "other.example"
# Another customer, although its name ends with the first domain.
SUBDOMAIN = "a.example.com"
DOMAINS = [DOMAIN, OTHER_DOMAIN, SUBDOMAIN]
ADMIN = f"admin@{DOMAIN}"
# A user of [[admin.users]] with the role admin.
BACKEND = ("backend", "password of the backend")
LISTENERS = {
    "api": ["api", "console", "graphql"],
    "graphql-domain": ["graphql-domain"],
    "graphql-user": ["graphql-user"],
    "mongooseim-rest": ["mongooseim-rest"],
    "ejabberd": ["ejabberd"],
}

_numbers = itertools.count(1)


def unique(prefix):
    """Returns a name that no other test uses."""
    return f"{prefix}{next(_numbers)}"


@dataclass(frozen=True)
class Account:
    server: Server
    jid: str
    password: str

    @property
    def user(self):
        return self.jid.partition("@")[0]

    @property
    def domain(self):
        return self.jid.partition("@")[2]


class Server(Daemon):
    address = "127.0.0.1"
    program = MEERKAT

    def __init__(self, folder, settings=None, prefix=()):
        """`settings` is merged into the default configuration, table by table. `prefix` is a command that runs the server."""
        super().__init__(folder)
        self.prefix, self.config, self.data = prefix, folder / "meerkat.toml", folder / "data"
        self.starttls, self.http_port, self.metrics_port = free_port(), free_port(), free_port()
        self.ports = {name: free_port() for name in LISTENERS}
        # Passwords, tokens and message bodies, which must not appear in the log.
        self.secrets = {BACKEND[1]}
        self.certificates = Certificates(folder, DOMAINS, [self.address])
        self.token = None
        self.configure(settings)

    def configure(self, settings=None):
        """Writes the configuration file, for the next start or reload."""
        pem = str(self.certificates.pem)
        defaults = {
            "general": {"hosts": DOMAINS, "admins": [ADMIN]},
            "tls": {"certificates": [{"certificate": pem, "key": pem}]},
            # The minimum, because hashing passwords is most of the server's work in a typical test.
            "auth": {"scram_iterations": 4096},
            "limits": {"connections": 500},
            "admin": {"users": [{"name": BACKEND[0], "password": BACKEND[1], "role": "admin"}]},
            "listen": {
                "c2s": [{"ip": self.address, "port": self.starttls}],
                "s2s": [],
                "component": [],
                "http": [{"ip": self.address, "port": self.http_port}],
                "metrics": [{"ip": self.address, "port": self.metrics_port}],
                "admin": [{"port": self.ports[name], "serves": serves} for name, serves in LISTENERS.items()],
            },
        }
        self.config.write_text(tomli_w.dumps(merge(defaults, settings or {})))

    def launch(self):
        return spawn([*self.prefix, self.program, "--config", self.config, "--data", self.data], self.log)

    def is_ready(self):
        return http.request(self.metrics_port, "GET", "/readyz").status == 200 and (self.data / "ctl.sock").exists()

    def start(self):
        super().start()
        self.token = self.token or self.create_token("admin")
        return self

    def assert_no_secrets_in_log(self):
        text = self.log_text()
        assert [secret for secret in self.secrets if secret in text] == []
        assert "panicked" not in text

    def ctl_command(self, *words):
        """Returns a command line of meerkatctl for the running server."""
        return [MEERKATCTL, "--socket", self.data / "ctl.sock", *words]

    def offline_command(self, *words):
        """Returns a command line of meerkatctl that needs no running server, such as `db` or `import`."""
        return [MEERKATCTL, *words, "--config", self.config, "--data", self.data]

    def run_ctl(self, *words, **options):
        """Runs meerkatctl, and returns the completed process."""
        return subprocess.run(self.ctl_command(*words), capture_output=True, text=True, timeout=TIMEOUT, **options)

    def ctl(self, *words):
        """Runs meerkatctl, which must succeed, and returns its output."""
        done = self.run_ctl(*words)
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()

    def create_token(self, role, *domains):
        limits = [f"--domain={domain}" for domain in domains]
        token = self.ctl("token", "create", "--name", unique(role), "--role", role, *limits)
        self.secrets.add(token)
        return token

    def post(self, command, arguments=None, token=None, key=None):
        """Sends a command to the HTTP API, and returns the response. `key` is an idempotency key."""
        headers = http.bearer(token or self.token) | ({} if key is None else {"Idempotency-Key": key})
        response = http.request(self.ports["api"], "POST", f"/v1/{command}", arguments, headers)
        if response.status == 200 and command in openapi.OPERATIONS and not openapi.is_stream(command):
            openapi.assert_result_fits(command, response.json)
        return response

    def call(self, command, /, **arguments):
        """Runs a command that must succeed. Returns its result, or the items of its list."""
        response = self.post(command, arguments)
        assert response.status == 200, f"{command}: {response.body}"
        result = response.json
        return result["items"] if isinstance(result, dict) and result.keys() == {"items", "next"} else result

    def account(self, name="user", domain=DOMAIN, is_exact=False):
        """Registers an account. Its name gets a number, unless `is_exact`."""
        username = name if is_exact else unique(name)
        account = Account(self, f"{username}@{domain}", f"secret of {username} ✓")
        self.secrets.add(account.password)
        self.call("account/registerUser", domain=domain, username=username, password=account.password)
        return account


def merge(defaults, changes):
    merged = dict(defaults)
    for key, value in changes.items():
        merged[key] = merge(merged[key], value) if isinstance(merged.get(key), dict) else value
    return merged
