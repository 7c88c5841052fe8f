"""Tests of what a move from another server needs: MongooseIM's values and names, and renamed service domains."""
import re
import tomllib

import cluster
import server
from chart import CHART, DROP_IN_CHART, Refused, decoded, render
from checks import test

MEERKAT_SERVICES = """
[[domain]]
modules.muc.domain = "override.example"
[modules]
pubsub = { enabled = true, domain = "feeds.example" }
[modules.muc_light]
domain = "light.@HOST@"
[modules.muc]
# domain = "comment.@HOST@"
enabled = true

domain = "muc.@HOST@"
"""
MONGOOSEIM_SERVICES = """
modules.mod_pubsub_old.host = 'feeds.example'
[modules.mod_muc]
  host = "muc.@HOST@"
"""


@test
def server_takes_mongooseim_toml():
    """a mongooseim.toml gets the chart's database and probes, and its admin API stays on loopback"""
    good, output = server.check(render("--set-file", "mimConfig=tests/deploy/mongooseim.toml"))
    assert good, output
    config = tomllib.loads(output)
    assert config["general"]["hosts"] == ["localhost", "verona.example"]
    assert "@meerkat-postgresql/" in config["storage"]["postgres"]["url"]
    assert config["listen"]["metrics"][0]["ip"] == "::" and config["listen"]["metrics"][0].get("port", 9100) == 9100
    yield from (f"the admin API listens on {entry['ip']}" for entry in config["listen"]["admin"] if entry["ip"] != "127.0.0.1")


@test
def mongooseim_ports_are_exposed():
    """the Services have the ports of a mongooseim.toml, but its admin API and metrics stay inside the cluster"""
    listeners = "".join(f"[[listen.http]]\nport = {port}\n" for port in (5223, 5280, 5551, 5561, 9091))
    config = f"general.default_server_domain = 'localhost'\n{listeners}# port = 5285\n[s2s.outgoing]\nport = 5269"
    objects = render("--set-literal", f"mimConfig={config}", "--set", "nodeport.enabled=true")
    for name, expected in {"-lb": [5222, 5223, 5280, 5561], "-nodeport": [5222, 5223]}.items():
        if (ports := [entry["port"] for entry in objects[f"Service/meerkat{name}"]["spec"]["ports"]]) != expected:
            yield f"meerkat{name} has {ports}"


@test
def mongooseim_samples_are_ignored():
    """the published cookie and the sample database in the values of MongooseIM's chart are not used"""
    samples = "persistentDatabase=mnesia,nodeCookie=mongooseim,rdbms.host=sample,rdbms.password=sample,rdbms.tls.required=true"
    secret = decoded(render("--set", samples)["Secret/meerkat"])
    is_bundled = re.fullmatch(r"postgres://meerkat:\w{40}@meerkat-postgresql/meerkat", secret["postgres-url"])
    if len(secret["cookie"]) < 40 or not is_bundled:
        yield secret


@test
def drop_in_names_and_ports():
    """helm/mongooseim has the fixed names and the client ports of MongooseIM's chart"""
    balancer = render(release="mim", chart=DROP_IN_CHART)["Service/mongooseim-lb"]
    ports = {entry["port"]: entry.get("targetPort") for entry in balancer["spec"]["ports"]}
    if ports != {5222: None, 5223: None, 5280: None, 5285: "https"}:
        yield ports


@test
def upgrades_keep_the_chart():
    """a release of MongooseIM's chart, or of the other one of ours, is not upgraded"""
    for name, label, selector, chart, error in (("mongooseim", "", {"app": "mongooseim"}, DROP_IN_CHART, "runs MongooseIM"),
                                                ("mongooseim", "mongooseim-0.1.0", {}, CHART, "chart `mongooseim`"),
                                                ("mim-meerkat", "meerkat-0.1.0", {}, DROP_IN_CHART, "chart `meerkat`")):
        metadata = {"name": name, "labels": {"helm.sh/chart": label}, "annotations": {"meta.helm.sh/release-name": "mim"}}
        spec = {"selector": {"matchLabels": selector}}
        live = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": metadata, "spec": spec}
        with cluster.with_release({name: live}) as there:
            try:
                render(*there, "--is-upgrade", release="mim", chart=chart)
                yield f"{chart.name} accepted {live}"
            except Refused as refused:
                assert error in str(refused), refused


@test
def certificate_has_renamed_services():
    """the Certificate has the service domains of either kind of configuration file, or of extraEnv"""
    variables = ("extraEnv[0].name=MEERKAT__MODULES__MUC__DOMAIN,extraEnv[0].value=muc.@HOST@,"
                 "extraEnv[1].name=MEERKAT__MODULES__PUBSUB__DOMAIN,extraEnv[1].value=feeds.example")
    for value in (f"--set-literal=config={MEERKAT_SERVICES}", f"--set-literal=mimConfig={MONGOOSEIM_SERVICES}",
                  f"--set={variables}"):
        objects = render(value, "--set", "hosts={a.example,b.example},certManager.issuer=ca,certManager.serviceDomains=true")
        names = objects["Certificate/meerkat"]["spec"]["dnsNames"]
        if names[2:] != ["muc.a.example", "feeds.example", "muc.b.example", "pubsub.b.example"]:
            yield f"{value}: {names}"
