#!/usr/bin/env python3
"""Runs docs/operate/backup.md as written, on the layout of the Debian package, with SQLite and with Debian's PostgreSQL.

The SQLite server is created by `meerkatctl setup`, in a network with its own name server and ACME CA.
"""
import json
import os
import re
import socket
import ssl
import tomllib
import urllib.request
from datetime import date, timedelta
from pathlib import Path
from urllib.parse import urlsplit

import sandbox
from public_services import ACME_DIRECTORY, TRUSTED, link_pebble, publish, start_ca, start_name_server
from sandbox import shell

# isort: split
from meerkat_tests.daemon import spawn
from meerkat_tests.waiting import eventually

# Like the package's unit, this runs the server as its own user and returns when it is ready. A debug build shortens the
# minutes until a backup.
SYSTEMCTL = """
case "$*" in
  "cat meerkat"*) ;;
  "start meerkat")
    (cd / && umask 077 && export MEERKAT_TESTS_SHORT_MINUTES=1 && exec setpriv --reuid meerkat --regid meerkat --init-groups \\
      --inh-caps +net_bind_service --ambient-caps +net_bind_service meerkat) >>/run/meerkat.log 2>&1 </dev/null &
    echo $! >/run/meerkat.pid
    meerkatctl started --timeout 60 >/dev/null || { cat /run/meerkat.log; exit 1; } ;;
  "stop meerkat" | "disable --now meerkat")
    kill "$(cat /run/meerkat.pid)" && tail --pid "$(cat /run/meerkat.pid)" -s 0.05 -f /dev/null ;;
  *) exit 1 ;;
esac
"""
# The other machine is a directory.
SSH = 'shift; cd /run/elsewhere && exec sh -c "$*"\n'
CONFIGURATION = Path("/etc/meerkat/meerkat.toml")
DAILY = Path("/var/backups/meerkat/daily")
DATE_IN_GUIDE = "meerkat-2027-01-08"
DOMAIN, PASSWORD = "example.org", "wherefore-art-thou"
OLD_ADDRESS, NEW_ADDRESS = "203.0.113.7", "203.0.113.8"


def main():
    work = sandbox.enter(link_pebble)
    guide = sandbox.read_guide("docs/operate/backup.md")
    sandbox.install_binaries("/usr/bin")
    sandbox.install_script("systemctl", SYSTEMCTL)
    sandbox.install_script("ssh", SSH)
    sandbox.install_script("systemd-sysusers", "id meerkat || useradd --system --user-group meerkat\n")
    shell("mkdir -p /run/systemd/system /run/elsewhere")
    check_new_machine(guide, work)
    check_move(guide, work)
    check_sqlite(guide)
    check_postgres(guide)
    guide.assert_covered()


def install():
    """Replaces all of Meerkat's files with those of a new installation, whose server is running."""
    shell(f"""rm -rf /var/lib/meerkat /etc/meerkat /var/backups/meerkat
              install -D -m 644 {sandbox.ROOT}/packaging/meerkat.toml {CONFIGURATION}
              sh {sandbox.ROOT}/packaging/debian/postinst configure
              install -d -m 750 -o meerkat -g meerkat /var/lib/meerkat
              systemctl start meerkat""")


