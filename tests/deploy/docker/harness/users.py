"""What users do with a server that a guide has set up."""
import re
import secrets
import socket
import ssl
import subprocess
import urllib.request
from dataclasses import dataclass

from meerkat_tests.blocking import TRUSTING, Client

PASSWORD = "a secret of the test"


@dataclass
class Upload:
    url: str
    content: bytes

    def assert_served(self, port=None, ca=None):
        """Downloads the file from its URL, or from another port of the same host."""
        url = re.sub(r":\d+/", f":{port}/", self.url, count=1) if port else self.url
        with urllib.request.urlopen(url, context=_tls(ca), timeout=30) as response:
            assert response.read() == self.content, f"{url} serves another file"


def upload(user, port=5222, domain="localhost", ca=None):
    """Uploads a random file (XEP-0363). With `ca`, the certificate of the HTTPS port is verified."""
    content = secrets.token_bytes(200_000)
    with Client(domain, user, PASSWORD, domain, port) as client:
        result, _ = client.ask("get", f"<request xmlns='urn:xmpp:http:upload:0' filename='a.bin' size='{len(content)}' "
                                      "content-type='application/octet-stream'/>", f"upload.{domain}")
    put, get = result.find("*/{*}put"), result.find("*/{*}get")
    headers = {"Content-Type": "application/octet-stream"} | {header.get("name"): header.text for header in put}
    request = urllib.request.Request(put.get("url"), content, headers, method="PUT")
    urllib.request.urlopen(request, context=_tls(ca), timeout=30).close()
    return Upload(get.get("url"), content)


def chat(sender, recipient, text, ports=(5222, 5222), domain="localhost", ca=None):
    """Sends a message with go-sendxmpp, a third-party client, and receives it. With `ca`, the sender verifies the certificate."""
    with Client(domain, recipient, PASSWORD, domain, ports[1]) as client:
        command = ["go-sendxmpp", "--username", f"{sender}@{domain}", "--password", PASSWORD, "--jserver", f"{domain}:{ports[0]}",
                   *([] if ca else ["--no-tls-verify"]), f"{recipient}@{domain}"]
        trust = ["env", f"SSL_CERT_FILE={ca}"] if ca else []
        subprocess.run([*trust, *command], input=text, text=True, check=True, timeout=60)
        client.wait_for(text)


def certificate(host, port, ca, name=None):
    """Returns the certificate of a direct TLS port, verified for `name` or else for the host."""
    with socket.create_connection((host, port), 15) as plain, _tls(ca).wrap_socket(plain, server_hostname=name or host) as secure:
        return secure.getpeercert(binary_form=True)


def _tls(ca):
    return ssl.create_default_context(cafile=ca) if ca else TRUSTING
