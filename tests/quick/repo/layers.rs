//! The rules of the layers: who may know whom (ARCHITECTURE.md, "Layers").

use std::fs;
use std::path::{Path, PathBuf};

use meerkat_tests::files::files_below;

use crate::repo::root;

/// In files below `layer`, no line of code may contain any of `never`.
struct Rule {
    layer: &'static str,
    except: &'static [&'static str],
    never: &'static [&'static str],
    reason: &'static str,
}

const RULES: &[Rule] = &[
    Rule {
        layer: "xmpp-core/src",
        except: &[],
        never: &[
            "tokio::",
            "TcpStream",
            "TcpListener",
            "UdpSocket",
            "std::fs",
            "SystemTime",
            "Instant::now",
            "rand::",
            "std::thread",
        ],
        reason: "xmpp-core uses no sockets, tasks, clocks, randomness or files",
    },
    Rule {
        layer: "cluster/src",
        except: &[],
        never: &[
            "use server::",
            "Stanza",
            "sqlx",
            "xmpp_core::xml",
            "xmpp_core::stanza",
        ],
        reason: "cluster handles JIDs and sessions, and never inspects a peer message",
    },
    Rule {
        layer: "cluster/src",
        except: &["cluster/src/raft"],
        never: &["openraft::", "redb::"],
        reason: "openraft's API is unstable, so only one directory uses it",
    },
    Rule {
        layer: "server/modules/src",
        except: &[],
        never: &[
            "meerkat_net::socket",
            "meerkat_net::xml_stream",
            "tokio::net",
        ],
        reason: "modules use no sockets",
    },
    Rule {
        layer: "server/transport/src/http",
        except: &[],
        never: &["meerkat_router"],
        reason: "the HTTP routes handle no stanzas",
    },
    Rule {
        layer: "server/transport/src/s2s",
        except: &[],
        never: &["crate::c2s"],
        reason: "server streams are independent of client streams",
    },
    Rule {
        layer: "server/services/src/acme",
        except: &[],
        never: &["meerkat_router::session"],
        reason: "ACME uses no sessions",
    },
    Rule {
        layer: "server/ctl/src",
        except: &[
            "server/ctl/src/db/error.rs",
            "server/ctl/src/db/execute.rs",
            "server/ctl/src/db/force_new_cluster.rs",
            "server/ctl/src/db/status.rs",
            "server/ctl/src/kubernetes/api.rs",
            "server/ctl/src/migrate/destination.rs",
        ],
        never: &["meerkat_storage", "tokio::"],
        reason: "meerkatctl reaches a running server only through the control socket",
    },
    Rule {
        layer: "server/admin/src/commands",
        except: &[],
        never: &["crate::socket", "crate::ad_hoc"],
        reason: "a command must work through every front end",
    },
    Rule {
        layer: "server/src/daemon",
        except: &[],
        never: &["meerkat_ctl"],
        reason: "the server does not depend on meerkatctl",
    },
    Rule {
        layer: "server/backends/src",
        except: &["server/backends/src/postgres"],
        never: &["sqlx::"],
        reason: "only the PostgreSQL backend uses sqlx",
    },
    Rule {
        layer: "server/backends/src",
        except: &["server/backends/src/sqlite"],
        never: &["rusqlite::"],
        reason: "only the SQLite backend uses rusqlite",
    },
];

/// The crates below `server/`, and those that each may depend on. `NAME+` also allows what `NAME`
/// may depend on.
const CRATES: &[(&str, &str)] = &[
    ("base", ""),
    ("config", "base"),
    ("storage", "base"),
    ("sources", "base net pgconnect"),
    ("convert", "config+ sources"),
    ("net", "config+"),
    ("pgconnect", "net+"),
    ("telemetry", "net+ storage"),
    ("backends", "pgconnect+ storage"),
    ("router", "telemetry+"),
    ("services", "router+"),
    ("transport", "services+"),
    ("modules", "services+"),
    ("import", "config+ storage router services modules sources"),
    ("installation", "net+ convert services"),
    ("membership", "router+ backends"),
    (
        "node",
        "membership+ services transport modules installation",
    ),
    ("doctor", "node+"),
    ("admin", "doctor+ sources"),
    ("admin-http", "config+ services transport admin"),
    (
        "ctl",
        "installation+ backends+ sources import membership doctor admin",
    ),
];

/// Prefixes of the libraries that only `backends` may depend on. `sources` also uses sqlx, to read
/// the databases of other servers, and `pgconnect` opens the connections of both.
const DRIVERS: &[&str] = &[
    "sqlx",
    "rusqlite",
    "aws-sdk",
    "aws-config",
    "rdkafka",
    "redis",
    "ldap3",
];

/// The parts of `modules` that other modules build on.
const SHARED_MODULES: &[&str] = &[
    "filter",
    "muc",
    "pubsub",
    "push",
    "caps::cache",
    "inbox::unread",
    "vcard::{COLLECTION, KEY}",
];

