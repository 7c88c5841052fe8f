"""The categories `server`, `mnesia` and `cets`, as in MongooseIM's big_tests/tests/graphql_{server,mnesia,cets}_SUITE.erl."""
import json

import pytest
from meerkat_tests.waiting import TIMEOUT, eventually
from support.graphql import Enum, GraphQL

NODE_LISTS = "__typename ... on MnesiaListResponse { key result } ... on MnesiaIntResponse { number: result }"


def test_status(server):
    status = GraphQL(server).query("server.status", "statusCode message version commitHash").value
    assert (status["statusCode"], status["version"]) == ("RUNNING", server.call("server/version")["version"])


def test_the_log_level_is_set(server):
    api = GraphQL(server)
    before = api.query("server.getLoglevel").value
    for level, effective in (("CRITICAL", "ERROR"), ("WARNING", "WARNING"), (before, before)):
        assert api.mutate("server.setLoglevel", level=Enum(level)).value
        assert api.query("server.getLoglevel").value == effective


def test_host_types_list_the_enabled_modules(server):
    host_type = GraphQL(server).query("server.hostTypes", "authMethods modules { name options { key } }").value[0]
    assert host_type["authMethods"] == ["internal"]
    assert {"name": "mod_muc", "options": []} in host_type["modules"]
    assert "mod_register" not in [module["name"] for module in host_type["modules"]]


def test_the_nodes_are_listed(server):
    api, node = GraphQL(server), server.call("server/status")["node"]
    assert [entry["key"] for entry in api.query("mnesia.systemInfo", NODE_LISTS).value] == ["db_nodes", "running_db_nodes"]
    result = api.query("mnesia.systemInfo", NODE_LISTS, keys=["running_db_nodes", "AAAA"])
    assert result.data == [{"__typename": "MnesiaListResponse", "key": "running_db_nodes", "result": [node]}, None]
    assert [(error["path"], error["extensions"]) for error in result.errors] == [
        (["mnesia", "systemInfo", 1], {"code": "bad_key_error", "key": "AAAA"})
    ]
    assert api.query("cets.systemInfo", "joinedNodes unavailableNodes conflictNodes discoveryWorks").value == {
        "joinedNodes": [node], "unavailableNodes": [], "conflictNodes": [], "discoveryWorks": True
    }
    # doc/getting-started/Docker.md
    printed = json.loads(server.ctl("--json", "mnesia", "systemInfo", "--keys", '["running_db_nodes"]'))
    assert printed == {"data": {"mnesia": {"systemInfo": [{"key": "running_db_nodes", "result": [node]}]}}}


def test_a_refused_cluster_change_is_an_error(server):
    api = GraphQL(server)
    assert api.mutate("server.joinCluster", node="not a name").extensions == {"code": "bad_address", "node": "not a name"}
    for operation in ("server.removeNode", "server.removeFromCluster"):
        result = api.mutate(operation, node="meerkat@localhost")
        assert result.data is None
        assert result.errors[0]["message"] == server.post("cluster/remove", {"node": "meerkat@localhost"}).json["message"]


@pytest.mark.long
def test_the_server_answers_before_it_restarts_or_stops(start_server):
    server = start_server()
    server.call("server/setLoglevel", level="error")
    api = GraphQL(server)
    assert api.mutate("server.restart").value

    def has_restarted():
        done = server.run_ctl("server", "getLoglevel")
        return done.stdout.strip() == "info"

    eventually(has_restarted, "the restart")
    assert api.mutate("server.stop").value
    assert server.process.wait(TIMEOUT) == 0
