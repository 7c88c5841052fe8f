"""The interface between a real Prosody or ejabberd and the common proof."""

from meerkat_tests.daemon import Daemon
from meerkat_tests.server import DOMAIN


class OldServer(Daemon):
    """Serves DOMAIN on loopback, with STARTTLS on `starttls` and uploads over plain HTTP on `http_port`.

    It must archive all messages by default, also in rooms, and let every account create rooms and PubSub nodes.
    """

    # The first argument of `meerkatctl import`.
    kind = None
    address = "127.0.0.1"
    muc, pubsub, upload = f"rooms.{DOMAIN}", f"news.{DOMAIN}", f"upload.{DOMAIN}"
    # The path with which the URLs of uploads begin.
    upload_path = None
    # The number of days by which the clock of the server is set back.
    days_behind = 0
    scram_mechanism = "SCRAM-SHA-1"

    def register(self, user, password):
        """Creates an account while the server runs."""
        raise NotImplementedError

    def sources(self):
        """Returns the remaining arguments of `meerkatctl import`."""
        raise NotImplementedError
