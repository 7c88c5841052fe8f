"""The pages for operators, with a cluster, a remote server and a webhook that have problems."""
import base64

import pytest
from meerkat_tests.waiting import eventually
from ports import free_port

pytestmark = pytest.mark.long

SECRET = "whsec_" + base64.b64encode(bytes(range(32))).decode()


def test_cluster_is_summed_up_and_operated(start_server, name_server, browser, log_in):
    addresses = sorted(f"127.0.0.1:{free_port()}" for _ in range(3))
    nodes = [start_server({
        "general": {"name_servers": [name_server.address]},
        "cluster": {"node": f"meerkat@node-{number}", "listen": address, "advertise": address, "seeds": addresses,
                    "cookie": "the cookie of the console's cluster"},
    }) for number, address in enumerate(addresses)]
    juliet = nodes[0].account("juliet")
    for number, node in enumerate(nodes[:2]):
        log_in(juliet, resource=str(number), server=node)
    sessions = {entry["node"]: entry["counters"]["sessions"] for entry in nodes[2].call("server/counters")}
    assert sessions == {"meerkat@node-0": 1, "meerkat@node-1": 1, "meerkat@node-2": 0}
    browser.sign_in(nodes[0])
    browser.sees("Sessions\n2\non all nodes")
    logins = nodes[2].call("server/logs", filter="session connected")["lines"]
    assert [line["node"] for line in logins] == ["meerkat@node-1", "meerkat@node-0"]
    log = browser.visit("logs?node=meerkat@node-1&search=connected")
    assert f"{juliet.jid}/1" in log and f"{juliet.jid}/0" not in log

    eventually(lambda: nodes[0].call("cluster/status")["voters"] == 3, "three voters")
    browser.visit("cluster")
    follower = next(entry["node"] for entry in nodes[0].call("cluster/list")[:2] if entry["role"] != "leader")
    browser.click(f"Make leader: {follower}")
    browser.submit("Make leader")
    browser.sees(f"leader {follower}")
    nodes[2].process.kill()
    browser.click("Remove: meerkat@node-2")
    assert nodes[0].call("server/logs")["missingNodes"] == ["meerkat@node-2"]
    browser.submit("Remove node", {"Type meerkat@node-2 to confirm": "meerkat@node-2"})
    assert [entry["node"] for entry in nodes[0].call("cluster/list")] == ["meerkat@node-0", "meerkat@node-1"]
    browser.click("Drain: meerkat@node-0")
    browser.submit("Drain node")
    browser.sees("Drained", within="table")


def test_failing_route_and_webhook_show_their_errors(start_server, name_server, browser, log_in):
    closed = f"127.0.0.1:{free_port()}"
    server = start_server({
        "general": {"name_servers": [name_server.address]},
        "listen": {"s2s": [{"ip": "127.0.0.1", "port": free_port()}]},
        "s2s": {"remote": [{"domain": "mantua.example", "addresses": [closed]}]},
        "webhook": [{"name": "crm", "url": f"http://{closed}/hook", "secret": SECRET, "events": ["account"]}],
    })
    juliet = log_in(server.account("juliet"))
    juliet.say("romeo@mantua.example", "Wherefore")
    # The route to a domain that does not exist ends at once.
    juliet.say("romeo@missing.example", "Wherefore")
    eventually(lambda: [entry for entry in server.call("s2s/list") if entry["state"] == "closed"], "the end of the route")
    browser.sign_in(server)
    browser.visit("federation")
    browser.sees("connection refused", within="table")
    browser.sees("Failing\n2")
    browser.click("mantua.example", role="link")
    browser.sees("Failed attempts")
    browser.click("Reconnect")
    browser.submit("Reconnect")
    browser.visit("webhooks")
    browser.sees("Deliveries fail")
    assert "1 row" in browser.text()
    browser.visit("jobs")
    browser.sees("webhook crm", within="table")
    assert browser.problems() == []
