"""LDAP servers on loopback: OpenLDAP, Samba's Active Directory, and a proxy that changes their traffic."""

import base64
import select
import socket
import socketserver
import subprocess
import threading

from meerkat_tests import slapd
from meerkat_tests.daemon import Daemon, is_listening, spawn
from ports import free_port

SUFFIX = "dc=example,dc=com"
PEOPLE, GROUPS = f"ou=people,{SUFFIX}", f"ou=groups,{SUFFIX}"
PASSWORD = "Secret-in-LDAP-1"


def entry(dn, **attributes):
    """Returns LDIF. An attribute has one value or a list."""
    pairs = [
        (name, value)
        for name, values in {"dn": dn, **attributes}.items()
        for value in (values if isinstance(values, list) else [values])
    ]
    return (
        "".join(f"{name}:: {base64.b64encode(value.encode()).decode()}\n" if value else f"{name}:\n" for name, value in pairs)
        + "\n"
    )


def dn_of(uid):
    return f"uid={uid},{PEOPLE}"


def person(uid, dn=None, **attributes):
    usual = {"objectClass": "inetOrgPerson", "uid": uid, "cn": uid.title(), "sn": "Verona", "userPassword": PASSWORD}
    return entry(dn or dn_of(uid), **usual | attributes)


def group(name, *members):
    return entry(f"cn={name},{GROUPS}", objectClass="groupOfNames", cn=name, member=list(members))


class LdapServer(Daemon):
    address, port, admin = "127.0.0.1", 389, None

    def change(self, ldif):
        """Applies LDIF, in which a record without `changetype` is a new entry."""
        command = ["ldapmodify", "-a", "-x", "-H", f"ldap://{self.address}:{self.port}", "-D", self.admin, "-w", PASSWORD]
        subprocess.run(command, input=ldif, text=True, check=True, stdout=subprocess.DEVNULL)

    def replace(self, dn, attribute, *values):
        self.change(f"dn: {dn}\nchangetype: modify\nreplace: {attribute}\n" + "".join(f"{attribute}: {one}\n" for one in values))

    def is_ready(self):
        return is_listening(self.address, self.port)

    def settings(self, **changes):
        """Returns `[auth]`."""
        ldap = {
            "url": f"ldap://{self.address}:{self.port}",
            "starttls": False,
            "base": PEOPLE,
            "group_base": GROUPS,
            "bind_dn": self.admin,
            "password": PASSWORD,
        }
        return {"directory": "ldap", "ldap": ldap | changes}


class Slapd(slapd.Slapd, LdapServer):
    admin, reader = f"cn=admin,{SUFFIX}", f"uid=reader,{SUFFIX}"

    def __init__(self, folder, *entries):
        super().__init__(folder, "127.0.0.1", free_port())
        # The setting that the manual gives.
        self.set_limits("size.pr=500 size.prtotal=unlimited")
        tree = [
            entry(SUFFIX, objectClass="domain", dc="example"),
            person("reader", self.reader),
            *(entry(dn, objectClass="organizationalUnit") for dn in (PEOPLE, GROUPS)),
        ]
        self.load("".join([*tree, *entries]))

    def set_limits(self, limits):
        """Applies from the next start on."""
        access = f'rootdn {self.admin}\nrootpw {PASSWORD}\nlimits dn.exact="{self.reader}" {limits}\n'
        self.configure(SUFFIX, "", f"index objectClass,uid eq\n{access}")

    def settings(self, **changes):
        return super().settings(bind_dn=self.reader, **changes)


class ActiveDirectory(LdapServer):
    """Samba's ports are fixed, so it has a loopback address of its own, and needs root."""

    program, admin, address = "Samba", f"cn=Administrator,cn=Users,{SUFFIX}", "127.0.67.1"

    def __init__(self, folder):
        super().__init__(folder)
        self.options = [
            f"--option={option}"
            for option in (
                f"interfaces={self.address}/8",
                "bind interfaces only=yes",
                "server services=ldap",
                "tls enabled=no",
                "ldap server require strong auth=no",
                f"pid directory={folder}",
                f"ncalrpc dir={folder}/rpc",
                f"log file={folder}/samba",
            )
        ]
        subprocess.run(
            [
                "samba-tool",
                "domain",
                "provision",
                f"--targetdir={folder}",
                "--realm=EXAMPLE.COM",
                "--domain=EXAMPLE",
                "--host-name=dc",
                "--dns-backend=NONE",
                f"--adminpass={PASSWORD}",
                "--configfile=/dev/null",
                *self.options,
            ],
            check=True,
        )

    def launch(self):
        return spawn(
            ["samba", "--foreground", "--debug-stdout", "--model=single", "-s", self.folder / "etc/smb.conf", *self.options],
            self.log,
        )


class LdapProxy(socketserver.ThreadingTCPServer):
    """Passes each block of bytes through `on_request` or `on_response`. If that returns None, the connection is closed."""

    daemon_threads = True

    def __init__(self, directory):
        super().__init__(("127.0.0.1", 0), None)
        self.directory, self.url = directory, f"ldap://127.0.0.1:{self.server_address[1]}"
        self.on_request = self.on_response = bytes
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def finish_request(self, client, _):
        with socket.create_connection((self.directory.address, self.directory.port)) as server:
            while True:
                source = select.select([client, server], [], [])[0][0]
                change, target = (self.on_request, server) if source is client else (self.on_response, client)
                if not (data := source.recv(1 << 16)) or (data := change(data)) is None:
                    return
                target.sendall(data)

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
