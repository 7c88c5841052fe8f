"""The tests. Each yields its faults."""
import functools
import re

import kubernetes_validate as kubernetes

import cluster
import documents
import effects
import server
from chart import CHART, DROP_IN_CHART, FIXED, PREVIOUS_CHART, ROOT, Refused, decoded, helm, pods, render, with_previous_defaults
from pod_security import violations

# Everything that adds objects, or parts of them.
ALL = ["--values", str(ROOT / "tests/deploy/helm/everything.yaml")]
# Credentials that the chart does not hold.
CLOUD = ["--set", "postgresql.existingSecret=mine,s3.bucket=uploads,kafka.brokers={one:9092},kafka.tls=true,kafka.clientCertSecret=mine",
         "--set", "kafka.sasl=OAUTHBEARER,kafka.username=romeo,kafka.existingSecret=mine,kafka.oauth.tokenUrl=https://login.example.com"]
# The oldest that the chart admits, and the newest whose schema is there.
VERSIONS = ["1.25", "1.29", "1.33", "1.37"]
# Else megabytes of definitions are read for each object.
kubernetes.utils.schema_contents = functools.cache(kubernetes.utils.schema_contents)
# Kinds of others, whose schemas Kubernetes does not have.
FOREIGN = {"Certificate", "PrometheusRule", "ServiceMonitor"}


def test(function):
    function.is_test = True
    return function


def long(function):
    """Only in the long form."""
    function.is_long = True
    return function


def upgrade_error(installed, values):
    """The chart's reason to refuse an upgrade of these objects, or an empty string."""
    with cluster.with_release(installed) as there:
        try:
            render("--set", values, *there)
        except Refused as refused:
            return str(refused)
    return ""


@test
def lint():
    """helm lint --strict"""
    for values in ([], ALL):
        try:
            helm("lint", "--strict", "--quiet", str(CHART), *values)
        except Refused as refused:
            yield refused


@test
def documents_are_current():
    """README and schema are those of values.yaml"""
    for file, text in ((documents.README, documents.readme()), (documents.SCHEMA, documents.schema())):
        if file.read_text() != text:
            yield f"{file.relative_to(ROOT)} is not that of values.yaml: `tests/deploy/helm/run --write` makes it anew"


@test
def copies_are_current():
    """what the chart has copies of is the same there"""
    for copy, original in documents.copies():
        if not original.exists() or copy.read_bytes() != original.read_bytes():
            yield f"{copy.relative_to(ROOT)} is not {original.relative_to(ROOT)}: `tests/deploy/helm/run --write` copies it"


@test
def well_known_passwords():
    """the chart and the compose stack refuse the passwords that the server refuses"""
    source = (ROOT / "server/config/src/credentials.rs").read_text().partition("const WELL_KNOWN")[2].partition("];")[0]
    known = " ".join(filter(None, re.findall(r'"(.*?)"', source)))
    for file in (CHART / "templates/_checks.tpl", ROOT / "docker/prepare"):
        if known not in file.read_text():
            yield f"{file.relative_to(ROOT)}: its well-known passwords are not {known}"


@test
def version():
    """the chart's server is that of the workspace"""
    expected = re.search(r'^version = "(.*)"', (ROOT / "Cargo.toml").read_text(), re.M)[1]
    for file in (CHART / "Chart.yaml", DROP_IN_CHART / "Chart.yaml"):
        for key, found in re.findall(r"^(version|appVersion): (.*)", file.read_text(), re.M):
            if found != expected:
                yield f"{file.relative_to(ROOT)}: {key} is {found}, and that of Cargo.toml {expected}"


@test
@long
def values_change_what_they_should():
    """what each value changes is what tests/deploy/helm/effects says"""
    cases = [(file, case) for file in effects.files() for case in effects.read(file)[1]]
    for (file, case), found in zip(cases, effects.effects([case for _, case in cases])):
        if found != case.expected:
            yield f"{file.relative_to(ROOT)}: {case.command}\nexpected:\n{case.expected}\nfound:\n{found}"
    commands = "\n".join(case.command for _, case in cases if not case.expected.startswith(("(nothing)", "Error")))
    for value in documents.values():
        if not value.is_section and not re.search(rf"\b{re.escape(value.path)}\b", commands):
            yield f"{value.path}: no case in tests/deploy/helm/effects shows what it changes"


@test
def kubernetes_takes_it():
    """the objects are valid in several versions of Kubernetes"""
    for version, values in ((version, values) for version in VERSIONS for values in ((), ALL)):
        for name, thing in render("--kube-version", version, *values).items():
            if thing["kind"] not in FOREIGN:
                try:
                    kubernetes.validate(thing, version, strict=True)
                except kubernetes.ValidationError as error:
                    yield f"Kubernetes {version}: {name}: {'.'.join(map(str, error.path))}: {error.message}"


