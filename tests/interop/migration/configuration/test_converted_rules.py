"""The rules of the old server, as clients see them on a server that runs on the converted configuration."""
import asyncio
import os
import subprocess
import tomllib
from pathlib import Path

import pytest
from meerkat_tests.programs import MEERKATCTL
from meerkat_tests.server import DOMAIN, OTHER_DOMAIN
from meerkat_tests.stream import Refused, Stream
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import MUC, form

pytestmark = pytest.mark.long

ROOM = f"hall@conference.{DOMAIN}"
EJABBERD = f"hosts: [{DOMAIN}, {OTHER_DOMAIN}]\nlisten: [{{module: ejabberd_c2s, port: 5222, access: c2s}}]\n"


@pytest.fixture
def serve(new_target, tmp_path):
    """Starts a server on a converted file, with the listeners and certificates of the tests."""
    def start(text, *options):
        (tmp_path / "old").write_text(text)
        converted = subprocess.check_output([MEERKATCTL, "config", "convert", tmp_path / "old", *options], text=True)
        (tmp_path / "meerkat.toml").write_text(converted)
        return new_target({key: value for key, value in tomllib.loads(converted).items() if key != "listen"}).start()

    return start


@pytest.fixture
def user(log_in):
    def create(server, name, domain=DOMAIN):
        account = server.account(name, domain, is_exact=True)
        return log_in(server, account.jid, account.password)

    return create


def upload_url(client):
    request = "<request xmlns='urn:xmpp:http:upload:0' filename='a' size='1'/>"
    return client.get(request, f"upload.{client.account.domain}").find("{*}get").get("url")


def invite(inviter, invitee):
    invitation = f"<x xmlns='{MUC}#user'><invite to='{invitee.account.jid}'/></x>"
    inviter.send(f"<message xmlns='jabber:client' to='{ROOM}'>{invitation}</message>")


def test_each_domain_keeps_its_archiving_and_upload_host(serve, user, tmp_path):
    (tmp_path / "env").write_text(f"PRIVATE={OTHER_DOMAIN}")
    server = serve(f"""modules_enabled = {{"mam"}}
        VirtualHost "{DOMAIN}"
        Component "upload.{DOMAIN}" "http_file_share" http_external_url = "https://files.example"
        VirtualHost(ENV_PRIVATE) default_archive_policy = false
        Component("upload." .. ENV_PRIVATE) "http_file_share"
        """, "--env-file", tmp_path / "env")
    juliet, romeo = user(server, "juliet"), user(server, "romeo", OTHER_DOMAIN)
    juliet.say(romeo.account.jid, "hello")
    romeo.hears("hello")
    assert (juliet.mam().bodies, romeo.mam().bodies) == (["hello"], [])
    assert romeo.get("<prefs xmlns='urn:xmpp:mam:2'/>").get("default") == "never"
    assert upload_url(juliet).startswith("https://files.example/upload/")
    assert upload_url(romeo).startswith(f"https://upload.{OTHER_DOMAIN}:5281/upload/")


def test_host_in_the_upload_url_is_the_accounts_domain(serve, user):
    server = serve(EJABBERD + "access_rules: {c2s: allow}\nmodules: {mod_http_upload: {}}")
    for domain in DOMAIN, OTHER_DOMAIN:
        assert upload_url(user(server, "juliet", domain)).startswith(f"https://{domain}:5443/upload/")


@pytest.mark.parametrize(("source", "permission"), [
    (EJABBERD + "access_rules: {c2s: allow}\nmodules: {mod_muc: {}}",
     f"<query xmlns='{MUC}#owner'>{form(MUC + '#roomconfig', {'muc#roomconfig_allowinvites': '1'})}</query>"),
    (f"""VirtualHost "{DOMAIN}"
     Component "conference.{DOMAIN}" "muc" {{muc_room_default_moderated = true, muc_room_locking = false}}""",
     f"<query xmlns='{MUC}#admin'><item nick='romeo' role='participant'/></query>"),
], ids=["ejabberd", "prosody"])
def test_occupant_invites_only_with_the_owners_permission(serve, user, source, permission):
    server = serve(source)
    juliet, romeo, nurse = (user(server, name) for name in ("juliet", "romeo", "nurse"))
    juliet.join(ROOM, "juliet")
    romeo.join(ROOM, "romeo")
    invite(romeo, nurse)
    romeo.sees(lambda stanza: stanza.xml.find("{*}error/{*}forbidden") is not None, "a refusal")
    juliet.set(permission, ROOM)
    invite(romeo, nurse)
    nurse.sees(lambda stanza: stanza.sender == ROOM, "the invitation")


@pytest.mark.parametrize(("network", "refusals"), [
    ("127.0.0.0/8", {"root": "conflict", "tybalt": "may not log in", "bot7": "not-acceptable"}),
    ("192.0.2.0/24", {"juliet": "your network"}),
])
def test_rules_for_registration_and_login(serve, network, refusals):
    server = serve(EJABBERD + f"""registration_timeout: infinity
access_rules: {{c2s: [deny: {{user: tybalt}}, allow]}}
modules: {{mod_register: {{access: [deny: {{user: root}}, deny: {{user_glob: 'bot?'}}, allow],
  ip_access: {{allow: {{ip: {network}}}}}}}}}""")

    async def sign_up(name):
        stream = await Stream.open(server.address, server.starttls, DOMAIN)
        try:
            await stream.start_tls(server.certificates.ca)
            await stream.register(name, "balcony")
            await stream.authenticate(name, "balcony")
            await stream.bind("desk")
        finally:
            stream.abort()

    for name, reason in refusals.items():
        with pytest.raises(Refused, match=reason):
            asyncio.run(sign_up(name))


def test_commands_create_prosodys_groups(serve, user, tmp_path):
    (tmp_path / "groups").write_text(f"[Juliet's $HOME]\njuliet@{DOMAIN}\nnurse@{DOMAIN}=Angelica\n[+Clergy]\nfriar@{DOMAIN}")
    server = serve(f"modules_enabled = {{'groups'}} groups_file = 'groups' VirtualHost '{DOMAIN}'")
    juliet, _, _ = (user(server, name) for name in ("juliet", "nurse", "friar"))
    command = (tmp_path / "meerkat.toml").read_text().split("these commands with: ")[1].splitlines()[0]
    environment = {"PATH": f"{Path(MEERKATCTL).parent}:{os.environ['PATH']}", "MEERKAT_DATA": str(server.data)}
    subprocess.run(f"{command} -e", shell=True, cwd=tmp_path, env=environment, check=True)
    eventually(lambda: not any(group["pending"] for group in server.call("group/list", domain=DOMAIN)))
    roster = juliet.get("<query xmlns='jabber:iq:roster'/>")
    groups = {item.get("jid"): item.findtext("{*}group") for item in roster}
    assert groups == {f"nurse@{DOMAIN}": "Juliet's $HOME", f"friar@{DOMAIN}": "Clergy"}
