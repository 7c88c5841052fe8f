"""Accounts whose passwords are elsewhere, and guests."""
import asyncio
import base64
import hmac
import json
import ssl
import subprocess
import time
import uuid
from datetime import datetime

from aiohttp import web
from meerkat_tests.slapd import Slapd

import lab
from checks import long, short
from clients import client
from devices import BIND, Device, attribute, has
from servers import Meerkat
from wire import JOIN, SM, chat, context

WRONG, LATER, EXPIRED = "<not-authorized", "<resource-constraint", "<credentials-expired"
DAY, SECRET = 86400, "s" * 32
# Stand-ins for the attributes of Active Directory and 389 Directory Server.
STATUS_SCHEMA = "".join(f"attributetype ( 1.1.2.1.{number} NAME '{name}' SYNTAX 1.3.6.1.4.1.1466.115.121.1.15 )\n"
                        for number, name in enumerate(("userAccountControl", "accountExpires", "nsAccountLock"), 1))


async def web_service(handler, host=None, pem=None):
    name, address = host or lab.new_host("accounts")
    await (runner := web.ServerRunner(web.Server(handler))).setup()
    await web.TCPSite(runner, address, 443 if pem else 80, ssl_context=pem and context(ssl.PROTOCOL_TLS_SERVER, pem)).start()
    return f"http{'s' * bool(pem)}://{name}", runner


async def says_true(_):
    return web.json_response(True)


def with_http(url, more=""):
    return Meerkat(f'auth.directory = "http"\nauth.http.url = "{url}"\n{more}')


def with_ldap(url, more="", ca=lab.CA):
    """`url` may be a list."""
    return Meerkat(f'auth.directory = "ldap"\nauth.ldap.url = {json.dumps(url)}\nauth.ldap.ca = "{ca}"\n'
                   'auth.ldap.base = "o=verona"\nauth.ldap.bind_dn = "uid=reader,o=verona"\n'
                   f'auth.ldap.password = "secret"\n{more}')


def with_jwt(more=""):
    return Meerkat(f'auth.directory = "jwt"\nauth.jwt.secret = "{SECRET}"\n{more}')


def signed_token(header=None, padding=False, key=SECRET, **claims):
    def encode(data):
        text = base64.urlsafe_b64encode(data).decode()
        return text if padding else text.rstrip("=")

    parts = {"alg": "HS256", **(header or {})}, {"sub": "romeo", "exp": time.time() + 600, **claims}
    signed = ".".join(encode(json.dumps(part).encode()) for part in parts)
    return f"{signed}.{encode(hmac.digest(key.encode(), signed.encode(), 'sha256'))}"


def silence(address):
    """Packets to the address are dropped, as those to a machine that is switched off."""
    lab.shell(f"iptables -A INPUT -d {address} -j DROP")


class Verona(Slapd):
    """A directory on a host of its own, which requires TLS."""

    def __init__(self, **certificate):
        self.name, address = lab.new_host("ldap")
        super().__init__(lab.FOLDER / self.name, address, 389, ldaps=True)
        lab.CLEANUP.get().callback(self.kill)
        self.url, self.pem = f"ldap://{self.name}", lab.certificate(self.name, **certificate)
        self.configure("o=verona", f"{STATUS_SCHEMA}moduleload ppolicy\nallow bind_anon_dn\n"
                       f"TLSCertificateFile {self.pem}\nTLSCertificateKeyFile {self.pem}\nsecurity tls=1\n",
                       "access to * by users read by * auth\noverlay ppolicy\n")

    async def serve(self, users):
        """Replaces the database, in which each uid keeps its ID. `users` maps each uid to further lines of its entry."""
        self.kill()
        self.load("dn: o=verona\nobjectClass: organization\n\n" + "".join(
            f"dn: uid={user},o=verona\nobjectClass: account\nobjectClass: extensibleObject\nuserPassword: secret\n"
            f"entryUUID: {uuid.uuid5(uuid.NAMESPACE_X500, user)}\n{more}\n\n"
            for user, more in {"reader": "", **users}.items()))
        await asyncio.to_thread(self.start)
        await lab.listens(self.address, 636)
        return self


