"""Blocking XMPP sessions, on the slixmpp client of tests/interop/clients. That directory must be on the module path."""
import asyncio
import inspect
import threading
import xml.etree.ElementTree as ET
from dataclasses import dataclass
from datetime import datetime
from xml.sax.saxutils import escape, quoteattr

from harness.slix import Slixmpp

from .server import unique

MAM = "urn:xmpp:mam:2"
MUC = "http://jabber.org/protocol/muc"
PUBSUB = "http://jabber.org/protocol/pubsub"


class StanzaError(AssertionError):
    """The server returned an error stanza."""

    def __init__(self, stanza):
        super().__init__(str(stanza))
        self.condition = stanza.xml.find("{*}error/{urn:ietf:params:xml:ns:xmpp-stanzas}*").tag.partition("}")[2]


@dataclass
class Archived:
    """One result of a MAM query."""
    id: str
    time: datetime
    message: ET.Element

    @property
    def body(self):
        return self.message.findtext("{*}body")


@dataclass
class Page:
    messages: list[Archived]
    is_complete: bool

    @property
    def ids(self):
        return [message.id for message in self.messages]

    @property
    def bodies(self):
        return [message.body for message in self.messages]


class Session:
    """Has the attributes of `harness.client.Client`. Its coroutines, such as `say`, `hears`, `ask` and `sees`, block."""

    def __init__(self, client, run):
        self._client, self._run = client, run

    def __getattr__(self, name):
        attribute = getattr(self._client, name)
        if inspect.iscoroutinefunction(attribute):
            return lambda *arguments, **options: self._run(attribute(*arguments, **options))
        return attribute

    def sync(self):
        """Returns once the server has processed all earlier stanzas of this session."""
        self.ask("get", "<ping xmlns='urn:xmpp:ping'/>", self.account.domain)

    def get(self, payload, to=None):
        """Sends an IQ, and returns the child of its result, or None. Raises `StanzaError`."""
        return self._request("get", payload, to)

    def set(self, payload, to=None):
        return self._request("set", payload, to)

    def mam(self, to=None, fields=None, **paging):
        """Queries an archive. `paging` has the children of RSM's <set/>: `max`, `after` and `before`."""
        query_id, since = unique("query"), len(self.stanzas)
        rsm = "".join(f"<{name}>{escape(str(value))}</{name}>" for name, value in paging.items())
        rsm = rsm and f"<set xmlns='http://jabber.org/protocol/rsm'>{rsm}</set>"
        fin = self.set(f"<query xmlns='{MAM}' queryid='{query_id}'>{form(MAM, fields or {})}{rsm}</query>", to)
        results = [result for stanza in self.stanzas[since:] for result in stanza.xml.findall(f"*[@queryid='{query_id}'][@id]")]
        return Page([_archived(result) for result in results], fin.get("complete") == "true")

    def items(self, service, node):
        """Returns the <item/> elements of a PEP or PubSub node."""
        return self.get(f"<pubsub xmlns='{PUBSUB}'><items node={quoteattr(node)}/></pubsub>", service).findall("*/{*}item")

    def join(self, room, nick, password=None):
        """Enters a room, and returns its stanzas up to and including the subject. Raises `StanzaError`."""
        since = len(self.stanzas)
        secret = f"<password>{escape(password)}</password>" if password else ""
        self.send(f"<presence xmlns='jabber:client' to={quoteattr(f'{room}/{nick}')}><x xmlns='{MUC}'>{secret}</x></presence>")

        def is_last(stanza):
            is_subject = stanza.text("subject") is not None and stanza.body is None
            return stanza.sender.startswith(room) and (stanza.type == "error" or is_subject)

        last = self.sees(is_last, f"the subject of {room}", since=since)
        if last.type == "error":
            raise StanzaError(last)
        return [stanza for stanza in self.stanzas[since:] if stanza.sender.startswith(room)]

    def _request(self, type, payload, to):
        reply = self.ask(type, payload, to)
        if reply.type == "error":
            raise StanzaError(reply)
        return reply.xml.find("*")


class Sessions:
    """Runs clients on an event loop in another thread."""

    def __enter__(self):
        self._loop, self._sessions = asyncio.new_event_loop(), []
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._run(self._close())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def log_in(self, account, resource="desk", is_available=True, server=None, mechanism=None, **options):
        """`server` is another node of the account's cluster. The options are those of `Slixmpp`."""
        async def create():
            client = Slixmpp(server or account.server, account, resource, **options)
            client.xmpp.plugin["feature_mechanisms"].use_mech = mechanism
            return client

        session = Session(self._run(create()), self._run)
        self._sessions.append(session)
        session.start()
        if is_available:
            session.appear()
            session.sync()
        return session

    async def _close(self):
        for session in self._sessions:
            session.xmpp.abort()
        tasks = asyncio.all_tasks() - {asyncio.current_task()}
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

    def _run(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self._loop).result()


def form(form_type, fields):
    """Returns a submitted data form with one value for each field."""
    values = "".join(f"<field var='{name}'><value>{escape(str(value))}</value></field>" for name, value in fields.items())
    hidden = f"<field var='FORM_TYPE' type='hidden'><value>{form_type}</value></field>"
    return f"<x xmlns='jabber:x:data' type='submit'>{hidden}{values}</x>"


def form_values(parent):
    """Returns the values of each field of the data form in `parent`."""
    fields = parent.iter("{jabber:x:data}field")
    return {field.get("var"): [value.text or "" for value in field.findall("{*}value")] for field in fields}


def _archived(result):
    stamp = result.find("{*}forwarded/{*}delay").get("stamp")
    return Archived(result.get("id"), datetime.fromisoformat(stamp), result.find("{*}forwarded/{*}message"))
