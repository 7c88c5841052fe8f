"""The logins of the test's accounts."""
import contextlib

from meerkat_tests.blocking import TRUSTING
from meerkat_tests.stream import Stream

PASSWORD = "secret"


@contextlib.asynccontextmanager
async def logged_in(address, username, domain="localhost", port=5222):
    """Yields an authenticated stream without a session."""
    stream = await Stream.open(address, port, domain)
    try:
        await stream.start_tls(TRUSTING)
        await stream.authenticate(username, PASSWORD)
        yield stream
    finally:
        stream.abort()
