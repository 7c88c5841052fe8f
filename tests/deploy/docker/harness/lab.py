"""Containers of one check on a network of their own, which go with it."""
import secrets
import tempfile
from pathlib import Path

from . import images
from .docker import Container, docker

PASSWORD = "a-secret-of-the-database"
DATABASE = {
    "MEERKAT__STORAGE__MAIN": "postgres",
    "MEERKAT__STORAGE__POSTGRES__URL": f"postgres://meerkat:{PASSWORD}@postgres/meerkat",
}
COOKIE = {"CLUSTER_COOKIE": "a-secret-of-the-cluster"}


class Lab:
    def __init__(self):
        self._name = f"meerkat-{secrets.token_hex(4)}"
        self._folder = tempfile.TemporaryDirectory(prefix=f"{self._name}-")
        self._containers = []
        docker("network", "create", self._name)

    def close(self):
        # By name: one that could not be started has no other trace.
        for container in docker("ps", "--all", "--quiet", "--filter", f"name={self._name}-").split():
            docker("rm", "--force", "--volumes", container)
        docker("network", "rm", self._name)
        self._folder.cleanup()

    def last_lines(self):
        """Of each container's log, for whoever reads why a check failed."""
        for container in self._containers:
            for line in container.log().splitlines()[-10:]:
                yield f"{container.host}: {line[:240]}"

    def file(self, name, text):
        """A file that a container can mount, and read as whatever user it is."""
        path = Path(self._folder.name) / name
        path.write_text(text)
        Path(self._folder.name).chmod(0o755)
        path.chmod(0o644)
        return path

    def server(self, host, *options, **variables):
        """`docker run -d -h HOST`: other containers find it by that name."""
        return self._run(images.MEERKAT, host, options, [], variables)

    def node(self, host, *options, **variables):
        """A server that has a database and a secret in common with others."""
        return self.server(host, *options, **{**DATABASE, **COOKIE, **variables})

    def postgres(self):
        """The official image, with the tables that the repository has for it. What a test loses it need not keep."""
        tables = images.REPOSITORY / "priv/pgsql.sql"
        return self._run(images.postgres(), "postgres",
                         ["--volume", f"{tables}:/docker-entrypoint-initdb.d/pgsql.sql:ro"], ["-c", "fsync=off"],
                         {"POSTGRES_USER": "meerkat", "POSTGRES_PASSWORD": PASSWORD, "POSTGRES_DB": "meerkat"})

    def disconnect(self, container):
        """Partitions a running container from all others."""
        docker("network", "disconnect", self._name, container.id)

    def connect(self, container):
        """Ends the partition. The container may get another address."""
        docker("network", "connect", "--alias", container.host, self._name, container.id)

    def _run(self, image, host, options, command, variables):
        environment = [f"--env={name}={value}" for name, value in variables.items()]
        identity = docker("run", "--detach", "--hostname", host, "--name", f"{self._name}-{len(self._containers)}",
                          "--network", self._name, "--network-alias", host, *environment, *options, image, *command)
        self._containers.append(Container(identity.splitlines()[-1], host))
        return self._containers[-1]
