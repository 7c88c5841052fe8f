#!/usr/bin/env python3
"""Runs docs/getting-started/cluster.md as written, on three hosts with the layout of the Debian package. Prints a transcript.

The nodes start on the newest release, and are upgraded to the programs under test while users chat.

    MEERKAT_RELEASED   the server of the newest release, with meerkatctl beside it (default: `tests/install` compiles it)
"""
import json
import os
import subprocess
from pathlib import Path

import sandbox
from public_services import ACME_DIRECTORY, TRUSTED, link_pebble, publish, start_ca, start_name_server
from sandbox import shell

# isort: split
from meerkat_tests.chatting import Chat, Service, User
from meerkat_tests.daemon import spawn
from meerkat_tests.programs import MEERKAT
from meerkat_tests.waiting import eventually

DOMAIN, PASSWORD = "example.org", "wherefore-art-thou"
GATEWAY = "203.0.113.1"
# Each host has its own. They are below the host's directory, where `scp` finds them.
PRIVATE_DIRECTORIES = ["/etc/meerkat", "/var/lib/meerkat", "/var/backups", "/run"]
# Like the package's unit, this drains a running node, runs the server as its own user, and returns when it is ready.
SYSTEMCTL = f"""set -e
test "$*" = "restart meerkat"
if [ -e /run/meerkat.pid ]; then
  meerkatctl cluster drain >>/run/meerkat.log 2>&1 || :
  kill "$(cat /run/meerkat.pid)"
  tail --pid "$(cat /run/meerkat.pid)" -s 0.05 -f /dev/null
fi
(cd / && umask 077 && export MEERKAT__TLS__ACME__DIRECTORY={ACME_DIRECTORY} &&
  exec setpriv --reuid meerkat --regid meerkat --init-groups --inh-caps +net_bind_service --ambient-caps +net_bind_service \\
    meerkat --config-exit-code 2) >>/run/meerkat.log 2>&1 </dev/null &
echo $! >/run/meerkat.pid
until meerkatctl started --timeout 1 >/dev/null 2>&1; do kill -0 $!; done
"""
# A package is a link to the directory of its programs. The real one also restarts the service, and keeps the configuration.
APT = f"""set -e
test "$1" = install && test $# = 2
for program in meerkat meerkatctl; do mount --bind -o ro "$2/$program" /usr/bin/$program; done
if [ ! -e /etc/meerkat/meerkat.toml ]; then
  install -m 644 {sandbox.ROOT}/packaging/meerkat.toml /etc/meerkat/
  sh {sandbox.ROOT}/packaging/debian/postinst configure
  install -d -m 750 -o meerkat -g meerkat /var/lib/meerkat
fi
systemctl restart meerkat
"""
SCP = r"""place() { echo "$1" | sed "s|^\([a-z0-9]*\):|$HOSTS/\1|"; }
exec cp "$(place "$1")" "$(place "$2")"
"""


class Host:
    """A machine with its own network, mounts, host name and processes."""

    def __init__(self, name, address):
        self.name, self.address, self.node = name, address, f"meerkat@{name}"
        self.root = Path("hosts", name).resolve()
        self.home = self.root / "root"
        self.home.mkdir(parents=True)
        (self.root / "hosts").touch()
        mounts = "".join(f"mkdir -p {self.root}{path} {path}; mount --bind {self.root}{path} {path}\n"
                         for path in PRIVATE_DIRECTORIES)
        # The shell stays process 1, and reaps daemons.
        boot = f"{mounts}mount --bind {self.root}/hosts /etc/hosts; hostname {name}; echo booted; sleep infinity; exit"
        self._unshare = subprocess.Popen(["unshare", "--net", "--mount", "--uts", "--pid", "--fork", "--kill-child",
                                          "--mount-proc", "sh", "-ec", boot], stdout=subprocess.PIPE, text=True)
        assert self._unshare.stdout.readline() == "booted\n"
        self._init = shell(f"pgrep -P {self._unshare.pid}").strip()
        shell(f"ip link add {name} type veth peer name eth0 netns {self._init}; ip link set {name} master lan up")
        self.shell(f"ip link set lo up; ip address add {address}/24 dev eth0; ip link set eth0 up\n"
                   f"ip route add default via {GATEWAY}")

    def receive_package(self, programs):
        package = self.home / "meerkat_any.deb"
        package.unlink(missing_ok=True)
        package.symlink_to(programs)

    def vanish(self):
        """The machine stops answering without closing a connection, and its disk is lost."""
        shell(f"ip link delete {self.name}")
        self._unshare.kill()
        self._unshare.wait()
        self.root.rename(self.root.with_name(f"{self.name}.lost"))

    def shell(self, script, stdin=""):
        environment = sandbox.ENVIRONMENT | {"HOSTS": str(self.root.parent), "SCRIPT": f"cd {self.home}\n{script}"}
        return shell(f'nsenter --target {self._init} --net --mount --uts --pid bash -ec "$SCRIPT"', stdin, env=environment)

    def follow(self, script, stdin=""):
        """Runs a script for the transcript, and returns its output."""
        print("".join(f"{self.name}# {line}\n" for line in script.splitlines()), end="", flush=True)
        output = self.shell(f"exec 2>&1\n{script}", stdin)
        print(output, end="", flush=True)
        return output

    def has_upload(self, content):
        files = (self.root / "var/lib/meerkat/uploads").rglob("*")
        return any(file.is_file() and file.read_bytes() == content for file in files)

    def nodes(self):
        return json.loads(self.shell("meerkatctl --json cluster list"))["data"]["cluster"]["list"]

    def nodes_up(self):
        return {node["node"]: node for node in self.nodes() if node["state"] == "up"}


