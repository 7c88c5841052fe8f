"""A slixmpp user who knows only a JID and a password. Arguments: JID PASSWORD RECIPIENT [ALPN]. Prints what it does."""
import asyncio
import base64
import io
import os
import ssl
import sys

import aiohttp
from slixmpp import ClientXMPP

SECONDS = 40


async def chat_and_upload(session, jid, password, recipient, alpn):
    context = ssl.create_default_context()
    if alpn:
        context.set_alpn_protocols(alpn)
    xmpp = ClientXMPP(jid, password, ssl_context=context)
    for plugin in ("xep_0030", "xep_0363"):
        xmpp.register_plugin(plugin)
    xmpp.connect()
    await xmpp.wait_until("session_start", SECONDS)
    port, tls = xmpp.transport.get_extra_info("peername")[1], xmpp.transport.get_extra_info("ssl_object")
    print(f"logged in as {xmpp.boundjid.bare} on port {port}, ALPN {tls.selected_alpn_protocol()}")
    content = os.urandom(2_000_000)
    url = await xmpp.plugin["xep_0363"].upload_file("photo.jpg", len(content), input_file=io.BytesIO(content), timeout=SECONDS)
    assert await (await session.get(url)).read() == content
    print(f"uploaded and downloaded {url}")
    xmpp.send_message(recipient, f"Look: {url}", mtype="chat")
    print(f"received {(await xmpp.wait_until('message', SECONDS))['body']!r}")
    await xmpp.disconnect()


async def log_in_by_websocket(session, jid, password):
    user, domain = jid.split("@")
    links = (await (await session.get(f"https://{domain}/.well-known/host-meta.json")).json())["links"]
    (url,) = (link["href"] for link in links if link["rel"] == "urn:xmpp:alt-connections:websocket")
    credentials = base64.b64encode(f"\0{user}\0{password}".encode()).decode()
    steps = [(f"<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='{domain}' version='1.0'/>", "features"),
             (f"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{credentials}</auth>", "<success")]
    async with session.ws_connect(url, protocols=["xmpp"]) as socket:
        for sent, expected in steps:
            await socket.send_str(sent)
            while expected not in await socket.receive_str(timeout=SECONDS):
                pass
    print(f"logged in at {url}, which host-meta names")


async def main(jid, password, recipient, *alpn):
    async with aiohttp.ClientSession(raise_for_status=True) as session:
        await chat_and_upload(session, jid, password, recipient, alpn)
        await log_in_by_websocket(session, jid, password)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
