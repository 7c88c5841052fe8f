"""Starts a cluster of three nodes, on SQLite or PostgreSQL."""
from meerkat_tests.waiting import eventually
from ports import free_port


def start_cluster(start_server, settings):
    addresses = sorted(f"127.0.0.1:{free_port()}" for _ in range(3))
    nodes = []
    for number, address in enumerate(addresses):
        cluster = {"node": f"meerkat@node-{number}", "listen": address, "advertise": address, "seeds": addresses,
                   "cookie": "the cookie of the admin tests"}
        nodes.append(start_server({**settings(number), "cluster": cluster}))
    eventually(lambda: nodes[0].call("cluster/status")["voters"] == 3, "three voters")
    return nodes


def storage(request, store):
    return {"main": "postgres", "postgres": {"url": request.getfixturevalue("postgres_url")}} if store == "postgres" else {}
