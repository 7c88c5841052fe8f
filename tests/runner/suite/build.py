"""Compiles once what all tests use: their own programs and the server's, in one profile, looked at by Clippy."""
import json
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

# librdkafka ignores the profile, and spends most of its build on `-g -O2`. This replaces those flags for `make` alone:
# CFLAGS would also recompile the C libraries that the tests share with `cargo run`.
C = {"GNUMAKEFLAGS": r"CPPFLAGS=-fPIC\ -I."}
# `cargo test` with Clippy as the compiler, which refuses warnings: what it has looked at is what is run. `cargo clippy`
# keeps nothing that can run, and would compile everything for itself.
CLIPPY = {
    # Relative to the copy of the checkout. Cargo would recompile the workspace for each other path.
    "RUSTC_WORKSPACE_WRAPPER": "tests/runner/suite/compiler",
    "CARGO_BUILD_WARNINGS": "deny",
}
ENVIRONMENT = {**C, **CLIPPY}


@dataclass
class Program:
    name: str
    path: Path
    package: Path
    is_test: bool


class BuildFailed(Exception):
    pass


def build(source, *more_targets):
    """Everything in the workspace, with all features: with fewer packages chosen Cargo gives what they depend on other
    features, and compiles it once more. Gives the programs, and all files that were made or are still good."""
    # `--tests` leaves out a target with `test = false`, even beside its name.
    lines = _compile(source, "--tests", *more_targets) + _compile(source, "--test", "integration")
    programs, artifacts = [], []
    for line in lines:
        message = json.loads(line)
        artifacts += message.get("filenames", [])
        if message.get("executable") and message["target"]["kind"][0] in ("lib", "bin", "test"):
            programs.append(Program(
                message["target"]["name"], Path(message["executable"]),
                Path(message["manifest_path"]).parent, message["profile"]["test"]))
    return list({program.path: program for program in programs}.values()), artifacts


def _compile(source, *targets):
    command = ["cargo", "test", "--workspace", "--locked", "--no-run", *targets, "--message-format", "json-render-diagnostics"]
    cargo = subprocess.run(command, cwd=source, env={**os.environ, **ENVIRONMENT}, stdout=subprocess.PIPE, text=True)
    if cargo.returncode:
        raise BuildFailed
    return cargo.stdout.splitlines()
