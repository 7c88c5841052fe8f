"""SASL EXTERNAL with certificates and revocation lists from `openssl ca`."""

import asyncio
import re
import socket
import ssl
import subprocess
import time
from pathlib import Path

import pytest
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN, Account, Server
from meerkat_tests.stream import Refused, text
from meerkat_tests.waiting import TIMEOUT, eventually
from ports import free_port
from support.chain_table import EARLY_LIST, EXPIRED, OLD_LIST, UPN, part, point
from support.chains import Chain, Pki
from support.client_ca import ClientCa, xmpp_addr
from support.findings import expiries, findings, has
from support.logins import finding, gajim, installed, logged, on_stream, output_of

SENSOR, METER = f"sensor@{DOMAIN}", f"meter@{DOMAIN}"
PAST = ["20200101000000Z", "20200201000000Z"]
CHECK = "client certificates"


class Fleet(Server):
    def __init__(self, folder, name_server):
        self.ca, self.name_server = ClientCa(folder / "fleet"), name_server
        self.required, self.optional, self.direct = free_port(), free_port(), free_port()
        self.trusted, self.lists = folder / "trusted", folder / "lists"
        self.reset_files()
        super().__init__(folder)

    def reset_files(self):
        self.ca.publish()
        self.trusted.write_bytes(self.ca.pem.read_bytes())
        self.lists.unlink(missing_ok=True)
        self.lists.symlink_to(self.ca.crl)

    def configure(self, settings=None):
        """`settings` are those of `[auth.certificates]`."""
        listeners = [
            {"port": self.starttls},
            {"port": self.optional, "client_certificates": "optional"},
            {"port": self.required, "client_certificates": "required"},
            {"port": self.direct, "client_certificates": "required", "tls": "direct"},
        ]
        super().configure(
            {
                "listen": {"c2s": [{"ip": self.address} | listener for listener in listeners]},
                "auth": {"certificates": {"ca": str(self.trusted), "crl": str(self.lists)} | (settings or {})},
                "general": {"name_servers": [self.name_server.address]},
                "modules": {"register": {"enabled": True}},
                "tls": {"watch_seconds": 1},
            }
        )

    def on_session(self, certificate, act, authzid=""):
        async def run(stream):
            await stream.authenticate_externally(authzid)
            return await act(stream, await stream.ask("set", "<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/>"))

        return on_stream(self, run, port=self.required, certificate=certificate)

    def account_of(self, certificate, authzid=""):
        """Returns the account as which a certificate logs in, or None."""

        async def bare_jid(_, bound):
            return bound.findtext("*/{*}jid").partition("/")[0]

        try:
            return self.on_session(certificate, bare_jid, authzid)
        except (Refused, ConnectionError):
            return None


@pytest.fixture(scope="module")
def shared_fleet(tmp_path_factory, name_server):
    with Fleet(tmp_path_factory.mktemp("fleet"), name_server) as server:
        for name in ("sensor", "meter"):
            server.account(name, is_exact=True)
        yield server
        server.assert_no_secrets_in_log()


@pytest.fixture
def fleet(shared_fleet):
    shared_fleet.reset_files()
    shared_fleet.configure()
    shared_fleet.ctl("server", "reload")
    return shared_fleet


def from_now(seconds):
    return time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + seconds))


def install_chain(fleet, chain):
    """Replaces the server's files, and returns a file with the client's key and chain."""
    fleet.trusted.write_text(chain.ca.read_text())
    fleet.lists.unlink()
    fleet.lists.write_text(chain.crl.read_text())
    fleet.ctl("server", "reload")
    chain.presented.write_text(chain.presented.read_text() + chain.leaf.key.read_text())
    return chain.presented


async def until_closed(stream):
    with pytest.raises(ConnectionError, match="the stream ended"):
        await asyncio.wait_for(stream.read(), TIMEOUT)


