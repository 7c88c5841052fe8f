"""The logins of the test's accounts."""
import contextlib
import ssl

from meerkat_tests.stream import Stream

PASSWORD = "secret"

# Servers of the rehearsal have signed their certificates themselves.
TRUSTING = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TRUSTING.check_hostname, TRUSTING.verify_mode = False, ssl.CERT_NONE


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
