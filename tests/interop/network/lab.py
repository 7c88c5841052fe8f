"""The network of the checks: addresses, DNS by unbound, a certificate authority, processes."""
import asyncio
import contextlib
import contextvars
import json
import os
import resource
import subprocess
import tempfile
import time
from pathlib import Path

FOLDER = Path(tempfile.mkdtemp(prefix="meerkat-federation-"))
CA = FOLDER / "ca.pem"
PATIENCE = 40
# The address whose headers the HTTP ports believe.
PROXY = "192.0.2.254"
SCRIPTS = Path(__file__).resolve().with_name("scripts")
# The stack of the check that runs: its processes end with it.
CLEANUP = contextvars.ContextVar("cleanup")
NEW_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
# The ranges for documentation (RFC 5737). Hosts leave the first and the last few addresses of each to other uses.
NETWORKS = ("192.0.2", "198.51.100", "203.0.113")
_hosts = enumerate((f"{network}.{number}" for network in NETWORKS for number in range(2, 251)), 2)


def shell(command, text=None):
    done = subprocess.run(command, shell=True, cwd=FOLDER, input=text, capture_output=True, text=True)
    assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
    return done.stdout.strip()


async def start():
    FOLDER.chmod(0o755)
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    shell("ip link set lo up" + "".join(f" && ip address add {network}.1/24 dev lo" for network in NETWORKS))
    shell("echo nameserver 127.0.0.1 >resolv.conf && mount --bind resolv.conf /etc/resolv.conf")
    shell(f"openssl req -x509 {NEW_KEY} -keyout ca.key -out ca.pem -subj /CN=Lab -addext keyUsage=keyCertSign")
    (FOLDER / "ca.conf").write_text(
        "[ca]\ndefault_ca=lab\n[lab]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\nunique_subject=no\n"
        "default_md=sha256\ncopy_extensions=copy\npolicy=any\ncertificate=ca.pem\nprivate_key=ca.key\n[any]\ncommonName=supplied\n")
    (FOLDER / "index").touch()
    await unbound("127.0.0.1", 'local-zone: "." static\nlocal-zone: "broken.example." refuse\n'
                               f"remote-control:\ncontrol-enable: yes\ncontrol-interface: {FOLDER}/unbound.sock")


async def unbound(address, settings):
    file = FOLDER / f"unbound-{address}.conf"
    file.write_text(f'server:\ninterface: {address}\nusername: ""\nchroot: ""\npidfile: ""\ndirectory: {FOLDER}\n{settings}\n')
    spawn(["unbound", "-d", "-c", file], FOLDER / "unbound.log")
    await listens(address, 53)


def publish(*records):
    """Each is `NAME TYPE DATA`."""
    shell("unbound-control -c unbound-127.0.0.1.conf local_datas", "".join(f"{record}\n" for record in records))


def new_host(kind):
    """A name that DNS knows, and its address."""
    number, address = next(_hosts)
    name = f"{kind}{number}.example"
    publish(f"{name}. A {address}")
    return name, address


def certificate(domain, names=None, self_signed=False, expires=None, usage="serverAuth,clientAuth"):
    """One file with the certificate and its key."""
    file, names = Path(tempfile.mkstemp(".pem", domain, FOLDER)[1]), names or f"DNS:{domain},DNS:*.{domain}"
    request = f"openssl req {NEW_KEY} -keyout {file} -subj /CN={domain} -addext 'subjectAltName={names}'"
    if self_signed:
        chain = shell(f"{request} -x509")
    else:
        end = time.strftime("%Y%m%d%H%M%SZ", time.gmtime(expires or time.time() + 90 * 86400))
        chain = shell(f"{request} -addext extendedKeyUsage={usage} | openssl ca -batch -notext -config ca.conf "
                      f"-in /dev/stdin -startdate 20200101000000Z -enddate {end}")
    file.write_text(f"{chain}\n{file.read_text()}")
    return file


def spawn(command, log, **options):
    with open(log, "a") as output:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, cwd=log.parent, **options)
    CLEANUP.get().callback(process.kill)
    return process


class Script:
    """A program of scripts/. It is given its settings as JSON, and tells what happens, a JSON object a line."""

    def __init__(self, name, prefix=(), **settings):
        self.log, self._taken = Path(tempfile.mkdtemp(prefix=name, dir=FOLDER)) / "log", set()
        self.process = spawn([*prefix, "node", SCRIPTS / f"{name}.mjs", json.dumps(settings, default=str)], self.log,
                             env=os.environ | {"NODE_EXTRA_CA_CERTS": str(CA), "HOME": str(self.log.parent), "TMPDIR": str(FOLDER)})

    def told(self, **wanted):
        """By their lines, those that were not expected yet."""
        lines = enumerate(self.log.read_text().split("\n")[:-1])
        told = {number: json.loads(line) for number, line in lines if line.startswith('{"') and number not in self._taken}
        return {number: one for number, one in told.items() if wanted.items() <= one.items()}

    async def expect(self, seconds=PATIENCE, **wanted):
        def failure():
            return f"{wanted} in {self.log.read_text()[-2500:]}"
        await until(lambda: self.told(**wanted) or self.process.poll() is not None, failure, seconds)
        assert (told := self.told(**wanted)), failure()
        self._taken.add(min(told))
        return told[min(told)]


async def until(holds, what, seconds=PATIENCE):
    """`holds` may give something to await."""
    end = time.monotonic() + seconds
    while not (result := await seen if asyncio.iscoroutine(seen := holds()) else seen):
        assert time.monotonic() < end, f"not within {seconds} s: {what() if callable(what) else what}"
        await asyncio.sleep(0.25 if asyncio.iscoroutine(seen) else 0.03)
    return result


async def listens(address, port, failure=lambda: None):
    async def connects():
        assert not failure(), failure()
        with contextlib.suppress(OSError):
            (await asyncio.open_connection(address, port))[1].close()
            return True
    await until(connects, f"a server at {address}:{port}", 120)


@contextlib.contextmanager
def cut(servers):
    """No packet passes to or from their ports for servers."""
    rules = [f"INPUT -p tcp -{side} {server.address} --{side}port 5269:5270 -j DROP" for server in servers for side in "sd"]
    shell(" && ".join(f"iptables -A {rule}" for rule in rules))
    yield
    shell(" && ".join(f"iptables -D {rule}" for rule in rules))
