"""PEM files that were joined and edited by hand work wherever the server reads one."""
import asyncio
import contextlib
import json
import ssl

import lab
from checks import long, short
from checks.directories import signed_token
from clients import client
from devices import Device, command, device, field
from servers import BINARY, Meerkat, Postgres
from wire import chat, context


def by_hand(file, *parts):
    """Joins PEM texts with byte order marks, indentation and CRLF, and without final newlines."""
    file.write_bytes("".join("\ufeff  " + part.strip().replace("\n", "\r\n  ") for part in parts).encode())
    return file


def authorities(server):
    """The lab's CA, after a comment and an unrelated CA with its description."""
    other = lab.shell(f"openssl x509 -text -in {lab.certificate('other.example', self_signed=True)}")
    comment = "# Paste from -----BEGIN CERTIFICATE----- to -----END CERTIFICATE-----\n"
    return by_hand(server.folder / "ca.pem", comment + other, lab.CA.read_text() + "Für das Labor")


@short
async def hand_made_chain_key_and_ca_file():
    server, peer = Meerkat(), await Meerkat().start()
    folder, request = server.folder, f"openssl req -x509 {lab.NEW_KEY}"
    intermediate = lab.shell(f"{request} -CA ca.pem -CAkey ca.key -keyout {folder}/ca.key -subj /CN=Intermediate")
    (folder / "intermediate.pem").write_text(intermediate)
    leaf = lab.shell(f"{request} -CA {folder}/intermediate.pem -CAkey {folder}/ca.key -keyout {folder}/key -subj /CN=leaf "
                     f"-addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:{server.domain}")
    by_hand(server.pem, leaf, intermediate, (folder / "key").read_text())
    settings = folder / "meerkat.toml"
    settings.write_text(settings.read_text().replace(str(lab.CA), str(authorities(server))))
    juliet, romeo = await client(await server.start()), await client(peer)
    for sender, recipient in ((juliet, romeo), (romeo, juliet)):
        sender.send(chat(recipient.jid, "hello"))
        await recipient.expect("<body>hello")


async def tls_mock(is_postgres=False):
    """A service at HOST:4443 with a certificate of the lab's CA. Returns HOST, and an event for a completed handshake."""
    (host, address), shaken = lab.new_host("service"), asyncio.Event()
    tls = context(ssl.PROTOCOL_TLS_SERVER, lab.certificate(host))
    if is_postgres:
        tls.verify_mode = ssl.CERT_REQUIRED
        tls.load_verify_locations(lab.CA)

    async def accept(reader, writer):
        with contextlib.suppress(OSError, EOFError), contextlib.closing(writer):
            if is_postgres:
                await reader.readexactly(8)
                writer.write(b"S")
                await writer.start_tls(tls)
            shaken.set()

    mock = await asyncio.start_server(accept, address, 4443, ssl=None if is_postgres else tls)
    lab.CLEANUP.get().callback(mock.close)
    return host, shaken


async def shakes_hands(settings, prompt=None, is_postgres=False):
    """`settings` names the mock as HOST and the hand-made CA file as CA_FILE. `prompt` makes the running server connect."""
    (host, shaken), server = await tls_mock(is_postgres), Meerkat()
    ca = str(authorities(server))
    server.configure(settings.replace("HOST", host).replace("CA_FILE", ca))
    if "CA_FILE" not in settings:
        server.environment = {"SSL_CERT_FILE": ca}
    if prompt:
        await prompt(await server.start())
    else:
        lab.spawn(server.command, server.folder / "log")
    await lab.until(shaken.is_set, lambda: f"a handshake with {settings}: {server.log()}")


async def log_in(server):
    await Device(server, "romeo").by_password(signed_token({"alg": "RS256"}))


@long
async def hand_made_files_of_postgres():
    pem = lab.certificate("meerkat")
    by_hand(pem, pem.read_text())
    url = f"postgres://meerkat@HOST:4443/meerkat?sslmode=verify-full&sslrootcert=CA_FILE&sslcert={pem}&sslkey={pem}"
    await shakes_hands(f'storage.main = "postgres"\nstorage.postgres.url = "{url}"', is_postgres=True)