@test
def pods_are_restricted():
    """all pods obey the restricted Pod Security Standard, and their files are read-only"""
    for name, pod in pods(render(*ALL)).items():
        yield from (f"{name}: {fault}" for fault in violations(pod))
        for container in pod["containers"]:
            if not container["securityContext"].get("readOnlyRootFilesystem"):
                yield f"{name}: {container['name']} may write to its image"
    # Somebody's own settings are seen, too.
    own = pods(render("--set", "securityContext.capabilities=null", "--set", "podSecurityContext.runAsNonRoot=false"))
    if len(list(violations(own["StatefulSet/meerkat"]))) != 3:
        yield "a pod that breaks the standard was taken for a good one"


@test
def server_takes_the_configuration():
    """meerkat --check finds no fault in what the chart tells it"""
    for arguments in ([], ["--set", "postgresql.enabled=false"], ["--set", "rdbms.existingSecret=mine"], ALL, CLOUD):
        good, output = server.check(render(*arguments))
        if not good:
            yield f"{' '.join(arguments) or 'the defaults'}:\n{output}"


@test
def secrets_are_in_secrets():
    """no other object has a password, a cookie or the configuration"""
    secrets = {"for-nodes", "for-postgres", "for-redis", "for-kafka", "for-s3", "sessions_per_account"}
    for name, thing in render(*FIXED, *ALL).items():
        if thing["kind"] != "Secret" and (found := [secret for secret in secrets if secret in str(thing)]):
            yield f"{name} has {', '.join(found)}"


@test
def random_secrets():
    """cookie and password are drawn anew for each installation, and are the same wherever they are"""
    one, other = (
        {name: decoded(thing) for name, thing in render(*values).items() if thing["kind"] == "Secret"}
        for values in ([], ["--set", "nodeCookie=null"]))
    cookie, password = one["Secret/meerkat"]["cookie"], one["Secret/meerkat-postgresql"]["password"]
    if min(len(cookie), len(password)) < 40 or cookie == password:
        yield f"too easy to guess: {cookie}, {password}"
    if one["Secret/meerkat"]["postgres-url"] != f"postgres://meerkat:{password}@meerkat-postgresql/meerkat":
        yield "the servers do not have the password of their database"
    if cookie == other["Secret/meerkat"]["cookie"] or password == other["Secret/meerkat-postgresql"]["password"]:
        yield "two installations have the same secrets"


@test
def upgrades_keep_secrets():
    """an upgrade finds the cookie and the passwords of the installation, and changes nothing by itself"""
    installed = render()
    with cluster.with_release(installed) as there:
        upgraded = render(*there)
    yield from (f"{name} is another one after an upgrade" for name in installed if installed[name] != upgraded[name])


@test
def upgrades_keep_servers():
    """a release that begins to follow its load goes on with as many servers as there are"""
    with cluster.with_release(render("--set", "replicaCount=5")) as there:
        upgraded = render("--set", "autoscaling.enabled=true", *there)
    if (found := upgraded["StatefulSet/meerkat"]["spec"].get("replicas")) != 5:
        yield f"of 5 servers, {found or 1} would be left"


@test
def upgrades_keep_the_database():
    """an upgrade neither leaves the data behind nor adds nodes to a standalone server"""
    single = "postgresql.enabled=false"
    first = f"{single},sqlite.replicated=true"
    three = f"{first},replicaCount=3"
    for before, after, error in (("replicaCount=3", three, "data in PostgreSQL"), ("replicaCount=1", single, "data in PostgreSQL"),
                                 (three, "replicaCount=3", "data in replicated"), (three, single, "data in replicated"),
                                 (single, three, "replicaCount=1 first"), (single, first, ""), (first, three, ""),
                                 (three, "maintenance=true", "")):
        found = upgrade_error(render("--set", before), after)
        if error not in found or bool(error) != bool(found):
            yield f"from {before} to {after}: {found or 'accepted'}"


@test
@long
def single_server_keeps_its_token_key():
    """a single SQLite server is standalone wherever its login tokens stay valid"""
    for values, by_host_name, has_key in (([], "false", True), (["--set-file", "config=config/meerkat.toml"], "false", True),
                                          (["--set", 'config=[auth.fast]\ndays = 3\n\nkey = "mine"'], "false", False),
                                          (["--set", "extraEnvFrom[0].secretRef.name=mine"], "true", False)):
        pod = pods(render("--set", "postgresql.enabled=false", *values))["StatefulSet/meerkat"]
        variables = {entry["name"]: entry.get("value") for entry in pod["containers"][0]["env"]}
        if (variables["MEERKAT_CLUSTER_BY_HOSTNAME"], "MEERKAT__AUTH__FAST__KEY_FILE" in variables) != (by_host_name, has_key):
            yield f"{values}: {variables}"