async def lovers(server):
    """Juliet is written to before her first login. Gives her device."""
    romeo, juliet = await client(server, "romeo"), Device(server, "juliet")
    romeo.send(chat(juliet.jid, "early") + chat(f"nobody@{server.domain}", "lost"))
    await romeo.expect("id='lost'", "<error")
    has(await juliet.by_password("wrong"), WRONG)
    assert "SCRAM" not in juliet.wire.features
    has(await juliet.by_password(), "<bound")
    await juliet.wire.ask("<presence/>", "early")
    has(await juliet.by_token(), "<bound")
    return juliet


@short
async def a_web_service_checks_passwords():
    users = {"romeo", "juliet"}

    async def answer(request):
        asked = await request.post()
        assert request.headers["Authorization"] == "Bearer ours"
        return web.json_response(asked["user"] in users and (request.path == "/user_exists" or asked["pass"] == "secret"))

    url, service = await web_service(answer)
    juliet = await lovers(await Meerkat(f'auth.directory = "http"\nauth.http = {{ url = "{url}", authorization = "Bearer ours" }}').start())
    users.remove("juliet")
    has(await juliet.by_token(), EXPIRED)
    await service.cleanup()
    has(await juliet.by_password(), LATER)


@short
async def a_disabled_account_loses_its_sessions_and_push():
    users, queries, is_up = {"romeo", "juliet", "nurse"}, [], True

    async def answer(request):
        queries.append(user := (await request.post())["user"])
        return web.json_response(user in users) if is_up else web.Response(status=503)

    server = await with_http((await web_service(answer))[0], "auth.recheck_seconds = 1").start()
    romeo, juliet, nurse = phones = [Device(server, user) for user in ("romeo", "juliet", "nurse")]
    for phone in phones:
        has(await phone.by_password(), "<bound")
    await juliet.ask("<enable xmlns='urn:xmpp:push:0' jid='push.elsewhere.example' node='phone'/>")
    # Only a device with a push registration may hibernate for three days.
    has(await juliet.by_password(), "max='259200'")
    juliet.wire.abort()
    is_up = False
    queries.clear()
    await lab.until(lambda: "romeo" in queries, "a check during the outage")

    is_up, users = True, {"romeo"}
    await nurse.wire.expect("<policy-violation.*the account is disabled")
    await lab.until(lambda: server.log().count("closed the sessions of an account") == 2, server.log)
    has(await romeo.ask("<ping xmlns='urn:xmpp:ping'/>", server.domain, "get"), "type='result'")
    users.add("juliet")
    has(await juliet.by_password(inline=f"<resume {SM} h='0' previd='{juliet.previd}'/>{BIND}"), "<failed", "<bound", "max='600'")


@long
async def http_refusals_count_as_failed_logins():
    async def answer(request):
        password = (await request.post()).get("pass", "401")
        return web.json_response(True) if password == "secret" else web.Response(status=int(password))

    server = await with_http((await web_service(answer))[0], "auth.failed_logins_per_account = 3").start()
    romeo = Device(server, "romeo")
    has(await romeo.by_password("500"), LATER)
    has(await romeo.by_password(), "<bound")
    for status in ("400", "401", "403"):
        has(await romeo.by_password(status), WRONG)
    has(await romeo.by_password(), LATER)
    has(await server.ctl("doctor", code=1), "401 Unauthorized; check auth.http.authorization")


