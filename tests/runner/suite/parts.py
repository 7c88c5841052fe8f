"""The parts of the tests: what each runs, in each form (forms.py)."""
import functools
import os
import re
import subprocess
import threading
import zlib
from dataclasses import dataclass, replace
from pathlib import Path

import budgets
import cache
import libtest
import packages
import rust_suites
import thresholds
from build import C, build
from forms import Form
from prerequisites import docker_daemon, micromamba, namespaces, root
from schedule import Job
from services import Services

PARTS = {
    "lint": "format, licences, forbidden crates, new Python and shell scripts, the console (Clippy runs in every build)",
    "unit": "tests in Rust: units, stores, services and clusters; a job's name, such as tests/kafka, selects one suite",
    "scenarios": "the protocol's scenarios, on one node, on two, and on replicated SQLite",
    "cargo": "plain `cargo test`, with the default features and without any service",
    "interop": "clients that none of us wrote, against the real binary over TLS",
    "admin": "the admin APIs, webhooks, the console, logins in organizations and the manual's site, with third-party software",
    "migration": "imports from real Prosody and ejabberd servers and from MongooseIM's tables; exports to them",
    "postgres": "connection URLs against psql; PgBouncer; an unprivileged role, also on the newest PostgreSQL",
    "federation": "hosts with names: other servers, components, directories, push services, proxies, browsers (needs root)",
    "kill": "SIGKILL at random moments under load; every acknowledged message accounted for",
    "operators": "simulated operators revert, clone, rename, wipe, add and remove the nodes of a cluster on SQLite",
    "chaos": "real servers that are one cluster, in network namespaces: faults under load (needs root)",
    "upgrade": "the same with servers of the previous release: a rolling upgrade, a rollback, and the upgrade again (needs root)",
    "failover": "three nodes under load while Patroni fails over between two PostgreSQL servers (needs root)",
    "packaging": "manual pages, completions, the systemd unit; a release and its Debian package",
    "monitoring": "alert rules and dashboards, with a real Prometheus that watches the server",
    "chart": "the Helm chart: what each value changes, and whether Kubernetes takes it",
    "docker": "the image and the compose stack under a real Docker daemon (needs root)",
    "guides": "the commands of the README and of the install and backup guides, as written (needs root)",
    "helm": "the chart in a real control plane of Kubernetes, as an operator uses it (needs root)",
    "count": "the work per routed message and per operation of a phone, against the numbers kept in tests/perf",
    "storms": "the simulation of many nodes and the model of access, with many seeds",
    "fuzz": "each fuzz target, for a fixed time",
    "speed": "the tests that have speed thresholds, one at a time, after all other parts",
}
LONG_ONLY = {"cargo", "upgrade", "failover", "guides", "helm", "storms", "fuzz", "speed"}
# What they need beside the programs: installed while the compiler works.
TOOLS = {"unit": ["kafka", "s3"], "interop": ["python", "node", "s3"], "admin": ["admin", "node"], "migration": ["admin"],
         "postgres": ["admin"],
         "federation": ["python", "node", "pebble"], "chart": ["helm"],
         "helm": ["helm", "helm3", "kubernetes"], "guides": ["python", "pebble"], "failover": ["python"],
         "speed": ["kafka", "s3", "admin", "node", "python"]}
TOOLS_OF_LONG_PARTS = {"admin": ["keycloak", "gitea", "smack", "web_client"], "migration": ["omemo"],
                       "federation": ["slidge", "web_client", "traefik"], "docker": ["python", "pebble", "kafka", "minio"],
                       "packaging": ["helm"]}
TOOLS_FROM_CONDA_FORGE = {"gitea", "minio", "traefik"}
# The directories of `admin` that are separate jobs in the long form. As one job, it would take half an hour to repeat.
ADMIN_JOBS = {"admin-console": ["console", "filter"], "admin-organizations": ["organizations"]}
# The load of a fault job that is not timed. It leaves most of the machine to the jobs beside it.
SEND_INTERVAL_MS = 40
# The tests that `storms` runs with more seeds, by suite.
STORM_TESTS = {"cluster/simulation": [""], "tests/access": ["_the_model_on_"], "router/meerkat_router": ["reads_are_never_stale"],
               "tests/nodes": ["rooms_survive", "notifications_survive", "messages_survive", "under_random_faults",
                               "behave_like_one_server"]}
