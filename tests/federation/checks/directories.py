"""Accounts whose passwords are elsewhere, and guests."""
import base64
import hmac
import json
import subprocess
import time

from aiohttp import web

import lab
from checks import long, short
from clients import client
from devices import Device, has
from servers import Meerkat
from wire import JOIN, SM, chat

WRONG, LATER = "<not-authorized", "<temporary-auth-failure"


async def web_service(handler):
    name, address = lab.new_host("accounts")
    await (runner := web.ServerRunner(web.Server(handler))).setup()
    await web.TCPSite(runner, address, 80).start()
    return f"http://{name}", runner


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
    has(await juliet.by_token(), "<credentials-expired")
    await service.cleanup()
    has(await juliet.by_password(), LATER)


@long
async def slapd_checks_passwords():
    name, address = lab.new_host("ldap")
    (folder := lab.FOLDER / name).mkdir()
    pem = lab.certificate(name)
    (folder / "slapd.conf").write_text(
        "include /etc/ldap/schema/core.schema\ninclude /etc/ldap/schema/cosine.schema\nmoduleload back_mdb\nallow bind_anon_dn\n"
        f"TLSCertificateFile {pem}\nTLSCertificateKeyFile {pem}\nsecurity tls=1\ndatabase mdb\nsuffix o=verona\ndirectory {folder}\n"
        "access to * by users read by * auth\n")
    lab.shell(f"slapadd -f {folder}/slapd.conf", "dn: o=verona\nobjectClass: organization\n\n" + "".join(
        f"dn: uid={user},o=verona\nobjectClass: account\nobjectClass: simpleSecurityObject\nuserPassword: secret\n\n"
        for user in ("romeo", "Juliet", "reader", "a*(b)")))

    async def start():
        process = lab.spawn(["slapd", "-d0", "-f", "slapd.conf", "-h", f"ldap://{address} ldaps://{address}"], folder / "log")
        await lab.listens(address, 636)
        return process

    slapd = await start()
    for scheme in ("ldap", "ldaps"):
        server = await Meerkat(f'auth.directory = "ldap"\nauth.ldap = {{ url = "{scheme}://{name}", ca = "{lab.CA}", base = "o=verona", '
                               'filter = "(!(uid=reader))", bind_dn = "uid=reader,o=verona", password = "secret" }').start()
        juliet = await lovers(server)
    for user in ("*", "rom*", "romeo)(uid=*", "reader"):
        has(await Device(server, user).by_password(), WRONG)
    has(await Device(server, "a*(b)").by_password(), "<bound")
    has(await juliet.by_password(""), "<failure")
    slapd.kill()
    slapd.wait()
    has(await juliet.by_password(), LATER)
    await start()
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
        for wrong in (token(other), token("none"), token(alg, exp=1), token(alg, aud="mail"), token(alg, iss="them"), token(alg, sub="juliet")):
            has(await romeo.by_password(wrong), WRONG)
            has(await romeo.by_password(token(alg)), "<bound")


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
    has(await one.ask("<vCard xmlns='vcard-temp'/>"), "nothing is stored")
    await one.wire.ask(chat("romeo@elsewhere.example", "spam"), "not-allowed")
    other.wire.abort()
    one.wire.send(chat(other.jid, "direct"))
    has(await other.by_token(inline=f"<resume {SM} h='0' previd='{other.previd}'/>"), "<resumed")
    await other.wire.expect("direct")
    one.wire.send(chat(room, "aloud").replace("'chat'", "'groupchat'"))
    await other.wire.expect("aloud")
    assert await server.data(f"account countUsers --domain {server.domain}") == 0
