"""The load tool's accounts, with credentials that take no time to derive."""

import base64
import hashlib
import hmac
import os


def accounts_csv(count: int) -> bytes:
    """Returns a file for `meerkatctl account importUsers`."""
    keys = " ".join(map(scram, (1, 256, 512)))
    return ("jid,keys\n" + "".join(f"load{account}@localhost,{keys}\n" for account in range(count))).encode()


def scram(variant: int) -> str:
    """Returns credentials (RFC 5803) with one iteration. In a SCRAM login, only the client's work depends on that count."""
    return "SCRAM-SHA-{}$1:{}${}:{}".format(variant, *scram_keys(variant))


def scram_keys(variant: int) -> list[str]:
    """Returns the salt, StoredKey and ServerKey for one iteration, in Base64."""
    name, salt = f"sha{variant}", os.urandom(16)
    salted = hashlib.pbkdf2_hmac(name, os.environ.get("MEERKAT_LOAD_PASSWORD", "load-secret").encode(), salt, 1)
    stored = hashlib.new(name, hmac.digest(salted, b"Client Key", name)).digest()
    server = hmac.digest(salted, b"Server Key", name)
    return [base64.b64encode(part).decode() for part in (salt, stored, server)]
