"""OpenLDAP's server."""
import shutil
import subprocess

from .daemon import Daemon, is_listening, spawn


class Slapd(Daemon):
    """Serves one database. With `ldaps`, it also listens on port 636."""

    program = "slapd"

    def __init__(self, folder, address, port, ldaps=False):
        super().__init__(folder)
        self.address, self.port, self._config = address, port, folder / "slapd.conf"
        self._urls = f"ldap://{address}:{port}" + f" ldaps://{address}" * ldaps

    def configure(self, suffix, general, database):
        """Takes the lines of slapd.conf before and within the database's section. They apply from the next start on."""
        schemas = "".join(f"include /etc/ldap/schema/{name}.schema\n" for name in ("core", "cosine", "inetorgperson", "nis"))
        self._config.write_text(f"{schemas}moduleload back_mdb\n{general}"
                                f"database mdb\nmaxsize 1000000000\nsuffix {suffix}\ndirectory {self.folder}/data\n{database}")

    def load(self, ldif):
        """Replaces the database of the stopped server."""
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        (self.folder / "data").mkdir()
        subprocess.run(["/usr/sbin/slapadd", "-q", "-f", self._config], input=ldif, text=True, check=True)

    def launch(self):
        return spawn(["/usr/sbin/slapd", "-d0", "-f", self._config, "-h", self._urls], self.log)

    def is_ready(self):
        return is_listening(self.address, self.port)