SCENARIOS = "quick/scenarios"


def integration_suites():
    modules = re.findall(r"^mod (\w+);", (cache.CHECKOUT / "tests/integration/main.rs").read_text(), re.M)
    return [f"tests/{module}" for module in modules]


def described():
    return "parts:\n" + "\n".join(f"  {name:12}{about}" for name, about in PARTS.items())


@dataclass
class Plan:
    """The input from which each part creates its jobs."""
    form: Form
    # The parts and Rust suites that were selected by name, or none for all of the form.
    chosen: list
    source: Path
    programs: list

    @functools.cached_property
    def wanted(self):
        return wanted_parts(self.chosen, self.form)

    @functools.cached_property
    def binaries(self):
        return {program.name: program.path for program in self.programs if not program.is_test}

    @functools.cached_property
    def suites(self):
        return rust_suites.find(self.programs)

    def jobs(self):
        """Returns the jobs that run in parallel, in their order, and those that run alone."""
        parallel = [job for part in self.wanted if part not in ("lint", "speed") for job in globals()[part](self)]
        alone = []
        if "speed" in self.wanted:
            timed = [job for part in timed_parts(self.form) for job in globals()[part](self) if self.form.is_timed(job.name)]
            parallel = [job for job in parallel if job not in timed]
            alone = [replace(job, name=f"speed/{job.name}", environment={**job.environment, "MEERKAT_SPEED": "1"})
                     for job in speed(self) + timed]
        parallel = budgets.arrange(parallel, self.form)
        return [[replace(job, limit=job.limit * self.form.patience) for job in jobs] for jobs in (parallel, alone)]


def wanted_parts(chosen, form):
    chosen = ["unit" if "/" in name else name for name in chosen]
    return [part for part in PARTS if part in chosen or not chosen and (form.is_long or part not in LONG_ONLY)]


def run(chosen, form, source, progress):
    wanted = wanted_parts(chosen, form)
    progress.pending = [part for part in wanted if part != "lint"]
    if "lint" in wanted:
        progress.run(lint(source))
        if progress.has_failed:
            return progress.stop("lint failed")
    services = Services(source)
    preparing = Preparing(source, wanted, form.is_long, services)
    preparing.start()
    try:
        # Not beside the build: both leave a program `meerkat` in the same folder. The copy has no history.
        upgrades = {"upgrade", "helm", "guides"}.intersection([*wanted, *(timed_parts(form) if "speed" in wanted else ())])
        if upgrades and not root():
            released()
        # Nothing runs examples and benchmarks: the long form has Clippy look at them.
        # `--all-targets` would also compile each library without tests again, as a benchmark.
        programs, artifacts = build(source, *["--examples", "--bench=*"] * form.is_long)
        cache.thin(Path(os.environ["CARGO_TARGET_DIR"]), artifacts)
        preparing.finish()
        plan = Plan(form, chosen, source, programs)
        os.environ["MEERKAT_BIN"] = str(plan.binaries["meerkat"])
        os.environ["MEERKAT_TEST_BUILD"] = str(plan.binaries["meerkat"].parent)
        parallel, alone = plan.jobs()
        progress.pending = []
        progress.run(parallel, alone)
    finally:
        # Where this ends early, they end with this process.
        if not preparing.is_alive():
            services.stop()


def install(source, tool):
    """What `tests/install` installs; the variable for whoever needs it says where it is."""
    place = subprocess.check_output([source / "tests/install", tool], text=True).strip()
    os.environ[f"MEERKAT_TESTS_{tool.upper().replace('-', '_')}"] = place
    return place


