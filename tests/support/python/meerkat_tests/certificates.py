"""The TLS files of a server on loopback."""
import trustme


class Certificates:
    """`ca` is the file of a new CA. `pem` has a key and a certificate for the addresses, the domains and their subdomains."""

    def __init__(self, folder, domains, addresses=(), not_after=None):
        self.ca, self.pem = folder / "ca.pem", folder / "server.pem"
        authority = trustme.CA()
        authority.cert_pem.write_to_path(self.ca)
        issued = authority.issue_cert(*domains, *(f"*.{domain}" for domain in domains), *addresses, not_after=not_after)
        issued.private_key_and_cert_chain_pem.write_to_path(self.pem)
