"""A name server and an ACME CA in the sandbox, in place of the public ones."""
import subprocess
from pathlib import Path

import sandbox
from sandbox import shell

# isort: split
import acme_ca
from meerkat_tests.daemon import is_listening, spawn
from meerkat_tests.dns import Unbound
from meerkat_tests.waiting import eventually

NAME_SERVER, CA = "198.51.100.53", "198.51.100.14"
ACME_DIRECTORY = f"https://{CA}:14000/dir"
TRUSTED = Path("/etc/ssl/certs/ca-certificates.crt")


def link_pebble(work):
    """The preparation for `sandbox.enter`."""
    (work / "pebble").symlink_to(subprocess.check_output([sandbox.ROOT / "tests/install", "pebble"], text=True).strip())


def start_name_server(work):
    """Starts a name server without records, and makes it this machine's resolver."""
    shell(f"ip address add {NAME_SERVER}/32 dev lo; rm -f /etc/resolv.conf; echo nameserver {NAME_SERVER} >/etc/resolv.conf")
    names = Unbound(work / "dns", NAME_SERVER)
    publish(names, [])
    return names


def publish(names, records):
    """The name server has the root zone, so it queries no other."""
    zone = names.folder / "zone"
    zone.write_text("\n".join([". 1 IN SOA ns. hostmaster. 1 1 1 1 1", ". 1 IN NS ns.", *records, ""]))
    names.serve(f'auth-zone:\n  name: "."\n  zonefile: {zone}\n')


def start_ca(work):
    """Starts Pebble, and makes this machine trust it and its certificates."""
    shell(f"""ip address add {CA}/32 dev lo
              openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=root -keyout root.key -out root.pem \
                -addext keyUsage=keyCertSign
              openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca -keyout ca.key -out ca.pem \
                -CA root.pem -CAkey root.key -addext subjectAltName=IP:{CA} -addext basicConstraints=CA:FALSE""")
    command = acme_ca.command(work / "pebble", work / "pebble.json", CA, 14000, (work / "ca.pem", work / "ca.key"), NAME_SERVER)
    pebble = spawn(command, work / "pebble.log", env=acme_ca.ENVIRONMENT)
    eventually(lambda: is_listening(CA, acme_ca.MANAGEMENT_PORT), "Pebble")
    TRUSTED.write_bytes((work / "root.pem").read_bytes() + acme_ca.manage(CA, work / "root.pem", "roots/0"))
    return pebble