def test_listener_decides_what_is_offered(fleet, log_in):
    async def mechanisms(stream):
        return [one.text for one in stream.features.findall(".//{*}mechanism")]

    certificate, user = fleet.ca.issue(xmpp_addr(SENSOR)), fleet.account()
    assert on_stream(fleet, mechanisms, port=fleet.required, certificate=certificate) == ["EXTERNAL"] * 2
    assert on_stream(fleet, mechanisms, port=fleet.optional, certificate=certificate)[:2] == ["EXTERNAL", "SCRAM-SHA-512-PLUS"]
    for options in ({"certificate": certificate}, {"port": fleet.optional}):
        with pytest.raises(Refused, match="invalid-mechanism"):
            on_stream(fleet, lambda stream: stream.authenticate_externally(SENSOR), **options)
    for act in (
        lambda stream: stream.authenticate(user.user, user.password),
        lambda stream: stream.register("new", "a password"),
    ):
        with pytest.raises(Refused):
            on_stream(fleet, act, port=fleet.required, certificate=certificate)
    log_in(user, port=fleet.optional)


def test_unfit_certificate_is_refused(fleet, tmp_path):
    issue, own = fleet.ca.issue, xmpp_addr(SENSOR)
    fleet.ca.revoke(revoked := issue(own))
    fleet.ctl("server", "reload")
    for certificate, reason in [
        (None, "was not presented"),
        (revoked, "is revoked"),
        (issue(own, dates=["-startdate", PAST[0], "-enddate", PAST[1]]), "expired on 2020-02-01"),
        (ClientCa(tmp_path / "other").issue(own), "untrusted CA (CN=other)"),
        (ClientCa(tmp_path / "fleet").issue(own), "untrusted CA (CN=fleet)"),
        (issue(xmpp_addr(f"sensor@{OTHER_DOMAIN}")), "no account of this domain"),
        (issue(own, usage="extendedKeyUsage=serverAuth"), "not for client authentication"),
        (issue(f"DNS:{DOMAIN},{xmpp_addr(DOMAIN)}"), "no account of this domain"),
        (issue(f"email:{SENSOR}", f"/CN={SENSOR}"), "no account of this domain"),
        (issue(xmpp_addr(f"missing@{DOMAIN}")), "missing or disabled account"),
    ]:
        with logged(fleet, reason):
            assert fleet.account_of(certificate) is None


def test_certificate_names_the_account(fleet):
    fleet.configure({"identity": ["xmpp_addr", "email", "upn", "common_name"]})
    fleet.ctl("server", "reload")
    escaped = fleet.account(r"o\27brien", is_exact=True).jid
    issue = fleet.ca.issue
    one, both = issue(xmpp_addr(SENSOR)), issue(xmpp_addr(SENSOR, METER))
    for certificate, authzid, account in [
        (one, "", SENSOR),
        (one, SENSOR, SENSOR),
        (one, METER, None),
        (both, METER, METER),
        (both, "", None),
        (issue("email:Meter@Example.com"), "", METER),
        (issue(f"{UPN}:{METER}"), "", METER),
        (issue(rf"email:O\'Brien@{DOMAIN}"), "", escaped),
        (issue(subject="/CN=o'brien"), "", escaped),
        (issue(subject=f"/CN={METER}"), "", METER),
        (issue(subject="/CN=meter/CN=sensor"), "", SENSOR),
        (issue(subject="/CN=meter/CN=sensor"), METER, None),
    ]:
        assert fleet.account_of(certificate, authzid) == account


def test_isolated_domain_shares_no_common_names(tmp_path, name_server):
    def is_accepted(certificate, domain):
        try:
            on_stream(fleet, lambda stream: stream.authenticate_externally(""), domain, fleet.required, certificate)
        except Refused:
            return False
        return True

    with Fleet(tmp_path, name_server) as fleet:
        fleet.configure({"identity": ["common_name"]})
        fleet.ctl("server", "reload")
        for domain in (DOMAIN, OTHER_DOMAIN):
            fleet.account("sensor", domain, is_exact=True)
        bare, full = (fleet.ca.issue(subject=f"/CN={name}") for name in ("sensor", f"sensor@{OTHER_DOMAIN}"))
        assert is_accepted(bare, OTHER_DOMAIN)
        fleet.ctl("group", "create", "--name", "All", "--everyone", "--reach", "domain", "--domain", OTHER_DOMAIN)
        with logged(fleet, "domain setHome"):
            assert not is_accepted(bare, OTHER_DOMAIN)
        assert is_accepted(bare, DOMAIN) and is_accepted(full, OTHER_DOMAIN)

        pki = Pki(tmp_path)
        ca = pki.ca(nameConstraints=f"critical,permitted;email:{OTHER_DOMAIN}")
        own = install_chain(fleet, Chain(pki.leaf(ca, subject="/CN=sensor", subjectAltName=None), lists=[ca.publish()]))
        assert is_accepted(own, OTHER_DOMAIN) and not is_accepted(own, DOMAIN)


