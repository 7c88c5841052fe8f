"""Several containers that become one cluster by their host names, as they are started and whatever is late."""
import re

from harness.lab import DATABASE
from health_check import check_control_d
from meerkat_tests.blocking import Client

from . import check


def running_db_nodes(node):
    """What `meerkatctl mnesia running_db_nodes` prints, which is what scripts read: the nodes, the own one last."""
    printed = node.ctl("mnesia", "running_db_nodes")
    assert re.fullmatch(r"\[('[^' ]+'|[a-z][\w@]*)(,\n? ?('[^' ]+'|[a-z][\w@]*))*\]\n", printed), repr(printed)
    assert all(len(line) <= 80 for line in printed.splitlines()), printed
    return re.findall(r"[^\[\]',\s]+", printed)


def assert_one_cluster(*nodes):
    """Each lists all of them, itself last, takes clients, and answers health checks."""
    names = {f"meerkat@{node.host}" for node in nodes}
    for node in nodes:
        node.wait_until_ready()
    for node in nodes:
        listed = running_db_nodes(node)
        assert set(listed) == names and len(listed) == len(names), f"{node.host} lists {listed}"
        assert listed[-1] == f"meerkat@{node.host}", f"{node.host} is not the last of {listed}"
        check_control_d(node.address)


@check
def two_nodes(lab):
    """A primary and a second node, with the exact lines of their logs and the exact list."""
    lab.postgres()
    one, two = lab.node("meerkat-1"), lab.node("meerkat-2")
    assert_one_cluster(one, two)
    one.wait_for_log("^Meerkat cluster primary node meerkat@meerkat-1$")
    one.wait_for_log("^Clustered meerkat@meerkat-1 with meerkat@meerkat-1$")
    two.wait_for_log("^Meerkat node meerkat@meerkat-2 joining meerkat@meerkat-1$")
    two.wait_for_log("^Clustered meerkat@meerkat-2 with meerkat@meerkat-1$")
    assert one.ctl("mnesia", "running_db_nodes") == "['meerkat@meerkat-2','meerkat@meerkat-1']\n"
    assert two.ctl("mnesia", "running_db_nodes") == "['meerkat@meerkat-1','meerkat@meerkat-2']\n"


@check
def three_nodes_in_any_order(lab):
    """Nodes wait for the database, and then for the primary, which comes last. Clients of two nodes talk to each other."""
    three, two = lab.node("meerkat-3"), lab.node("meerkat-2")
    three.wait_for_log("waiting for the database to become available")
    lab.postgres()
    three.wait_for_log("^Meerkat node meerkat@meerkat-3 joining meerkat@meerkat-1$")
    one = lab.node("meerkat-1")
    assert_one_cluster(one, two, three)
    for user in ("romeo", "juliet"):
        one.ctl("account", "registerUser", "--domain", "localhost", "--username", user, "--password", "b")
    romeo, juliet = Client(two.address, "romeo", "b"), Client(three.address, "juliet", "b")
    romeo.send("<message to='juliet@localhost' type='chat'><body>But soft</body></message>")
    juliet.wait_for("But soft")


@check
def ordinals_of_ten_and_more(lab):
    """The number is all that follows the last `-`, and the rest is the name that the nodes have in common."""
    lab.postgres()
    assert_one_cluster(lab.node("chat-server-1"), lab.node("chat-server-10"), lab.node("chat-server-112"))


@check
def full_names(lab):
    """With NODE_TYPE=name and MASTER_ORDINAL=0 the nodes have their full names, as in Kubernetes, and the list has lines of 80
    columns at most."""
    lab.postgres()
    hosts = [f"meerkat-{number}.meerkat.default.svc.cluster.local" for number in range(3)]
    nodes = [lab.node(host, NODE_TYPE="name", MASTER_ORDINAL="0") for host in hosts]
    assert_one_cluster(*nodes)
    listed = running_db_nodes(nodes[0])
    assert nodes[0].ctl("mnesia", "running_db_nodes") == "['" + "',\n '".join(listed) + "']\n"


@check(seconds=400)
def restart_of_each(lab):
    """Whichever node is restarted is in the cluster again, also the primary, and all of them at once."""
    lab.postgres()
    nodes = [lab.node(f"meerkat-{number}") for number in (1, 2, 3)]
    assert_one_cluster(*nodes)
    for node in nodes:
        assert node.stop() == 0, f"{node.host} did not end by itself"
        node.start()
        node.wait_for_log(f"^Meerkat node meerkat@{node.host} already clustered$")
        assert_one_cluster(*nodes)
    for node in nodes:
        node.kill()
    for node in nodes:
        node.start()
    assert_one_cluster(*nodes)


@check
def wrong_cookie(lab):
    """A node with another secret is refused: exit code 2, the documented line, and a word in the log of who refused it. It
    joins with the right one, on the same disk."""
    lab.postgres()
    one = lab.node("meerkat-1").wait_until_ready()
    two = lab.node("meerkat-2", CLUSTER_COOKIE="another")
    assert two.wait_until_ended() == 2
    two.wait_for_log("^Failed clustering meerkat@meerkat-2 with meerkat@meerkat-1$")
    one.wait_for_log("refused.*meerkat-2.*cookie")
    assert_one_cluster(one, lab.node("meerkat-2", "--volumes-from", two.id))


@check
def known_cookie(lab):
    """Without CLUSTER_COOKIE the nodes use one that everybody knows, and warn of it at each start."""
    lab.postgres()
    nodes = [lab.server(f"meerkat-{number}", **DATABASE) for number in (1, 2)]
    assert_one_cluster(*nodes)
    for node in nodes:
        node.wait_for_log("WARN.*cookie is a well-known default")


@check
def second_node_with_the_memory_store(lab):
    """A node with the memory store cannot join: it exits with code 2 and names the key."""
    second = lab.server("meerkat-2", MEERKAT__STORAGE__MAIN="memory")
    assert second.wait_until_ended() == 2
    second.wait_for_log("storage.main is not a shared store")
