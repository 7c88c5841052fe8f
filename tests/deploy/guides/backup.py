#!/usr/bin/env python3
"""Runs docs/operate/backup.md as written, on the layout of the Debian package, with SQLite and with Debian's PostgreSQL."""
import re
from pathlib import Path
from urllib.parse import urlsplit

import sandbox
from sandbox import shell

# Like the package's unit, this runs the server as its own user and returns when it is ready.
SYSTEMCTL = """
case "$*" in
  "start meerkat")
    (cd / && umask 077 && exec setpriv --reuid meerkat --regid meerkat --init-groups meerkat) >>/run/meerkat.log 2>&1 </dev/null &
    echo $! >/run/meerkat.pid
    meerkatctl started --timeout 60 || { cat /run/meerkat.log; exit 1; } ;;
  "stop meerkat")
    kill "$(cat /run/meerkat.pid)" && tail --pid "$(cat /run/meerkat.pid)" -s 0.05 -f /dev/null ;;
  *) exit 1 ;;
esac
"""
CONFIGURATION = Path("/etc/meerkat/meerkat.toml")


def main():
    sandbox.enter()
    guide = sandbox.read_guide("docs/operate/backup.md")
    install()
    check_sqlite(guide)
    check_postgres(guide)
    guide.assert_covered()


def install():
    sandbox.install_binaries("/usr/bin")
    sandbox.install_script("systemctl", SYSTEMCTL)
    shell(f"""getent passwd meerkat || useradd --system --user-group --home-dir /var/lib/meerkat meerkat
              install -d -m 750 -o meerkat -g meerkat /var/lib/meerkat
              install -d -m 750 -g meerkat /etc/meerkat
              install -m 644 {sandbox.ROOT}/packaging/meerkat.toml {CONFIGURATION}
              mkdir -p /etc/cron.d""")


def check_sqlite(guide):
    shell("systemctl start meerkat")
    register("juliet")
    run(guide.take("SQLite"))
    run(guide.take("Daily backups"))
    check_cron_job()
    register("romeo")
    run(guide.take("Restore SQLite"))
    assert accounts() == ["juliet"]

    back_up, restore = guide.take("Backup as a tar archive")
    register("nurse")
    run([back_up])
    register("tybalt")
    run([restore])
    assert accounts() == ["juliet", "nurse"]
    assert shell("find /var/lib/meerkat ! -user meerkat") == "", "root's commands leave nothing that the server cannot use"
    shell("systemctl stop meerkat; find /var/lib/meerkat -mindepth 1 -delete")


def check_cron_job():
    """Runs the job as cron does: with its variables, its PATH, and its treatment of percent signs."""
    *variables, job = Path("/etc/cron.d/meerkat-backup").read_text().splitlines()
    environment = {"PATH": "/usr/bin:/bin", **dict(line.split("=", 1) for line in variables)}
    user, command = job.split(maxsplit=6)[5:]
    assert user == "root" and not re.search(r"(?<!\\)%", command), job
    directory = Path(environment["DIR"])
    assert shell("sh", stdin=command.replace("\\%", "%"), env=environment) == "", "cron would mail the output"
    [backup] = directory.iterdir()
    shell(f"mv {backup} {directory}/old; touch -d '20 days ago' {directory}/old")
    shell("sh", stdin=command.replace("\\%", "%"), env=environment)
    [backup] = directory.iterdir()
    assert backup.name != "old" and (backup / "meerkat.db").is_file()


def check_postgres(guide):
    variable, dump = guide.take("PostgreSQL")
    url = shell(variable.script + 'echo "$URL"').strip()
    version = max(int(path.name) for path in Path("/usr/lib/postgresql").iterdir())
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
    run([variable, *guide.take("Restore PostgreSQL")])
    assert accounts() == ["mercutio"]
    register("benvolio")


def run(blocks):
    shell("".join(block.script for block in blocks))


def register(name):
    shell(f"meerkatctl account registerUser --domain localhost --username {name}", stdin="secret\n")


def accounts():
    return sorted(re.findall(r"(\w+)@localhost", shell("meerkatctl account listUsers --domain localhost")))


if __name__ == "__main__":
    main()
