"""Starts a cluster of three nodes, on SQLite or PostgreSQL."""
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager

from meerkat_tests.server import Server
from meerkat_tests.waiting import eventually
from ports import free_port


def cluster_settings(names):
    """Returns the section `cluster` of each node. The first node has the lowest address, and so creates the cluster."""
    addresses = sorted(f"127.0.0.1:{free_port()}" for _ in names)
    common = {"seeds": addresses, "cookie": "the cookie of the admin tests"}
    return [{"node": name, "listen": at, "advertise": at, **common} for name, at in zip(names, addresses, strict=True)]


@contextmanager
def running_cluster(tmp_path_factory, names=("node0@127.0.0.1", "node1@127.0.0.1", "node2@127.0.0.1"), settings=None):
    """Starts the nodes at the same time, for a fixture of any scope."""
    servers = [Server(tmp_path_factory.mktemp("node"), {**(settings or {}), "cluster": cluster})
               for cluster in cluster_settings(names)]
    with ExitStack() as running:
        for server in servers:
            running.callback(server.stop)
        with ThreadPoolExecutor(len(servers)) as pool:
            list(pool.map(Server.start, servers))
        yield servers


def start_cluster(start_server, settings):
    clusters = cluster_settings([f"meerkat@node-{number}" for number in range(3)])
    nodes = [start_server({**settings(number), "cluster": cluster}) for number, cluster in enumerate(clusters)]
    eventually(lambda: nodes[0].call("cluster/status")["voters"] == 3, "three voters")
    return nodes


def storage(request, store):
    return {"main": "postgres", "postgres": {"url": request.getfixturevalue("postgres_url")}} if store == "postgres" else {}
