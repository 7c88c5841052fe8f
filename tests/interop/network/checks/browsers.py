"""The web client in real browsers."""
import os

import lab
from checks import long
from clients import client
from devices import has
from servers import Meerkat, meerkats
from wire import chat

WEB_CLIENT = f'modules.web_client.path = "{os.environ["MEERKAT_TESTS_WEB_CLIENT"]}"\n'


async def nginx(name, address, nodes):
    """As docs/configure/reverse-proxy.md has it. Uploads are in a folder here, and so go to one node."""
    (folder := lab.FOLDER / name).mkdir()
    pem = lab.certificate(name)
    (folder / "nginx.conf").write_text(f"""
daemon off; master_process off; pid pid; error_log stderr; events {{}}
http {{
  access_log off;
  upstream meerkat {{ {" ".join(f"server {node.address}:5280;" for node in nodes)} }}
  server {{
    listen {address}:443 ssl; ssl_certificate {pem}; ssl_certificate_key {pem};
    proxy_bind {lab.PROXY};
    proxy_http_version 1.1;
    proxy_set_header Host $http_host;
    proxy_set_header Upgrade $http_upgrade;
    proxy_set_header Connection $http_connection;
    proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
    proxy_set_header X-Forwarded-Proto $scheme;
    location / {{ proxy_pass http://meerkat; }}
    location /upload {{ proxy_pass http://{nodes[0].address}:5280; }}
  }}
}}""")
    lab.spawn(["nginx", "-p", folder, "-c", "nginx.conf"], folder / "log")
    await lab.listens(address, 443)


async def conversation(path):
    name, address = lab.new_host("chat")
    nodes = await meerkats(3, f'{WEB_CLIENT}general.http_url = "https://{name}"\nmodules.upload.base_url = "https://{name}"')
    await nginx(name, address, nodes)
    invitation = (await nodes[0].data(f"invite create --domain {nodes[0].domain} --uses 2"))["page"]
    script = lab.Script("converse", url=f"https://{name}/{path}", invitation=invitation, domain=nodes[0].domain)
    await script.expect(step="kill", seconds=200)
    sessions = [session for session in await nodes[0].data("session listSessions") if session["user"].startswith("juliet@")]
    assert len(sessions) == 1 and not any("end=Failed" in node.log() for node in nodes), sessions
    await next(node for node in nodes if sessions[0]["node"] == f"meerkat@{node.address}").stop()
    await script.expect(step="done", seconds=200)


@long
async def converse_by_websocket():
    await conversation("chat/")


@long
async def converse_by_bosh():
    """The front page passes this link on to the web client."""
    await conversation("?bosh")


@long
async def a_file_arrives_in_the_first_conversation():
    """As in the README: the domain is localhost, the certificate is self-signed, and the browser does not accept it."""
    server = Meerkat()
    server.address, at = "127.0.0.1", 'ip = "127.0.0.1"'
    listeners = "".join(f"listen.{kind} = [{{ {at} }}]\n" for kind in ("c2s", "s2s", "component", "metrics"))
    listeners += f'listen.http = [{{ {at} }}, {{ {at}, port = 5443, tls = "direct" }}]\n'
    (server.folder / "meerkat.toml").write_text(f'{WEB_CLIENT}{listeners}general.data_dir = "{server.folder}/data"\n')
    await server.start()
    for user in ("romeo", "juliet"):
        await server.ctl(f"account registerUser --domain localhost --username {user} --password secret")
    for user, contact in (("romeo", "juliet"), ("juliet", "romeo")):
        await server.ctl(f"roster addContact --user {user}@localhost --contact {contact}@localhost")
    await lab.Script("first_conversation", url="http://localhost:5280/chat/").expect(step="done", seconds=200)
    await server.stop()


@long
async def firefox_is_woken_with_its_tab_closed():
    server = await Meerkat(f'{WEB_CLIENT}modules.push = {{ ca = "{lab.CA}", content = "body" }}').start()
    await server.ctl(f"account registerUser --domain {server.domain} --username juliet --password secret")
    host, address = lab.new_host("push")
    script = lab.Script("firefox", url=f"https://{server.domain}:5443/", host=host, address=address, pem=lab.certificate(host))
    await script.expect(step="closed", seconds=200)
    (romeo := await client(server)).send(chat(f"juliet@{server.domain}", "But soft"))
    shown = await script.expect(title=romeo.jid, seconds=90)
    return has(shown["body"], "But soft")
