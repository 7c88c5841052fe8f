"""Single logins with several clients, and the server's reports about them."""

import asyncio
import base64
import hmac
import json
import os
import subprocess
from contextlib import contextmanager
from pathlib import Path

from meerkat_tests.programs import TEST_BUILD
from meerkat_tests.server import DOMAIN
from meerkat_tests.stream import Refused, Stream, name
from meerkat_tests.waiting import TIMEOUT, eventually

TESTS = Path(__file__).parents[3]
SASL = "xmlns='urn:ietf:params:xml:ns:xmpp-sasl'"
FAST = "xmlns='urn:xmpp:fast:0'"
TOKEN_MECHANISM = "HT-SHA-256-NONE"


def installed(program):
    return Path(subprocess.check_output([TESTS / "install", program], text=True).strip())


def on_stream(server, act, domain=DOMAIN, port=None, certificate=None):
    """Returns the result of `await act(stream)` on a new encrypted stream."""

    async def run():
        stream = await Stream.open(server.address, port or server.starttls, domain)
        try:
            await stream.start_tls(server.certificates.ca, certificate)
            return await act(stream)
        finally:
            stream.abort()

    return asyncio.run(run())


def logs_in(account, server=None):
    try:
        on_stream(server or account.server, lambda stream: stream.authenticate(account.user, account.password), account.domain)
    except Refused as refusal:
        assert "temporary" not in str(refusal)
        return False
    return True


def authenticate(account, mechanism, response, request):
    encoded = base64.b64encode(response).decode()
    xml = (
        f"<authenticate xmlns='urn:xmpp:sasl:2' mechanism='{mechanism}'><initial-response>{encoded}</initial-response>"
        f"<user-agent id='phone'/>{request}</authenticate>"
    )
    return on_stream(account.server, lambda stream: stream.exchange(xml), account.domain)


def device_token(account):
    request = f"<request-token {FAST} mechanism='{TOKEN_MECHANISM}'/>"
    success = authenticate(account, "PLAIN", f"\0{account.user}\0{account.password}".encode(), request)
    return success.find("{*}token").get("token")


def token_logs_in(account, token):
    response = f"{account.user}\0".encode() + hmac.digest(token.encode(), b"Initiator", "sha256")
    return name(authenticate(account, TOKEN_MECHANISM, response, f"<fast {FAST}/>")) == "success"


def condition(account, mechanism="PLAIN"):
    """Returns "success", or the SASL condition with which the account's password is refused."""

    async def log_in(stream):
        plain, token = f"\0{account.user}\0{account.password}", f"n,,\1auth=Bearer {account.password}\1\1"
        message = base64.b64encode((plain if mechanism == "PLAIN" else token).encode()).decode()
        answer = await stream.exchange(f"<auth {SASL} mechanism='{mechanism}'>{message}</auth>")
        if name(answer) == "challenge":
            answer = await stream.exchange(f"<response {SASL}>AQ==</response>")
        return name(answer[0] if name(answer) == "failure" else answer)

    return on_stream(account.server, log_in, account.domain)


def signed_jwt(secret, claims):
    def encode(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    signed = b".".join(encode(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return (signed + b"." + encode(hmac.digest(secret.encode(), signed, "sha256"))).decode()


def bearer(server, token):
    """Returns "success", or the challenge of a failure."""
    message = base64.b64encode(f"n,,\1auth={token and f'Bearer {token}'}\1\1".encode()).decode()
    answer = on_stream(server, lambda stream: stream.exchange(f"<auth {SASL} mechanism='OAUTHBEARER'>{message}</auth>"))
    return json.loads(base64.b64decode(answer.text)) if name(answer) == "challenge" else name(answer)


def gajim(account, to, body, port=None, certificate=""):
    """Starts nbxmpp, which sends a message and prints the body of the first that it receives."""
    server = account.server
    arguments = [
        f"{server.address}:{port or server.starttls}",
        account.user,
        account.domain,
        account.password,
        server.certificates.pem,
    ]
    return subprocess.Popen(
        ["/usr/bin/python3", "-B", TESTS / "interop/clients/nbxmpp_chat.py", to, body, certificate, *arguments],
        stdout=subprocess.PIPE,
        text=True,
    )


@contextmanager
def tokio_xmpp(account):
    """Runs a client that binds its login to the TLS channel."""
    server = account.server
    program = os.environ.get("TOKIO_XMPP_BIN") or TEST_BUILD / "tokio-xmpp-client"
    command = [program, account.jid, account.password, f"{server.address}:{server.starttls}", "starttls"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, env={"SSL_CERT_FILE": server.certificates.ca}) as client:
        try:
            yield
        finally:
            client.kill()


def output_of(process):
    return process.communicate(timeout=TIMEOUT)[0].strip()


@contextmanager
def logged(server, text):
    start = len(server.log_text())
    yield
    eventually(lambda: text in server.log_text()[start:], lambda: f"{text!r} in {server.log_text()[start:]}")


def finding(server, check):
    """Returns the first line of `doctor` about this check."""
    return next(line for line in server.run_ctl("doctor").stdout.splitlines() if f" {check}" in line[: 12 + len(check)])
