"""Moving in: the commands of MongooseHelm's README, and those of docs/migrate/import.md."""
import json

from client import PASSWORD
from guide import Guide
from guide_walk import ROOT, Shell
from health_check import check_control_d
from observations import is_cluster, pods
from replication import receive_offline_messages, run

DROP_IN_CHART = str(ROOT / "helm/mongooseim")
BODY = "before the move"
MESSAGE = (f'<message xmlns="jabber:client" type="chat" from="romeo@localhost/orchard" to="juliet@localhost">'
           f"<body>{BODY}</body></message>")
OLD_PASSWORD = "password-of-the-old-database"
OLD_TABLES = f"""
CREATE TABLE users AS SELECT 'juliet' AS username, 'localhost' AS server, '{PASSWORD}' AS password, NULL AS pass_details;
CREATE TABLE rosterusers (server TEXT, username TEXT, jid TEXT, nick TEXT, subscription TEXT, ask TEXT, askmessage TEXT);
CREATE TABLE rostergroups (server TEXT, username TEXT, jid TEXT, grp TEXT);
CREATE TABLE offline_message AS SELECT 1 AS id, 1700000000000000 AS timestamp, NULL::BIGINT AS expire,
    'localhost' AS server, 'juliet' AS username, 'romeo@localhost/orchard' AS from_jid, '{MESSAGE}' AS packet;
"""


def mongooseim_commands(operator):
    """the commands of MongooseHelm's README work with only the chart's name changed"""
    name = "mongooseim"
    place = ("--namespace", name)
    operator.kubectl("create", "namespace", name)

    def helm(command, *values, nodes):
        operator.helm(command, "mim", DROP_IN_CHART, *values, *place, "--wait", "--timeout=5m")
        is_cluster(operator, nodes, name, name, node_name=name)

    def ctl(*words):
        return operator.kubectl("exec", "mongooseim-0", *place, "--", "/usr/lib/mongooseim/bin/mongooseimctl", *words)

    helm("install", "--set", "replicaCount=3", nodes=3)
    assert "mongooseim@mongooseim-2.mongooseim." in ctl("mnesia", "running_db_nodes")
    ctl("account", "registerUser", "--domain", "localhost", "--username", "juliet", "--password", PASSWORD)
    check_control_d(operator.balancer(name, name), 5222)
    helm("upgrade", "--set", "replicaCount=2", nodes=2)
    operator.kubectl("delete", "svc", "mongooseim-lb", *place)
    # Helm resets replicaCount here, as it does with MongooseIM's chart.
    helm("upgrade", "--set", "nodeport.enabled=true", nodes=1)
    port = operator.get("services", "mongooseim-nodeport", name)["spec"]["ports"][0]["nodePort"]
    check_control_d(operator.get("pods", "mongooseim-0", name)["status"]["hostIP"], port)

    helm("upgrade", "--set-file", "mimConfig=tests/deploy/mongooseim.toml",
         "--set", "replicaCount=3,persistentDatabase=rdbms,volatileDatabase=cets", nodes=3)
    assert "verona.example" in ctl("status")
    assert "juliet" in ctl("account", "listUsers", "--domain", "localhost")
    operator.helm("uninstall", "mim", *place, "--wait")


def import_to_postgres(operator):
    """the commands of docs/migrate/import.md give three nodes on PostgreSQL the data of MongooseIM"""
    follow_import_guide(operator, "import-postgres", {"replicaCount": 3})


def import_to_sqlite(operator):
    """the same commands fill one node on replicated SQLite, and the nodes that are added later get its data"""
    follow_import_guide(operator, "import-sqlite", {"postgresql": {"enabled": False}, "sqlite": {"replicated": True}})


def follow_import_guide(operator, namespace, values):
    move, scale_up = Guide(ROOT / "docs/migrate/import.md").take("Kubernetes")
    url = f"postgres://meerkat:{OLD_PASSWORD}@old-postgresql/meerkat"
    shell = Shell(operator, namespace, f"OLD_DATABASE_URL={url}\n")
    start_old_database(shell)
    (shell.folder / "values.yaml").write_text(json.dumps(values))
    shell.run(move)
    if "sqlite" in values:
        shell.run(scale_up)
    is_cluster(operator, 3, "meerkat", namespace)
    shell.shell("kubectl wait pods --all --for=condition=Ready --timeout=2m")
    last_node = pods(operator, "meerkat", namespace)["meerkat-2"]["status"]["podIP"]
    assert run(receive_offline_messages(last_node, 1)) == [BODY]
    shell.shell("helm uninstall meerkat old")


def start_old_database(shell):
    """A release without servers provides the PostgreSQL for MongooseIM's tables."""
    shell.shell(f"helm install old helm/meerkat --set fullnameOverride=old,replicaCount=0,rdbms.password={OLD_PASSWORD} --wait")
    shell.operator.run("old-postgresql-0", "psql", "-U", "meerkat", "-c", OLD_TABLES, namespace=shell.namespace)
