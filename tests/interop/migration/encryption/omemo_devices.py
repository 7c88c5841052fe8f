"""OMEMO devices (XEP-0384) on slixmpp-omemo, whose key stores outlive their sessions."""
import copy
from collections import defaultdict

from moving.client import Clients
from omemo.storage import Just, Nothing, Storage
from slixmpp import JID, Message
from slixmpp.plugins import register_plugin
from slixmpp_omemo import XEP_0384


class KeyStore(Storage):
    def __init__(self):
        super().__init__()
        self._values = {}

    async def _load(self, key):
        return Just(self._values[key]) if key in self._values else Nothing()

    async def _store(self, key, value):
        self._values[key] = value

    async def _delete(self, key):
        self._values.pop(key, None)


class OmemoPlugin(XEP_0384):
    default_config = XEP_0384.default_config | {"key_store": None}
    # Blind trust before verification, as in Conversations.
    _btbv_enabled = True

    @property
    def storage(self):
        return self.key_store

    async def _prompt_manual_trust(self, manually_trusted, identifier):
        raise AssertionError(f"devices need manual trust: {manually_trusted}")


register_plugin(OmemoPlugin)


class Device:
    """One session of a device."""

    def __init__(self, client, key_store, run):
        self.client, self._run, self._unread = client, run, 0
        self._plugin = run(self._load_plugin(key_store))
        client.appear()
        client.sync()

    def send(self, to, body):
        """Sends an encrypted message, and returns its element."""
        element = self._run(self._send(to, body))
        self.client.sync()
        return element

    def read_until(self, sent):
        """Waits for a message, and returns the bodies of all encrypted messages since the last call."""
        self.client.sees(lambda stanza: stanza.xml.get("id") == sent.get("id"), "an encrypted message")
        stanzas = self.client.stanzas[self._unread:]
        self._unread += len(stanzas)
        return self.decrypt(stanza.xml for stanza in stanzas)

    def decrypt(self, elements):
        """Returns the bodies. Empty messages, which complete a key exchange, are processed and left out."""
        bodies = [self._run(self._decrypt(element)) for element in elements if element.find("{*}encrypted") is not None]
        self.client.sync()
        return [body for body in bodies if body]

    async def _load_plugin(self, key_store):
        self.client.xmpp.register_plugin(OmemoPlugin.name, {"key_store": key_store})
        plugin = self.client.xmpp.plugin[OmemoPlugin.name]
        await plugin.get_session_manager()
        return plugin

    async def _send(self, to, body):
        message, errors = await self._plugin.encrypt_message(self.client.xmpp.make_message(to, body, mtype="chat"), JID(to))
        assert not errors and body not in str(message)
        message.send()
        return message.xml

    async def _decrypt(self, element):
        message, _ = await self._plugin.decrypt_message(Message(self.client.xmpp, xml=copy.deepcopy(element)))
        return message["body"]


class Devices(Clients):
    def __init__(self):
        self._key_stores = defaultdict(KeyStore)

    def connect(self, server, jid, password, name="phone"):
        """Logs a device in. Its first session creates and publishes its keys."""
        client = self.log_in(server, jid, password, resource=name, is_available=False)
        return Device(client, self._key_stores[jid, name], self._run)
