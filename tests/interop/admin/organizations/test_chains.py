"""Meerkat judges a chain as `openssl verify` does, and the manual lists each difference."""

import subprocess
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from meerkat_tests.programs import MEERKATCTL
from meerkat_tests.server import Server
from meerkat_tests.waiting import TIMEOUT, eventually
from ports import free_port
from support.chain_table import CHAINS, EXPIRED, LISTS, NOT_CA, constrained, root
from support.chains import HOST, SENSOR, Chain, Pki, TlsService
from support.client_ca import xmpp_addr
from support.findings import expiries, findings, has
from support.logins import TESTS, logged

MANUAL = TESTS.parent / "docs/configure/trusted-cas.md"
RUST_VALUES = ("OtherError", "UnknownIssuer", "BadSignature", "Context {")


def rows(table, has_short=True):
    return [pytest.param(row, id=row.name, marks=[] if row.is_short and has_short else pytest.mark.long) for row in table]


class Gate(Server):
    """A server whose files for client certificates each row replaces."""

    def __init__(self, folder, has_lists):
        self.port, self.ca, self.crl = free_port(), folder / "trusted", folder / "lists"
        first = Pki(folder).ca()
        self.ca.write_text(first.pem.read_text())
        self.crl.write_text(first.publish())
        files = {"ca": str(self.ca)} | ({"crl": str(self.crl)} if has_lists else {})
        listener = {"ip": self.address, "port": self.port, "client_certificates": "required", "tls": "direct"}
        identity = ["xmpp_addr", "email", "upn", "common_name"]
        settings = {"listen": {"c2s": [listener]}, "auth": {"certificates": files | {"identity": identity}}}
        super().__init__(folder, settings | {"general": {"log_level": "debug"}})

    def assert_outcome(self, chain, reason):
        self.ca.write_text(chain.ca.read_text())
        self.crl.write_text(chain.crl.read_text())
        reloaded = self.run_ctl("server", "reload")
        if reloaded.returncode:
            assert reason and reason in reloaded.stdout + reloaded.stderr
        elif reason:
            with logged(self, reason):
                assert "<success" not in chain.connect(self.port, "jabber:client", authzid=SENSOR)
        else:
            assert "<success" in chain.connect(self.port, "jabber:client", authzid=SENSOR)


@pytest.fixture(scope="module")
def gates(tmp_path_factory):
    """Returns a function that returns the server with revocation lists, or the one without."""

    def gate(has_lists):
        if has_lists not in running:
            running[has_lists] = stack.enter_context(Gate(tmp_path_factory.mktemp("gate"), has_lists))
            running[has_lists].account("sensor", is_exact=True)
        return running[has_lists]

    running = {}
    with ExitStack() as stack:
        yield gate


def compare(row, openssl_refusal, reason):
    manual = " ".join(MANUAL.read_text().split())
    if openssl_refusal and not reason:
        assert row.laxer and row.laxer in manual, "Meerkat must refuse what OpenSSL refuses"
    if reason and not openssl_refusal:
        assert row.stricter and row.stricter in manual, "the manual must list this case"


@pytest.mark.parametrize("row", rows(CHAINS + LISTS))
def test_chain_of_a_client(row, gates, tmp_path):
    chain = row.chain(Pki(tmp_path))
    gates(bool(chain.lists)).assert_outcome(chain, row.client)
    compare(row, chain.openssl_refusal("client"), row.client)


def services_that_trust(chain, folder, name_server):
    """Lets `doctor` or an import connect to a service of each kind. Returns the kinds that got data, and the output."""
    ca, kinds = str(chain.ca), ["postgres"] + ([] if chain.lists else ["https", "ldap", "redis", "s3", "mysql"])
    with ExitStack() as stack:
        services = {kind: stack.enter_context(closing(TlsService(chain, kind))) for kind in kinds}
        at = {kind: f"{HOST}:{service.port}" for kind, service in services.items()}
        url = f"postgres://app@{at['postgres']}/chat?sslmode=verify-full&sslrootcert={ca}"
        storage = {"main": "postgres", "postgres": {"url": url + (f"&sslcrl={chain.crl}" if chain.lists else "")}}
        settings = {"general": {"name_servers": [name_server.address]}, "storage": storage}
        if not chain.lists:
            storage["redis"] = {"url": f"rediss://{at['redis']}", "authority": ca}
            storage["s3"] = {"endpoint": f"https://{at['s3']}", "bucket": "b", "access_key": "a", "secret_key": "s", "ca": ca}
            storage["s3"]["region"] = "local"
            settings["auth"] = {"directory": "ldap", "ldap": {"url": f"ldaps://{at['ldap']}", "base": "dc=example", "ca": ca}}
            settings["modules"] = {"filter": {"url": f"https://{at['https']}/", "ca": ca}}
        server = Server(folder, settings)
        output = subprocess.run(server.offline_command("doctor"), capture_output=True, text=True, timeout=TIMEOUT).stdout
        if not chain.lists:
            source = f"mysql://app@{at['mysql']}/old?ssl-mode=verify_identity&ssl-ca={ca}"
            words = [MEERKATCTL, "import", "prosody", source, "--dry-run", "--config", "/dev/null", "--data", folder / "new"]
            output += subprocess.run(words, capture_output=True, text=True, timeout=TIMEOUT).stderr
    assert all(service.was_contacted for service in services.values()), output
    return {kind: service.was_trusted for kind, service in services.items()}, output


