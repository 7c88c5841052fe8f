"""The parts of the tests: what each runs, in the short form and in the long one."""
import functools
import os
import subprocess
import threading
from dataclasses import replace
from pathlib import Path

import cache
import packages
import rust_suites
import thresholds
from build import C, build
from schedule import Job
from services import Services

PARTS = {
    "lint": "format, licences, forbidden crates, new Python and shell scripts, the console (Clippy runs in every build)",
    "unit": "tests in Rust: of single functions, of whole servers in one process, of every store and service",
    "interop": "clients that none of us wrote, against the real binary over TLS",
    "admin": "the admin APIs, webhooks, the console and logins in organizations, with third-party software and the real binary",
    "migration": "imports from real Prosody and ejabberd servers and from MongooseIM's tables; exports to them",
    "postgres": "connection URLs against psql; PgBouncer; an unprivileged role, also on the newest PostgreSQL",
    "federation": "hosts with names: other servers, components, directories, push services, proxies, browsers (needs root)",
    "kill": "SIGKILL at random moments under load; every acknowledged message accounted for",
    "operators": "simulated operators revert, clone, rename, wipe, add and remove the nodes of a cluster on SQLite",
    "chaos": "real servers that are one cluster, in network namespaces: faults under load (needs root)",
    "upgrade": "the same with servers of each earlier release: a rolling upgrade, a rollback, and the upgrade again (needs root)",
    "failover": "three nodes under load while Patroni fails over between two PostgreSQL servers (needs root)",
    "packaging": "manual pages, completions, the systemd unit; a release and its Debian package",
    "monitoring": "alert rules and dashboards, with a real Prometheus that watches the server",
    "chart": "the Helm chart: what each value changes, and whether Kubernetes takes it",
    "docker": "the image and the compose stack under a real Docker daemon (needs root)",
    "guides": "the commands of the README and of the install and backup guides, as written (needs root)",
    "helm": "the chart in a real control plane of Kubernetes, as an operator uses it (needs root)",
    "count": "the work per routed message and per operation of a phone, against the numbers kept in tests/perf",
    "storms": "the simulation of many nodes and the model of access, with many seeds",
    "fuzz": "each fuzz target for a minute",
    "speed": "the tests that have speed thresholds, one at a time, after all other parts",
}
LONG_ONLY = {"upgrade", "guides", "helm", "storms", "fuzz", "speed"}
# What they need beside the programs: installed while the compiler works.
TOOLS = {"unit": ["kafka", "s3"], "interop": ["python", "node", "s3"], "admin": ["admin", "node"], "migration": ["admin"],
         "postgres": ["admin"],
         "federation": ["python", "node", "pebble"], "chart": ["helm"],
         "helm": ["helm", "helm4", "kubectl", "kubernetes"], "guides": ["python", "pebble"], "failover": ["python"],
         "speed": ["kafka", "s3", "admin", "node", "python"]}
# The commits from which a cluster must upgrade. `helm` uses only the first.
RELEASES = ["2544951", "6676382", "e7a1fcc9"]
LONG = {"MEERKAT_OUTAGE_SECONDS": "60"}