@test
@long
def reused_values():
    """`--reuse-values` on a release of the previous chart, which lacks any newer values, renders what today's defaults do"""
    features = ["--set", "hosts={example.com},certManager.issuer=ca,monitoring.prometheusRule.enabled=true,redis.url=redis://cache",
                "--set", "kafka.brokers={one:9092},kafka.sasl=PLAIN,kafka.username=romeo,kafka.password=for-kafka"]
    for values in (features, ["--set", "postgresql.podSecurityContext.runAsUser=null,postgresql.podSecurityContext.fsGroup=5"]):
        yield from effects.difference(render(*FIXED, *values, notes=True), render(*FIXED, *values, chart=with_previous_defaults()))


@test
@long
def old_releases_stop_first():
    """an upgrade from the charts of 0.2 to 0.4 needs stopped nodes, and one with the defaults of 0.2 is refused"""
    installed = render()
    nodes = installed["StatefulSet/meerkat"]
    for version, count, values, error in (
            ("0.1.0", 3, "replicaCount=3", "stop all nodes"), ("0.1.0", 1, "autoscaling.enabled=true", "stop all nodes"),
            ("0.1.0", 3, "maintenance=true", ""), ("0.1.0", 3, "replicaCount=0", ""), ("0.1.0", 0, "replicaCount=3", ""),
            ("0.1.0", 1, "replicaCount=1", ""), ("0.1.0", 3, "replicaCount=1", "stop all nodes"),
            ("0.5.0", 3, "replicaCount=3", ""), ("0.5.0", 3, "service.port=null", "replace --reuse-values")):
        nodes["metadata"]["labels"]["app.kubernetes.io/version"], nodes["spec"]["replicas"] = version, count
        found = upgrade_error(installed, values)
        if error not in found or bool(error) != bool(found):
            yield f"from {count} nodes of {version} with {values}: {found or 'accepted'}"


@test
def postgresql_keeps_its_data():
    """the chart and the Compose stack start the previous release's major version of PostgreSQL, on the same directory"""
    def database(chart):
        container = pods(render(chart=chart))["StatefulSet/meerkat-postgresql"]["containers"][0]
        return {key: container[key] for key in ("image", "env", "volumeMounts")}

    # Without a cluster, as Argo CD renders it, the chart cannot tell a new release from an existing one.
    if (found := database(CHART)) != (expected := database(PREVIOUS_CHART)):
        yield f"the chart starts {found} instead of {expected}"
    # An existing stack may have no POSTGRES_IMAGE, or get a new .env.
    for name in ("compose.yml", ".env.example"):
        if (found := set(re.findall(r"\bpostgres:\d[\w.-]*", (ROOT / "docker" / name).read_text()))) != {expected["image"]}:
            yield f"docker/{name} starts {found} instead of {expected['image']}"
    if "${DATA_DIR:-}/postgres:/var/lib/postgresql/data:z" not in (ROOT / "docker/compose.yml").read_text():
        yield "docker/compose.yml has moved the data of PostgreSQL"


@test
def renders_identically():
    """with Secrets of the operator's, two renderings without a cluster are the same, as Argo CD needs"""
    values = ["--set", "nodeCookieSecret=mine,postgresql.existingSecret=mine"]
    yield from effects.difference(render(*values), render(*values))


@test
@long
def runbook_links():
    """alerts link to projectUrl, and name only the file without one"""
    for url, prefix in (("", ""), ("https://git.example.com/meerkat/", "https://git.example.com/meerkat/blob/main/")):
        rules = render("--set", f"monitoring.prometheusRule.enabled=true,projectUrl={url}")["PrometheusRule/meerkat"]
        for rule in (rule for group in rules["spec"]["groups"] for rule in group["rules"] if "alert" in rule):
            if (link := rule["annotations"]["runbook_url"]) != f"{prefix}docs/operate/runbooks.md#{rule['alert'].lower()}":
                yield f"{rule['alert']} links to {link}"


@test
@long
def releases_side_by_side():
    """two releases in one namespace share nothing"""
    one, other = render(*ALL, release="one"), render(*ALL, release="two")
    yield from (f"{name} is of both" for name in one.keys() & other.keys())
    for name, thing in one.items():
        if "two" in str(thing.get("spec", {}).get("selector", {})) or "one" not in str(thing["metadata"]["labels"]):
            yield f"{name} is not of its release alone"


@test
def upgrades_change_no_fixed_field():
    """what Kubernetes never changes has nothing that differs from release to release"""
    version = re.search(r"^version: (.*)", (CHART / "Chart.yaml").read_text(), re.M)[1]
    for name, thing in render(*ALL).items():
        fixed = {key: thing["spec"].get(key) for key in ("selector", "serviceName", "volumeClaimTemplates")} \
            if thing["kind"] == "StatefulSet" else {}
        if version in str(fixed):
            yield f"{name} has the chart's version in a field that no upgrade can change"
