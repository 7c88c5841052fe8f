"""Selects the parts whose result a change can alter, for `tests/run all --since COMMIT`."""
import subprocess
from pathlib import PurePosixPath

from cache import CHECKOUT

EVERYTHING = "*"
STORES = "scenarios tests/stores tests/store_faults tests/compat tests/cold kill upgrade count"
POSTGRES = "tests/postgres tests/outages postgres failover chaos"
CLUSTER = "tests/cluster tests/nodes tests/availability tests/compat storms operators chaos upgrade"
STANZAS = "scenarios tests/nodes tests/access tests/boundaries storms interop admin federation count"
COMMANDS = "tests/meerkatctl tests/boundaries tests/access tests/compat admin"
DEPLOYMENTS = "docker guides helm packaging"
# The first pattern that matches a file decides. A suite of tests/integration is selected by its own files.
RULES = [
    ("{README.md,docs/getting-started/**,docs/install/debian.md,docs/install/network.md}", "guides admin"),
    ("docs/operate/{backup,disaster-recovery}.md", "guides admin"),
    ("docs/install/docker.md", "docker admin"),
    ("docs/install/kubernetes*", "helm admin"),
    ("docs/{operate/everyday,configure/reverse-proxy,features/calls,features/reach}.md", "federation admin"),
    ("docs/migrate/**", "migration docker helm admin"),
    ("docs/operate/runbooks.md", "monitoring admin"),
    ("docs/**", "admin"),
    ("{**/*.md,LICENSE,rustfmt.toml,.git*,.ci/**,tests/runner/checks/**,tests/perf/admin/**,tests/perf/import/**}", ""),
    ("{docker/monitoring/**,tests/deploy/monitoring/**}", "monitoring chart"),
    ("{docker/**,.dockerignore,tests/deploy/docker/**}", "docker helm"),
    ("{helm/**,tests/deploy/helm/**,tests/deploy/kubernetes/**}", "chart helm"),
    ("{packaging/**,tests/deploy/packaging/**,tests/deploy/guides/**}", "packaging guides admin"),
    ("xmpp-core/**", f"{STANZAS} fuzz tests/compat"),
    ("{cluster/**,server/membership/**}", f"{CLUSTER} helm"),
    ("server/backends/src/kafka/**", "tests/kafka"),
    ("server/backends/src/redis/**", "tests/redis"),
    ("server/backends/src/{aws,s3}/**", "tests/uploads tests/cold tests/meerkatctl tests/kafka"),
    ("server/backends/src/auth/**", "admin federation tests/access"),
    ("server/backends/src/postgres/**", f"{STORES} {POSTGRES} migration"),
    ("server/backends/src/{sqlite,replicated}/**", f"{STORES} {CLUSTER} tests/meerkatctl migration"),
    ("{server/backends/**,server/storage/**,priv/*.sql}", f"{STORES} {POSTGRES} {CLUSTER} migration"),
    ("server/pgconnect/**", POSTGRES),
    ("server/{convert,import,sources}/**", "migration tests/stores tests/meerkatctl fuzz"),
    ("server/{admin,admin-http}/**", COMMANDS),
    ("server/{ctl,doctor,installation}/**", f"{COMMANDS} tests/cluster migration federation {DEPLOYMENTS}"),
    ("server/telemetry/**", "tests/diagnostics tests/compat tests/cluster monitoring count"),
    ("server/net/**", "interop admin federation fuzz tests/uploads"),
    ("server/modules/**", STANZAS),
    ("server/services/**", f"{STANZAS} {COMMANDS} tests/cold tests/uploads tests/kafka"),
    ("server/{router,transport}/**", f"{STANZAS} {CLUSTER} tests/outages tests/uploads kill fuzz speed"),
    ("priv/**", "admin federation"),
    ("tests/scenarios/**", "scenarios"),
    ("tests/stores/**", "tests/stores"),
    ("tests/compat/**", "tests/compat"),
    ("tests/quick/**", "cargo"),
    ("tests/faults/chaos/**", "chaos upgrade"),
    ("tests/faults/failover/**", "failover"),
    ("tests/faults/kill/**", "kill"),
    ("tests/faults/operators/**", "operators"),
    ("tests/fuzz/**", "fuzz"),
    ("tests/interop/admin/**", "admin"),
    ("tests/interop/clients/**", "interop admin federation"),
    ("tests/interop/migration/**", "migration"),
    ("tests/interop/network/**", "federation"),
    ("tests/interop/postgres/**", "postgres"),
    ("tests/perf/load/**", "count admin federation"),
    ("tests/perf/**", "count"),
    # What all parts share: the configuration, the node's start, the manifests, and the harness.
    ("**", EVERYTHING),
]


def changed_files(commit: str) -> list[str]:
    """Returns the files that differ from the commit on which this branch and `commit` are based, and the new ones."""
    commands = (["diff", "--name-only", "--no-renames", "-z", "--merge-base", commit, "--"],
                ["ls-files", "--others", "--exclude-standard", "-z"])
    return [name for words in commands
            for name in subprocess.check_output(["git", *words], cwd=CHECKOUT, text=True).split("\0") if name]


def parts(files: list[str]) -> set[str]:
    """Returns names of parts and of Rust suites, among them `EVERYTHING` if no smaller selection is safe."""
    return {part for file in files for part in _parts_of(PurePosixPath(file))}


def _parts_of(file: PurePosixPath) -> list[str]:
    if file.is_relative_to("tests/integration") and file.suffix != ".md" and file.name != "main.rs":
        return [f"tests/{file.parts[2].removesuffix('.rs')}"]
    return next(names for pattern, names in RULES if any(map(file.full_match, expand(pattern)))).split()


def expand(pattern: str) -> list[str]:
    """Expands a pair of braces, as a shell does."""
    before, _, rest = pattern.partition("{")
    choices, _, after = rest.partition("}")
    return [before + choice + after for choice in choices.split(",")]