@long
async def a_service_for_mongooseim_is_queried_by_get():
    is_deployed = True

    async def answer(request):
        asked = request.query
        if request.method != "GET" or "pass" not in asked or not is_deployed or asked["user"] == "nobody":
            return web.Response(status=404)
        if "meerkat" not in request.headers.get("User-Agent", ""):
            return web.Response(status=403)
        return web.json_response(request.path == "/user_exists" or asked["pass"] in ("secret", "a&b=c +é"))

    server = await with_http((await web_service(answer))[0], 'auth.http.method = "get"').start()
    juliet = await lovers(server)
    has(await juliet.by_password("a&b=c +é"), "<bound")
    is_deployed = False
    has(await juliet.by_token(), LATER)
    has(await juliet.by_password(), WRONG)
    is_deployed = True
    has(await juliet.by_token(), "<bound")
    assert server.log().count("authentication backend returned 404") == 1, server.log()


@long
async def token_rotation_does_not_outlast_the_password():
    def expiry(answer):
        return datetime.fromisoformat(attribute("expiry", has(answer, "<token"))).timestamp()

    url, _ = await web_service(says_true)
    romeo = Device(await with_http(url, "auth.fast.rotate_hours = 0").start(), "romeo")
    first = expiry(await romeo.by_password())
    assert abs(first - time.time() - 7 * DAY) < 60, first
    await lab.until(lambda: time.time() > first - 7 * DAY + 2, "two seconds after the login")
    assert [expiry(await romeo.by_token()) for _ in range(2)] == [first] * 2
    assert expiry(await romeo.by_password()) > first
    romeo = Device(await with_http(url, 'auth.fast.reauthenticate_days = "none"').start(), "romeo")
    assert abs(expiry(await romeo.by_password()) - time.time() - 30 * DAY) < 60


@long
async def a_self_signed_certificate_is_its_own_ca():
    def self_signed(name):
        lab.shell(f"openssl req -x509 {lab.NEW_KEY} -subj /CN={name} -keyout {name}.key -out {name}.crt")
        lab.shell(f"cat {name}.crt {name}.key >{name}.pem")
        return lab.FOLDER / f"{name}.pem"

    plain, named, misnamed = (lab.new_host("accounts") for _ in range(3))
    pems = {plain: self_signed(plain[0]), named: lab.certificate(named[0], self_signed=True),
            misnamed: lab.certificate(misnamed[0], names="DNS:other.example", self_signed=True)}
    urls = {host: (await web_service(says_true, host, pem))[0] for host, pem in pems.items()}
    expired = lab.new_host("accounts")
    pems[expired] = lab.certificate(expired[0], expires=time.time() - DAY)
    urls[expired] = (await web_service(says_true, expired, pems[expired]))[0]
    impostor = lab.certificate(named[0], self_signed=True)
    for host, ca, outcome in ((plain, pems[plain], "<bound"), (named, pems[named], "<bound"), (named, impostor, LATER),
                              (misnamed, pems[misnamed], LATER), (expired, pems[expired], LATER)):
        server = await with_http(urls[host], f'auth.http.ca = "{ca}"').start()
        has(await Device(server, "romeo").by_password(), outcome)


