"""Who joins whom, where the host's name does not say it."""
from harness.lab import DATABASE

from . import check
from .cluster import assert_one_cluster, running_db_nodes


@check
def host_without_a_number(lab):
    """A host without `-n` at the end of its name is a single node, and clusters with nobody."""
    server = lab.server("meerkat").wait_until_ready()
    assert running_db_nodes(server) == ["meerkat@meerkat"]
    assert "Clustered" not in server.log()


@check
def cluster_with(lab):
    """CLUSTER_WITH names the node to join, whatever the hosts are called; the one that it names itself is the primary."""
    lab.postgres()
    north = lab.node("north", CLUSTER_WITH="meerkat@north")
    south = lab.node("south", CLUSTER_WITH="meerkat@north")
    assert_one_cluster(north, south)
    south.wait_for_log("^Clustered meerkat@south with meerkat@north$")


@check
def node_name_and_host(lab):
    """NODE_NAME and NODE_HOST are the two halves of a node's name."""
    server = lab.server("meerkat-1", "--network-alias=chat.example", NODE_NAME="xmpp", NODE_HOST="chat.example",
                        CLUSTER_WITH="xmpp@chat.example").wait_until_ready()
    assert running_db_nodes(server) == ["xmpp@chat.example"]


@check
def hosts_file(lab):
    """Nodes are found by the names that /member/hosts has for them, which no nameserver knows."""
    lab.postgres()
    one = lab.node("one", NODE_HOST="one.internal", CLUSTER_WITH="meerkat@one.internal")
    hosts = lab.file("hosts", f"# The first node\n{one.address}\tone.internal\n")
    two = lab.node("two", "--volume", f"{hosts}:/member/hosts:ro", CLUSTER_WITH="meerkat@one.internal").wait_until_ready()
    assert running_db_nodes(two) == ["meerkat@one.internal", "meerkat@two"]
    assert running_db_nodes(one) == ["meerkat@two", "meerkat@one.internal"]


@check
def join_cluster_false(lab):
    """With JOIN_CLUSTER=false a node joins nobody, although its host has a number and there is a primary."""
    lab.postgres()
    one = lab.node("meerkat-1").wait_until_ready()
    alone = lab.server("meerkat-2", JOIN_CLUSTER="false").wait_until_ready()
    assert running_db_nodes(alone) == ["meerkat@meerkat-2"]
    assert running_db_nodes(one) == ["meerkat@meerkat-1"]


@check
def first_alone_then_named(lab):
    """As manuals of MongooseIM's image have it: a first node with JOIN_CLUSTER=false, a second with CLUSTER_WITH naming it. Both
    list both."""
    lab.postgres()
    first = lab.server("first", JOIN_CLUSTER="false", **DATABASE).wait_until_ready()
    second = lab.server("second", CLUSTER_WITH="meerkat@first", **DATABASE)
    assert_one_cluster(first, second)
    first.stop()
    first.start()
    assert_one_cluster(first, second)