def check_new_machine(guide, work):
    """A server that `setup` has created is lost, and is restored from the copy of its daily backup."""
    names = start_name_server(work)
    shell(f"ip address add {OLD_ADDRESS}/32 dev lo")
    pebble = start_ca(work)
    install()
    setup = f"meerkatctl setup {DOMAIN} --accept-terms --address {OLD_ADDRESS} --acme-directory {ACME_DIRECTORY}"
    output = shell(f"! {setup} --timeout 0 2>&1")
    records = re.findall(r"(?m)^  (\S+\. +3600 IN .*)$", output)
    assert records, output
    publish(names, records)
    shell(setup)
    settings, listing = guide.take("Daily backups")
    assert tomllib.loads(CONFIGURATION.read_text())["storage"] == tomllib.loads(settings.text)["storage"]
    for name in ("juliet", "romeo"):
        register(name, DOMAIN)
    photo = work / "photo.bin"
    photo.write_bytes(os.urandom(200_000))
    shell(f"echo 'Parting is such sweet sorrow' | {client('juliet')} romeo@{DOMAIN}")
    shell(f"{client('juliet')} --http-upload {photo} romeo@{DOMAIN}")
    certificate = served_certificate()
    shell("meerkatctl token create --name shop --role monitor")
    pass_a_day()
    print("# The old machine")
    assert len(show(listing.script).split()) == 2
    (copy,) = guide.take("Copy the backups off the machine")
    show(copy.script)

    # No new certificate can be ordered.
    pebble.kill()
    shell(f"systemctl stop meerkat; ip address delete {OLD_ADDRESS}/32 dev lo; ip address add {NEW_ADDRESS}/32 dev lo")
    install()
    print("# The new machine, after the installation of the package")
    fetch, restore, doctor, resume = guide.take("Restore on a new machine")
    show(fetch.script.replace(DATE_IN_GUIDE, max(os.listdir("/run/elsewhere/meerkat"))))
    assert "differs" not in show(restore.script)
    publish(names, [record.replace(OLD_ADDRESS, NEW_ADDRESS) for record in records])
    findings = json.loads(shell(f"{doctor.script.strip()} --json"))["data"]["server"]["doctor"]["findings"]
    levels = {finding["check"]: finding["level"] for finding in findings}
    assert {levels[check] for check in ("backup", f"acme {DOMAIN}", f"chat {DOMAIN}", f"uploads {DOMAIN}")} == {"ok"}, findings
    show(f"{doctor.script.strip()} | grep -E '^ok +(backup|acme|chat|uploads) |failed$'")
    resumed = show(resume.script)
    assert ", suspended" in resumed and "Resumed 1 token" in resumed

    assert served_certificate() == certificate
    screen = work / "romeo"
    romeo = spawn([*client("romeo").split(), "--listen"], screen, env=sandbox.ENVIRONMENT)
    sandbox.wait_for("photo.bin", screen)
    shell(f"echo 'Good morrow' | {client('juliet')} romeo@{DOMAIN}")
    sandbox.wait_for("Good morrow", screen)
    romeo.kill()
    received = screen.read_text()
    assert received.count("Parting is such sweet sorrow") == 1, received
    link = re.search(r"https://\S+photo.bin", received)[0]
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls_context()))
    assert direct.open(link).read() == photo.read_bytes()
    print(f"# Romeo's client\n{received}# The link has the uploaded file, and the certificate is the old machine's.")
    assert shell("find /var/lib/meerkat /var/backups/meerkat ! -user meerkat") == ""


def check_move(guide, work):
    """The last message that the old machine has accepted, and its certificate, arrive on the new one."""
    certificate = served_certificate()
    shell(f"echo 'Wilt thou be gone' | {client('juliet')} romeo@{DOMAIN}")
    print("# The old machine, before a move")
    (move,) = guide.take("Move to a new machine")
    show(move.script)
    install()
    shell("rm -r backup; mv /run/elsewhere/backup .")
    print("# The new machine")
    _, restore, *_ = guide.take("Restore on a new machine")
    show(restore.script.replace("--replace", "--replace --exact"))
    assert "suspended" not in shell("meerkatctl token list")
    assert served_certificate() == certificate
    screen = work / "romeo-after-move"
    romeo = spawn([*client("romeo").split(), "--listen"], screen, env=sandbox.ENVIRONMENT)
    sandbox.wait_for("Wilt thou be gone", screen)
    romeo.kill()


def pass_a_day():
    """Makes today's backup yesterday's, and waits until the server has taken the next."""
    def backups():
        return sorted(DAILY.glob("meerkat-*"))

    *_, newest = eventually(backups, "the first backup", 2 * sandbox.TIMEOUT_SECONDS)
    yesterday = date.fromisoformat(newest.name.removeprefix("meerkat-")) - timedelta(days=1)
    older = newest.rename(DAILY / f"meerkat-{yesterday}")
    (older / "created.txt").write_text(f"{yesterday}T00:00:00Z\n")
    eventually(lambda: backups()[-1] != older, "the next backup", 2 * sandbox.TIMEOUT_SECONDS)


