"""Debian's Prosody."""
import subprocess
from pathlib import Path

from meerkat_tests.certificates import Certificates
from meerkat_tests.daemon import is_listening, spawn
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import TIMEOUT
from ports import free_port

from .old_server import OldServer
from .proof.people import ROMEO

DRIVERS = {"postgres": "PostgreSQL", "mysql": "MySQL"}


class Prosody(OldServer):
    program, start_timeout = "Prosody", 120
    kind, upload_path = "prosody", "/file_share"
    # An early pass leaves out recent messages, and PostgreSQL moves only past months to the cold archive.
    days_behind = 70

    def __init__(self, folder, storage='"internal"', database=None, vcard="vcard_legacy", upload="http_file_share",
                 authentication="internal_hashed"):
        """`storage` is that option in Lua. Without a `databases.Database`, SQL storage uses SQLite."""
        super().__init__(folder)
        self.data, self.config, self.database = folder / "data", folder / "prosody.cfg.lua", database
        self.data.mkdir()
        self.starttls, self.http_port = free_port(), free_port()
        self.certificates = Certificates(folder, [DOMAIN])
        self.config.write_text(f"""
local time = os.time
os.time = function(date) return date and time(date) or time() - {self.days_behind} * 86400 end
run_as_root = true
data_path = "{self.data}"
certificates = "{self.data}"
log = {{ info = "*console" }}
interfaces = {{ "{self.address}" }}
c2s_ports = {{ {self.starttls} }}
http_interfaces = {{ "{self.address}" }}
http_ports = {{ {self.http_port} }}
https_ports = {{}}
http_external_url = "https://{self.upload}/"
network_settings = {{ nagle = false }}
ssl = {{ certificate = "{self.certificates.pem}", key = "{self.certificates.pem}" }}
modules_enabled = {{ "roster", "saslauth", "tls", "disco", "blocklist", "bookmarks", "carbons", "pep", "private", "ping",
  "smacks", "mam", "cloud_notify", "register", "tombstones", "lastlog2", "deferred_stop", "{vcard}" }}
modules_disabled = {{ "s2s", "s2s_auth_certs", "posix" }}
plugin_paths = {{ "{Path(__file__).parent}" }}
admins = {{ "{ROMEO}" }}
authentication = "{authentication}"
storage = {storage}
{_sql_option(database) if database else ""}
VirtualHost "{DOMAIN}"
Component "{self.muc}" "muc"
modules_enabled = {{ "muc_mam", "vcard_muc", "muc_moderation" }}
component_admins_as_room_owners = false
Component "{self.pubsub}" "pubsub"
Component "{self.upload}" "{upload}"
http_paths = {{ upload = "{self.upload_path}" }}
""")

    def launch(self):
        return spawn(["prosody", "--config", self.config, "-F"], self.log, cwd=self.folder)

    def is_ready(self):
        return all(is_listening(self.address, port) for port in (self.starttls, self.http_port))

    def register(self, user, password):
        command = ["prosodyctl", "--config", self.config, "register", user, DOMAIN, password]
        done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
        assert done.returncode == 0, done.stdout + done.stderr

    def sources(self):
        return [self.data, self.database.read_only_url()] if self.database else [self.data]


def _sql_option(database):
    return (f'sql = {{ driver = "{DRIVERS[database.server.scheme]}", host = "{database.host}", port = {database.port}, '
            f'database = "{database.name}", username = "{database.user}", password = "{database.password}" }}')