@long
async def https_requests_use_the_proxy():
    requests = []

    async def pipe(reader, writer):
        while data := await reader.read(1 << 16):
            writer.write(data)

    async def tunnel(reader, writer):
        requests.append(head := (await reader.readuntil(b"\r\n\r\n")).decode())
        if base64.b64encode(b"us:p@ss").decode() not in head:
            return writer.write(b"HTTP/1.1 407 Proxy Authentication Required\r\n\r\n")
        theirs = await asyncio.open_connection(host[1], 443)
        writer.write(b"HTTP/1.1 200 OK\r\n\r\n")
        await asyncio.gather(pipe(reader, theirs[1]), pipe(theirs[0], writer), return_exceptions=True)

    async def log_in(**environment):
        requests.clear()
        server = with_http(url, f'auth.http.ca = "{lab.CA}"')
        server.environment = {"https_proxy": "", "no_proxy": "", "NO_PROXY": ""} | environment
        return await Device(await server.start(), "romeo").by_password(), server.log()

    host, (proxy, address) = lab.new_host("accounts"), lab.new_host("proxy")
    url, _ = await web_service(says_true, host, lab.certificate(host[0]))
    lab.CLEANUP.get().callback((await asyncio.start_server(tunnel, address, 3128)).close)
    for exceptions, is_direct in ((f"ample,{host[0]}:8443,10.0.0.0/8", False), ("localhost, .EXAMPLE", True), ("*", True),
                                  ("a.test *.example", True), (f"{host[0]}:443", True)):
        answer, _ = await log_in(HTTPS_PROXY=f"http://us:p%40ss@{proxy}:3128/", NO_PROXY=exceptions)
        has(answer, "<bound")
        assert [head.split()[:2] for head in requests] == [["CONNECT", f"{host[0]}:443"]] * (not is_direct), requests
    for value, reason in ((f"us:hunter2@{proxy}:3128", "proxy authorization required"),
                          (f"http://us:a@hunter2@{proxy}", "HTTPS_PROXY must have the form"),
                          (f"http://us:hunter2/a@{proxy}", "HTTPS_PROXY must have the form"),
                          (f"socks5://us:hunter2@{proxy}", "HTTPS_PROXY must have the form")):
        answer, log = await log_in(HTTPS_PROXY=value)
        has(answer, LATER)
        assert reason in log and "hunter2" not in log, log


@long
async def disabled_ldap_accounts_lose_their_tokens():
    disabled = {"locked": "pwdAccountLockedTime: 000001010000Z", "flagged": "userAccountControl: 514",
                "ended": "accountExpires: 130000000000000000", "inactive": "nsAccountLock: TRUE"}
    enabled = {"mistyped": f"pwdAccountLockedTime: {time.strftime('%Y%m%d%H%M%SZ', time.gmtime())}",
               "normal": "userAccountControl: 512\naccountExpires: 9223372036854775807\nnsAccountLock: false",
               "lasting": "accountExpires: 0"}
    slapd = await Verona().serve(dict.fromkeys(disabled | enabled, ""))
    server = await with_ldap(slapd.url, "auth.recheck_seconds = 1").start()
    phones = [Device(server, user) for user in disabled | enabled]
    for phone in phones:
        has(await phone.by_password(), "<token")
    await slapd.serve(disabled | enabled)
    for phone in phones:
        if phone.user in disabled:
            await phone.wire.expect("the account is disabled")
        has(await phone.by_token(), EXPIRED if phone.user in disabled else "<bound")
        if phone.user in disabled:
            has(await phone.by_password(), WRONG)


@long
async def silent_ldap_servers_do_not_stop_logins():
    slapd = await Verona(names="DNS:controllers.example").serve({"romeo": ""})
    (off, off_address), (hung, hung_address) = lab.new_host("off"), lab.new_host("hung")
    silence(off_address)
    lab.CLEANUP.get().callback((await asyncio.start_server(lambda reader, _: reader.read(), hung_address, 389)).close)
    lab.publish(f"controllers.example. A {off_address}", f"controllers.example. A {slapd.address}")
    for url in ("ldaps://controllers.example", [f"ldap://{off}", f"ldap://{hung}", "ldap://controllers.example"]):
        romeo = Device(await with_ldap(url).start(), "romeo")
        # DNS rotates the two addresses.
        for _ in range(6):
            has(await romeo.by_password(), "<bound")


@long
async def ldap_users_are_found_by_mail():
    slapd = Verona(self_signed=True)
    server = with_ldap(slapd.url, 'auth.ldap.attribute = "mail"\nauth.ldap.attribute_value = "{user}@{domain}"', slapd.pem)
    await slapd.serve({"e1": f"mail: Romeo@{server.domain.upper()}", "e2": "mail: juliet@elsewhere.example"})
    await server.start()
    has(await Device(server, "romeo").by_password(), "<bound")
    for user in ("juliet", "e1"):
        has(await Device(server, user).by_password(), WRONG)