def check_sqlite(guide):
    newest = eventually(lambda: max(DAILY.glob("meerkat-*"), default=None), "a backup", 2 * sandbox.TIMEOUT_SECONDS)
    register("nurse", DOMAIN)
    (restore,) = guide.take("Restore on the same machine")
    shell(restore.script.replace(DATE_IN_GUIDE, newest.name))
    assert accounts(DOMAIN) == ["juliet", "romeo"]
    run(guide.take("Manual backups"))

    back_up, restore = guide.take("Backup as a tar archive")
    register("nurse", DOMAIN)
    run([back_up])
    register("tybalt", DOMAIN)
    run([restore])
    assert accounts(DOMAIN) == ["juliet", "nurse", "romeo"]
    assert shell("find /var/lib/meerkat ! -user meerkat") == "", "root's commands leave nothing that the server cannot use"
    shell("systemctl stop meerkat; find /var/lib/meerkat -mindepth 1 -delete")


def check_postgres(guide):
    variable, dump = guide.take("PostgreSQL")
    url = shell(variable.script + 'echo "$URL"').strip()
    version = max(int(path.name) for path in Path("/usr/lib/postgresql").iterdir())
    # pg_createcluster would otherwise ask systemd to start the database.
    shell("rmdir /run/systemd/system")
    shell(f"""for directory in /etc/postgresql /var/lib/postgresql /var/log/postgresql /run/postgresql; do
                install -d $directory; mount -t tmpfs -o mode=755 tmpfs $directory; chown postgres: $directory
              done
              pg_createcluster {version} main --start >/run/postgresql.log 2>&1
              runuser -u postgres -- psql -c "CREATE ROLE meerkat LOGIN PASSWORD '{urlsplit(url).password}'" \
                -c 'CREATE DATABASE meerkat OWNER meerkat'""")
    CONFIGURATION.write_text(f'[storage.postgres]\nurl = "{url}"\n[cluster]\nnode = "meerkat@localhost"\n'
                             'cookie = "a secret of this test"\n')
    shell("systemctl start meerkat")
    register("mercutio")
    run([variable, dump])
    run(guide.take("Physical backups"))
    # Debian keeps the configuration outside the data directory.
    found = shell(f"""cd /var/lib/postgresql; runuser -u postgres -- touch backup/postgresql.conf
                      runuser -u postgres -- /usr/lib/postgresql/{version}/bin/postgres --single -D backup meerkat""",
                  stdin="SELECT jid FROM account\n")
    assert "mercutio@localhost" in found, found
    register("paris")
    shell("meerkatctl account banUser --user mercutio@localhost --reason duelling")
    run([variable, *guide.take("Restore PostgreSQL")])
    assert accounts() == ["mercutio"]
    assert "duelling" in shell("meerkatctl account getBan --user mercutio@localhost")
    register("benvolio")


def run(blocks):
    shell("".join(block.script for block in blocks))


def show(script):
    """Runs a script for the transcript, and returns its output."""
    output = shell(f"exec 2>&1\n{script}")
    print("".join(f"$ {line}\n" for line in script.splitlines()) + output, end="", flush=True)
    return output


def client(name):
    return f"go-sendxmpp -u {name}@{DOMAIN} -p {PASSWORD}"


def tls_context():
    return ssl.create_default_context(cafile=TRUSTED)


def served_certificate():
    with tls_context().wrap_socket(socket.create_connection((DOMAIN, 5223)), server_hostname=DOMAIN) as connection:
        return connection.getpeercert(binary_form=True)


def register(name, domain="localhost"):
    shell(f"meerkatctl account registerUser --domain {domain} --username {name}", stdin=f"{PASSWORD}\n")


def accounts(domain="localhost"):
    return sorted(re.findall(rf"(\w+)@{domain}", shell(f"meerkatctl account listUsers --domain {domain}")))


if __name__ == "__main__":
    main()
