"""Nodes that leave, are taken out, or are all that is left."""
import time

from harness.docker import PATIENCE
from meerkat_tests.blocking import Client
from meerkat_tests.stream import Refused

from . import check
from .cluster import assert_one_cluster, running_db_nodes

ADVICE = "meerkatctl cluster bootstrap --force"


@check
def leave_and_join(lab):
    """A node that has left lists itself alone, and so does the other one. `join_cluster -f` brings it back."""
    lab.postgres()
    one, two = lab.node("meerkat-1"), lab.node("meerkat-2")
    assert_one_cluster(one, two)
    two.ctl("leave_cluster", "-f")
    assert running_db_nodes(two) == ["meerkat@meerkat-2"]
    assert running_db_nodes(one) == ["meerkat@meerkat-1"]
    two.ctl("join_cluster", "-f", "meerkat@meerkat-1")
    assert_one_cluster(one, two)


@check
def remove_from_cluster(lab):
    """A node that is gone for good is taken off the list."""
    lab.postgres()
    nodes = [lab.node(f"meerkat-{number}") for number in (1, 2, 3)]
    assert_one_cluster(*nodes)
    gone = nodes.pop()
    gone.kill()
    nodes[0].ctl("remove_from_cluster", "-f", f"meerkat@{gone.host}")
    assert_one_cluster(*nodes)
    assert gone.host not in nodes[0].ctl("cluster", "list")


@check
def first_of_two_dies(lab):
    """When the primary of two nodes dies, the other one takes logins again, after what its `cluster status` says was done."""
    one, two = _two_nodes(lab)
    one.kill()
    _wait_for_logins(two)


@check
def second_of_two_dies(lab):
    """The same when the other one dies."""
    one, two = _two_nodes(lab)
    two.kill()
    _wait_for_logins(one)


def _two_nodes(lab):
    lab.postgres()
    nodes = lab.node("meerkat-1"), lab.node("meerkat-2")
    assert_one_cluster(*nodes)
    nodes[0].ctl("account", "registerUser", "--domain", "localhost", "--username", "juliet", "--password", "b")
    return nodes


def _wait_for_logins(survivor):
    until = time.monotonic() + PATIENCE
    while True:
        status = survivor.ctl("cluster", "status")
        if ADVICE in status:
            survivor.ctl(*ADVICE.split()[1:])
            survivor.wait_until_ready()
        try:
            Client(survivor.address, "juliet", "b")
            return
        except (Refused, OSError) as refused:
            assert time.monotonic() < until, f"no login ({refused}), and `cluster status` says:\n{status}"
            time.sleep(1)