@functools.cache
def released():
    """Returns the server of the previous release, and compiles it if the cache does not have it."""
    command = [cache.CHECKOUT / "tests/install", "released"]
    return Path(subprocess.check_output(command, env={**os.environ, **C}, text=True).strip()) / "meerkat"


class Preparing(threading.Thread):
    """What the tests need beside the compiled programs."""

    def __init__(self, source, parts, is_long, services):
        super().__init__(daemon=True)
        self._source, self._services, self._failure = source, services, None
        self._parts, self._is_long = parts, is_long
        tables = [TOOLS, *[TOOLS_OF_LONG_PARTS] * is_long]
        self._tools = dict.fromkeys(tool for table in tables for part in parts for tool in table.get(part, [])
                                    if not (tool in TOOLS_FROM_CONDA_FORGE and micromamba()))
        self._with_services = "unit" in parts or "speed" in parts

    def run(self):
        try:
            packages.install(self._parts, self._is_long)
            places = {tool: install(self._source, tool) for tool in self._tools}
            if self._with_services:
                self._services.start(places["kafka"], places["s3"])
        except Exception as failure:  # It is raised again where it is waited for.
            self._failure = failure

    def finish(self):
        self.join()
        if self._failure:
            raise self._failure


def lint(source):
    install(source, "linters")
    install(source, "js_linters")
    return [
        Job("format", ["cargo", "fmt", "--all", "--check"], folder=source),
        Job("dependencies", ["python3", "-B", "tests/runner/checks/dependencies.py"], folder=source),
        Job("scripts", ["python3", "-B", "tests/runner/checks/scripts.py"], folder=source),
        Job("javascript", ["tests/runner/checks/javascript"], folder=source),
        Job("harness", ["python3", "-B", "-m", "unittest", "discover", "--start-directory", "tests/runner/checks"], folder=source),
        Job("targets", ["python3", "-B", "-m", "unittest", "targets.test_table"], folder=source / "tests/perf/load"),
    ]


def job(plan, name, command, **more):
    return Job(name, command, **{"folder": plan.source, **more})


def rust_job(plan, name, suite, tests, *options, variables=None, **more):
    outage = {"MEERKAT_OUTAGE_SECONDS": str(plan.form.outage_seconds)} if plan.form.outage_seconds else {}
    return job(plan, name, suite.command(*libtest.OPTIONS, *options, tests=tests), folder=suite.program.package,
               environment={**libtest.ENVIRONMENT, **outage, **(variables or {})}, **more)


def preparation(plan, name, command, **more):
    return job(plan, f"build/{name}", command, limit=4 * 3600, **more)


def dist_build(plan):
    """One build for all three programs. `route` adds the features of the tests' crates to some dependencies."""
    return preparation(plan, "dist", ["cargo", "build", "--locked", "--workspace", "--profile", "dist",
                                      "--bin", "meerkat", "--bin", "meerkatctl", "--bin", "route"])


def mdbook(plan):
    return preparation(plan, "mdbook", ["packaging/manual/build", "--prepare"])


def dist_program(name):
    return Path(os.environ["CARGO_TARGET_DIR"]) / "dist" / name


def as_shipped(plan, job):
    """Gives the job the programs that ship, if the form lists it."""
    return optimized(plan, job) if job.name in plan.form.shipped else job


def optimized(plan, job):
    return replace(job, environment={**job.environment, "MEERKAT_BIN": str(dist_program("meerkat"))},
                   builds=(dist_build(plan), *job.builds))