@long
async def hand_made_ca_files_of_storage_and_tracing():
    await asyncio.gather(
        shakes_hands('storage.kafka = { brokers = ["HOST:4443"], tls = true, ca = "CA_FILE" }'),
        shakes_hands('storage.redis = { url = "rediss://HOST:4443", authority = "CA_FILE" }'),
        shakes_hands('modules.upload.store = "s3"\nstorage.s3 = { endpoint = "https://HOST:4443", bucket = "files", '
                     'access_key = "key", secret_key = "secret", ca = "CA_FILE" }', lambda server: server.ctl("doctor", None)),
        shakes_hands('tracing = { endpoint = "https://HOST:4443", ca = "CA_FILE" }', client))


@long
async def hand_made_ca_files_of_authentication_backends():
    await asyncio.gather(*(shakes_hands(settings, log_in) for settings in (
        'auth.directory = "ldap"\nauth.ldap = { url = "ldaps://HOST:4443", base = "o=verona", ca = "CA_FILE" }',
        'auth.directory = "jwt"\nauth.jwt = { jwks_url = "https://HOST:4443", issuer = "us", audience = "chat", ca = "CA_FILE" }',
        'auth.directory = "http"\nauth.http = { url = "https://HOST:4443", ca = "CA_FILE" }',
        # SSL_CERT_FILE names the file.
        'auth.directory = "http"\nauth.http.url = "https://HOST:4443"')))


@long
async def hand_made_files_of_push_services():
    (host, shaken), server = await tls_mock(), Meerkat()
    apple = by_hand(server.folder / "apple.p8", lab.shell("openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256"))
    google = by_hand(server.folder / "google.key", lab.shell("openssl genpkey -algorithm RSA")).read_text()
    account = server.folder / "google.json"
    account.write_text(json.dumps({"project_id": "app", "client_email": "push@app.example", "private_key": google,
                                   "token_uri": f"https://{host}:4443"}))
    server.configure(f'''modules.push.ca = "{authorities(server)}"
modules.push.apns = {{ key = "{apple}", key_id = "KEY", team_id = "TEAM", topic = "example.app", url = "https://{host}:4443" }}
modules.push.fcm = {{ service_account = "{account}", url = "https://{host}:4443" }}''')
    phone, gateway = await device(await server.start()), f"push.{server.domain}"
    node = field("node", await phone.ask(command("register-push-apns", {"token": "phone", "device-id": "1"}), gateway))
    await phone.ask(f"<enable xmlns='urn:xmpp:push:0' jid='{gateway}' node='{node}'/>")
    await phone.leave()
    (await client(server)).send(chat(phone.jid, "hello"))
    await lab.until(shaken.is_set, server.log)


def join_cluster(node, nodes, storage=""):
    """From the second node on, meerkatctl signs with a hand-made CA certificate and key."""
    folder, seeds = nodes[0].folder / "cluster", [f"{seed.address}:4369" for seed in nodes]
    lab.shell(f"{BINARY.with_name('meerkatctl')} cluster certificate meerkat@{node.address} --folder {folder}")
    for file in folder.iterdir():
        by_hand(file, file.read_text())
    own = folder / node.address
    node.configure(f'{storage}cluster = {{ node = "meerkat@{node.address}", listen = "{node.address}:4369", '
                   f'seeds = {seeds}, ca = "{folder}/ca.crt", certificate = "{own}.crt", key = "{own}.key" }}')


@long
async def hand_made_files_of_a_node():
    first, second = Meerkat(), Meerkat()
    join_cluster(first, [first])
    join_cluster(second, [first])
    await client(await first.start())


@long
async def hand_made_files_of_a_cluster():
    first, database = Meerkat(), await Postgres().start()
    nodes = [first, Meerkat(domain=first.domain, pem=first.pem)]
    for node in nodes:
        join_cluster(node, nodes, database.settings)
    juliet, romeo = [await client(node) for node in await asyncio.gather(*(node.start() for node in nodes))]
    juliet.send(chat(romeo.full, "hello"))
    await romeo.expect("<body>hello")


@long
async def a_damaged_chain_of_an_added_domain_is_refused():
    server, name = await Meerkat('tls.seal_key = "the seal of the lab"').start(), "added.example"
    pem = lab.certificate(name)
    chain = server.folder / "chain.pem"
    chain.write_text(pem.read_text() + lab.CA.read_text().rstrip("\n")[:-1])
    assert "line" in await server.ctl(f"domain add {name} --certificate {chain} --key {pem}", 1)
    await server.ctl(f"domain add {name} --certificate {by_hand(chain, pem.read_text(), lab.CA.read_text())} --key {pem}")
