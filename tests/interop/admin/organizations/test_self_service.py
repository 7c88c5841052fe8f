"""The requests with which users change, export and delete their account on the account page."""

import json
import socket

import pytest
from meerkat_tests.server import DOMAIN, Account, Server, unique
from meerkat_tests.waiting import TIMEOUT, eventually
from support.clusters import start_cluster
from support.logins import logs_in, on_stream, signed_jwt
from support.openid import Provider, Visitor

NICK = "http://jabber.org/protocol/nick"
PUBSUB = "http://jabber.org/protocol/pubsub"
VCARD4 = "urn:ietf:params:xml:ns:vcard-4.0"
NEW_PASSWORD = "a new password"


def signed_in(account, server=None):
    visitor = Visitor(server or account.server)
    assert visitor.post("login", user=account.jid, password=account.password).status == 200
    return visitor


def vcard_of(jid, reader):
    return {field.tag.partition("}")[2]: field.text for field in reader.get("<vCard xmlns='vcard-temp'/>", jid)}


def register(server, link, username, nick):
    """Registers as the invitation page does, and returns the type of the reply."""

    async def act(stream):
        token = link["uri"].partition("preauth=")[2].partition(";")[0]
        await stream.exchange(f"<iq type='set' id='a'><preauth xmlns='urn:xmpp:pars:0' token='{token}'/></iq>")
        fields = f"<username>{username}</username><password>{NEW_PASSWORD}</password><nick>{nick}</nick>"
        return await stream.exchange(f"<iq type='set' id='b'><query xmlns='jabber:iq:register'>{fields}</query></iq>")

    return on_stream(server, act).get("type")


def test_password_change_needs_the_current_one_and_keeps_only_this_browser(server, log_in):
    juliet = server.account()
    visitor, other, phone = signed_in(juliet), signed_in(juliet), log_in(juliet)
    assert visitor.post("password", password="wrong", new=NEW_PASSWORD).json == {"error": "signInRefused"}
    assert visitor.post("password", password=juliet.password, new="a\0b").json == {"error": "passwordInvalid"}
    other.cookies = dict(visitor.cookies)
    assert visitor.post("password", password=juliet.password, new=NEW_PASSWORD).json["scram"]["hash"] == "SHA-512"
    phone.experiences("disconnected")
    assert [browser["current"] for browser in visitor.get("details").json["browsers"]] == [True]
    assert other.get("details").status == 401
    assert logs_in(Account(server, juliet.jid, NEW_PASSWORD)) and not logs_in(juliet)


def test_cookie_alone_and_other_sites_can_do_nothing(server):
    juliet = server.account()
    visitor = signed_in(juliet)
    fields = {"password": juliet.password, "new": NEW_PASSWORD, "name": "Eve", "confirmation": juliet.jid}
    for path in ("name", "password", "export", "delete"):
        assert Visitor(server).post(path, **fields).status == 401
        for headers in ({}, {"Origin": "http://other.example"}):
            assert visitor.post(path, headers, **fields).status == 403
    for path in ("password", "export", "delete"):
        assert visitor.post(path, new=NEW_PASSWORD, confirmation=juliet.jid).status == 400
    assert logs_in(juliet) and visitor.get("details").json["name"] == ""


def test_export_is_the_operators_and_deletion_ends_everything(server, log_in):
    juliet, romeo = server.account(), server.account()
    visitor, phone = signed_in(juliet), log_in(juliet)
    log_in(romeo).say(juliet.jid, "But soft")
    phone.hears("But soft")
    exported = visitor.post("export", password=juliet.password)
    assert exported.headers["Cache-Control"] == "no-store" and "But soft" in exported.json["archive"][0]["stanza"]
    assert exported.json == json.loads(server.ctl("account", "exportData", "--user", juliet.jid))
    assert visitor.post("delete", password=romeo.password).status == 403 and logs_in(juliet)
    assert visitor.post("delete", password=juliet.password).json == {}
    phone.experiences("disconnected")
    assert not logs_in(juliet) and not any(visitor.cookies.values())


def test_export_omits_a_pubsub_node_that_the_user_has_lost(server, log_in):
    juliet, romeo = server.account(), server.account()
    service, node, creator = f"pubsub.{DOMAIN}", unique("diary"), log_in(juliet)

    def affiliate(session, account, affiliation):
        change = f"<affiliations node='{node}'><affiliation jid='{account.jid}' affiliation='{affiliation}'/></affiliations>"
        session.set(f"<pubsub xmlns='{PUBSUB}#owner'>{change}</pubsub>", service)

    def export():
        return str(signed_in(juliet).post("export", password=juliet.password).json)

    creator.set(f"<pubsub xmlns='{PUBSUB}'><create node='{node}'/></pubsub>", service)
    item = "<item><entry xmlns='urn:example'>Wherefore</entry></item>"
    creator.set(f"<pubsub xmlns='{PUBSUB}'><publish node='{node}'>{item}</publish></pubsub>", service)
    assert "Wherefore" in export()
    affiliate(creator, romeo, "owner")
    affiliate(log_in(romeo), juliet, "outcast")
    assert "Wherefore" not in export() and "Wherefore" in server.ctl("account", "exportData", "--user", juliet.jid)