def unit(plan):
    storm_tests = {name: plan.suites[name].matching(patterns) for name, patterns in STORM_TESTS.items()}
    jobs = []
    is_whole = not plan.chosen or "unit" in plan.chosen
    for name, suite in plan.suites.items():
        if name == SCENARIOS or not (is_whole or name in plan.chosen):
            continue
        elsewhere = {*thresholds.rust_tests(suite) * ("speed" in plan.wanted), *storm_tests.get(name, []) * ("storms" in plan.wanted)}
        # The cluster tests run one at a time, so their slow ones add up.
        longer = {}
        if name == "tests/cluster":
            longer = {"limit": 1800, "port_shares": 4} if plan.form.is_long else {"port_shares": 2}
        elif name == "tests/meerkatctl":
            longer = {"variables": {"MEERKAT_FLOOD_READERS": str(plan.form.flood_readers)}}
        if tests := [test for test in (suite.tests if plan.form.is_long else suite.short_tests) if test not in elsewhere]:
            jobs.append(rust_job(plan, name, suite, tests, **longer))
    return jobs


def scenarios(plan):
    suite, jobs = plan.suites[SCENARIOS], []
    for setup, stride in plan.form.scenario_strides.items():
        cases = rust_suites.listing(suite.program.path, "--on", setup)
        if stride > 1:
            # By name and not by position, so that a new scenario does not change the sample.
            cases = [case for case in cases if zlib.crc32(case.encode()) % stride == 0 and not takes_minutes(plan, case)]
        jobs.append(rust_job(plan, f"scenarios/{setup}", suite, cases, "--on", setup, limit=1800))
    return jobs


def takes_minutes(plan, scenario):
    """A cluster simulates each of its heartbeats meanwhile, which is too slow for a sample."""
    text = (plan.source / f"tests/scenarios/{scenario}.scenario").read_text()
    return re.search(r"time passes: (\d+ ?(min|h)|\d{3,} ?s)$", text, re.M)


def cargo(plan):
    # It shares the compiled dependencies, but its `meerkat` has other features, and must not replace that of the other jobs.
    shared = os.environ["CARGO_TARGET_DIR"]
    directories = {"CARGO_BUILD_BUILD_DIR": shared, "CARGO_TARGET_DIR": f"{shared}/default-features"}
    # Without root, and without a route to the services of the other jobs.
    script = "ip link set lo up && exec unshare --map-user=1 cargo test --frozen --no-fail-fast"
    return [job(plan, "cargo", ["unshare", "--net", "sh", "-c", script], environment=directories, needs=(namespaces,),
                builds=(preparation(plan, "cargo", ["cargo", "test", "--locked", "--no-run"], environment=directories),))]


def interop(plan):
    return [job(plan, "interop", ["tests/interop/clients/run", *["--long"] * plan.form.is_long], uses_standard_ports=True)]


def pytest_job(plan, name, suite, long_shares, short_shares, *options, **more):
    command = [f"tests/interop/{suite}/run", *["--long"] * plan.form.is_long, *options]
    shares = long_shares if plan.form.is_long else short_shares
    return as_shipped(plan, job(plan, name, command, limit=3600, port_shares=shares, **more))


def admin_sizes(plan):
    return {"MEERKAT_DIRECTORY_USERS": str(plan.form.directory_users), "MEERKAT_ROOMS": str(plan.form.rooms)}


def admin_thresholds(plan):
    """Returns an expression for pytest's option -k."""
    return " or ".join(thresholds.python_tests(plan.source / "tests/interop/admin"))


def docker_thresholds(plan):
    return [name.replace("_", "-") for name in thresholds.python_tests(plan.source / "tests/deploy/docker")]


def admin(plan):
    selection = ["-k", f"not ({admin_thresholds(plan)})"] if "speed" in plan.wanted else []
    apart = ADMIN_JOBS if plan.form.is_long else {}
    rest = [f"--ignore={directory}" for directories in apart.values() for directory in directories]
    # Each of its servers has eight listeners.
    return [pytest_job(plan, name, "admin", 3 if name in apart else 5, 2, *paths, *selection, environment=admin_sizes(plan),
                       builds=(mdbook(plan),) * plan.form.is_long)
            for name, paths in (apart | {"admin": rest}).items()]


def migration(plan):
    return [pytest_job(plan, "migration", "migration", 8, 2)]


def postgres(plan):
    return [pytest_job(plan, "postgres-interop", "postgres", 4, 1)]


