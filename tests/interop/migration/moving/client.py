"""Logins by JID and password, because a moved account exists on two servers."""

from meerkat_tests.server import Account
from meerkat_tests.xmpp import Sessions


class Clients(Sessions):
    def log_in(self, server, jid, password, **options):
        """`server` needs `address`, `starttls` and `certificates.ca`. The options are those of `Sessions.log_in`."""
        return super().log_in(Account(server, jid, password), **options)
