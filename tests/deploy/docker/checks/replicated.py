"""Clusters on SQLite: containers with no database server beside them."""
import json
import re
import tempfile
import time
from pathlib import Path

from harness.conversation import Conversation, clock
from harness.docker import PATIENCE, docker
from harness.lab import COOKIE
from meerkat_tests.blocking import Client
from meerkat_tests.waiting import retry

from . import check
from .cluster import assert_one_cluster, running_db_nodes

PASSWORD = "b"
# Long enough not to occur in a file by chance.
PRIVATE_USER = "rosaline-of-verona"
CLUSTER_LINE = re.compile(r"(?i)cluster|joining|leader|elect|quorum|voter|enrolled|replica|\bnode\b")


@check
def three_nodes_without_a_database(lab):
    """Three containers with no configuration form one cluster on SQLite. An account created on one logs in on the others."""
    one, two, three = (lab.server(f"meerkat-{number}") for number in (1, 2, 3))
    assert_one_cluster(one, two, three)
    register(one, "romeo", "juliet")
    assert_chat(two, three)


@check
def named_nodes_without_a_database(lab):
    """The manual's example, with JOIN_CLUSTER=false on one node and CLUSTER_WITH on another, forms a cluster on SQLite. It
    survives a restart of the first node, and admits no further node once it has accounts."""
    one, two = lab.server("one", JOIN_CLUSTER="false"), lab.server("two", CLUSTER_WITH="meerkat@one")
    assert_one_cluster(one, two)
    two.wait_for_log("^Clustered meerkat@two with meerkat@one$")
    register(two, "romeo", "juliet")
    assert_chat(one, two)
    one.stop()
    one.start()
    wait_for_cluster(one, two)
    assert_chat(two, one)
    stranger = lab.server("three", CLUSTER_WITH="meerkat@one")
    assert stranger.wait_until_ended() == 2
    stranger.wait_for_log("cannot join meerkat@one: .*set CLUSTER_COOKIE")


@check
def join_commands_without_a_database(lab):
    """`join_cluster` and `cluster join` add running servers to a cluster on SQLite. A server with accounts needs `--discard`,
    and one with JOIN_CLUSTER=false refuses to join."""
    one = lab.server("one", JOIN_CLUSTER="false", **COOKIE)
    two, three = lab.server("two", **COOKIE), lab.server("three", **COOKIE)
    for server in (one, two, three):
        server.wait_until_ready()
    assert "JOIN_CLUSTER=false" in one.ctl("join_cluster", "-f", "meerkat@two", code=1)
    register(one, "romeo", "juliet")

    two.ctl("join_cluster", "-f", "meerkat@one")
    two.wait_for_log("^Clustered meerkat@two with meerkat@one$")
    wait_for_cluster(one, two)

    register(three, "tybalt")
    assert "--discard" in three.ctl("cluster", "join", "meerkat@one", code=1)
    log_in(three, "tybalt").close()
    three.ctl("cluster", "join", "meerkat@one", "--discard")
    three.wait_for_log("^Clustered meerkat@three with meerkat@(one|two)$")
    wait_for_cluster(one, two, three)
    three.wait_for_log(r"kept this node's previous database.*meerkat\.db\.discarded-")
    three.ctl("account", "checkUser", "--user", "tybalt@localhost", code=1)
    assert_chat(two, three)


@check
def default_cookie_warnings(lab):
    """With the default cookie, each node on SQLite warns in its log and in `doctor`."""
    for node in start_three_nodes(lab):
        node.wait_for_log("WARN.*cookie is a well-known default")
        assert "copy the whole database" in cookie_warning(node)


