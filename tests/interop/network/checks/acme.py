"""Certificates by ACME, from Pebble."""
import asyncio
import json
import shutil
import signal

import lab
from checks import long, short
from clients import client
from pebble import DnsHook, KeyBlocklist, Ordering, Pebble, cluster, get, public_key
from servers import Ejabberd, Prosody
from wire import chat

ALL_NAMES = ("", "conference.", "pubsub.")


def names(server, *labels):
    return sorted(f"{label}{server.domain}" for label in labels)


@short
async def acme_orders_once_dns_is_ready_and_leaves_failing_services_out():
    pebble = await Pebble().start()
    server = await Ordering(pebble, 'tls.acme.contact = "admin@DOMAIN"').start()
    await server.until_status(lambda status: "has no A or AAAA record" in (status["error"] or ""))
    assert pebble.orders() == 0 and not await server.shown()
    assert [line.split(":")[0] for line in await server.findings("acme")] == ["failed"]
    assert await server.metric("meerkat_acme_failures") == 1

    server.publish("", "conference.")
    lab.publish(f"pubsub.{server.domain}. A {lab.new_host('website')[1]}")
    status = await server.data(f"certificate renew {server.domain}")
    assert sorted(status["names"]) == names(server, "", "conference.") and pebble.issued() == 1
    first = await server.shown()
    await server.ctl(f"certificate renew {server.domain} --if-needed")
    ok, lack = await server.findings("acme")
    assert ok.startswith("ok") and lack.startswith("warning") and f"lacks pubsub.{server.domain}" in lack and "refused" in lack
    assert await server.metric("meerkat_acme_failures") == 0
    assert abs(await server.metric("meerkat_certificate_lifetime_seconds") - 90 * 86400) <= 1

    assert (await get(server.address, 80, "/.well-known/acme-challenge/unknown"))[0] == 404
    code, head, _ = await get(server.address, 80, "/http-bind?a=b")
    assert code == 307 and f"https://{server.domain}:5443/http-bind?a=b" in head

    await server.stop()
    await server.start()
    assert await server.shown() == first and pebble.issued() == 1
    for file in (server.folder / "data").glob("meerkat.db*"):
        assert b"PRIVATE KEY" not in file.read_bytes()


@long
async def acme_keeps_its_pause_across_restarts():
    pebble = await Pebble().start()
    server = Ordering(pebble)
    lab.publish(f"{server.domain}. A {lab.new_host('website')[1]}")
    await server.start()
    failed = await server.until_status(lambda status: status["failures"] == 1)
    for _ in range(3):
        await server.stop()
        await server.start()
    assert await server.status() == failed and pebble.orders() == 1
    assert "validation failed" in await server.ctl(f"certificate renew {server.domain}", code=1)
    assert await server.metric("meerkat_acme_failures") == 2


@long
async def acme_never_attempts_a_fifth_failing_validation_within_an_hour():
    pebble = await Pebble().start()
    server = Ordering(pebble)
    lab.publish(f"{server.domain}. A {lab.new_host('website')[1]}")
    await server.start()
    await server.until_status(lambda status: status["failures"] == 1)
    for _ in range(3):
        assert "validation failed" in await server.ctl(f"certificate renew {server.domain} --if-needed", code=1)
    await server.ctl("restart")
    for options in "--if-needed", "", "--new-key":
        refusal = await server.ctl(f"certificate renew {server.domain} {options}", code=1)
        assert "rate limit; the last error" in refusal and "next attempt at" in refusal, refusal
    assert pebble.orders() == 4 and (await server.status())["failures"] == 4


@long
async def acme_registers_with_an_external_account():
    key = "zWNDZM6eQGHWpSRTPal5eIUYFTu7EajVIoguysqZ9wG44nMEtx3MUAsUDkMTQ12W"
    pebble = await Pebble(external_accounts={"kid-1": key}).start()
    server = Ordering(pebble)
    server.publish("")
    await server.start()
    await server.until_status(lambda status: "set tls.acme.eab_key_id" in (status["error"] or ""))
    for failures, given in (2, key.lower()), (0, key):
        server.configure(f'tls.acme.eab_key_id = "kid-1"\ntls.acme.eab_hmac_key = "{given}"')
        assert given not in await server.ctl("server reload")
        await server.until_status(lambda status, failures=failures: status["failures"] == failures and not status["isOrdering"])
    await server.until_shown()
    # The account remains without its keys.
    server.configure("")
    await server.ctl("server reload")
    await server.ctl(f"certificate renew {server.domain}")
    assert pebble.issued() == 2 and key not in server.log()