def test_recovery_and_deletion_end_the_earlier_certificates(fleet):
    device = fleet.account()
    stolen = fleet.ca.issue(xmpp_addr(device.jid))
    assert fleet.account_of(stolen) == device.jid
    assert "must be issued again" in fleet.ctl("account", "recover", "--user", device.jid, "--password", "the next one")
    renewed = fleet.ca.issue(xmpp_addr(device.jid))
    with logged(fleet, "issue one with a later notBefore"), pytest.raises(Refused, match="credentials-expired"):
        on_stream(fleet, lambda stream: stream.authenticate_externally(""), port=fleet.required, certificate=stolen)
    assert fleet.account_of(renewed) == device.jid

    fleet.call("account/removeUser", user=device.jid)
    fleet.account(device.user, is_exact=True)
    assert [fleet.account_of(one) for one in (stolen, renewed)] == [None, None]
    eventually(lambda: fleet.account_of(fleet.ca.issue(xmpp_addr(device.jid))), "a certificate of the next holder")


def test_certificate_yields_no_token_and_no_password(fleet):
    async def act(stream):
        success = text(
            await stream.exchange(
                "<authenticate xmlns='urn:xmpp:sasl:2' mechanism='EXTERNAL'><initial-response>=</initial-response>"
                "<user-agent id='1'/>"
                "<upgrade xmlns='urn:xmpp:sasl:upgrade:0'>UPGR-SCRAM-SHA-256</upgrade><bind xmlns='urn:xmpp:bind:0'/>"
                "<request-token xmlns='urn:xmpp:fast:0' mechanism='HT-SHA-256-NONE'/></authenticate>"
            )
        )
        assert "bound" in success and "token" not in success
        with pytest.raises(Refused, match="cannot set the password"):
            await stream.register("sensor", "mine forever")
        with pytest.raises(Refused, match="cannot delete the account"):
            await stream.ask("set", "<query xmlns='jabber:iq:register'><remove/></query>")

    on_stream(fleet, act, port=fleet.optional, certificate=fleet.ca.issue(xmpp_addr(SENSOR)))


@pytest.mark.parametrize("version", [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3])
def test_revocation_ends_the_session_and_its_tls_ticket(fleet, version):
    def connect(ticket):
        plain = socket.create_connection((fleet.address, fleet.direct), TIMEOUT)
        with context.wrap_socket(plain, server_hostname=DOMAIN, session=ticket) as connection:
            connection.sendall(
                b"<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' version='1.0'>"
            )
            return connection.recv(1 << 16).decode(), connection.session

    async def revoke(stream, _):
        fleet.ca.revoke(certificate)
        await until_closed(stream)

    certificate, context = fleet.ca.issue(xmpp_addr(SENSOR)), ssl.create_default_context(cafile=fleet.certificates.ca)
    context.load_cert_chain(certificate)
    context.maximum_version = version
    features, ticket = connect(None)
    assert "EXTERNAL" in features and not ticket.has_ticket
    fleet.on_session(certificate, revoke)
    assert "the client certificate is revoked" in connect(ticket)[0]


@pytest.mark.long
def test_session_ends_when_its_certificate_expires(fleet):
    certificate = fleet.ca.issue(xmpp_addr(SENSOR), dates=["-enddate", from_now(8)])
    fleet.on_session(certificate, lambda stream, _: until_closed(stream))


@pytest.mark.long
def test_session_ends_when_its_ca_expires(fleet, tmp_path):
    pki = Pki(tmp_path)
    ca = pki.ca(options=["-enddate", from_now(8)])
    certificate = install_chain(fleet, Chain(pki.leaf(ca), lists=[ca.publish()]))
    fleet.on_session(certificate, lambda stream, _: until_closed(stream))
    assert fleet.account_of(certificate) is None


