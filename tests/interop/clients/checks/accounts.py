"""Accounts by in-band registration (XEP-0077), with slixmpp, and what meerkatctl sees of them."""
from dataclasses import replace

from harness.driven import TokioXmpp, XmppJs
from harness.registration import register
from harness.server import DOMAIN
from harness.slix import Slixmpp

from . import check


@check
async def an_account_from_its_beginning_to_its_end(fixture):
    """slixmpp registers an account, logs in, changes its password, logs in with the new one only, and removes the
    account."""
    romeo, server = fixture.no_account_yet("romeo"), fixture.server
    changed = replace(romeo, password="a new secret ✓")
    server.passwords.append(changed.password)
    await register(server, romeo)
    async with Slixmpp(server, romeo, "orchard") as orchard:
        sessions = await server.control("session", "listSessions")
        assert orchard.jid in sessions, sessions
        answer = await orchard.ask("set", f"<query xmlns='jabber:iq:register'><username>{romeo.user}</username>"
                                          f"<password>{changed.password}</password></query>", to=DOMAIN)
        assert answer.type == "result", answer
    await _refused(Slixmpp(server, romeo, "orchard"))
    async with Slixmpp(server, changed, "orchard") as orchard:
        await orchard.ask("set", "<query xmlns='jabber:iq:register'><remove/></query>", to=DOMAIN)
        await orchard.experiences("disconnected")
    await _refused(Slixmpp(server, changed, "orchard"))
    assert romeo.jid not in await server.control("account", "listUsers", "--domain", DOMAIN)


@check(is_long=True)
async def a_password_that_saslprep_changes(fixture):
    """slixmpp prepares passwords by SASLprep, @xmpp/client and tokio-xmpp do not: all three log in with one that has ²,
    µ, ´, ™ and fullwidth letters, and so do they after it was changed to another."""
    server, account = fixture.server, fixture.no_account_yet("tybalt")
    first, second = (replace(account, password=password) for password in ("m² 10µs ´™ ＡＢｃ", "½ of ＡＢｃ ✓"))
    server.passwords += [first.password, second.password]
    await server.control("account", "registerUser", "--domain", DOMAIN, "--username", account.user,
                         "--password", first.password)
    await _all_log_in(server, first)
    await server.control("account", "changeUserPassword", "--user", account.jid, "--newPassword", second.password)
    await _all_log_in(server, second)
    await _refused(Slixmpp(server, first, "slixmpp"))


async def _all_log_in(server, account):
    for client in Slixmpp, XmppJs, TokioXmpp:
        async with client(server, account, "orchard") as orchard:
            sessions = await server.control("session", "listSessions")
            assert orchard.jid in sessions, sessions


async def _refused(client):
    client.connect()
    try:
        await client.experiences("failed_auth")
        assert "online" not in client.events
    finally:
        await client.stop()