@long
async def acme_survives_refused_nonces_names_and_a_ca_that_forgot_the_account():
    blocked, _ = lab.new_host("blocked")
    pebble = await Pebble(blocked=[blocked], bad_nonces=30).start()
    server = Ordering(pebble, f'general.http_url = "https://{blocked}"')
    domain = server.domain
    server.publish(*ALL_NAMES)
    await server.start()
    first = await server.until_shown(seconds=120)
    assert "rejectedIdentifier" in (await server.status())["omitted"][blocked]

    pebble.process.kill()
    await asyncio.to_thread(pebble.process.wait)
    assert "request to the CA failed" in await server.ctl(f"certificate renew {domain}", code=1)
    assert await server.shown() == first
    await pebble.start()
    await server.ctl(f"certificate renew {domain}")
    assert public_key(await server.shown()) == public_key(first)


@long
async def acme_follows_a_change_of_the_seal_key():
    pebble = await Pebble().start()
    server = Ordering(pebble)
    server.publish(*ALL_NAMES)
    first = await (await server.start()).until_shown()
    await server.stop()
    server.configure('tls.seal_key = "a key for a future cluster"')
    assert await (await server.start()).until_shown() == first and pebble.issued() == 1

    await server.stop()
    server.configure('tls.seal_key = "a key with a typo"')
    await (await server.start()).until_status(lambda status: "tls.seal_key" in (status["error"] or ""))
    assert "--new-key" in await server.ctl(f"certificate renew {server.domain}", code=1)
    server.configure('tls.seal_key = "a key for a future cluster"')
    await server.ctl("server reload")
    assert await server.until_shown() == first and pebble.issued() == 1

    server.configure('tls.seal_key = "the previous one is lost"')
    await server.ctl("server reload")
    await server.ctl(f"certificate renew {server.domain} --new-key")
    assert public_key(second := await server.shown()) != public_key(first)
    await server.ctl(f"certificate renew {server.domain} --new-key")
    assert public_key(await server.shown()) != public_key(second)


@long
async def acme_replaces_a_private_key_that_the_ca_refuses():
    pebble = await Pebble().start()
    blocklist = KeyBlocklist(pebble)
    server = Ordering(pebble)
    server.publish(*ALL_NAMES)
    first = await (await server.start()).until_shown()
    first_key = public_key(first).strip()

    # If the CA refuses a new key too, the key is not the cause and stays in use.
    blocklist.refuses = lambda _key: True
    assert "badCSR" in await server.ctl(f"certificate renew {server.domain}", code=1)
    assert len(set(blocklist.refused)) == 2 and await server.shown() == first
    blocklist.refuses = lambda _key: False
    await server.ctl(f"certificate renew {server.domain}")
    assert public_key(await server.shown()).strip() == first_key

    blocklist.refuses = lambda key: key == first_key
    await server.ctl(f"certificate renew {server.domain}")
    assert public_key(await server.shown()).strip() != first_key


@long
async def acme_certificate_survives_a_restore_over_a_new_installation():
    pebble = await Pebble().start()
    server = Ordering(pebble)
    server.publish(*ALL_NAMES)
    first = await (await server.start()).until_shown()
    place = f"{server.folder}/backup --config {server.folder}/meerkat.toml"
    await server.ctl(f"db backup {place}")
    await server.stop()
    shutil.rmtree(server.folder / "data")
    assert await (await server.start()).until_shown() != first
    await server.stop(signal.SIGTERM)
    await server.ctl(f"db restore --replace {place}")
    assert await (await server.start()).shown() == first and pebble.issued() == 2


@long
async def acme_keeps_a_working_name_through_an_error_of_the_hook():
    pebble, hook = await Pebble(reuses_authorizations=False).start(), DnsHook()
    server = Ordering(pebble, f'tls.acme.dns_hook = "{hook.url.replace("p%40ss", "wrong")}"')
    await (await server.start()).until_status(lambda status: "401" in (status["error"] or ""))
    server.configure(f'tls.acme.dns_hook = "{hook.url}"')
    await server.ctl("server reload")
    first = await server.until_shown()

    hook.refused = f"_acme-challenge.conference.{server.domain}."
    assert f"conference.{server.domain}" in await server.ctl(f"certificate renew {server.domain}", code=1)
    assert await server.shown() == first and await server.metric("meerkat_acme_failures") == 1
    hook.refused = None
    assert f"conference.{server.domain}" in (await server.data(f"certificate renew {server.domain}"))["names"]


@long
async def acme_reports_the_status_of_a_failing_directory():
    pebble = await Pebble().start()
    pebble.directory = f"https://{pebble.name}/no-directory"
    server = await Ordering(pebble).start()
    assert "404 Not Found" in await server.ctl(f"certificate renew {server.domain}", code=1)


