"""docs/operate/everyday.md after the real `meerkatctl setup`: first on a phone, without a shell, and then its commands."""
import re
import shlex
import signal
import ssl
import tomllib
from pathlib import Path

import lab
from checks import long
from checks.setup import PACKAGED, Machine, printed_records
from clients import Party
from guide import Guide
from pebble import Pebble
from slixmpp import ClientXMPP
from wire import chat

PAGE = Path(__file__).resolve().parents[4] / "docs/operate/everyday.md"
PASSWORDS = {"romeo": "by yonder window", "forgotten": "wherefore art thou", "juliet": "a rose as sweet",
             "tybalt": "prince-of-cats"}


class Family:
    """A server that `setup` has configured, and the transcript of what happens on it."""

    async def start(self):
        self.pebble, self.transcript = await Pebble().start(), []
        self.machine = machine = Machine(self.pebble)
        self.domain = machine.domain
        machine.file.write_text(PACKAGED.read_text())
        setup = f"setup DOMAIN --admin romeo --accept-terms --address {machine.address}"
        records = printed_records(await machine.ctl(f"{setup} --timeout 0", 1))
        # unbound does not follow a CNAME in its local data.
        lab.publish(*(re.sub("CNAME .*", f"A {machine.address}", record) for record in reversed(records)))
        self.invitation = re.search(r"https://\S+/invite/#\S+", await machine.ctl(setup))[0]
        self.transcript.append(f"$ meerkatctl setup {self.domain} --admin romeo --accept-terms")
        return self

    def client(self, user, password):
        trust = ssl.create_default_context(cafile=self.pebble.root)
        xmpp = ClientXMPP(f"{user}@{self.domain}/phone", password, sasl_mech="PLAIN", ssl_context=trust)
        xmpp.enable_direct_tls = False
        return Party(xmpp)

    async def log_in(self, user):
        party = await self.client(user, PASSWORDS[user]).connect(self.machine.address, 5222)
        party.send("<presence/>")
        await party.expect("<presence", f"from='{party.full}'")
        return party

    async def assert_refused(self, user, password):
        xmpp = self.client(user, password).xmpp
        xmpp.connect(self.machine.address, 5222)
        await xmpp.wait_until("failed_auth", lab.PATIENCE)

    async def follow(self, script, step):
        await script.expect(step=step, seconds=150)
        for told in script.told().values():
            self.transcript.append((await script.expect(**told))["transcript"])

    def checked(self, fact):
        self.transcript.append(f"  XMPP: {fact}")


async def archive_of(party):
    party.stanzas.clear()
    await party.ask(None, "<query xmlns='urn:xmpp:mam:2'/>", "<fin", type="set")
    return "".join(party.stanzas)


async def check_invited(family):
    juliet = await family.client("juliet", PASSWORDS["forgotten"]).connect(family.machine.address, 5222)

    async def has_romeo():
        return f"romeo@{family.domain}" in await juliet.ask(None, "<query xmlns='jabber:iq:roster'/>")

    await lab.until(has_romeo, "the group's contact")
    family.checked("juliet logs in, and romeo is her contact")


async def spam_and_report(family, romeo, juliet):
    await family.machine.ctl(f"account registerUser --domain DOMAIN --username tybalt --password {PASSWORDS['tybalt']}")
    tybalt = await family.client("tybalt", PASSWORDS["tybalt"]).connect(family.machine.address, 5222)
    for number, (victim, body) in enumerate([(juliet, "Cheap poison"), (juliet, "Cheap daggers"), (romeo, "Cheap swords")]):
        tybalt.send(chat(victim.jid, body, id=f"offer{number}"))
    await romeo.expect("Cheap swords")
    await juliet.expect("Cheap daggers")
    stanza_id = re.search(r"<stanza-id[^>]*>", await juliet.expect("Cheap poison"))[0]
    report = f"<report xmlns='urn:xmpp:reporting:1' reason='urn:xmpp:reporting:spam'>{stanza_id}</report>"
    block = f"<block xmlns='urn:xmpp:blocking'><item jid='{tybalt.jid}'>{report}</item></block>"
    await juliet.ask(None, block, "type='result'", type="set")
    assert "Cheap swords" in await archive_of(romeo)
    family.checked("tybalt sends three messages to juliet and romeo; juliet blocks him, and reports one")
    return tybalt


async def run_commands(family):
    guide = Guide(PAGE)
    [settings] = guide.take("Turn it on", "toml")
    written = tomllib.loads(family.machine.file.read_text())
    for table, keys in tomllib.loads(settings.text.replace("example.com", family.domain)).items():
        assert keys.items() <= written[table].items(), f"setup has not written {keys}"
    await family.machine.ctl("account unbanUser --user tybalt")
    output = ""
    for section in ("Invite someone", "Reset a password", "Correct a name", "Ban a spammer", "Check the server", "Turn it on"):
        for line in guide.take(section, "sh")[0].script.replace("example.com", "DOMAIN").splitlines():
            output += await family.machine.ctl(" ".join(shlex.split(line)[1:]))
    guide.assert_covered()
    assert output.count(f"https://{family.domain}/invite/#") >= 3, output
    assert "Jule" in await family.machine.ctl("vcard getVcard --user juliet")
    await family.assert_refused("juliet", PASSWORDS["juliet"])
    await family.assert_refused("tybalt", PASSWORDS["tybalt"])


@long
async def everyday_administration_from_a_phone():
    family = await Family().start()
    phones = lab.Script("everyday", invitation=family.invitation, domain=family.domain, passwords=PASSWORDS)
    await family.follow(phones, "invited")
    await check_invited(family)

    phones.process.send_signal(signal.SIGUSR2)
    await family.follow(phones, "reset")
    await family.assert_refused("juliet", PASSWORDS["forgotten"])
    romeo, juliet = await family.log_in("romeo"), await family.log_in("juliet")
    family.checked("juliet's old password is refused, and the new one works")
    tybalt = await spam_and_report(family, romeo, juliet)

    phones.process.send_signal(signal.SIGUSR2)
    await family.follow(phones, "banned")
    await lab.until(lambda: not tybalt.xmpp.is_connected(), "the end of the spammer's session")
    await family.assert_refused("tybalt", PASSWORDS["tybalt"])
    await romeo.expect("urn:xmpp:message-retract:1", "offer2")
    assert "Cheap" not in await archive_of(romeo) + await archive_of(juliet)
    family.checked("tybalt is disconnected and refused; romeo gets a retraction; both archives have lost the messages")

    await run_commands(family)
    return "".join(f"\n  {line}" for line in family.transcript)
