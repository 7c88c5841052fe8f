"""PEM files that were joined and edited by hand work wherever the server reads one."""
import asyncio
import contextlib
import ssl

import lab
from checks import long, short
from clients import client
from servers import BINARY, Meerkat, Postgres
from wire import chat, context


def by_hand(file, *parts):
    """Joins PEM texts with byte order marks, indentation and CRLF, and without final newlines."""
    file.write_bytes("".join("\ufeff  " + part.strip().replace("\n", "\r\n  ") for part in parts).encode())
    return file


def authorities(server):
    """The lab's CA, after an unrelated one."""
    other = lab.shell(f"openssl x509 -in {lab.certificate('other.example', self_signed=True)}")
    return by_hand(server.folder / "ca.pem", other, lab.CA.read_text())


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


async def shakes_hands(settings, is_postgres=False):
    """`settings` makes the server call a mock at HOST:4443, whose certificate only the file CA_FILE vouches for."""
    (host, address), shaken = lab.new_host("store"), asyncio.Event()
    tls = context(ssl.PROTOCOL_TLS_SERVER, lab.certificate(host))

    async def accept(reader, writer):
        with contextlib.suppress(OSError, EOFError), contextlib.closing(writer):
            if is_postgres:
                await reader.readexactly(8)
                writer.write(b"S")
                await writer.start_tls(tls)
            shaken.set()

    mock = await asyncio.start_server(accept, address, 4443, ssl=None if is_postgres else tls)
    lab.CLEANUP.get().callback(mock.close)
    server = Meerkat()
    server.configure(settings.replace("HOST", host).replace("CA_FILE", str(authorities(server))))
    lab.spawn(server.command, server.folder / "log")
    await lab.until(shaken.is_set, server.log)


@short
async def hand_made_ca_file_of_postgres():
    url = "postgres://meerkat@HOST:4443/meerkat?sslmode=verify-full&sslrootcert=CA_FILE"
    await shakes_hands(f'storage.main = "postgres"\nstorage.postgres.url = "{url}"', is_postgres=True)


@long
async def hand_made_files_of_a_cluster():
    first, database = Meerkat(), await Postgres().start()
    nodes, folder = [first, Meerkat(domain=first.domain, pem=first.pem)], first.folder / "cluster"
    seeds = [f"{node.address}:4369" for node in nodes]
    for node in nodes:
        lab.shell(f"{BINARY.with_name('meerkatctl')} cluster certificate meerkat@{node.address} --folder {folder}")
        for file in folder.iterdir():
            by_hand(file, file.read_text())
        own = folder / node.address
        node.configure(f'{database.settings}cluster = {{ node = "meerkat@{node.address}", listen = "{node.address}:4369", '
                       f'seeds = {seeds}, ca = "{folder}/ca.crt", certificate = "{own}.crt", key = "{own}.key" }}')
    juliet, romeo = [await client(node) for node in await asyncio.gather(*(node.start() for node in nodes))]
    juliet.send(chat(romeo.full, "hello"))
    await romeo.expect("<body>hello")


@short
async def a_damaged_chain_of_an_added_domain_is_refused():
    server, name = await Meerkat('tls.seal_key = "the seal of the lab"').start(), "added.example"
    pem = lab.certificate(name)
    chain = server.folder / "chain.pem"
    chain.write_text(pem.read_text() + lab.CA.read_text().rstrip("\n")[:-1])
    assert "line" in await server.ctl(f"domain add {name} --certificate {chain} --key {pem}", 1)
    await server.ctl(f"domain add {name} --certificate {by_hand(chain, pem.read_text(), lab.CA.read_text())} --key {pem}")