#[test]
fn crates_depend_only_on_lower_layers() {
    let manifests = files_below(&root().join("server"), &|directory| {
        directory.ends_with("src")
    });
    let count = manifests
        .iter()
        .filter(|file| file.ends_with("Cargo.toml"))
        .count();
    assert_eq!(count, CRATES.len() + 1, "add each new crate to CRATES");
    for (name, _) in CRATES {
        let manifest = root().join("server").join(name).join("Cargo.toml");
        let manifest = fs::read_to_string(manifest).expect("a manifest");
        for line in manifest
            .lines()
            .filter(|line| line.contains("workspace = true"))
        {
            let dependency = line.split(['.', ' ']).next().unwrap_or_default();
            let is_allowed = match dependency.strip_prefix("meerkat-") {
                Some(other) => may_depend(name, other),
                None if DRIVERS.iter().any(|driver| dependency.starts_with(driver)) => {
                    *name == "backends"
                        || (["sources", "pgconnect"].contains(name)
                            && dependency.starts_with("sqlx"))
                }
                None => dependency != "server" && (*name, dependency) != ("config", "cluster"),
            };
            assert!(is_allowed, "{name} must not depend on {dependency}");
        }
    }
}

#[test]
fn directories_use_nothing_that_their_rule_forbids() {
    let mut broken = Vec::new();
    for rule in RULES {
        let files = source_files(&root().join(rule.layer));
        assert!(
            !files.is_empty(),
            "{} has no files: the rule is out of date",
            rule.layer
        );
        for file in files {
            let name = file
                .strip_prefix(root())
                .expect("a file of the workspace")
                .display()
                .to_string();
            if rule.except.iter().any(|except| name.starts_with(except)) {
                continue;
            }
            let text = fs::read_to_string(&file).expect("a source file");
            for (number, line) in code(&text) {
                if rule.never.iter().any(|word| line.contains(word)) {
                    broken.push(format!(
                        "{name}:{number}: {} ({})",
                        line.trim(),
                        rule.reason
                    ));
                }
            }
        }
    }
    assert!(broken.is_empty(), "{}", broken.join("\n"));
}

/// Code that two modules need belongs in `services`, in the router or in [`SHARED_MODULES`].
#[test]
fn modules_do_not_use_each_other() {
    let modules = root().join("server/modules/src");
    let mut broken = Vec::new();
    for file in source_files(&modules)
        .iter()
        .filter(|file| !file.ends_with("lib.rs"))
    {
        let inside = file.strip_prefix(&modules).expect("a file of the crate");
        let own = inside
            .iter()
            .next()
            .expect("a name")
            .to_string_lossy()
            .replace(".rs", "");
        let text = fs::read_to_string(file).expect("a source file");
        for (number, line) in code(&text) {
            let Some((_, used)) = line.split_once("crate::") else {
                continue;
            };
            if !SHARED_MODULES
                .iter()
                .chain([&own.as_str()])
                .any(|module| used.starts_with(module))
            {
                broken.push(format!("{}:{number}: {}", inside.display(), line.trim()));
            }
        }
    }
    assert!(broken.is_empty(), "{}", broken.join("\n"));
}

#[test]
fn code_after_a_test_item_is_checked() {
    let text = "\
#[cfg(test)]
mod tests;
use a;
impl A {
    #[cfg(test)]
    #[track_caller]
    fn helper(
    ) {
        if true {
        }
    }
    fn b() {}
}";
    let lines: Vec<&str> = code(text)
        .into_iter()
        .map(|(_, line)| line.trim())
        .collect();
    assert_eq!(lines, ["use a;", "impl A {", "fn b() {}", "}"]);
}

fn may_depend(name: &str, other: &str) -> bool {
    let (_, lower) = CRATES.iter().find(|row| row.0 == name).expect("a crate");
    lower.split(' ').any(|lower| match lower.strip_suffix('+') {
        Some(lower) => lower == other || may_depend(lower, other),
        None => lower == other,
    })
}

/// Returns the numbered lines that are neither comments nor part of a `#[cfg(test)]` item.
pub(super) fn code(text: &str) -> Vec<(usize, &str)> {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let mut lines = text
        .lines()
        .zip(1..)
        .filter(|(line, _)| !line.trim_start().starts_with("//"));
    let mut code = Vec::new();
    while let Some((line, number)) = lines.next() {
        if line.trim() == "#[cfg(test)]" {
            // rustfmt ends an item at the indentation of its attribute.
            lines.find(|(last, _)| indent(last) == indent(line) && last.ends_with([';', '}', ',']));
        } else {
            code.push((number, line));
        }
    }
    code
}

/// Returns the Rust files below a directory, without tests and their helpers.
pub(super) fn source_files(directory: &Path) -> Vec<PathBuf> {
    let is_test = |path: &Path| {
        path.file_stem()
            .is_some_and(|name| name == "tests" || name == "testing")
    };
    let mut files = files_below(directory, &is_test);
    files.retain(|file| file.extension().is_some_and(|ending| ending == "rs") && !is_test(file));
    files
}