@pytest.mark.long
def test_name_reaches_the_nickname_and_the_vcards(server, log_in):
    juliet = server.account()
    visitor, phone, stranger = signed_in(juliet), log_in(juliet), log_in(server.account())
    for name in ("x" * 65, "two\nlines", "\u202eteiluJ"):
        assert visitor.post("name", name=name).json == {"error": "nameInvalid"}
    assert visitor.post("name", name=" Juliet <3 ").json == {}
    assert stranger.items(juliet.jid, NICK)[0][0].text == visitor.get("details").json["name"] == "Juliet <3"
    assert vcard_of(juliet.jid, stranger) == {"NICKNAME": "Juliet <3"}
    # An app that writes only the nickname still changes what all contacts see.
    phone.set(f"<pubsub xmlns='{PUBSUB}'><publish node='{NICK}'><item><nick xmlns='{NICK}'>Jule</nick></item></publish></pubsub>")
    assert vcard_of(juliet.jid, stranger) == {"NICKNAME": "Jule"}

    phone.set("<vCard xmlns='vcard-temp'><FN>Jule</FN><ROLE>Daughter</ROLE></vCard>")
    phone.set(f"<vcard xmlns='{VCARD4}'><fn><text>Juliet Capulet</text></fn></vcard>")
    assert visitor.post("name", name="Giulietta").json == {}
    assert vcard_of(juliet.jid, stranger) == {"FN": "Giulietta", "NICKNAME": "Giulietta", "ROLE": "Daughter"}
    assert list(phone.get(f"<vcard xmlns='{VCARD4}'/>").itertext()) == ["Juliet Capulet", "Giulietta"]
    assert visitor.post("name", name="").json == {} and vcard_of(juliet.jid, stranger) == {"ROLE": "Daughter"}


@pytest.mark.long
def test_registration_stores_the_name_or_refuses_it(server):
    link, username = server.call("invite/create", domain=DOMAIN), unique("paris")
    assert register(server, link, username, "x" * 65) == "error"
    assert register(server, link, username, "Count Paris") == "result"
    assert server.call("vcard/getVcard", user=f"{username}@{DOMAIN}") == {"nickname": ["Count Paris"]}


@pytest.mark.long
def test_apps_of_the_inviter_and_of_a_group_get_the_name(start_server, log_in):
    async def follow_names(xmpp):
        xmpp.register_plugin("xep_0115")
        await xmpp["xep_0030"].add_feature(f"{NICK}+notify")
        await xmpp["xep_0115"].update_caps(broadcast=False)
        xmpp.send_presence()

    server = start_server({"modules": {"invites": {"who": "everybody"}}})
    inviter, member = (log_in(server.account(), is_available=False) for _ in range(2))
    for contact in (inviter, member):
        contact._run(follow_names(contact.xmpp))
        contact.sync()
    server.call("group/create", domain=DOMAIN, name="Family")
    server.call("group/addMember", domain=DOMAIN, name="Family", user=[member.account.jid])
    command = inviter.set("<command xmlns='http://jabber.org/protocol/commands' node='urn:xmpp:invite#invite'/>", DOMAIN)
    links = {inviter: {"uri": command.findtext(".//*[@var='uri']/{*}value")},
             member: server.call("invite/create", domain=DOMAIN, group=["Family"])}
    for contact, link in links.items():
        # The new user does not even log in.
        assert register(server, link, unique("paris"), "Count Paris") == "result"
        contact.sees(lambda stanza: stanza.xml.findtext(f".//{{{NICK}}}nick") == "Count Paris", "the name")


@pytest.mark.long
def test_settings_for_passwords_and_failed_logins_apply(start_server, log_in):
    auth = {"failed_logins_per_account": 3}
    server = start_server({"auth": auth, "modules": {"register": {"min_password_length": 8}, "pep": {"enabled": False}}})
    juliet = server.account()
    visitor, phone = signed_in(juliet), log_in(juliet)
    assert visitor.post("password", password=juliet.password, new="short").json == {"error": "passwordShort"}
    assert visitor.post("name", name="Juliet").json == {} and vcard_of(juliet.jid, phone) == {"NICKNAME": "Juliet"}
    paths = ("password", "export", "delete")
    assert [visitor.post(path, password="wrong", new=NEW_PASSWORD).status for path in paths] == [403] * 3
    assert [visitor.post(path, password=juliet.password, new=NEW_PASSWORD).status for path in paths] == [429] * 3