@check
def default_cookie_refuses_the_gateway(lab):
    """With the default cookie, a peer that connects to a published cluster port is refused, and gets no data. The same volume
    joins over the subnet."""
    two = lab.server("meerkat-2")
    gateway = two.gateway
    # Docker forwards connections to a published port from the gateway's address. Only the lab's bridge gets the port.
    one = lab.server("meerkat-1", f"--publish={gateway}:4369:4369")
    assert_one_cluster(one, two)
    register(one, PRIVATE_USER)

    refused = lab.server("meerkat-3", f"--add-host=meerkat-1:{gateway}")
    assert refused.wait_until_ended() == 2
    refused.wait_for_log("^Failed clustering meerkat@meerkat-3 with meerkat@meerkat-1$")
    refused.wait_for_log("cannot join meerkat@meerkat-1: .*default cookie")
    one.wait_for_log(rf"incoming cluster connection refused.*\b{re.escape(gateway)}\b")
    assert "meerkat-3" not in one.ctl("cluster", "list")
    assert not files_containing(refused, PRIVATE_USER), "the refused peer has received an account"

    admitted = lab.server("meerkat-3", "--volumes-from", refused.id)
    wait_for_cluster(one, two, admitted)
    admitted.stop()
    assert files_containing(admitted, PRIVATE_USER), "the search does not find the account in a member's volume"


@check
def existing_data_needs_a_cookie(lab):
    """With the default cookie, a server whose data was created outside a cluster admits no node. With a cookie of its own, it
    becomes the first node and keeps its accounts."""
    standalone = lab.server("meerkat-1", MEERKAT_CLUSTER_BY_HOSTNAME="false").wait_until_ready()
    register(standalone, "romeo", "juliet", PRIVATE_USER)
    standalone.stop()

    closed = lab.server("meerkat-1", "--volumes-from", standalone.id).wait_until_ready()
    waiting = lab.server("meerkat-2")
    closed.wait_for_log("WARN.*this server admits no other node.*set CLUSTER_COOKIE")
    assert "admits no node" in cookie_warning(closed)
    waiting.wait_for_log("no member has responded yet.*CLUSTER_COOKIE")
    assert running_db_nodes(closed) == ["meerkat@meerkat-1"]
    assert_chat(closed, closed)
    closed.stop()

    one = lab.server("meerkat-1", "--volumes-from", standalone.id, **COOKIE).wait_until_ready()
    assert waiting.wait_until_ended() == 2
    waiting.wait_for_log("the cookies differ")
    assert not files_containing(waiting, PRIVATE_USER), "a peer with the default cookie has received an account"

    two = lab.server("meerkat-2", "--volumes-from", waiting.id, **COOKIE)
    assert_one_cluster(one, two)
    assert not cookie_warning(one)
    assert_chat(two, one)


@check(seconds=400)
def conversation_across_leader_kill(lab):
    """Two slixmpp clients on the followers of three bare containers talk while the leader is killed. Every acknowledged message
    arrives exactly once. The killed node is started again, and catches up."""
    nodes = start_three_nodes(lab)
    register(nodes[0], "romeo", "juliet")
    leader, followers = split_by_role(nodes)
    show_node_lists("before the kill", nodes)

    with Conversation({"romeo": followers[0], "juliet": followers[1]}, PASSWORD) as conversation:
        conversation.note(f"docker kill {leader.host} (the leader)")
        leader.kill()
        conversation.note(f"{leader.host} has exited")
        wait_for_failover(followers)
        conversation.note(f"{cluster_status(followers[0])['leader']} is the leader, and {leader.host} is declared down")
    show("the conversation", conversation.transcript())
    summary = conversation.verify()
    show_node_lists("after the kill", followers)

    write_missed_data(followers[0])
    leader.start()
    wait_for_cluster(*nodes)
    assert_caught_up(leader, followers[0])
    show_node_lists("after the restart", nodes)
    for node in nodes:
        show(f"docker logs {node.host} (cluster lines)", filter(CLUSTER_LINE.search, node.log().splitlines()))
    return summary


@check(seconds=400)
def partition_heals_without_a_database(lab):
    """The leader of three bare containers is disconnected from the network, and the others continue. Once it is connected again,
    it catches up with no command and no restart."""
    nodes = start_three_nodes(lab)
    register(nodes[0], "romeo", "juliet")
    isolated, majority = split_by_role(nodes)

    lab.disconnect(isolated)
    wait_for_failover(majority)
    retry(lambda: not cluster_status(isolated)["quorum"], f"{isolated.host} to lose its quorum", PATIENCE)
    assert_chat(*majority)
    write_missed_data(majority[0])

    lab.connect(isolated)
    connected = time.monotonic()
    wait_for_cluster(*nodes)
    seconds = time.monotonic() - connected
    assert_caught_up(isolated, majority[0])
    assert "already clustered" not in isolated.log(), f"{isolated.host} has restarted"
    return f"all nodes were ready {seconds:.1f} s after the partition ended"


