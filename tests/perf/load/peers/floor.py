"""Runs the load tool's `floor-server` like the other servers of a comparison."""

from servers import Server


class FloorServer(Server):
    """The floor. With `save="always"`, it syncs messages to disk before it relays them."""

    @property
    def listening_ports(self):
        return [self.port]

    def configured(self):
        sync = ["--sync", str(self.folder / "data/journal")] if self.save == "always" else []
        return [str(self.tool), "floor-server", "--port", str(self.port), *sync], {}

    def make_accounts(self, count, from_passwords=False):
        """Does nothing: the floor accepts every account."""