@pytest.mark.long
def test_self_service_and_the_backend_limit_the_actions(start_server):
    def allowed(account):
        visitor = signed_in(account)
        actions = visitor.get("details").json["allowed"]
        for path in (path for path, is_allowed in actions.items() if not is_allowed):
            assert visitor.post(path, password=account.password, new=NEW_PASSWORD, name="x").json == {"error": "notAllowed"}
        return {path for path, is_allowed in actions.items() if is_allowed}

    modules = {"register": {"self_service": False}, "pep": {"enabled": False}, "vcard": {"enabled": False}}
    assert allowed(start_server({"modules": modules}).account()) == set()
    denying = start_server({"c2s": {"denied_accounts": [f"root@{DOMAIN}"]}})
    assert allowed(denying.account("root", is_exact=True)) == set()
    secret = "the secret of the issuer of these tokens"
    server = start_server({"auth": {"directory": "jwt", "jwt": {"secret": secret}}})
    token = signed_jwt(secret, {"sub": "juliet", "exp": 1 << 32})
    assert allowed(Account(server, f"juliet@{DOMAIN}", token)) == {"name", "export"}


@pytest.mark.long
def test_user_of_a_provider_confirms_the_deletion_with_the_address(tmp_path):
    provider = Provider(tmp_path / "provider")
    settings = {"auth": provider.settings()}
    with Server(tmp_path / "server", settings) as server, provider.serving(server):
        visitor = Visitor(server)
        url = visitor.get("?next=admin").headers["Location"]
        callback = visitor.authorize({"sub": "1", "preferred_username": "juliet"}, url)
        assert visitor.get(callback).headers["Location"] == "../admin/"
        assert visitor.post("password", password="a", new=NEW_PASSWORD).json == {"error": "notAllowed"}
        assert visitor.post("export").json["account"]["jid"] == f"juliet@{DOMAIN}"
        assert visitor.post("delete", confirmation="juliet").json == {"error": "wrongConfirmation"}
        assert visitor.post("delete", confirmation=f"juliet@{DOMAIN}").json == {}
        assert server.call("account/countUsers", domain=DOMAIN) == 0


@pytest.mark.long
def test_account_has_one_export_at_a_time(start_server, log_in):
    server = start_server({"limits": {"bytes_per_second": "none"}})
    juliet = server.account()
    visitor, phone = signed_in(juliet), log_in(juliet)
    # The archive must not fit into the sockets' buffers.
    for _ in range(400):
        server.call("stanza/sendMessage", **{"from": juliet.jid, "to": juliet.jid, "body": "x" * 50_000})
    phone.sync()
    body = json.dumps({"password": juliet.password})
    cookie = "; ".join(f"{name}={value}" for name, value in visitor.cookies.items())
    with socket.create_connection(("127.0.0.1", server.http_port), TIMEOUT) as stalled:
        head = f"Host: {visitor.host}\r\nOrigin: http://{visitor.host}\r\nCookie: {cookie}\r\nContent-Length: {len(body)}"
        stalled.sendall(f"POST /account/export HTTP/1.1\r\n{head}\r\n\r\n{body}".encode())
        assert stalled.recv(12) == b"HTTP/1.1 200"
        assert visitor.post("export", password=juliet.password).json == {"error": "exportBusy"}
    exported = eventually(lambda: visitor.post("export", password=juliet.password).json.get("archive"), "a free slot")
    assert len(exported) == 400


@pytest.mark.long
def test_each_request_may_reach_another_node(start_server, log_in):
    nodes = start_cluster(start_server, lambda _: {})
    juliet, romeo = nodes[0].account(), nodes[0].account()
    visitor, phone, contact = signed_in(juliet), log_in(juliet, server=nodes[2]), log_in(romeo, server=nodes[2])
    visitor.server = nodes[1]
    assert visitor.post("name", name="Juliet").json == {}
    contact.set(f"<pubsub xmlns='{PUBSUB}'><subscribe node='{NICK}' jid='{romeo.jid}'/></pubsub>", juliet.jid)
    assert visitor.post("name", name="Jule").json == {}
    contact.sees(lambda stanza: stanza.xml.findtext(f".//{{{NICK}}}nick") == "Jule", "the new name")
    assert visitor.post("password", password=juliet.password, new=NEW_PASSWORD).status == 200
    phone.experiences("disconnected")
    visitor.server = nodes[2]
    assert visitor.get("details").json["name"] == "Jule"
    assert "Jule" in str(visitor.post("export", password=NEW_PASSWORD).json["pubsubItems"])
    stale = dict(visitor.cookies)
    visitor.server = nodes[0]
    assert visitor.post("delete", password=NEW_PASSWORD).json == {}
    visitor.server, visitor.cookies = nodes[1], stale
    assert visitor.get("details").status == 401
