"""What stands for each image: no image is pulled, a container runs local programs."""
import os
import signal
from dataclasses import dataclass, field
from pathlib import Path

# The one of the tests' own image, which does what the official image's does.
ENTRYPOINT = Path(__file__).parents[1] / "docker/images/postgres/docker-entrypoint.sh"
POSTGRES = next(iter(sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True)), None)
MONGOOSEIMCTL = "/usr/lib/mongooseim/bin/mongooseimctl"


@dataclass
class Image:
    """`files`: programs of this machine, by where the container has them. `user`: name and number of who runs it."""
    entrypoint: list
    user: tuple
    environment: dict
    files: dict = field(default_factory=dict)
    # A command that changes the container's files in the folder `root`.
    change: str = ""
    # The default arguments of the entrypoint.
    arguments: tuple = ()
    # The only programs that `kubectl exec` finds. Empty: all of this machine's.
    programs: tuple = ()
    # What a container is told to end by.
    stop: signal.Signals = signal.SIGTERM


def image(name):
    """The one that a pod asks for, as `meerkat:0.6.0`. The tag `released` is the previous release."""
    repository, _, tag = name.rpartition(":")
    match repository.rpartition("/")[2]:
        case "meerkat":
            folder = Path(os.environ["MEERKAT_TESTS_RELEASED"]) if tag == "released" else Path(os.environ["MEERKAT_BIN"]).parent
            files = {f"/usr/local/bin/{program}": folder / program for program in ("meerkat", "meerkatctl")}
            files[MONGOOSEIMCTL] = folder / "meerkatctl"
            environment = {"MEERKAT_CLUSTER_BY_HOSTNAME": "true", "MEERKAT_DATA": "/var/lib/meerkat"}
            return Image(["tini", "--"], ("meerkat", 1000), environment, files, arguments=("meerkat",),
                         programs=("meerkat", "meerkatctl", MONGOOSEIMCTL))
        case "postgres":
            program = "/usr/local/bin/docker-entrypoint.sh"
            environment = {"PATH": f"{POSTGRES}:/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8",
                           "PGDATA": "/var/lib/postgresql/data"}
            sample = POSTGRES.parents[3] / "share/postgresql" / POSTGRES.parent.name / "postgresql.conf.sample"
            listens = f"sed -i \"s/^#listen_addresses = .*/listen_addresses = '*'/\" root{sample}"
            return Image([program], ("postgres", 999), environment, {program: ENTRYPOINT}, listens, stop=signal.SIGINT)
    raise NotImplementedError(f"the rehearsal has nothing that stands for the image {name}")