# What takes longest, in the order in which it begins, with how many processors it keeps busy, databases included. Everything
# else takes one, for seconds. With more at a time all of it takes as long, and time limits are reached.
LONGEST = {
    # A job that needs more than one core must be first, or it finds room only at the end, and runs alone.
    "federation": 1.5, "cluster": 0.5, "nodes": 1, "meerkat_modules": 1, "meerkat_backends": 1,
    "interop": 0.5, "admin": 1, "kafka": 0.5, "outages": 0.5, "stores": 1, "postgres": 1, "scenarios": 1,
    "scenarios-replicas": 1, "scenarios-replica": 1, "chaos-sqlite": 1.5,
    "helm": 1, "docker-guides": 1, "guides": 1, "failover": 1, "chaos": 1, **{f"upgrade-{commit}": 1 for commit in RELEASES},
    "migration": 1, "meerkatctl": 1, "compat": 1, "chart": 1, "cold": 1, "count": 1, "access": 1, "redis": 0.5,
    "upgrade-differing": 1, "store_faults": 0.5, "phones": 0.5,
    "docker": 0.5, "uploads": 0.5, "timely": 0.5, "monitoring": 0.5, "links": 0.5, "diagnostics": 0.5,
}
# Rust tests that only the long form runs, by suite. Keep the summary in docs/development/testing.md current.
SLOW_TESTS = {
    "tests/access": ["opt_outs::"],
    "tests/stores": ["on_postgres_over_tls::", "on_three_replicas", "copies::random_writes", "copies::the_upgrade",
                     "copies::a_node_that_missed"],
    "tests/kafka": ["kill::one_server_on_sqlite", "kill::two_servers_on_postgres", "secure::every_mechanism_over_tls",
                    "full::drop_policy_discards_the_oldest_events_and_chat_continues", "logins::client_certificate_authenticates_to_the_broker",
                    "logins::tokens_are_refreshed_and_an_endpoint_outage_lets_chat_through_in_time",
                    "logins::a_token_file_is_read_again", "full::wait_policy_rejects_messages_and_loses_no_events"],
    "tests/nodes": ["fan_out::only_nodes_with_recipients_get_messages_among_50",
                    "fan_out::all_nodes_get_messages_during_an_upgrade_among_50"],
    # They simulate up to an hour of Raft heartbeats, and also run on one node.
    "tests/scenarios": ["reporting/rate_limit on two nodes", "push/long_hibernation on two nodes",
                        "push/hibernation_follows_registration on two nodes", "register/reset_link_expires on two nodes"],
    "tests/cold": ["archiving::move_ends_under_a_lease_of_one_second"],
    "tests/postgres": ["faults::hung_connections_cause_no_loss_or_duplicates",
                       "autocommit::publish_", "autocommit::logout_",
                       "faults::database_restart_loses_nothing_and_is_overcome_in_time",
                       "large_partitions::partition_job_ends_under_a_lease_of_one_second",
                       "relays::four_nodes_share_a_backlog_in_order_and_replace_each_other",
                       "statement_counts::message_costs_at_most_one_read_beside_10_000_sessions",
                       "pooler::store_survives_a_database_restart_behind_pgbouncer",
                       "moved_name::",
                       "owner_locks::fifty_nodes_commit_in_time"],
    "tests/redis": ["faults::results_during_redis_outages_are_right_and_in_time",
                    "sentinel::failover_to_a_stale_replica_causes_no_wrong_results"],
    "tests/meerkatctl": ["aws_credentials::temporary_credentials_are_refreshed_and_outlast_an_outage_of_their_source",
                         "aws_credentials::every_source_signs_requests_that_s3_accepts",
                         "starting::doctor_checks_a_server_that_waits_for_its_database",
                         "overload::flood::ten_times_the_load_that_fits", "overload::flood::many_senders_of_large_stanzas"],
    "tests/cluster": ["backup::cluster_recovers_from_a_dump_older_than_one_of_its_nodes",
                      "failover::a_node_that_starts_on_a_physical_copy_does_not_switch_the_cluster_to_it",
                      "backup::another_identity_is_final_only_when_no_other_node_is_joining",
                      "departures::statements::statements_do_not_grow_with_sessions",
                      "directories::separate_directories_are_reported",
                      "embedded::backups::", "embedded::faults::", "embedded::resizing::", "embedded::reconfiguring::",
                      "embedded::disks::", "embedded::flipped_bits::", "embedded::large_copy::", "embedded::handover::",
                      "embedded::forming::node_with_its_own_accounts_is_refused_and_keeps_them",
                      "embedded::waiting::", "embedded::comparing::", "embedded::reverts::",
                      "restored::node_whose_log_differs", "restored::clone_exits",
                      "joining::unresolvable_address_is_reported_on_both_nodes",
                      "lost_disks::survivor_of_two_nodes_accepts_logins_again",
                      "cookie::the_cookie_changes_with_a_stop_of_all_nodes",
                      "directories::a_shared_directory_stays_shared_until_a_node_gets_a_copy",
                      "failover::all_nodes_leave_the_old_primary_when_the_name_moves_for_one",
                      "failover::a_node_that_finds_only_the_old_primary_is_not_ready",
                      "lost_disks::cluster_is_recreated_when_all_nodes_return_without_disks",
                      "operator::bootstrap_recreates_the_cluster_after_most_disks_are_lost"],
    "tests/outages": ["standby::a_failover_to_a_streaming_replica_is_followed_in_time",
                      "unavailable::a_database_hang_is_overcome_in_time",
                      "disk::a_full_wal_disk_is_overcome_in_time",
                      "conflicts::deadlocks_and_serialisation_failures_are_overcome_in_time",
                      "conflicts::connections_killed_in_mid_transaction_are_overcome_in_time"],
}
# The exceptions to SLOW_TESTS: the likeliest ways for the default cluster to lose data.
GATE_TESTS = {
    "tests/cluster": ["embedded::faults::killing_the_leader_loses_and_duplicates_no_acknowledged_message",
                      "embedded::faults::primary_with_an_empty_disk_joins_the_running_nodes",
                      "embedded::resizing::one_node_grows_to_three_and_shrinks_to_one_under_load"],
}


