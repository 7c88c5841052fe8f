"""The network of the rehearsal: a namespace for each pod, all on one bridge. The rehearsal itself has a namespace of its own
(`tests/deploy/kubernetes/run`), so nothing of it is seen outside, and all of it goes with the last process."""
import itertools
import subprocess

# The API server, the name server and the load's clients.
HOST = "10.77.0.1"
# These lead nowhere by themselves: `proxy.py` sends their connections to pods. One that it does not know is refused.
SERVICES, MACHINES, BALANCERS = "10.96.0.0/16", "10.78.0.0/24", "10.79.0.0/24"

_numbers = itertools.count(2)


def prepare():
    run("ip link set lo up")
    run("ip link add pods type bridge")
    run(f"ip addr add {HOST}/16 dev pods")
    run("ip link set pods up")
    for addresses in (SERVICES, MACHINES, BALANCERS):
        run(f"ip route add local {addresses} dev lo")
    run("sysctl -qw net.ipv4.ip_forward=1")


class Link:
    """A pod's namespace and address. No address is used twice, as in most clusters not soon."""

    def __init__(self):
        number = next(_numbers)
        self.name, self.address = f"pod{number}", f"10.77.{number // 250}.{number % 250 + 2}"
        run(f"ip netns add {self.name}")
        run(f"ip link add {self.name} type veth peer name eth0 netns {self.name}")
        run(f"ip link set {self.name} master pods up")
        run(f"ip -n {self.name} addr add {self.address}/16 dev eth0")
        run(f"ip -n {self.name} link set eth0 up")
        run(f"ip -n {self.name} link set lo up")
        run(f"ip -n {self.name} route add default via {HOST}")

    @property
    def namespace(self):
        return f"/run/netns/{self.name}"

    def remove(self):
        run(f"ip link del {self.name}")
        run(f"ip netns del {self.name}")


def run(command, **more):
    done = subprocess.run(command.split(), capture_output=True, text=True, **more)
    if done.returncode:
        raise RuntimeError(f"{command}: {done.stderr.strip()}")
