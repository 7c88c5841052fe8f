"""Blocking XMPP sessions, on the slixmpp client of tests/interop/clients."""
import asyncio
import inspect
import threading

from harness.slix import Slixmpp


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

    def log_in(self, account, resource="desk", is_available=True, server=None, **options):
        """`server` is another node of the account's cluster. The options are those of `Slixmpp`."""
        async def create():
            return Slixmpp(server or account.server, account, resource, **options)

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