def kill(plan):
    binaries, seed = plan.binaries, plan.form.seed or 1
    return [
        job(plan, f"kill/{store}", [binaries["kill"], binaries["meerkat"], kills, seed, store], limit=3600,
            tells="^kill: sent.*")
        for store, kills, seed in (("sqlite", plan.form.sqlite_kills, seed), ("postgres", plan.form.postgres_kills, seed + 1))
    ]


def operators(plan):
    first, count = plan.form.seed or 1, plan.form.operator_seeds
    return [job(plan, f"operators/{done + 1}", [plan.binaries["operators"], first + done, min(100, count - done)], limit=3600)
            for done in range(0, count, 100)]


def chaos(plan):
    form = plan.form
    if not form.is_long:
        return [chaos_job(plan, "chaos", form.fault_seconds, "kill-leader", "minority")]
    return [chaos_job(plan, "chaos", form.fault_seconds),
            chaos_job(plan, "chaos-sqlite", form.fault_seconds, "--store", "sqlite"),
            chaos_job(plan, "chaos-one-node", form.one_node_fault_seconds, "--store", "sqlite", "--nodes", "1")]


def upgrade(plan):
    # The release is compiled only for a user who can run it.
    if root():
        return [job(plan, "upgrade", [], needs=(root,))]
    return [chaos_job(plan, f"upgrade-{store}", plan.form.upgrade_seconds, "--released", released(), "--store", store, "upgrade")
            for store in ("postgres", "sqlite")]


def chaos_job(plan, name, seconds, *arguments):
    rate = [] if plan.form.is_timed(name) else ["--send-interval-ms", SEND_INTERVAL_MS]
    return job(plan, name, ["tests/faults/chaos/run", *rate, *arguments], limit=3600, needs=(namespaces,),
               tells=r"^(?:\| [a-z]|chaos: upgrade from ).*",
               environment={"MEERKAT_CHAOS": str(plan.binaries["chaos"]), "SECONDS_EACH": str(seconds)})


def federation(plan):
    command = ["tests/interop/network/run", *["--long"] * plan.form.is_long]
    return [as_shipped(plan, job(plan, "federation", command, limit=3600, needs=(namespaces,)))]


def failover(plan):
    selections = {"failover": [], "failover-others": ["--others"]}
    return [job(plan, name, ["tests/faults/failover/run", *options], limit=3600, tells=r"^\| [a-z].*", needs=(namespaces,))
            for name, options in selections.items()]


def packaging(plan):
    files = job(plan, "packaging", ["tests/deploy/packaging/run"], limit=3600)
    if not plan.form.is_long:
        return [files]
    whole = replace(files, command=[*files.command, "all"], needs=(namespaces,),
                    builds=(preparation(plan, "debian", ["tests/deploy/packaging/make-root", "--prepare"]), mdbook(plan)))
    return [files, replace(whole, name="packaging/release")] if namespaces() else [whole]


def monitoring(plan):
    return [job(plan, "monitoring", ["tests/deploy/monitoring/run", *["--long"] * plan.form.is_long, plan.binaries["meerkat"]])]


def chart(plan):
    return [job(plan, "chart", ["tests/deploy/helm/run", *["--long"] * plan.form.is_long])]


def docker_job(plan, *arguments):
    images = preparation(plan, "images", ["tests/deploy/docker/run", "--prepare"])
    return as_shipped(plan, job(plan, "docker", ["tests/deploy/docker/run", *arguments], limit=3600, needs=(docker_daemon,),
                                builds=(images,) * plan.form.is_long))


def docker(plan):
    if not plan.form.is_long:
        return [docker_job(plan, "--short")]
    elsewhere = [f"--except={name}" for name in docker_thresholds(plan) if "speed" in plan.wanted]
    as_written = job(plan, "docker-guides", ["tests/deploy/docker/guides"], limit=3600, needs=(namespaces, micromamba),
                     builds=(preparation(plan, "stand-ins", ["tests/deploy/docker/guides", "--prepare"]),))
    return [docker_job(plan, *elsewhere), as_shipped(plan, as_written)]


