"""The gauges, log warnings and findings about what expires, or is copied from outside."""

import base64
import time
from datetime import UTC, datetime, timedelta

import pytest
import trustme
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import eventually
from ports import free_port
from support.client_ca import ClientCa
from support.findings import expiries, failing, findings, has, local, notices
from support.logins import bearer

pytestmark = pytest.mark.long

OVERDUE = "renewal is overdue"


def dated(days_old, days_left, name="Old CA"):
    """Returns a certificate and its key."""
    now = datetime.now(UTC)
    dates = {"not_before": now - timedelta(days=days_old), "not_after": now + timedelta(days=days_left, hours=1)}
    return trustme.CA().issue_cert("localhost", common_name=name, organization_unit_name="Tests", **dates)


def pem(*certificates):
    return b"".join(one.cert_chain_pems[0].bytes() for one in certificates)


def openssl_time(hours):
    return time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + hours * 3600))


def test_ca_file_warns_once_and_counts_as_it_was_loaded(start_server, name_server, tmp_path):
    old, bundle, renewed = tmp_path / "old.pem", tmp_path / "bundle.pem", tmp_path / "renewed.pem"
    old.write_bytes(pem(dated(1, 900), dated(360, 5)))
    ca = ClientCa(tmp_path / "renewed")
    renewed.write_bytes(reissued(ca, ca, 360 * 24, 5 * 24) + reissued(ca, ca, 24, 900 * 24 + 1))
    bundle.write_bytes(pem(dated(360, -5), *(dated(1, 900, f"Public CA {number}") for number in range(10))))
    files = {"s2s": {"ca": str(old)}, "tracing": {"ca": str(bundle)}, "modules": {"push": {"ca": str(renewed)}}}
    server = start_server(local(name_server, files))
    eventually(lambda: OVERDUE in server.log_text(), "the warning")
    days = {name: int(end - time.time()) // 86400 for (_, name), end in expiries(server).items()}
    assert days == {"s2s.ca": 5, "tracing.ca": 900, "modules.push.ca": 900}
    assert notices(server)["ca", "s2s.ca"] == 30 * 24
    assert eventually(lambda: failing(server), "the series")["file", "self-signed certificate"] == 0

    old.write_bytes(renewed.read_bytes())
    server.ctl("token", "create", "--name=job", "--role=monitor", "--hours=1")
    server.ctl("token", "create", "--name=crm", "--role=monitor", "--days=60")
    eventually(lambda: notices(server).get(("token", "crm")) == 10 * 24, "the token's series")
    assert ("token", "job") not in expiries(server)
    assert server.log_text().count(OVERDUE) == 1
    found = findings(server, "expiry")
    assert has(found, "warning", "s2s.ca expires in 5 days") and has(found, "ok", "tracing.ca") and len(found) == 3


def reissued(ca, parent, hours_old, hours_left):
    """Returns a certificate for the name and key of `ca`, from `parent`."""
    ca.openssl("x509", "-x509toreq", "-copy_extensions", "copy", "-in", "ca.pem", "-signkey", "ca.key", "-out", "again")
    dates = ["-startdate", openssl_time(-hours_old), "-enddate", openssl_time(hours_left)]
    return parent.openssl("ca", "-config", "ca.cnf", "-batch", "-notext", "-in", ca.folder / "again", *dates)


def test_intermediate_ca_that_expires_first_warns(start_server, name_server, tmp_path):
    root, old_root = ClientCa(tmp_path / "root"), ClientCa(tmp_path / "old")
    middle = ClientCa(tmp_path / "middle", root)
    own = middle.issue("DNS:localhost", usage="extendedKeyUsage=serverAuth")
    leaf, cross_signed = own.read_bytes().replace(middle.chain, b""), reissued(root, old_root, 2400, -24)
    own.write_bytes(leaf + reissued(middle, root, 2400, 49) + cross_signed)
    files = {"certificate": str(own), "key": str(own)}
    server = start_server(local(name_server, {"tls": {"certificates": [files]}}))
    eventually(lambda: OVERDUE in server.log_text(), "the warning")
    assert (expiries(server)["ca", str(own)] - time.time()) // 86400 == 2
    warning = f"warning: a CA in {own} expires in 2 days"
    assert findings(server, "expiry") == [warning]
    expiring = own.read_bytes()
    own.write_bytes(leaf + reissued(middle, root, 24, 2400) + cross_signed)
    eventually(lambda: not expiries(server), "the end of the series")

    server.stop()
    own.write_bytes(expiring)
    kafka = {"brokers": [f"127.0.0.1:{free_port()}"], "tls": True, **files}
    server.configure(local(name_server, {"tls": {"certificates": [files]}, "storage": {"kafka": kafka}}))
    found = findings(server, "expiry", is_running=False)
    assert warning in found and has(found, "warning", "a CA in storage.kafka.certificate expires in 2 days")


def test_series_end_with_their_subjects(start_server, name_server, tmp_path):
    ca, spam = tmp_path / "ca.pem", tmp_path / "spam.txt"
    ca.write_bytes(pem(dated(1, 900)))
    spam.write_text("<html> <body>\n")
    settings = {"tls": {"acme": {"ca": str(ca)}}, "modules": {"spam": {"list": [{"file": str(spam)}]}}}
    server = start_server(local(name_server, settings))
    server.ctl("token", "create", "--name=crm", "--role=monitor", "--days=60")
    eventually(lambda: expiries(server).keys() == {("token", "crm"), ("ca", "tls.acme.ca")}, "the series")
    assert failing(server)["spam_list", str(spam)] == 1
    server.ctl("token", "revoke", "--name=crm")
    server.configure(local(name_server))
    server.ctl("server", "reload")
    eventually(lambda: not expiries(server) and 1 not in failing(server).values(), "the end of the series")


def test_refused_files_are_failing_until_they_are_corrected(start_server, name_server, tmp_path):
    own, ca = tmp_path / "own.pem", ClientCa(tmp_path / "fleet")
    dated(80, 10).private_key_and_cert_chain_pem.write_to_path(own)
    tls = {"certificates": [{"certificate": str(own), "key": str(own)}]}
    server = start_server(local(name_server, {"tls": tls, "auth": {"certificates": {"ca": str(ca.pem), "crl": str(ca.crl)}}}))
    eventually(lambda: OVERDUE in server.log_text(), "the warning about the served certificate")
    good = {file: file.read_bytes() for file in (own, ca.crl, server.config)}
    for state in (1, 0):
        for file, content in good.items():
            file.write_bytes(b"truncated" if state else content)
        if not state:
            eventually(lambda: failing(server)["file", "tls.certificates[0]"] == 0, "the certificate")
        server.run_ctl("server", "reload")
        expected = {("file", name): state for name in ("tls.certificates[0]", "auth.certificates", "configuration")}
        eventually(lambda expected=expected: failing(server) == expected, lambda: failing(server))


def test_short_lived_revocation_list_warns_only_when_it_is_overdue(start_server, name_server, tmp_path):
    def publish(hours_old):
        ca.publish("-crl_lastupdate", openssl_time(-hours_old), "-crl_nextupdate", openssl_time(72 - hours_old))

    ca, key = ClientCa(tmp_path / "fleet"), ("revocation_list", "auth.certificates.crl: CN=fleet")
    settings = local(name_server, {"auth": {"certificates": {"ca": str(ca.pem), "crl": str(ca.crl)}}})
    for hours_old, warnings in ((61, 0), (65, 1)):
        publish(hours_old)
        server = start_server(settings)
        assert eventually(lambda server=server: notices(server).get(key), "the series") == 8
        assert has(findings(server, "client certificates"), "warning", "revocation list") == bool(warnings)
        assert server.log_text().count(OVERDUE) == warnings
    publish(0)
    eventually(lambda: expiries(server)[key] > time.time() + 71 * 3600, "the new list")


def test_files_of_postgres_are_read_again(start_server, name_server, postgres_url, tmp_path):
    own, ca = tmp_path / "own.pem", ClientCa(tmp_path / "database")
    dated(80, 10).private_key_and_cert_chain_pem.write_to_path(own)
    files = f"sslcert={own}&sslkey={own}&sslrootcert={ca.pem}&sslcrl={ca.crl}"
    url = postgres_url.replace("sslmode=disable", f"sslmode=allow&{files}")
    server = start_server(local(name_server, {"storage": {"main": "postgres", "postgres": {"url": url}}}))
    eventually(lambda: OVERDUE in server.log_text(), "the warning")
    assert {(kind, name.removeprefix("storage.postgres.url: ")) for kind, name in expiries(server)} == {
        ("ca", "sslrootcert"),
        ("certificate", "sslcert"),
        ("revocation_list", "sslcrl"),
    }
    assert has(findings(server, "expiry"), "warning", "sslcert expires in 10 days")
    dated(1, 89).private_key_and_cert_chain_pem.write_to_path(own)
    assert has(findings(server, "expiry"), "ok", "sslcert expires in 89 days")


def test_unavailable_authentication_backend_is_failing(start_server, name_server):
    ldap = {"url": f"ldap://127.0.0.1:{free_port()}", "base": "dc=example,dc=com", "sync_minutes": 60}
    general = {"hosts": [DOMAIN], "name_servers": [name_server.address]}
    server = start_server({"general": general, "tls": {"watch_seconds": 1}, "auth": {"directory": "ldap", "ldap": ldap}})
    assert has(findings(server, "administrator"), "warning", "failed to check the account")
    assert failing(server)["authentication", "auth.ldap"] == 1
    eventually(lambda: failing(server).get(("directory", DOMAIN)) == 1, "the failed synchronization")


def test_unavailable_key_set_is_failing(start_server):
    parts = (b'{"alg":"RS256"}', b'{"sub":"juliet"}', b"signature")
    token = b".".join(base64.urlsafe_b64encode(part).rstrip(b"=") for part in parts).decode()
    jwt = {"jwks_url": f"http://127.0.0.1:{free_port()}/keys", "issuer": "us", "audience": "chat"}
    server = start_server({"general": {"hosts": [DOMAIN]}, "auth": {"directory": "jwt", "jwt": jwt}})
    assert bearer(server, token) != "success"
    assert failing(server)["issuer", "auth.jwt.jwks_url"] == 1
