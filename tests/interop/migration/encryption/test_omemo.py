"""An OMEMO conversation that began on a real old server continues on Meerkat."""
import site
import subprocess
from pathlib import Path

import pytest
from meerkat_tests.server import DOMAIN
from moving import proof
from moving.ejabberd import Ejabberd
from moving.prosody import Prosody

pytestmark = [pytest.mark.long, pytest.mark.filterwarnings("ignore::DeprecationWarning:slixmpp_omemo")]

ROMEO, JULIET = f"romeo@{DOMAIN}", f"juliet@{DOMAIN}"
PASSWORD = "wherefore art thou"


@pytest.fixture
def devices():
    """Installs the OMEMO library on first use, so that the short tests do not need it."""
    site.addsitedir(subprocess.check_output([Path(__file__).parents[3] / "install", "omemo"], text=True).strip())
    from omemo_devices import Devices
    with Devices() as devices:
        yield devices


def key_exchanges(message):
    """Returns the number of devices with which a message starts a session."""
    return sum(key.get("prekey") in ("true", "1") for key in message.findall("{*}encrypted/{*}header/{*}key"))


def begin_conversation(old, devices):
    """Returns a message that Juliet has not received, and the last archive ID that her tablet knows."""
    for user in ("romeo", "juliet"):
        old.register(user, PASSWORD)
    tablet = devices.connect(old, JULIET, PASSWORD, "tablet")
    juliet, romeo = (devices.connect(old, jid, PASSWORD) for jid in (JULIET, ROMEO))
    greeting = romeo.send(JULIET, "greeting")
    assert key_exchanges(greeting) == 2
    assert juliet.read_until(greeting) == tablet.read_until(greeting) == ["greeting"]
    last_id = tablet.client.mam().ids[-1]
    tablet.client.stop()
    assert romeo.read_until(juliet.send(ROMEO, "reply")) == ["reply"]
    juliet.client.stop()
    pending = romeo.send(JULIET, "before the move")
    assert key_exchanges(pending) == 0
    romeo.client.stop()
    return pending, last_id


@pytest.mark.parametrize(("server", "options", "store"), [
    pytest.param(Prosody, {}, "sqlite", id="prosody-files"),
    pytest.param(Prosody, {"storage": '"sql"'}, "postgres", id="prosody-sql"),
    pytest.param(Ejabberd, {}, "postgres", id="ejabberd-mnesia"),
    pytest.param(Ejabberd, {"database": "sqlite"}, "sqlite", id="ejabberd-sql"),
])
def test_an_encrypted_conversation_continues(tmp_path, new_target, devices, server, options, store):
    with server(tmp_path / "old", **options) as old:
        pending, last_id = begin_conversation(old, devices)
        old.stop()
    target = new_target(proof.target_settings(old), store)
    target.import_from(old.kind, *old.sources(), "--finish")
    target.start()

    # This comes first, because a device republishes missing keys when it logs in.
    account = target.account("nurse")
    nurse = devices.connect(target, account.jid, account.password)
    introduction = nurse.send(ROMEO, "from a new contact")
    assert key_exchanges(introduction) == 1
    romeo = devices.connect(target, ROMEO, PASSWORD)
    assert romeo.read_until(introduction) == ["from a new contact"]
    assert nurse.read_until(romeo.send(account.jid, "welcome")) == ["welcome"]

    juliet = devices.connect(target, JULIET, PASSWORD)
    assert juliet.read_until(pending) == ["before the move"]
    for _ in range(2):
        assert romeo.read_until(juliet.send(ROMEO, "a question")) == ["a question"]
        answer = romeo.send(JULIET, "an answer")
        assert key_exchanges(answer) == 0
        assert juliet.read_until(answer) == ["an answer"]

    tablet = devices.connect(target, JULIET, PASSWORD, "tablet")
    missed = [archived.message for archived in tablet.client.mam(after=last_id).messages]
    assert tablet.decrypt(missed) == ["reply", "before the move", *["a question", "an answer"] * 2]
