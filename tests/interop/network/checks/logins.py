"""SASL2, Bind 2, FAST and devices."""
import base64
import hashlib
import hmac
import re
import socket
import ssl
import statistics
import time

import lab
from checks import long, short
from clients import client
from devices import BIND, FAST, SASL2, Device, attribute, device, encode, has, text_of
from servers import Meerkat, meerkats
from wire import FEATURES, SASL, SM, TLS, Wire, chat, context, header

EXPIRED, CAM = "<credentials-expired", "xmlns='urn:xmpp:cam:0'"


async def returns(phone, friend, node=None):
    phone.wire.abort()
    friend.send(chat(phone.full, "meanwhile"))
    has(await phone.by_token(inline=f"<resume {SM} h='1' previd='{phone.previd}'/>{BIND}", node=node), "<resumed", "h='1'", phone.full)
    await phone.wire.expect("meanwhile</body>")


@short
async def one_request_binds_or_resumes():
    server = await Meerkat().start()
    phone, friend = await device(server), await client(server)
    assert re.fullmatch(f"{phone.jid}/app/[0-9a-f]{{12}}", phone.full), phone.full
    await returns(phone, friend)
    former, address = phone.wire, phone.full
    inactive = BIND.replace("</bind>", "<inactive xmlns='urn:xmpp:csi:0'/></bind>")
    has(await phone.by_token(inline=f"<resume {SM} h='0' previd='none'/>{inactive}"), "<failed", "<bound", "<metadata", address)
    await former.expect("<conflict")
    await phone.ask("<ping xmlns='urn:xmpp:ping'/>", type="get")
    (await client(server, phone.user)).send(chat(friend.jid, "from the desk"))
    await phone.wire.expect("<sent xmlns='urn:xmpp:carbons:2'.*from the desk")
    has(await phone.by_password(inline=""), "<success", "xmpp-bind")
    has(await phone.ask("<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>old</resource></bind>"), "/old<")


@short
async def scram_shows_a_downgrade_and_gains_keys():
    server = await Meerkat().start()
    salted = hashlib.pbkdf2_hmac("sha1", b"secret", b"salt of old", 4096)
    keys = hashlib.sha1(hmac.digest(salted, b"Client Key", "sha1")).digest(), hmac.digest(salted, b"Server Key", "sha1")
    (file := server.folder / "old.csv").write_text(
        f"jid,keys\nold@{server.domain},SCRAM-SHA-1$4096:{encode('salt of old')}${encode(keys[0])}:{encode(keys[1])}\n")
    await server.ctl(f"account importUsers --filename {file}")
    phone = Device(server, "old")
    has(await phone.by_scram(256), "<not-authorized")
    has(await phone.by_scram(1, inline=f"{BIND}<upgrade xmlns='urn:xmpp:sasl:upgrade:0'>UPGR-SCRAM-SHA-256</upgrade>"), "<continue")
    task = await phone.say(f"<next {SASL2} task='UPGR-SCRAM-SHA-256'/>")
    salted = hashlib.pbkdf2_hmac("sha256", b"secret", base64.b64decode(text_of("salt", task)), int(attribute("iterations", task)))
    has(await phone.say(f"<task-data {SASL2}><hash xmlns='urn:xmpp:scram-upgrade:0'>{encode(salted)}</hash></task-data>"), "<bound")
    has(await phone.by_scram(256, "p=tls-server-end-point"), "<bound")

    offered = re.findall("<mechanism>(.*?)<", re.search("<authentication.*?<inline", phone.wire.features)[0])
    bindings = re.findall("<channel-binding type='(.*?)'", phone.wire.features)
    seen = "\x1f".join("\x1e".join(sorted(names)) for names in (offered, bindings))
    assert phone.challenge["h"] == encode(hashlib.sha256(seen.encode()).digest())
    has(await phone.by_scram(256, "y"), "<failure")


class Tls12Device(Device):
    async def connect(self, node=None):
        self.wire, tls = await Wire.open(self.server.address, 5222), context(ssl.PROTOCOL_TLS_CLIENT)
        tls.maximum_version, head = ssl.TLSVersion.TLSv1_2, header("client", to=self.server.domain)
        await self.wire.ask(head, FEATURES)
        await self.wire.ask(f"<starttls {TLS}/>", "<proceed[^>]*>")
        await self.wire.writer.start_tls(tls, server_hostname=self.server.domain)
        self.wire.features = await self.wire.ask(head, FEATURES)
        self.end_point = hashlib.sha256(self.wire.writer.get_extra_info("ssl_object").getpeercert(True)).digest()