def start_three_nodes(lab):
    nodes = [lab.server(f"meerkat-{number}") for number in (1, 2, 3)]
    wait_for_cluster(*nodes)
    return nodes


def wait_for_cluster(*nodes):
    """A node can be ready before the others count it as up, and before it is promoted to a voter."""
    def is_complete(status):
        return status["quorum"] and status["nodesUp"] == len(nodes) and (len(nodes) < 3 or status["voters"] == 3)

    for node in nodes:
        node.wait_until_ready()
    retry(lambda: all(is_complete(cluster_status(node)) for node in nodes), "all nodes to be up", PATIENCE)
    assert_one_cluster(*nodes)


def wait_for_failover(survivors):
    """Waits until one of the survivors is the leader, and they list only each other."""
    names = {f"meerkat@{node.host}" for node in survivors}

    def has_failed_over(node):
        return cluster_status(node)["leader"] in names and set(running_db_nodes(node)) == names

    retry(lambda: all(map(has_failed_over, survivors)), "a new leader", PATIENCE)


def split_by_role(nodes):
    """Returns the leader, and a list of the other nodes."""
    name = retry(lambda: cluster_status(nodes[0])["leader"], "a leader", PATIENCE)
    leader = next(node for node in nodes if name == f"meerkat@{node.host}")
    return leader, [node for node in nodes if node is not leader]


def write_missed_data(node):
    """Creates the account and the archived message that `assert_caught_up` expects."""
    register(node, "mercutio")
    with log_in(node, "mercutio") as mercutio:
        mercutio.send("<message to='romeo@localhost' type='chat'><body>A plague on both your houses</body></message>")
        # The server answers a later IQ only after it has saved the message (delivery: sender-order).
        mercutio.ask("get", "<ping xmlns='urn:xmpp:ping'/>", "localhost")


def assert_caught_up(returned, other):
    with log_in(returned, "mercutio") as mercutio:
        _, results = mercutio.ask("set", "<query xmlns='urn:xmpp:mam:2'/>")
    archive = [result.findtext(".//{*}body") for result in results]
    assert archive.count("A plague on both your houses") == 1, f"the archive on {returned.host} is {archive}"
    assert_chat(returned, other)


def assert_chat(romeos_node, juliets_node):
    # The text is unique, because these clients acknowledge nothing and may get earlier messages again.
    body = f"But soft {time.monotonic_ns()}"
    with log_in(romeos_node, "romeo") as romeo, log_in(juliets_node, "juliet") as juliet:
        romeo.send(f"<message to='juliet@localhost' type='chat'><body>{body}</body></message>")
        juliet.wait_for(body)


def register(node, *users):
    for user in users:
        node.ctl("account", "registerUser", "--domain", "localhost", "--username", user, "--password", PASSWORD)


def log_in(node, user):
    return Client(node.address, user, PASSWORD)


def cluster_status(node):
    return json_result(node, "cluster", "status")["cluster"]["status"]


def cookie_warning(node):
    """Returns the text of `doctor`'s warning about the default cookie, or an empty string."""
    findings = json_result(node, "doctor")["server"]["doctor"]["findings"]
    return "".join(finding["seen"] for finding in findings
                   if finding["level"] == "warning" and "cookie is a well-known default" in finding["seen"])


def json_result(node, *command):
    return json.loads(node.ctl(*command, "--json").splitlines()[0])["data"]


def files_containing(stopped, text):
    """Searches the data directory of a stopped container."""
    with tempfile.TemporaryDirectory(prefix="meerkat-data-") as folder:
        docker("cp", f"{stopped.id}:/var/lib/meerkat", folder)
        return [path.name for path in Path(folder).rglob("*") if path.is_file() and text.encode() in path.read_bytes()]


def show_node_lists(when, nodes):
    lists = [f"{node.host}: {node.ctl('mnesia', 'running_db_nodes').strip()}" for node in nodes]
    show(f"meerkatctl mnesia running_db_nodes, {when} ({clock(time.time())})", lists)


def show(title, lines):
    print(f"  {title}", *(f"    {line}" for line in lines), sep="\n", flush=True)
