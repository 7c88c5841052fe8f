"""Certificates from the `openssl` program, for the suites that run without trustme."""
import subprocess


def self_sign(names, certificate, key):
    """Writes a new key and a certificate, which can also serve as a CA."""
    # Python refuses a CA without a key usage.
    _request(names, certificate, key, "-addext", "keyUsage=digitalSignature,keyCertSign")


def issue(names, certificate, key, ca, ca_key):
    _request(names, certificate, key, "-CA", ca, "-CAkey", ca_key, "-addext", "basicConstraints=CA:FALSE")


def _request(names, certificate, key, *options):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-subj", f"/CN={names[0]}", "-addext", "subjectAltName=" + ",".join(f"DNS:{name}" for name in names),
                    "-out", certificate, "-keyout", key, *options], check=True, capture_output=True)