def described():
    return "parts:\n" + "\n".join(f"  {name:12}{about}" for name, about in PARTS.items())


def run(chosen, is_long, source, schedule):
    """`chosen`: the parts that are wanted, or none for all of the form."""
    wanted = [part for part in PARTS if part in chosen or not chosen and (is_long or part not in LONG_ONLY)]
    os.environ.update(LONG if is_long else {})
    if "lint" in wanted:
        schedule.run(lint(source))
        if any(done.failed for done in schedule.done):
            return
    # Not beside the build: both leave a program `meerkat` in the same folder. The copy has no history.
    if "helm" in wanted:
        install(cache.CHECKOUT, "released", C)
    if "upgrade" in wanted or "speed" in wanted and is_long:
        for commit in RELEASES:
            released(commit)
    services = Services(source)
    preparing = Preparing(source, wanted, is_long, services)
    preparing.start()
    try:
        # Nothing runs examples and benchmarks: the long form has Clippy look at them.
        programs, artifacts = build(source, "--all-targets" if is_long else "--tests")
        cache.thin(Path(os.environ["CARGO_TARGET_DIR"]), artifacts)
        preparing.finish()
        binaries = {program.name: program.path for program in programs if not program.is_test}
        os.environ["MEERKAT_BIN"] = str(binaries["meerkat"])
        # `speed` runs these parts itself, so they need not run twice.
        alone = ["speed", *whole_parts(is_long)] if "speed" in wanted else []
        parts = [globals()[part] for part in wanted if part not in ("lint", *alone)]
        jobs = [job for part in parts for job in part(source, programs, binaries, is_long)]
        order = list(LONGEST)
        jobs.sort(key=lambda job: order.index(job.short_name) if job.short_name in LONGEST else len(order))
        schedule.run(jobs)
        if alone:
            schedule.run_alone(speed(source, programs, binaries, is_long))
    finally:
        # Where this ends early, they end with this process.
        if not preparing.is_alive():
            services.stop()


def install(source, tool, environment=None):
    """What `tests/install` installs; the variable for whoever needs it says where it is."""
    command, environment = [source / "tests/install", tool], {**os.environ, **(environment or {})}
    place = subprocess.check_output(command, env=environment, text=True).strip()
    os.environ[f"MEERKAT_TESTS_{tool.upper().replace('-', '_')}"] = place
    return place


@functools.cache
def released(commit):
    """Returns the server of that commit, and compiles it if the cache does not have it."""
    command = [cache.CHECKOUT / "tests/install", "released", commit]
    return Path(subprocess.check_output(command, env={**os.environ, **C}, text=True).strip()) / "meerkat"


class Preparing(threading.Thread):
    """What the tests need beside the compiled programs."""

    def __init__(self, source, parts, is_long, services):
        super().__init__(daemon=True)
        self._source, self._services, self._failure = source, services, None
        self._parts, self._is_long = parts, is_long
        self._tools = dict.fromkeys(tool for part in parts for tool in TOOLS.get(part, []))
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


def job(name, command, **more):
    return Job(name, command, LONGEST.get(name.rpartition("/")[2], 1), **more)