def mechanisms_in(feature, features):
    return sorted(re.findall("<mechanism>(.*?)<", re.search(f"<{feature}.*?(<inline|</mechanisms)", features)[0]))


@long
async def sasl2_binds_the_channel_on_tls_1_2():
    server = await Meerkat().start()
    phone = Tls12Device(server, (await device(server)).user, "ENDP")
    has(await phone.by_scram(256, "p=tls-server-end-point"), "<bound")
    assert re.findall("<channel-binding type='(.*?)'", phone.wire.features) == ["tls-server-end-point"]
    has(await phone.by_scram(256, "y"), "<not-authorized")
    has(await phone.by_password(), "<token")
    has(await phone.by_token(), "<bound")

    # Clients without SASL2 would choose tls-unique, so they see no -PLUS and may say that they could have bound.
    await phone.connect()
    offered = mechanisms_in("mechanisms", phone.wire.features)
    assert not any(name.endswith("-PLUS") for name in offered), offered
    first = encode(f"y,,n={phone.user},r=nonce")
    answer = await phone.wire.ask(f"<auth {SASL} mechanism='SCRAM-SHA-256'>{first}</auth>", "</challenge>")
    seen = "\x1e".join(offered) + "\x1ftls-server-end-point"
    has(base64.b64decode(text_of("challenge", answer)).decode(), f"h={encode(hashlib.sha256(seen.encode()).digest())}")


@long
async def an_offer_without_channel_binding_is_confirmed_for_monal():
    server = await Meerkat('auth.mechanisms = ["SCRAM-SHA-256", "SCRAM-SHA-1", "PLAIN"]').start()
    phone = await device(server)
    has(await phone.by_scram(256), "<bound")
    seen = ",".join(mechanisms_in("authentication", phone.wire.features))
    assert phone.challenge["d"] == encode(hashlib.sha256(seen.encode()).digest())


@long
async def a_temporary_failure_ends_a_sasl2_stream():
    server = await Meerkat("auth.failed_logins_per_account = 1").start()
    phone = await device(server)
    has(await phone.by_password("wrong"), "<not-authorized")
    for answer in (await phone.by_scram(256), await phone.by_password()):
        assert "<resource-constraint" in answer and "<failure" not in answer, answer
    await phone.connect()
    plain = encode(f"\0{phone.user}\0secret")
    await phone.wire.ask(f"<auth {SASL} mechanism='PLAIN'>{plain}</auth>", "<temporary-auth-failure")


@short
async def tokens_rotate_and_end():
    server = await Meerkat("auth.fast.rotate_hours = 0").start()
    phone = await device(server, binding="ENDP")
    first = phone.token
    # A lost answer locks nobody out; the use of the new token ends the old one.
    for token in (first, first, None):
        has(await phone.by_token(token), "<bound", "<token")
    has(await phone.by_token(first), EXPIRED)
    has(await phone.by_token(mechanism="HT-SHA-256-NONE"), EXPIRED)
    has(await phone.by_token(channel=b"a proof that was heard on another channel"), EXPIRED)
    has(await Device(server, phone.user, "ENDP").by_token(phone.token), EXPIRED)
    await server.stop()
    assert not any(phone.token.encode() in file.read_bytes() for file in server.folder.rglob("*") if file.is_file())
    await server.start()
    has(await phone.by_token(fast="invalidate='true'"), "<bound")
    has(await phone.by_token(), EXPIRED)

    for words, condition in (("changeUserPassword --newPassword other", EXPIRED), ("banUser --reason spam", "<account-disabled"),
                             ("recover --password other", EXPIRED), ("removeUser", EXPIRED)):
        phone = await device(server)
        await server.ctl(f"account {words} --user {phone.jid}")
        has(await phone.by_token(), condition)
    token = phone.token
    await server.ctl(f"account registerUser --domain {server.domain} --username {phone.user} --password secret")
    await phone.by_password()
    has(await phone.by_token(token), EXPIRED)


@short
async def devices_are_listed_and_revoked():
    server = await Meerkat("modules.devices.per_account = 3").start()
    phone = await device(server)
    has(await phone.by_token(), "<bound")
    for _ in range(4):
        tablet = await device(server, phone.user)
    listed = [known["id"] for known in await server.data(f"device list --user {phone.jid}")]
    assert len(listed) == 3 and listed[0] == phone.full[-12:], listed
    has(await tablet.ask(f"<list {CAM}/>", type="get"), listed[0], ">Phone<", "<fast")
    has(await tablet.ask(f"<revoke {CAM} id='{listed[0]}'/>"), "password-reset-required")
    await server.ctl(f"device revoke --user {phone.jid} --id {tablet.full[-12:]}")
    for revoked in (phone, tablet):
        await revoked.wire.expect("revoked")
        has(await revoked.by_token(), EXPIRED)
    return (await server.ctl(f"device list --user {phone.jid}")).splitlines()[0]