def main():
    work = sandbox.enter(prepare)
    guide = sandbox.read_guide("docs/getting-started/cluster.md")
    sandbox.install_script("systemctl", SYSTEMCTL)
    sandbox.install_script("apt", APT)
    sandbox.install_script("scp", SCP)
    sandbox.install_script("systemd-sysusers", "id meerkat >/dev/null 2>&1 || useradd --system --user-group meerkat\n")
    shell(f"""touch /usr/bin/meerkat /usr/bin/meerkatctl
              ip link add lan type bridge; ip link set lan address 02:00:00:00:00:01 up; ip address add {GATEWAY}/24 dev lan""")
    names = start_name_server(work)
    start_ca(work)
    hosts = [Host(f"chat{number}", f"203.0.113.1{number}") for number in (1, 2, 3)]
    try:
        form(guide, hosts, work / "released")
        get_certificate(guide, hosts, names)
        upload = chat_across_nodes(guide, hosts, work)
        with Chat(create_users(hosts[0]), sandbox.TIMEOUT_SECONDS) as chat:
            spread(chat, hosts)
            upgrade(guide, hosts, chat)
            replace(guide, hosts, chat, names)
        eventually(lambda: hosts[2].has_upload(upload), "the upload on the new machine", sandbox.TIMEOUT_SECONDS)
    except BaseException:
        print(shell("tail -v -n 40 hosts/*/run/meerkat.log || :"), flush=True)
        raise
    guide.assert_covered()


def prepare(work):
    link_pebble(work)
    if released := os.environ.get("MEERKAT_RELEASED"):
        directory = Path(released).resolve().parent
    else:
        directory = subprocess.check_output([sandbox.ROOT / "tests/install", "released"], text=True).strip()
    (work / "released").symlink_to(directory)


def write_hosts_files(hosts):
    """As after Debian's installer, a host's own name resolves to a loopback address."""
    for host in hosts:
        others = "".join(f"{other.address} {other.name}\n" for other in hosts if other is not host)
        (host.root / "hosts").write_text(f"127.0.0.1 localhost\n127.0.1.1 {host.name}\n{others}")


def publish_records(hosts, names):
    services = [f"{service}.{DOMAIN}. 1 IN CNAME {DOMAIN}." for service in ("conference", "pubsub")]
    publish(names, [*(f"{DOMAIN}. 1 IN A {host.address}" for host in hosts), *services])


def wait_until_complete(hosts):
    for host in hosts:
        eventually(lambda host=host: host.nodes_up().keys() == {other.node for other in hosts}
                   and sum(node["role"] != "learner" for node in host.nodes_up().values()) == len(hosts),
                   lambda host=host: f"three voters on {host.name}: {host.nodes()}", sandbox.TIMEOUT_SECONDS, 0.2)


def form(guide, hosts, released):
    write_hosts_files(hosts)
    (install,) = guide.take("Install the package")
    for host in hosts:
        host.receive_package(released)
        host.follow(install.script)
    for block in guide.take("Configure the nodes"):
        hosts[0].follow(block.script)
    restart, check = guide.take("Form the cluster")
    for host in hosts:
        host.follow(restart.script)
    wait_until_complete(hosts)
    assert hosts[1].follow(check.script).count(", up, ") == len(hosts)


def get_certificate(guide, hosts, names):
    publish_records(hosts, names)
    (renew,) = guide.take("Get the certificate")
    hosts[1].follow(renew.script)
    for host in hosts:
        # Only the CA's certificate passes this verification.
        verify = f"openssl s_client -verify_return_error -verify_hostname {DOMAIN} -servername {DOMAIN} {host.address}:443"
        eventually(lambda verify=verify: shell(verify), f"the certificate on {host.name}", sandbox.TIMEOUT_SECONDS, 0.5,
                   ignore=AssertionError)