def unit(_source, programs, _binaries, is_long):
    # Rust's test runner tells how long each test took only to those who may use what is not stable yet.
    environment = {"RUSTC_BOOTSTRAP": "1"}
    jobs = []
    suites = rust_suites.find(programs)
    # In both forms, so that both report a stale entry.
    short_form = rust_suites.without(suites, SLOW_TESTS, GATE_TESTS)
    for name, suite in (suites if is_long else short_form).items():
        program, command = suite.program, suite.command("-Zunstable-options", "--report-time")
        # The cluster tests run one at a time, so their slow ones add up.
        longer = {}
        if name == "tests/cluster":
            longer = {"limit": 1800, "port_shares": 4} if is_long else {"port_shares": 2}
        jobs.append(job(name, command, environment=environment, folder=program.package, **longer))
        if is_long and name == "tests/scenarios":
            jobs += [job(f"{name}-{short}", [program.path, "--replicated", cases], folder=program.package, limit=5400)
                     for short, cases in (("replica", "on one replica"), ("replicas", "on three replicas"))]
    return jobs


def interop(source, _programs, _binaries, _is_long):
    return [job("interop", ["tests/interop/clients/run"], folder=source, uses_standard_ports=True)]


def admin(source, _programs, _binaries, is_long):
    command = ["tests/interop/admin/run", *["--long"] * is_long]
    # Each of its servers has eight listeners.
    return [job("admin", command, folder=source, limit=3600, port_shares=8 if is_long else 2)]


def migration(source, _programs, _binaries, is_long):
    command = ["tests/interop/migration/run", *["--long"] * is_long]
    return [job("migration", command, folder=source, limit=3600, port_shares=8 if is_long else 2)]


def postgres(source, _programs, _binaries, is_long):
    command = ["tests/interop/postgres/run", *["--long"] * is_long]
    return [job("postgres-interop", command, folder=source, limit=3600, port_shares=4 if is_long else 1)]


def kill(_source, _programs, binaries, is_long):
    return [
        job(f"kill/{store}", [binaries["kill"], binaries["meerkat"], kills, seed, store], limit=3600,
            tells="^kill: sent.*")
        for store, kills, seed in (("sqlite", 200 if is_long else 20, 1), ("postgres", 50 if is_long else 5, 2))
    ]


def operators(_source, _programs, binaries, is_long):
    firsts, seeds = (range(1, 501, 100), 100) if is_long else ([1], 3)
    return [job(f"operators/{first}", [binaries["operators"], first, seeds], limit=3600) for first in firsts]


def chaos(source, _programs, binaries, is_long):
    faults = [] if is_long else ["kill-leader", "minority"]
    jobs = in_networks("chaos", faults, 60 if is_long else 10, source, binaries)
    if is_long:
        jobs += in_networks("chaos-sqlite", ["--store", "sqlite"], 60, source, binaries)
        jobs += in_networks("chaos-one-node", ["--store", "sqlite", "--nodes", "1"], 20, source, binaries)
    return jobs


def upgrade(source, _programs, binaries, _is_long):
    rolling = [job for commit in RELEASES
               for job in in_networks(f"upgrade-{commit}", ["--released", released(commit), "upgrade"], 60, source, binaries)]
    rolling += in_networks("upgrade-differing", ["--released", released("e7a1fcc9"), "--store", "sqlite", "upgrade-differing"],
                           30, source, binaries)
    tokens = job("upgrade-tokens", ["tests/interop/network/run", "tokens_of_the_well_known_cookie_end_with_the_upgrade"],
                 folder=source, environment={"MEERKAT_RELEASED": str(released("e7a1fcc9"))})
    return [*rolling, tokens] if rolling else []


def federation(source, _programs, _binaries, is_long):
    command = ["tests/interop/network/run", *["--long"] * is_long]
    return [job("federation", command, folder=source, limit=3600)] if has_networks("federation") else []


def failover(source, _programs, _binaries, is_long):
    if not has_networks("failover"):
        return []
    return [job("failover", ["tests/faults/failover/run", *["--long"] * is_long], folder=source, limit=3600, tells=r"^\| [a-z].*")]


def has_networks(name):
    probe = ["unshare", "--net", "--mount", "ip", "link", "add", "meerkats", "type", "bridge"]
    if subprocess.run(probe, capture_output=True).returncode:
        print(f"tests/run: no network namespaces may be made here (root is needed): {name} is left out", flush=True)
        return False
    return True