@long
async def a_device_that_binds_its_own_resource_is_revoked():
    """Monal logs in by SASL2 with the password, and does not use Bind 2."""
    server = await Meerkat().start()
    phone = Device(server, (await client(server)).user)
    has(await phone.by_password(inline=""), "<success")
    has(await phone.ask("<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>Monal</resource></bind>"), "/Monal<")
    has(await phone.ask("<enable xmlns='urn:xmpp:push:0' jid='push.example' node='phone'/>"), "type='result'")
    [listed] = await server.data(f"device list --user {phone.jid}")
    assert listed["connected"] and listed["push"] == ["push.example"], listed
    await server.ctl(f"device revoke --user {phone.jid} --id {listed['id']}")
    await phone.wire.expect("revoked")
    [listed] = await server.data(f"device list --user {phone.jid}")
    assert not listed["connected"] and not listed.get("push"), listed


@long
async def every_session_of_a_device_is_revoked():
    server = await Meerkat().start()
    phone, wires = Device(server, (await client(server)).user), []
    renewal = f"<request-token {FAST} mechanism='{phone.mechanism}'/>"
    for number, is_by_token in enumerate([False, False, True, True]):
        login = phone.by_token(inline=renewal, fast="invalidate='true'") if is_by_token else phone.by_password(inline="")
        has(await login, "<success")
        bound = has(await phone.ask(f"<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'><resource>{number}</resource></bind>"), "<jid>")
        # A device remembers few resources, so that of a token's holder must have the device's mark.
        assert (f"/{number}/" in bound) == is_by_token, bound
        has(await phone.ask(f"<enable xmlns='urn:xmpp:push:0' jid='push.example' node='{number}'/>"), "type='result'")
        wires.append(phone.wire)
    [listed] = await server.data(f"device list --user {phone.jid}")
    await server.ctl(f"device revoke --user {phone.jid} --id {listed['id']}")
    for wire in wires:
        await wire.expect("revoked")
    [listed] = await server.data(f"device list --user {phone.jid}")
    assert not listed["connected"] and not listed.get("push"), listed


@long
async def a_session_that_is_cut_at_its_login_is_resumed():
    server = await Meerkat().start()
    phone = await device(server)
    # The end of the connection races with the start of the session's task.
    for _ in range(25):
        await phone.connect()
        phone.wire.send(phone.request("PLAIN", f"\0{phone.user}\0secret"))
        phone.wire.writer.get_extra_info("socket").shutdown(socket.SHUT_WR)
        await phone.wire.expect("<enabled")
        previd = attribute("id", await phone.wire.expect(">"))
        has(await phone.by_password(inline=f"<resume {SM} previd='{previd}' h='0'/>"), "<resumed")


@long
async def a_device_that_resumes_anothers_session_is_revoked():
    server = await Meerkat().start()
    first = await device(server)
    first.wire.abort()
    second = Device(server, first.user)
    has(await second.by_password(inline=f"<resume {SM} previd='{first.previd}' h='0'/>"), "<resumed")

    async def connected():
        listed = await server.data(f"device list --user {first.jid}")
        return [one["id"] for one in listed if one["connected"] and one["id"] not in first.full]

    await lab.until(connected, "the second device's session")
    [mark] = await connected()
    await server.ctl(f"device revoke --user {first.jid} --id {mark}")
    await second.wire.expect("revoked")


@long
async def a_wrong_token_tells_nothing_of_accounts():
    server = await Meerkat("auth.failed_logins_per_address = 1000").start()
    users = (await device(server)).user, "nobody"
    answers, times = set(), {user: [] for user in users}
    for user in users * 60:
        await (stranger := Device(server, user)).connect()
        began = time.perf_counter()
        answers.add(await stranger.say(stranger.request(stranger.mechanism, f"{user}\0{'x' * 32}", f"<fast {FAST}/>")))
        times[user].append(time.perf_counter() - began)
        stranger.wire.abort()
    # The quickest are those that nothing else on the machine has held up.
    known, unknown = (statistics.median(sorted(each)[:10]) * 1000 for each in times.values())
    assert len(answers) == 1 and 0.5 < known / unknown < 2, (answers, known, unknown)
    return f"{known:.2f} ms for an account, {unknown:.2f} ms for none"