@pytest.mark.parametrize("row", rows(CHAINS + LISTS, has_short=False))
def test_chain_of_a_server(row, tmp_path, name_server):
    chain = row.chain(Pki(tmp_path))
    trusting, output = services_that_trust(chain, tmp_path, name_server)
    reasons = {kind: row.postgres if kind == "postgres" else row.server for kind in trusting}
    assert trusting == {kind: reason is None for kind, reason in reasons.items()}, output
    assert not any(value in output for value in RUST_VALUES), output
    refusals = [line for line in output.splitlines() if "the peer's certificate" in line]
    for reason in set(reasons.values()):
        assert reason is None or sum(reason in line for line in refusals) >= [*reasons.values()].count(reason), output
        # `sslcrl` needs only the list of the server's own CA.
        compare(row, chain.openssl_refusal("server", checks_cas=reason is not None), reason)


@pytest.mark.long
def test_chain_of_a_remote_server(tmp_path):
    pki, port, trusted = Pki(tmp_path), free_port(), tmp_path / "trusted"
    # Federation takes a certificate for either purpose, and only an alternative name.
    table = [row for row in CHAINS if row.client == row.server and "common name" not in row.name]
    chains = {row.name: (row.chain(pki), row.server is None) for row in table}
    for constraint, is_valid in ((HOST, True), ("partner.example", False)):
        only_jid = constrained(f"permitted;DNS:{constraint}", subjectAltName=xmpp_addr(HOST))
        chains[f"XmppAddr below {constraint}"] = Chain(only_jid(pki)), is_valid
    chains["for clients only"] = Chain(root(extendedKeyUsage="clientAuth")(pki)), True
    trusted.write_text("".join(chain.ca.read_text() for chain, _ in chains.values()))
    listener = {"ip": Server.address, "port": port, "tls": "direct"}
    with Server(tmp_path, {"listen": {"s2s": [listener]}, "s2s": {"ca": str(trusted)}}):
        features = {name: chain.connect(port, "jabber:server", f"from='{HOST}'") for name, (chain, _) in chains.items()}
    assert {name: "EXTERNAL" in text for name, text in features.items()} == {name: it[1] for name, it in chains.items()}


@pytest.mark.long
def test_chain_of_a_cluster_node(tmp_path):
    pki, port, trusted = Pki(tmp_path), free_port(), tmp_path / "trusted"
    own = Chain(pki.leaf(pki.ca(), subjectAltName="IP:127.0.0.1"))
    unfit = {NOT_CA: Chain(pki.leaf(pki.leaf())), "expired on 2020-02-01": Chain(root(options=EXPIRED)(pki))}
    trusted.write_text("".join(chain.ca.read_text() for chain in [own, *unfit.values()]))
    files = {"ca": str(trusted), "certificate": str(own.presented), "key": str(own.leaf.key)}
    with Server(tmp_path, {"cluster": files | {"node": "node@127.0.0.1", "listen": f"127.0.0.1:{port}"}}) as node:
        for reason, chain in unfit.items():
            with logged(node, reason):
                assert chain.connect(port, "jabber:server") == "the handshake failed"


@pytest.mark.long
def test_unfit_ca_of_the_cluster_or_of_federation_is_reported(tmp_path, name_server):
    own = Chain(root(keyUsage="digitalSignature")(Pki(tmp_path)))
    files = {"ca": str(own.ca), "certificate": str(own.presented), "key": str(own.leaf.key)}
    cluster = files | {"node": "node@127.0.0.1", "listen": f"127.0.0.1:{free_port()}"}
    node = Server(tmp_path, {"cluster": cluster, "s2s": {"ca": str(own.ca)}, "general": {"name_servers": [name_server.address]}})
    words = [node.program, "--check", "--config", node.config, "--data", node.data]
    checked = subprocess.run(words, capture_output=True, text=True, timeout=TIMEOUT, check=True).stdout
    assert "lacks keyCertSign), so nodes with this cluster.ca refuse this node" in checked
    for check in ("cluster", "s2s"):
        assert has(findings(node, check, is_running=False), "warning", "lacks keyCertSign")
    with node:
        assert has(findings(node, "cluster"), "warning", "lacks keyCertSign")


@pytest.mark.long
def test_system_bundle_serves_as_a_ca_file(gates, tmp_path):
    chain = Chain(root()(Pki(tmp_path)))
    chain.ca.write_text(Path("/etc/ssl/certs/ca-certificates.crt").read_text() + chain.ca.read_text())
    gates(False).assert_outcome(chain, None)
    unfit = [line for line in findings(gates(False), "client certificates") if "are refused" in line or "not a CA" in line]
    assert [line for line in unfit if "expired on" not in line] == []
    with Server(tmp_path, {"auth": {"certificates": {"ca": str(chain.ca)}}}) as server:
        assert len(eventually(lambda: expiries(server), "the series")) == 1
        assert "renewal is overdue" not in server.log_text()
