"""Debian's packages that the parts need."""
import os
import shutil
import subprocess

import thresholds

# What compiles: Kafka's client is C, and speaks TLS by OpenSSL.
ALWAYS = ["build-essential", "pkg-config", "libssl-dev", "git"]
OF_PARTS = {
    "lint": ["python3-venv"],
    "unit": ["postgresql-15", "postgresql-client-15", "pgbouncer", "redis-server", "unbound", "curl", "openssl", "libxml2"],
    "cargo": ["iproute2"],
    "interop": ["python3-venv", "openssl", "telnet", "go-sendxmpp", "tmux", "curl", "poezio", "python3-nbxmpp"],
    "admin": ["slapd", "ldap-utils", "openssl", "python3-nbxmpp"],
    "federation": ["python3-venv", "openssl", "curl", "iproute2", "unbound", "prosody", "prosody-modules", "lua-unbound",
                   "ejabberd", "postgresql-15"],
    "migration": ["python3-venv", "postgresql-15", "prosody", "prosody-modules", "lua-unbound", "ejabberd"],
    "postgres": ["python3-venv", "postgresql-15", "postgresql-client-15", "pgbouncer", "openssl"],
    "kill": ["postgresql-15"],
    "chaos": ["postgresql-15", "iproute2", "iptables"],
    "upgrade": ["postgresql-15", "iproute2", "iptables"],
    "failover": ["python3-venv", "patroni", "etcd-server", "python3-etcd", "postgresql-15", "iproute2", "iptables", "go-sendxmpp"],
    "packaging": ["man-db"],
    "monitoring": ["prometheus", "prometheus-alertmanager", "prometheus-node-exporter"],
    "chart": ["python3-venv"],
    "helm": ["postgresql-15", "iproute2", "iptables", "etcd-server", "openssl", "tini"],
    "guides": ["python3-venv", "postgresql-15", "debhelper", "debootstrap", "binutils", "unbound", "prosody", "lua-unbound",
               "nginx-light", "iproute2", "iptables", "openssl", "go-sendxmpp", "zbar-tools", "rsync"],
    "docker": ["docker.io", "docker-compose", "debootstrap", "iptables", "iproute2", "binutils", "go-sendxmpp", "kcat", "curl"],
    "count": ["valgrind", "postgresql-15", "openssl"],
}
# `speed` runs tests of these parts.
SPEED_PARTS = ["unit", *thresholds.PYTHON_SUITES.values(), *thresholds.WHOLE_PARTS.values()]
OF_LONG_PARTS = {
    "packaging": ["debhelper", "lintian", "debootstrap", "gdb", "iproute2"],
    "admin": ["ejabberd", "chromium", "rabbitmq-server", "samba-ad-dc", "samba-ad-provision", "389-ds-base", "slapi-nis",
              "default-jdk-headless", "maven", "easy-rsa", "fail2ban", "python3-systemd", "systemd-journal-remote"],
    "migration": ["mariadb-server", "lua-dbi-sqlite3", "lua-dbi-postgresql", "lua-dbi-mysql", "erlang-p1-sqlite3",
                  "erlang-p1-pgsql", "erlang-p1-mysql"],
    "docker": ["slirp4netns", "unbound", "openssl"],
    "federation": ["procps", "iptables", "biboumi", "ngircd", "ldnsutils", "slapd", "coturn", "nginx-light", "chromium",
                   "firefox-esr", "libmagic1", "dino-im", "xvfb", "xdotool", "dbus-daemon", "libglib2.0-bin", "caddy",
                   "haproxy"],
}
# Debian starts these as services, but Caddy would take port 80, and fail2ban would change the firewall.
UNWANTED_SERVICES = ["caddy", "fail2ban", "haproxy"]
# Where there are newer ones from elsewhere, Debian's would take their place.
PROGRAMS = {
    "lint": {"npm": "npm"},
    "admin": {"npm": "npm"},
    "unit": {"java": "default-jre-headless", "mvn": "maven", "go": "golang"},
    "interop": {"npm": "npm", "profanity": "profanity-light", "go": "golang"},
    "federation": {"npm": "npm", "go": "golang"},
    "packaging": {"npm": "npm"},
    "docker": {"npm": "npm"},
    "monitoring": {"npm": "npm"},
    "chart": {"go": "golang"},
    "helm": {"go": "golang"},
    "guides": {"npm": "npm", "go": "golang"},
}


def install(parts, is_long):
    wanted = set(ALWAYS)
    for part in [*parts, *SPEED_PARTS * ("speed" in parts)]:
        wanted.update(OF_PARTS.get(part, []), OF_LONG_PARTS.get(part, []) if is_long else [])
        wanted.update(package for program, package in PROGRAMS.get(part, {}).items() if not _finds(program))
    missing = [package for package in sorted(wanted) if not _is_there(package)]
    if not missing:
        return
    print(f"tests/run: installs {' '.join(missing)}", flush=True)
    sudo = [] if os.geteuid() == 0 else ["sudo"]
    quietly = {"stdout": subprocess.DEVNULL, "env": {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}, "check": True}
    subprocess.run([*sudo, "apt-get", "update", "-qq"], **quietly)
    subprocess.run([*sudo, "apt-get", "install", "-y", "-qq", "--no-install-recommends", *missing], **quietly)
    services = [name for name in UNWANTED_SERVICES if name in missing]
    if services and os.path.isdir("/run/systemd/system"):
        subprocess.run([*sudo, "systemctl", "disable", "--now", "--quiet", *services], **quietly)


def _finds(program):
    return shutil.which(program, path=os.environ["PATH"] + ":/usr/local/go/bin")


def _is_there(package):
    status = subprocess.run(["dpkg-query", "-W", "-f", "${Status}", package], capture_output=True, text=True)
    return status.stdout.endswith(" installed")
