"""Everything around the operator's machine: the zone of example.org, a resolver, the CA, and a web site."""
import os
import re
from pathlib import Path

import acme_ca
import lab
from aiohttp import web

RESOLVER = "198.51.100.53"
NAME_SERVER = "198.51.100.54"
WEB_SITE = "198.51.100.80"
PROVIDER = "198.51.100.2"
PEBBLE = "198.51.100.14"
DIRECTORY = "https://ca.example:14000/dir"
RECORD = re.compile(r"^ *(\S+\.) +(\d+) +IN +([A-Z]+) +(.+?) *$", re.MULTILINE)


def records_in(text):
    """The zone file lines of a text, with single spaces."""
    return [f"{name} {ttl} IN {kind} {data}" for name, ttl, kind, data in RECORD.findall(text)]


class Zone:
    """example.org as an auth-zone, because unbound does not follow a CNAME in local data."""

    file = lab.FOLDER / "example.org.zone"

    def __init__(self):
        self.records = []
        self._write()

    def clear(self):
        self.replace([])
        lab.shell(f"unbound-control -c unbound-{RESOLVER}.conf flush_zone example.org")

    def add(self, records):
        self.replace([*self.records, *records])

    def replace(self, records):
        self.records = list(records)
        self._write()
        lab.shell(f"unbound-control -c unbound-{NAME_SERVER}.conf auth_zone_reload example.org")

    def _write(self):
        # As in real zones, a resolver that is asked too early remembers for an hour that a record is missing.
        head = ["example.org. 3600 IN SOA ns.example. hostmaster.example. 1 3600 600 86400 3600",
                "example.org. 3600 IN NS ns.example."]
        self.file.write_text("\n".join([*head, *self.records, ""]))


async def start():
    """Returns the zone. Afterwards lab.CA has the CA of the test's own servers and Pebble's root."""
    await lab.start()
    zone = Zone()
    lab.publish(f"ns.example. A {NAME_SERVER}")
    await start_unbound(NAME_SERVER, f"auth-zone:\nname: example.org\nzonefile: {zone.file}")
    await start_unbound(RESOLVER, f"stub-zone:\nname: example.org\nstub-addr: {NAME_SERVER}")
    (lab.FOLDER / "resolv.conf").write_text(f"nameserver {RESOLVER}\n")
    await start_pebble()
    await start_provider(zone)
    write_authorities(Path(os.environ["SSL_CERT_DIR"]))
    lab.shell('openssl rehash "$SSL_CERT_DIR"')
    return zone


def write_authorities(directory):
    for number, pem in enumerate(re.findall(r"-----BEGIN.+?-----END CERTIFICATE-----\n", lab.CA.read_text(), re.DOTALL)):
        (directory / f"test-{number}.crt").write_text(pem)


async def start_unbound(address, zone):
    """Other names come from the lab's name server."""
    await lab.unbound(address, f"""
access-control: 0.0.0.0/0 allow
do-not-query-localhost: no
module-config: iterator
{zone}
forward-zone:
name: .
forward-addr: 127.0.0.1
remote-control:
control-enable: yes
control-interface: {lab.FOLDER}/{address}.sock""")


async def start_pebble():
    lab.publish(f"ca.example. A {PEBBLE}")
    installation, pem = Path(os.environ["MEERKAT_TESTS_PEBBLE"]), lab.certificate("ca.example")
    # Like a real CA, it uses no DNS cache. Without reuse of authorizations, each scenario must pass its own challenges.
    command = acme_ca.command(installation, lab.FOLDER / "pebble.json", PEBBLE, 14000, (pem, pem), NAME_SERVER)
    # By default Pebble rejects 5% of nonces, and Certbot gives up after two rejections in a row.
    settings = {"PEBBLE_AUTHZREUSE": "0", "PEBBLE_WFE_NONCEREJECT": "0"}
    lab.spawn(command, lab.FOLDER / "pebble.log", env=os.environ | acme_ca.ENVIRONMENT | settings)
    await lab.listens(PEBBLE, acme_ca.MANAGEMENT_PORT)
    root = acme_ca.manage("ca.example", lab.CA, "roots/0")
    with open(lab.CA, "ab") as trusted:
        trusted.write(root)


async def start_provider(zone):
    """The API of the DNS provider, in the form of lego's `httpreq`."""
    async def change(request):
        challenge = await request.json()
        record = f'{challenge["fqdn"]} 1 IN TXT "{challenge["value"]}"'
        others = [other for other in zone.records if other != record]
        zone.replace([*others, record] if request.path == "/present" else others)
        return web.Response()

    application = web.Application()
    application.add_routes([web.post("/present", change), web.post("/cleanup", change)])
    runner = web.AppRunner(application)
    await runner.setup()
    await web.TCPSite(runner, PROVIDER, 80).start()


async def start_web_site(zone, locations=""):
    """Gives the domain's address to nginx."""
    settings = lab.FOLDER / "nginx.conf"
    settings.write_text(f"""
daemon off; master_process off; pid nginx.pid; events {{}}
http {{
    access_log off;
    server {{ listen {WEB_SITE}:80; location / {{ return 200 "A web site"; }} {locations} }}
}}""")
    lab.spawn(["nginx", "-p", lab.FOLDER, "-e", "stderr", "-c", settings], lab.FOLDER / "nginx.log")
    await lab.listens(WEB_SITE, 80)
    zone.add([f"example.org. 3600 IN A {WEB_SITE}"])