@pytest.mark.long
def test_doctor_says_ok_only_for_what_it_has_verified(fleet, tmp_path):
    def seen(subject):
        return [line for line in found if re.search(rf"CN={subject.folder.name}\b", line)]

    pki = Pki(tmp_path)
    good, expired, unlisted, pinned = pki.ca(), pki.ca(options=EXPIRED), pki.ca(), pki.leaf()
    chain = Chain(pki.leaf(good, **point(1)), [good, expired, unlisted, pinned], lists=[part(good, "part1")])
    certificate = install_chain(fleet, chain)
    found = findings(fleet, CHECK)
    for subject, words in [
        (good, "no login has confirmed"),
        (expired, "expired on 2020-02-01"),
        (unlisted, "has no revocation list"),
        (pinned, "is not a CA"),
    ]:
        assert any(line.startswith("warning") and words in line for line in seen(subject)), found
    assert [line for line in found if line.startswith("ok")] == [line for line in seen(good) if "valid CAs" in line]
    assert fleet.account_of(certificate) == SENSOR
    assert findings(fleet, CHECK)[0].startswith("ok: the revocation list")


@pytest.mark.long
def test_doctor_confirms_only_the_list_that_has_covered_a_login(fleet, tmp_path):
    pki = Pki(tmp_path)
    ca = pki.ca()
    lists = [part(ca, "part1"), part(ca, "part2")]
    devices = [pki.leaf(ca, **point(number)) for number in (1, 3)]
    covered, uncovered = (install_chain(fleet, Chain(device, lists=lists)) for device in devices)
    assert [fleet.account_of(one) for one in (uncovered, covered)] == [None, SENSOR]
    found = findings(fleet, CHECK)
    assert sum(line.startswith("ok: the revocation list") for line in found) == 1, found
    assert has(found, "warning", "2.crl, and no login has confirmed") and has(found, "warning", "3.crl")
    install_chain(fleet, Chain(devices[0], lists=[*lists, ca.publish()]))
    assert all(line.startswith("ok") for line in findings(fleet, CHECK))


@pytest.mark.long
def test_doctor_fails_only_if_the_lists_refuse_logins(fleet, tmp_path):
    pki = Pki(tmp_path)
    device = pki.leaf(ca := pki.ca(), **point(1))
    assert fleet.account_of(install_chain(fleet, Chain(device, lists=[part(ca, "cas")]))) is None
    found = findings(fleet, CHECK)
    assert has(found, "warning", "for CAs only, so") and has(found, "failed", "logins fail")
    lists = [ca.publish(), part(ca, "part1", *OLD_LIST)]
    assert fleet.account_of(install_chain(fleet, Chain(device, lists=lists))) == SENSOR
    found = findings(fleet, CHECK)
    assert has(found, "warning", "another list covers") and not has(found, "failed", "")


@pytest.mark.long
def test_list_from_the_future_waits_for_its_date(fleet, tmp_path):
    pki = Pki(tmp_path)
    ca = pki.ca()
    device, held, lost = (pki.leaf(ca) for _ in range(3))
    with logged(fleet, "the only revocation list of a CA is dated in the future"):
        assert fleet.account_of(install_chain(fleet, Chain(device, lists=[ca.publish(*EARLY_LIST)]))) is None
    lists = [ca.publish(revoking=[held])]
    certificates = [install_chain(fleet, Chain(one, lists=lists)) for one in (device, held, lost)]
    fleet.lists.write_text(ca.publish("-crl_lastupdate", from_now(8), revoking=[lost]))
    fleet.ctl("server", "reload")
    assert [fleet.account_of(one) for one in certificates] == [SENSOR, None, None]
    assert has(findings(fleet, CHECK), "warning", "the previous one stays in use")
    eventually(lambda: fleet.account_of(certificates[1]), "the new list")
    assert [fleet.account_of(one) for one in certificates] == [SENSOR, SENSOR, None]