@long
async def slapd_checks_passwords():
    users = dict.fromkeys(("romeo", "Juliet", "a*(b)"), "")
    slapd = await Verona().serve(users)
    for scheme in ("ldap", "ldaps"):
        server = await with_ldap(f"{scheme}://{slapd.name}", 'auth.ldap.filter = "(!(uid=reader))"').start()
        juliet = await lovers(server)
    for user in ("*", "rom*", "romeo)(uid=*", "reader"):
        has(await Device(server, user).by_password(), WRONG)
    has(await Device(server, "a*(b)").by_password(), "<bound")
    has(await juliet.by_password(""), "<failure")
    slapd.kill()
    has(await juliet.by_password(), LATER)
    await slapd.serve(users)
    has(await juliet.by_password(), "<bound")


@short
async def a_signed_token_is_a_password():
    def encode(data):
        return base64.urlsafe_b64encode(data if isinstance(data, bytes) else json.dumps(data).encode()).decode().rstrip("=")

    def token(alg="RS256", **claims):
        claims = {"sub": "romeo", "iss": "us", "aud": "chat", "exp": int(time.time()) + 600, **claims}
        signed = f"{encode({'alg': alg, 'kid': '1'})}.{encode(claims)}".encode()
        signatures = {"RS256": subprocess.check_output(["openssl", "sha256", "-sign", lab.FOLDER / "jwt.key"], input=signed),
                      "HS256": hmac.digest(b"s" * 32, signed, "sha256"), "none": b""}
        return f"{signed.decode()}.{encode(signatures[alg])}"

    async def keys(_):
        return web.json_response({"keys": [{"kty": "RSA", "kid": "1", "n": encode(bytes.fromhex(modulus)), "e": "AQAB"}]})

    modulus = lab.shell("openssl genrsa -out jwt.key && openssl rsa -in jwt.key -noout -modulus").split("=")[1]
    for alg, other, key in (("RS256", "HS256", f'jwks_url = "{(await web_service(keys))[0]}"'), ("HS256", "RS256", f'secret = "{"s" * 32}"')):
        server = await Meerkat(f'auth.directory = "jwt"\nauth.jwt = {{ {key}, issuer = "us", audience = "chat" }}').start()
        romeo = Device(server, "romeo")
        has(await romeo.by("OAUTHBEARER", f"n,,\1auth=Bearer {token(alg)}\1\1"), "<bound", romeo.jid)
        for wrong in (token(other), token("none"), token(other, exp=1), token(alg, aud="mail"), token(alg, iss="them"), token(alg, sub="juliet")):
            has(await romeo.by_password(wrong), WRONG)
            has(await romeo.by_password(token(alg)), "<bound")


@long
async def tokens_of_real_providers_are_accepted():
    server = await with_jwt().start()
    romeo = Device(server, "romeo")
    for token in (signed_token({"ver": 1}), signed_token({"oiat": 1, "gty": ["password"], "kid": 7}),
                  signed_token({"typ": "JWT"}, padding=True), signed_token(groups=["0" * 36] * 400)):
        has(await romeo.by_password(token), "<bound")
        has(await romeo.by("OAUTHBEARER", f"n,,\1auth=Bearer {token}\1\1"), "<bound")
    has(await Device(server, "42").by_password(signed_token(sub=42)), "<bound")