def in_networks(name, arguments, seconds, source, binaries):
    if not has_networks(name):
        return []
    return [job(name, ["tests/faults/chaos/run", *arguments], folder=source, limit=3600, tells=r"^(?:\| [a-z]|chaos: upgrade from ).*",
                environment={"MEERKAT_CHAOS": str(binaries["chaos"]), "SECONDS_EACH": str(seconds)})]


def packaging(source, _programs, _binaries, is_long):
    return [job("packaging", ["tests/deploy/packaging/run", *["all"] * is_long], folder=source, limit=3600)]


def monitoring(source, _programs, binaries, _is_long):
    return [job("monitoring", ["tests/deploy/monitoring/run", binaries["meerkat"]], folder=source)]


def chart(source, _programs, _binaries, _is_long):
    return [job("chart", ["tests/deploy/helm/run"], folder=source)]


def docker(source, _programs, _binaries, is_long):
    image = job("docker", ["tests/deploy/docker/run", *["--short"] * (not is_long)], folder=source, limit=3600)
    as_written = job("docker-guides", ["tests/deploy/docker/guides"], folder=source, limit=3600)
    return [image, as_written] if is_long else [image]


def guides(source, _programs, _binaries, _is_long):
    return [job("guides", ["tests/deploy/guides/run"], folder=source, limit=3600)] if has_networks("guides") else []


def helm(source, _programs, _binaries, _is_long):
    return [job("helm", ["tests/deploy/kubernetes/run"], folder=source, limit=3600, tells=r"^\S+ +(?:passed|failed) .*")]


def count(source, _programs, binaries, is_long):
    more = {"folder": source, "limit": 3600, "tells": "^callgrind: .*"}
    tested = job("count", ["tests/perf/callgrind/run", "dev", binaries["route"]], **more)
    heap = job("count/heap", ["tests/perf/callgrind/heap", "dev", binaries["route"]], **{**more, "tells": "^heap: .*"})
    phones = job("count/phones", ["tests/perf/counts/run", Path(binaries["counted-server"]).parent], folder=source)
    shipped = Job("count/dist", ["tests/perf/callgrind/run", "dist"], 2, **more)
    return [tested, phones, heap, shipped] if is_long else [tested, phones]


def storms(_source, programs, _binaries, _is_long):
    suites = rust_suites.find(programs)

    def storm(name, suite, seeds, *patterns):
        command = suite.command(tests=suite.matching(patterns))
        return Job(name, command, 2, {"MEERKAT_SEEDS": str(seeds)}, suite.program.package, limit=3600)

    return [storm("storms", suites["cluster/simulation"], 100),
            storm("storms/access", suites["tests/access"], 200),
            storm("storms/servers", suites["tests/nodes"], 60, "rooms_survive", "notifications_survive", "messages_survive")]


def speed(source, programs, binaries, is_long):
    jobs = [Job(name, suite.command("--test-threads=1", tests=tests), folder=suite.program.package, limit=3600)
            for name, suite in rust_suites.find(programs).items() if (tests := thresholds.rust_tests(suite))]
    for suite, part in thresholds.PYTHON_SUITES.items():
        tests = thresholds.python_tests(source / suite)
        is_pytest = (source / suite / "pytest.ini").exists()
        selection = ["--long", "-k", " or ".join(tests)] if is_pytest else [name.replace("_", "-") for name in tests]
        if tests:
            jobs.append(Job(part, [f"{suite}/run", *selection], folder=source, limit=3600))
    jobs += [job for part in whole_parts(is_long) for job in globals()[part](source, programs, binaries, is_long)]
    return [replace(job, name=f"speed/{job.name}", environment={**job.environment, "MEERKAT_SPEED": "1"}) for job in jobs]


def whole_parts(is_long):
    """Returns the parts that `speed` runs in full. `upgrade` uses the program of `chaos`, and has its thresholds."""
    return [*thresholds.WHOLE_PARTS.values(), *["upgrade"] * is_long]


def fuzz(source, _programs, _binaries, _is_long):
    # The same chance each time: what fails, fails again. Long runs by hand take another each time.
    environment = {"FUZZ_SEED": "1", "FUZZ_TARGET_DIR": os.environ["CARGO_TARGET_DIR"] + "/fuzz"}
    return [Job("fuzz", ["tests/fuzz/run", "60"], 2, environment, source, limit=3600, tells="^[a-z]+: [0-9]+s .*")]