@pytest.mark.long
def test_new_key_under_the_same_name_hides_no_expiry(fleet, tmp_path):
    pki = Pki(tmp_path)
    old = pki.ca(options=EXPIRED)
    new = pki.ca(subject=old.subject)
    install_chain(fleet, Chain(pki.leaf(new), [old, new], lists=[new.publish()]))
    eventually(lambda: any(kind == "ca" and end < time.time() for (kind, _), end in expiries(fleet).items()), "the gauge")


@pytest.mark.long
def test_names_of_a_large_fleet_do_not_overflow_the_certificate_request(fleet, tmp_path):
    pki = Pki(tmp_path)
    ca = pki.ca()
    pinned = [pki.version_1(subject=f"/OU={'x' * 60}" * 100 + f"/CN={number}") for number in range(10)]
    assert fleet.account_of(install_chain(fleet, Chain(pki.leaf(ca), [ca, *pinned], lists=[ca.publish()]))) == SENSOR


@pytest.mark.long
def test_expired_list_refuses_logins_but_closes_no_session(fleet):
    async def expire(stream, _):
        fleet.ca.publish("-crl_lastupdate", PAST[0], "-crl_nextupdate", PAST[1])
        fleet.ctl("server", "reload")
        assert "expired on 2020-02-01" in finding(fleet, CHECK)
        await stream.ask("get", "<ping xmlns='urn:xmpp:ping'/>")

    certificate = fleet.ca.issue(xmpp_addr(SENSOR))
    # A list of 24 hours is renewed when 8 are left.
    fleet.ca.publish("-crl_lastupdate", from_now(-15 * 3600), "-crl_nextupdate", from_now(9 * 3600))
    assert "is valid until" in finding(fleet, CHECK)
    fleet.ca.publish("-crl_lastupdate", from_now(-14 * 3600), "-crl_nextupdate", from_now(3600))
    assert "logins then fail" in finding(fleet, CHECK)
    fleet.on_session(certificate, expire)
    with logged(fleet, "the revocation list of CN=fleet has expired"):
        assert fleet.account_of(certificate) is None


@pytest.mark.long
def test_lists_work_as_people_save_them(fleet, tmp_path):
    def install(content):
        fleet.lists.write_bytes(content)
        return fleet.run_ctl("server", "reload")

    ca = fleet.ca
    branch, valid, old = ClientCa(tmp_path / "branch", ca), ca.issue(xmpp_addr(SENSOR)), ca.crl.read_bytes()
    fleet.lists.unlink()
    for save in (
        lambda pem: old + pem,
        lambda pem: pem.strip() + old,
        lambda pem: pem.decode().replace("\n", "\r\n").encode("utf-16"),
        lambda _: ca.openssl("crl", "-in", ca.crl, "-outform", "DER"),
        lambda _: ca.openssl("crl", "-in", ca.crl, "-text"),
    ):
        ca.revoke(revoked := ca.issue(xmpp_addr(SENSOR)))
        install(save(ca.crl.read_bytes()))
        assert [fleet.account_of(one) for one in (valid, revoked)] == [SENSOR, None]
    backdated = ca.openssl("ca", "-config", "ca.cnf", "-gencrl", "-crl_lastupdate", PAST[0])
    for damaged, reason in (
        (b"", "no revocation list"),
        (old[:150], "cut off"),
        (ca.crl.read_bytes() + backdated, "dates contradict their numbers"),
        (old, "has an older list"),
    ):
        done = install(damaged)
        assert done.returncode != 0 and reason in done.stdout + done.stderr
        assert [fleet.account_of(one) for one in (valid, revoked)] == [SENSOR, None]
    assert "has an older list" in finding(fleet, CHECK)

    of_branch = branch.issue(xmpp_addr(METER))
    with logged(fleet, "no valid revocation list of CN=branch"):
        assert fleet.account_of(of_branch) is None
    install(ca.crl.read_bytes() + branch.crl.read_bytes())
    assert fleet.account_of(of_branch) == METER
    ca.revoke(branch.pem)
    install(ca.crl.read_bytes() + branch.crl.read_bytes())
    assert fleet.account_of(of_branch) is None