@long
async def key_sets_of_real_providers_are_accepted():
    def encode(data):
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    async def log_in(members):
        async def keys(_):
            return web.json_response({"keys": [{"kty": "RSA", "n": encode(modulus), "e": "AQAB", **members}]})

        url, _ = await web_service(keys)
        server = Meerkat(f'auth.directory = "jwt"\nauth.jwt = {{ jwks_url = "{url}", issuer = "us", audience = "chat" }}')
        has(await Device(await server.start(), "romeo").by_password(f"{signed}.{encode(signature)}"), "<bound")

    modulus = bytes.fromhex(lab.shell("openssl genrsa -out jwks.key && openssl rsa -in jwks.key -noout -modulus").split("=")[1])
    signed = signed_token({"alg": "RS256", "kid": "7"}, iss="us", aud="chat").rpartition(".")[0]
    signature = subprocess.check_output(["openssl", "sha256", "-sign", lab.FOLDER / "jwks.key"], input=signed.encode())
    await asyncio.gather(log_in({"kid": 7, "n": base64.b64encode(b"\0" + modulus).decode()}), log_in({"x": None, "y": None}))


@long
async def the_log_explains_each_rejected_token():
    server = await with_jwt('auth.jwt.issuer = "us"\nauth.failed_logins_per_account = "none"').start()
    for reason, token in {
        "not a signed JWT": "hunter2", "(alg) is missing or unsupported": signed_token({"alg": "none"}),
        "matches alg and kid": signed_token({"alg": "RS256"}), "signature is invalid": signed_token(key="other"),
        "exp is missing": signed_token(exp=None), "has expired": signed_token(exp=1),
        "nbf is in the future": signed_token(nbf=time.time() + 300), "auth.jwt.issuer": signed_token(),
        "auth.jwt.audience": signed_token(iss="us", aud=["mail"]), "auth.jwt.claim": signed_token(iss="us", sub=None),
        "another domain": signed_token(iss="us", sub="romeo@elsewhere.example"),
        "another user": signed_token(iss="us", sub="juliet"),
    }.items():
        has(await Device(server, "romeo").by_password(token), EXPIRED if reason == "has expired" else WRONG)
        await lab.until(lambda reason=reason: reason in server.log(), reason)
        assert not any(part in server.log() for part in token.split(".")), server.log()


@short
async def an_unverified_address_does_not_log_in():
    for setting, accepted in (("", (True, "true")), ('auth.jwt.email_verification = "if-present"', (True, "true", None)),
                              ('auth.jwt.email_verification = "ignored"', (True, "true", None, False, "false"))):
        boss = Device(await with_jwt(f'auth.jwt.claim = "email"\n{setting}').start(), "boss")
        for verified in (True, "true", None, False, "false"):
            token = signed_token(email=boss.jid, **({} if verified is None else {"email_verified": verified}))
            has(await boss.by_password(token), "<bound" if verified in accepted else WRONG)


@short
async def guests_talk_and_leave_nothing():
    server = await Meerkat('auth.directory = "anonymous"').start()
    one, other, room = Device(server, ""), Device(server, ""), f"help@conference.{server.domain}"
    await server.ctl(f"muc createInstantRoom --room {room} --owner owner@elsewhere.example --nick owner")
    for guest in (one, other):
        has(await guest.by("ANONYMOUS", "trace"), "<bound")
        guest.user, guest.jid = guest.full.split("@")[0], guest.full.split("/")[0]
        await guest.wire.ask(f"<presence/><presence to='{room}/{guest.user}'>{JOIN}</presence>", "code='110'")
    has(await one.ask("<query xmlns='jabber:iq:roster'/>", type="get"), "type='result'")
    has(await one.ask("<vCard xmlns='vcard-temp'/>"), "anonymous users cannot store data")
    await one.wire.ask(chat("romeo@elsewhere.example", "spam"), "not-allowed")
    other.wire.abort()
    one.wire.send(chat(other.jid, "direct"))
    has(await other.by_token(inline=f"<resume {SM} h='0' previd='{other.previd}'/>"), "<resumed")
    await other.wire.expect("direct")
    one.wire.send(chat(room, "aloud").replace("'chat'", "'groupchat'"))
    await other.wire.expect("aloud")
    assert await server.data(f"account countUsers --domain {server.domain}") == 0