def guides(plan):
    machine = preparation(plan, "guide-machine", ["tests/deploy/guides/install.py", "--prepare"])
    earlier = {} if root() else {"MEERKAT_RELEASED": str(released())}
    return [as_shipped(plan, job(plan, "guides", ["tests/deploy/guides/run"], limit=3600, needs=(namespaces,),
                                 builds=(machine, mdbook(plan)), environment=earlier))]


def helm(plan):
    # The guide installs two releases at once, and needs a core. The other steps mostly wait.
    selections = {"helm": "--except=guide", "helm-guide": "guide"}
    return [as_shipped(plan, job(plan, name, ["tests/deploy/kubernetes/run", steps], limit=3600, needs=(namespaces,),
                                 tells=r"^\S+ +(?:passed|failed) +\d+ s$")) for name, steps in selections.items()]


def count(plan):
    route, instructions = plan.binaries["route"], {"limit": 3600, "tells": "^callgrind: .*"}
    tested = job(plan, "count", ["tests/perf/callgrind/run", "dev", route], **instructions)
    phones = job(plan, "count/phones", ["tests/perf/counts/run", Path(plan.binaries["counted-server"]).parent])
    if not plan.form.is_long:
        return [tested, phones]
    heap = job(plan, "count/heap", ["tests/perf/callgrind/heap", "dev", route], limit=3600, tells="^heap: .*")
    shipped = job(plan, "count/dist", ["tests/perf/callgrind/run", "dist", dist_program("route")], builds=(dist_build(plan),),
                  **instructions)
    cluster = job(plan, "count/cluster", ["tests/perf/counts/run", "--nodes=3", Path(plan.binaries["counted-server"]).parent])
    return [tested, phones, cluster, heap, shipped]


def storms(plan):
    form = plan.form

    def storm(name, suite_name, seeds):
        suite, first = plan.suites[suite_name], {"MEERKAT_FIRST_SEED": str(form.seed)} if form.seed else {}
        # One thread keeps the job to the one core that the schedule gives it.
        return rust_job(plan, name, suite, suite.matching(STORM_TESTS[suite_name]), "--test-threads=1", limit=3600,
                        variables={"MEERKAT_SEEDS": str(seeds), **first})

    return [storm("storms", "cluster/simulation", form.simulation_seeds),
            storm("storms/cache", "router/meerkat_router", form.simulation_seeds),
            storm("storms/access", "tests/access", form.access_seeds),
            storm("storms/servers", "tests/nodes", form.server_seeds)]


def speed(plan):
    jobs = [rust_job(plan, name, suite, tests, "--test-threads=1", limit=3600)
            for name, suite in plan.suites.items() if (tests := thresholds.rust_tests(suite))]
    command = ["tests/interop/admin/run", "--long", "-k", admin_thresholds(plan)]
    jobs.append(optimized(plan, job(plan, "admin", command, limit=3600, environment=admin_sizes(plan))))
    return [*jobs, docker_job(plan, *docker_thresholds(plan))]


def timed_parts(form):
    """Returns the parts of which `speed` runs whole jobs. `upgrade` uses the program of `chaos`, and has its thresholds."""
    return [*thresholds.WHOLE_PARTS.values(), *["upgrade"] * form.is_timed("upgrade")]


def fuzz(plan):
    # With the same seed, a failure repeats.
    directory = {"FUZZ_TARGET_DIR": os.environ["CARGO_TARGET_DIR"] + "/fuzz"}
    return [job(plan, "fuzz", ["tests/fuzz/run", plan.form.fuzz_seconds], limit=3600, tells="^[a-z0-9]+: [0-9]+s .*",
                environment={**directory, "FUZZ_SEED": str(plan.form.seed or 1), "FUZZ_JOBS": "1"},
                builds=(preparation(plan, "fuzz", ["tests/fuzz/run", "--build"], environment=directory),))]
