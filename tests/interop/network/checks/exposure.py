"""Without any setting, other machines get no login without TLS, no metrics, and no place in a cluster."""
import os

import aiohttp

import lab
from checks import long, short
from checks.web import FRAMING, ask, http, websocket
from devices import has
from servers import Meerkat

PUBLIC, PRIVATE = "192.0.2.1", "10.114.0.1"
# BOSH, and the requests that carry a password or the token of a link.
GUARDED = [("GET", "http-bind"), ("POST", "http-bind"), ("POST", "account/login"), ("POST", "invite/details")]
PAGES = ["", "chat/", "account/", "invite/", "admin/"]


def private_http():
    lab.shell(f"ip address replace {PRIVATE}/32 dev lo")
    return http(PRIVATE)


async def status(session, url, method="GET", **options):
    async with session.request(method, url, allow_redirects=False, **options) as response:
        return response.status


async def offers_login(session, server, **headers):
    try:
        return "<mechanism" in (await websocket(session, server, "ws://{}:5280", headers=headers))[1]
    except aiohttp.WSServerHandshakeError as refusal:
        assert refusal.status == 403
        return False


@short
async def plain_http_carries_no_credentials():
    server = await Meerkat().start()
    plain = f"http://{server.domain}:5280"
    async with http(PUBLIC) as public, private_http() as private, http("127.0.0.1") as local, http(lab.PROXY) as proxy:
        for session in public, private:
            assert not await offers_login(session, server, **{"X-Forwarded-Proto": "https", "Host": "localhost"})
            assert {await status(session, f"{plain}/{path}", method) for method, path in GUARDED} == {403}
            for page in PAGES:
                response = await session.get(f"{plain}/{page}", allow_redirects=False)
                assert response.headers["Location"] == f"https://{server.domain}:5443/{page}"
            assert await status(session, f"{plain}/.well-known/host-meta") == 200
        assert await offers_login(local, server)
        assert not await offers_login(local, server, **{"X-Forwarded-Proto": "http"})
        assert await offers_login(proxy, server, **{"X-Forwarded-Proto": "https"})
        assert not await offers_login(proxy, server, **{"X-Forwarded-For": PUBLIC})
        has(await (await proxy.get(f"{plain}/chat/")).text(), "trusted_proxies")


@long
async def a_private_proxy_of_an_https_url_needs_no_setting():
    server = await Meerkat('general.http_url = "https://DOMAIN"').start()
    async with http(PUBLIC) as public, private_http() as proxy:
        assert not await offers_login(public, server)
        assert await offers_login(proxy, server)
        assert not await offers_login(proxy, server, **{"X-Forwarded-Proto": "http"})
        # A load balancer in front of the proxy has terminated TLS.
        assert await offers_login(proxy, server, **{"X-Forwarded-Proto": "http", "Origin": f"https://{server.domain}"})


@long
async def only_the_domain_localhost_is_exempt():
    server = Meerkat()
    server.environment = {"MEERKAT__GENERAL__HOSTS": f"localhost,{server.domain}"}
    await server.start()
    plain = f"http://{server.address}:5280"
    async with private_http() as session:
        for domain, wanted in ("localhost", "<mechanism"), (server.domain, "policy-violation"):
            socket = await session.ws_connect(f"{plain}/ws-xmpp", protocols=["xmpp"])
            await ask(socket, f"<open {FRAMING} to='{domain}' version='1.0'/>", wanted)
        headers = {"Host": "localhost", "Origin": "http://localhost"}
        assert await status(session, f"{plain}/account/", headers=headers) == 200
        for domain, error in ("localhost", "signInRefused"), (server.domain, "needsHttps"):
            login = await session.post(f"{plain}/account/login", headers=headers, json={"user": f"a@{domain}", "password": "b"})
            assert await login.json() == {"error": error}


@short
async def apis_refuse_credentials_without_tls():
    server = Meerkat()
    server.configure(f'listen.admin = [{{ ip = "{server.address}", serves = ["api"] }}, '
                     f'{{ ip = "{server.address}", port = 5561, serves = ["graphql-user"] }}]')
    await server.start()
    headers = {"Authorization": aiohttp.BasicAuth(f"juliet@{server.domain}", "wrong").encode()}
    urls = f"http://{server.address}:5551/v1/server/status", f"http://{server.address}:5561/api/graphql"
    # 401 means that the password was checked.
    for session, expected in (http(PUBLIC), [403, 403]), (private_http(), [401, 403]), (http("127.0.0.1"), [401, 401]):
        async with session:
            assert [await status(session, url, "POST", headers=headers, json={}) for url in urls] == expected


@short
async def metrics_need_a_configured_address():
    server = Meerkat()
    server.environment = {"MEERKAT__LISTEN__METRICS": "[{ port = 19100 }]"}
    await server.start()
    async with private_http() as other, http("127.0.0.1") as local:
        for session, expected in (other, [403, 200, 200]), (local, [200, 200, 200]):
            paths = "metrics", "healthz", "readyz"
            assert [await status(session, f"http://{server.address}:19100/{path}") for path in paths] == expected


@long
async def a_sibling_joins_without_a_secret_if_its_name_resolves():
    first = Meerkat()
    nodes = first, *(Meerkat(domain=first.domain, pem=first.pem) for _ in range(3))
    hosts = [f"{name}.{first.name}" for name in ("chat-1", "chat-2", "chat-3", "other-4")]
    for node, host in zip(nodes, hosts, strict=True):
        address = "127.0.3." + node.address.rpartition(".")[2]
        # The name of the third node belongs to another machine.
        lab.publish(f"{host}. A {PRIVATE if node is nodes[2] else address}")
        node.configure(f'cluster.listen = "{address}:4369"')
        node.environment = {"MEERKAT_CLUSTER_BY_HOSTNAME": "true", "NODE_HOST": host, "CLUSTER_WITH": f"meerkat@{hosts[0]}"}
    await first.start()
    await first.ctl(f"account registerUser --domain {first.domain} --username juliet --password a-long-secret")
    await nodes[1].start()
    await nodes[1].ctl(f"account checkUser --user juliet@{first.domain}")
    for stranger in nodes[2:]:
        process = lab.spawn(stranger.command, stranger.folder / "log", env=os.environ | stranger.environment)
        await lab.until(lambda process=process: process.poll() == 2, "the refusal")
        has(stranger.log(), "peers need a secret")