@long
async def xmpp_js_keeps_its_token_across_nodes():
    one, two, _ = await meerkats(3, "auth.fast.rotate_hours = 0")
    phone = await device(one)
    await returns(phone, await client(one), two)

    async def log_in(service, **credentials):
        return await lab.Script("fast", service=service, domain=one.domain, username=phone.user, **credentials).expect()

    first = await log_in(f"wss://{one.domain}:5443/ws-xmpp", password="secret")
    second = await log_in(f"xmpp://{two.address}:5222", token=first["token"])
    assert second["jid"] == first["jid"] and second["token"]["token"] != first["token"]["token"], (first, second)
    await one.database.stop()
    # No failure of SASL, at which clients throw their tokens away.
    has((await log_in(f"xmpp://{two.address}:5222", token=second["token"]))["failure"], "<resource-constraint")
    await one.database.start()

    async def is_back():
        return "jid" in await log_in(f"xmpp://{one.address}:5222", token=second["token"])
    await lab.until(is_back, "a login by the same token")
    await lab.until(lambda: two.ctl(f"device revoke --user {phone.jid} --id {first['jid'][-12:]}", code=None), "a revocation")
    has((await log_in(f"xmpp://{one.address}:5222", token=second["token"]))["failure"], EXPIRED)


@long
async def a_plain_login_strengthens_weak_credentials_and_keeps_tokens():
    server = await Meerkat().start()
    salted = hashlib.pbkdf2_hmac("sha1", b"secret", b"salt", 64)
    stored_key = encode(hashlib.sha1(hmac.digest(salted, b"Client Key", "sha1")).digest())
    server_key = encode(hmac.digest(salted, b"Server Key", "sha1"))
    phone, laptop, accounts = Device(server, "romeo"), Device(server, "romeo"), server.folder / "accounts.csv"
    accounts.write_text(f"jid,keys\n{phone.jid},SCRAM-SHA-1$64:{encode('salt')}${stored_key}:{server_key}\n")
    await server.ctl(f"account importUsers --filename {accounts}")
    has(await laptop.by_password("wrong"), "<failure")
    has(await phone.by_scram(1, inline=f"{BIND}<request-token {FAST} mechanism='{phone.mechanism}'/>"), "<bound", "<token")
    assert phone.challenge["i"] == "64"

    has(await laptop.by_password(), "<bound")
    has(await phone.ask("<ping xmlns='urn:xmpp:ping'/>", server.domain, "get"), "type='result'")
    for known in (phone, laptop):
        has(await known.by_token(), "<bound")
    for bits in (1, 256, 512):
        has(await phone.by_scram(bits), "<bound")
        assert int(phone.challenge["i"]) >= 4096


@short
async def a_database_and_the_well_known_cookie_give_no_valid_token():
    server = Meerkat()
    server.configure(f'cluster = {{ node = "meerkat@{server.address}", listen = "{server.address}:4369", cookie = "meerkat" }}')
    phone = await device(await server.start())
    has(await phone.by_token(), "<bound")
    await server.stop()
    (server.folder / "data/fast.key").unlink()
    await server.start()
    has(await phone.by_token(), EXPIRED)


def nodes_with_the_well_known_cookie():
    first = Meerkat()
    nodes = first, Meerkat(domain=first.domain, pem=first.pem)
    # With this cookie, peers must have private addresses.
    peers = ["127.0.2." + node.address.rpartition(".")[2] for node in nodes]
    for node, peer in zip(nodes, peers, strict=True):
        node.configure(f'cluster = {{ node = "meerkat@{peer}", listen = "{peer}:4369", seeds = ["{peers[0]}:4369"], '
                       'cookie = "meerkat" }')
    return nodes


def have_one_key(*nodes):
    return len({(node.folder / "data/fast.key").read_text() for node in nodes}) == 1


@long
async def a_token_is_valid_on_every_node_with_the_well_known_cookie():
    first, second = [await node.start() for node in nodes_with_the_well_known_cookie()]
    await lab.until(lambda: have_one_key(first, second), "one token key")
    phone = await device(first)
    has(await phone.by_token(node=second), "<bound")

    # A node that has lost its key gets that of the cluster, so the token stays valid.
    await second.stop()
    (second.folder / "data/fast.key").unlink()
    await second.start()
    await lab.until(lambda: have_one_key(first, second), "the cluster's token key")
    for node in (first, second):
        has(await phone.by_token(node=node), "<bound")