def chat_across_nodes(guide, hosts, work):
    """Returns the content of a file that Juliet has sent."""
    def client(username, host):
        return f"go-sendxmpp -u {username}@{DOMAIN} -p {PASSWORD} -j {host.address}:5222"

    register, sessions = guide.take("Chat across nodes")
    for command in register.script.splitlines():
        hosts[2].follow(command, f"{PASSWORD}\n")
    screen = work / "romeo"
    romeo = spawn([*client("romeo", hosts[1]).split(), "--listen"], screen, env=sandbox.ENVIRONMENT)
    shell(f"echo 'Good morrow' | {client('juliet', hosts[0])} romeo@{DOMAIN}")
    sandbox.wait_for("Good morrow", screen)
    assert any(f"romeo@{DOMAIN}" in line and hosts[1].node in line for line in hosts[2].follow(sessions.script).splitlines())
    photo = work / "photo.bin"
    photo.write_bytes(os.urandom(200_000))
    shell(f"{client('juliet', hosts[0])} --http-upload {photo} romeo@{DOMAIN}")
    sandbox.wait_for(photo.name, screen)
    romeo.kill()
    romeo.wait()
    return photo.read_bytes()


def create_users(host):
    """Three users write in a circle. Some messages go to the last user, who stays offline until the end."""
    for username in ("nurse", "tybalt"):
        host.shell(f"meerkatctl account registerUser --domain {DOMAIN} --username {username}", f"{PASSWORD}\n")
    pairs = [("juliet", "romeo"), ("romeo", "nurse"), ("nurse", "juliet")]
    service = Service(DOMAIN, PASSWORD, TRUSTED)
    return [*(User(service, sender, ["tybalt", *[recipient] * 49]) for sender, recipient in pairs), User(service, "tybalt")]


def spread(chat, hosts):
    """Moves one writer to each host, and checks that they receive each other's messages."""
    addresses = [host.address for host in hosts]
    for number, user in enumerate(writers(chat)):
        if user.address != addresses[number]:
            chat.connect(user, addresses[number:] + addresses[:number])
    chat.assert_delivered(writers(chat))


def writers(chat):
    return chat.users[:-1]


def upgrade(guide, hosts, chat):
    backup, install = guide.take("Upgrade one node at a time")
    old_version = hosts[0].nodes_up()[hosts[0].node]["version"]
    hosts[0].follow(backup.script)
    for number, host in enumerate(hosts):
        before = chat.count()
        host.receive_package(MEERKAT.parent)
        host.follow(install.script)
        print(f"# {chat.count() - before} messages were acknowledged meanwhile", flush=True)
        wait_until_complete(hosts)
        upgraded = {name for name, node in host.nodes_up().items() if node["version"] != old_version}
        assert upgraded == {other.node for other in hosts[:number + 1]}, host.nodes()
        host.shell(f"cmp /proc/$(cat /run/meerkat.pid)/exe {MEERKAT}")
        spread(chat, hosts)
    # The machine resolves its own name to 127.0.1.1. The exit code depends on other checks.
    report = hosts[0].shell("meerkatctl doctor || true")
    assert hosts[1].name in report and "advertised address" not in report, report


def replace(guide, hosts, chat, names):
    remove, join = guide.take("Replace a lost machine")
    lost = hosts.pop()
    print(f"# {lost.name} vanishes", flush=True)
    lost.vanish()
    eventually(lambda: lost.node not in hosts[0].nodes_up(), "the lost node to be down", sandbox.TIMEOUT_SECONDS, 0.2)
    eventually(lambda: all(user.address not in (None, lost.address) for user in writers(chat)), "all users on the other nodes",
               sandbox.TIMEOUT_SECONDS)
    chat.assert_delivered(writers(chat))
    publish_records(hosts, names)
    hosts[0].follow(remove.script)

    new = Host(lost.name, "203.0.113.23")
    hosts.append(new)
    write_hosts_files(hosts)
    new.receive_package(MEERKAT.parent)
    output = new.follow(join.script)
    assert all(host.node in output for host in hosts), "`db check` compares all copies"
    publish_records(hosts, names)
    wait_until_complete(hosts)
    spread(chat, hosts)
    chat.connect(chat.users[-1], [new.address])
    count = chat.assert_delivered(chat.users)
    refused = sum(len(user.refused) for user in chat.users)
    print(f"# Of {count} acknowledged messages, {refused} were answered with an error, and all others have arrived.")


if __name__ == "__main__":
    main()