@long
async def acme_renews_a_short_certificate_under_open_connections():
    pebble = await Pebble(lifetime=60).start()
    server = Ordering(pebble, 'tls.acme.profile = "tested"')
    server.publish(*ALL_NAMES)
    first = await (await server.start()).until_shown()
    romeo, juliet = await client(server), await client(server)

    async def is_renewed():
        assert (shown := await server.shown()), "the certificate has expired"
        return shown != first and shown
    second = await lab.until(is_renewed, server.log, 60)
    romeo.send(chat(juliet.full, "still here"))
    await juliet.expect("<body>still here")
    assert public_key(second) == public_key(first) and pebble.issued() == 2
    assert "is a replacement of" in pebble.log()


@long
async def acme_renews_early_when_the_ca_asks_for_it():
    pebble = await Pebble().start()
    server = Ordering(pebble)
    server.publish(*ALL_NAMES)
    first = await (await server.start()).until_shown()
    window = {"suggestedWindow": {"start": "2020-01-01T00:00:00Z", "end": "2020-01-02T00:00:00Z"}}
    await pebble.manage("set-renewal-info/", {"Certificate": first, "ARIResponse": json.dumps(window)})
    await server.until_shown(other_than=first, seconds=120)


@long
async def acme_gives_a_cluster_one_certificate_whichever_node_is_challenged():
    pebble = await Pebble().start()
    nodes = await asyncio.gather(*(node.start() for node in await cluster(pebble, lambda _: "")))
    await nodes[0].until_status(lambda status: status["error"])
    # Any node may get the lease and place the order. The two others then answer a challenge each.
    for node, label in zip(nodes, ALL_NAMES, strict=True):
        node.publish(label)
    status = await nodes[0].data(f"certificate renew {nodes[0].domain}")
    assert sorted(status["names"]) == names(nodes[0], *ALL_NAMES)
    assert len({await node.until_shown() for node in nodes}) == 1 and pebble.orders() == pebble.issued() == 1
    assert sum("obtained a certificate" in node.log() for node in nodes) == 1

    # A node with another seal key reports it, and does not replace the certificate of the others.
    await nodes[1].stop(signal.SIGTERM)
    file = nodes[1].folder / "meerkat.toml"
    file.write_text(file.read_text().replace("the seal key of the lab", "another seal key"))
    await (await nodes[1].start()).until_status(lambda status: "tls.seal_key" in (status["error"] or ""))
    assert not (await nodes[0].status())["error"] and pebble.orders() == 1


@long
async def acme_order_by_dns_is_resumed_when_its_node_is_killed():
    pebble, hook = await Pebble().start(), DnsHook()
    hook.is_open.clear()
    nodes = await cluster(pebble, lambda index: f'tls.acme.dns_hook = "{hook.url}/{index}"')
    domain = nodes[0].domain
    await asyncio.gather(*(node.start() for node in nodes))
    await lab.until(lambda: hook.requests, "the first TXT record")
    await nodes.pop(int(hook.requests[0][0].split("/")[1])).stop()
    hook.is_open.set()
    assert len({await node.until_shown(seconds=180) for node in nodes}) == 1
    assert pebble.orders() == pebble.issued() == 1
    status = await nodes[0].status()
    assert sorted(status["names"]) == names(nodes[0], *ALL_NAMES, "muclight.")
    cleaned = sorted(name for path, name in hook.requests if path.endswith("/cleanup"))
    assert cleaned == sorted(f"_acme-challenge.{name}." for name in status["names"]) and domain in status["names"]
    assert all("p%40ss" not in node.log() for node in nodes)


@long
async def acme_certificate_without_client_usage_federates():
    """Public CAs no longer issue the usage clientAuth, so these servers refuse SASL EXTERNAL and need dialback."""
    pebble = await Pebble().start()
    server = Ordering(pebble)
    server.publish(*ALL_NAMES)
    usage = lab.shell("openssl x509 -noout -ext extendedKeyUsage", await (await server.start()).until_shown())
    assert "Client" not in usage
    trusted = pebble.folder / "trusted.pem"
    trusted.write_text(lab.CA.read_text() + pebble.root.read_text())
    prosody, ejabberd = Prosody(strict=False), Ejabberd()
    for file in (prosody.folder / "prosody.cfg.lua", ejabberd.folder / "ejabberd.yml"):
        file.write_text(file.read_text().replace(str(lab.CA), str(trusted)))
    server.configure(f's2s.remote = [{{ domain = "{prosody.domain}", policy = "dialback" }}]')
    await server.ctl("server reload")
    romeo = await client(server)
    for peer in await asyncio.gather(prosody.start(), ejabberd.start()):
        juliet = await client(peer)
        for sender, recipient in ((romeo, juliet), (juliet, romeo)):
            sender.send(chat(recipient.jid, "hello"))
            await recipient.expect("<body>hello", sender.full)