@pytest.mark.long
def test_trusted_ca_is_revoked_or_renews_its_key(fleet, tmp_path):
    def accounts_with_lists(*listed, error=""):
        fleet.lists.unlink()
        fleet.lists.write_bytes(b"".join(ca.crl.read_bytes() for ca in listed))
        done = fleet.run_ctl("server", "reload")
        assert bool(done.returncode) == bool(error) and error in done.stdout + done.stderr
        return [fleet.account_of(one) for one in certificates]

    old, new, branch = fleet.ca, ClientCa(tmp_path / "fleet"), ClientCa(tmp_path / "branch", fleet.ca)
    authorities = [old, new, branch, ClientCa(tmp_path / "office", branch)]
    certificates = [ca.issue(xmpp_addr(SENSOR)) for ca in authorities]
    fleet.trusted.write_bytes(b"".join(ca.pem.read_bytes() for ca in authorities))
    assert accounts_with_lists(old) == [SENSOR, None, None, None]
    assert "CN=fleet has no revocation list" in fleet.run_ctl("doctor").stdout
    assert accounts_with_lists(*authorities) == [SENSOR] * 4
    outdated = new.crl.read_bytes()
    old.revoke(branch.pem)
    new.revoke(certificates[1])
    assert accounts_with_lists(*authorities) == [SENSOR, None, None, None]
    # Failed downloads undo no revocation.
    assert accounts_with_lists(*authorities[1:], error="has no list of CN=fleet") == [SENSOR, None, None, None]
    assert accounts_with_lists(old) == [SENSOR, None, None, None]
    new.crl.write_bytes(outdated)
    assert accounts_with_lists(old, new, error="has an older list") == [SENSOR, None, None, None]
    new.publish()

    Server.configure(fleet)
    assert accounts_with_lists(*authorities) == [SENSOR, None, None, None]


@pytest.mark.long
def test_easy_rsa_issues_and_revokes(fleet, tmp_path):
    def easy_rsa(*words):
        subprocess.run(["/usr/share/easy-rsa/easyrsa", "--batch", *words], cwd=tmp_path, check=True, capture_output=True)

    def publish():
        easy_rsa("gen-crl")
        fleet.lists.unlink()
        fleet.lists.symlink_to(pki / "crl.pem")
        fleet.ctl("server", "reload")

    pki, certificate = tmp_path / "pki", tmp_path / "sensor.pem"
    for words in (["init-pki"], ["build-ca", "nopass"], ["build-client-full", "sensor", "nopass"]):
        easy_rsa(*words)
    certificate.write_text((pki / "private/sensor.key").read_text() + (pki / "issued/sensor.crt").read_text())
    fleet.trusted.write_text((pki / "ca.crt").read_text())
    fleet.configure({"identity": ["common_name"]})
    publish()
    assert fleet.account_of(certificate) == SENSOR
    easy_rsa("revoke", "sensor")
    publish()
    assert fleet.account_of(certificate) is None


@pytest.mark.long
def test_nbxmpp_chats_with_a_certificate(fleet, log_in):
    peer = log_in(fleet.account())
    library = gajim(Account(fleet, SENSOR, ""), peer.account.jid, "from Gajim", fleet.required, fleet.ca.issue(xmpp_addr(SENSOR)))
    peer.say(peer.hears("from Gajim").sender, "to Gajim")
    assert output_of(library) == "to Gajim"


@pytest.mark.long
@pytest.mark.parametrize("version", ["TLSv1.2", "TLSv1.3"])
def test_smack_chats_with_a_certificate(fleet, log_in, tmp_path, version):
    peer, device, keys = log_in(fleet.account()), fleet.account(), tmp_path / "keys.p12"
    fleet.ca.openssl("pkcs12", "-export", "-in", fleet.ca.issue(xmpp_addr(device.jid)), "-out", keys, "-passout", "pass:secret")
    peer.say(device.jid, "to Smack")
    smack = subprocess.Popen(
        [
            "java",
            "-cp",
            f"{installed('smack')}/*",
            Path(__file__).with_name("SmackChat.java"),
            str(fleet.required),
            fleet.certificates.ca,
            keys,
            version,
            peer.account.jid,
        ],
        stdout=subprocess.PIPE,
        text=True,
    )
    assert output_of(smack) == "to Smack" and peer.hears("from Smack").sender.startswith(device.jid)
