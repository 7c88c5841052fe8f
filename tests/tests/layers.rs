//! The rules of the layers: who may know whom (ARCHITECTURE.md, "Layers").

use std::fs;
use std::path::{Path, PathBuf};

use meerkat_tests::files::files_below;

/// In files below `layer`, no line of code may contain any of `never`.
struct Rule {
    layer: &'static str,
    except: &'static [&'static str],
    never: &'static [&'static str],
    why: &'static str,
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
        why: "xmpp-core knows no sockets, tasks, clock, chance or files",
    },
    Rule {
        layer: "cluster/src",
        except: &[],
        never: &["use server::", "Stanza", "sqlx", "xmpp_core::xml", "xmpp_core::stanza"],
        why: "cluster knows addresses and sessions, never what a peer message holds",
    },
    Rule {
        layer: "cluster/src",
        except: &["cluster/src/raft"],
        never: &["openraft::", "redb::"],
        why: "openraft's API is not settled: one folder follows it",
    },
    Rule {
        layer: "server/src/modules",
        except: &[],
        never: &["crate::plugins", "crate::c2s", "crate::s2s", "crate::streams", "sqlx", "tokio::net"],
        why: "a module never sees a plugin or a socket",
    },
    Rule {
        layer: "server/src/plugins",
        except: &[],
        never: &["crate::session", "crate::router", "crate::modules", "crate::c2s", "crate::module_registry"],
        why: "a plugin knows storage.rs alone",
    },
    Rule {
        layer: "server/src/http",
        except: &[],
        never: &["crate::router", "crate::session", "crate::modules", "crate::plugins", "crate::node"],
        why: "HTTP knows uploads, and no stanza",
    },
    Rule {
        layer: "server/src/cold",
        except: &[],
        never: &["crate::router", "crate::session", "crate::modules", "crate::plugins", "crate::node"],
        why: "the cold archive is a store over a store",
    },
    Rule {
        layer: "server/src/router",
        except: &[],
        never: &["crate::modules", "crate::plugins", "crate::c2s", "crate::s2s", "crate::streams", "sqlx"],
        why: "the router calls hooks and knows no module",
    },
    Rule {
        layer: "server/src/s2s",
        except: &[],
        never: &["crate::modules", "crate::plugins", "crate::c2s", "crate::node"],
        why: "a server stream knows the router, and no module",
    },
    Rule {
        layer: "server/src/muc",
        except: &[],
        never: &[
            "crate::modules",
            "crate::plugins",
            "crate::c2s",
            "crate::s2s",
            "crate::streams",
            "crate::node",
        ],
        why: "rooms know the router and storage, and no socket",
    },
    Rule {
        layer: "server/src/push",
        except: &[],
        never: &["crate::modules", "crate::plugins", "crate::c2s", "crate::streams", "crate::node"],
        why: "push knows the router and storage, and no client's socket",
    },
    Rule {
        layer: "server/src/pubsub",
        except: &[],
        never: &[
            "crate::modules",
            "crate::plugins",
            "crate::c2s",
            "crate::s2s",
            "crate::streams",
            "crate::node",
        ],
        why: "PubSub knows the router and storage, and no socket",
    },
    Rule {
        layer: "server/src/acme",
        except: &[],
        never: &["crate::modules", "crate::plugins", "crate::session", "crate::c2s", "crate::node"],
        why: "ACME knows the store and TLS, and no session",
    },
    Rule {
        layer: "server/src/setup",
        except: &[],
        never: &["crate::node", "crate::router", "crate::session", "crate::storage"],
        why: "setup runs in the tool, beside the server",
    },
    Rule {
        layer: "server/src/ctl",
        except: &[],
        never: &["crate::node", "crate::router", "crate::session", "crate::storage", "tokio::"],
        why: "the tool knows the control socket, and nothing of a running server",
    },
    Rule {
        layer: "server/src",
        except: &["server/src/plugins/sqlite", "server/src/plugins/postgres"],
        never: &["sqlx::"],
        why: "only a database's plugin says sqlx",
    },
];

#[test]
fn nobody_knows_whom_he_must_not() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace");
    let mut broken = Vec::new();
    for rule in RULES {
        let files = rust_files(&root.join(rule.layer));
        assert!(!files.is_empty(), "{} has no files: the rule is out of date", rule.layer);
        for file in files {
            let name = file.strip_prefix(root).expect("below the workspace").display().to_string();
            if rule.except.iter().any(|except| name.starts_with(except)) {
                continue;
            }
            broken.extend(
                offences(&file, rule).into_iter().map(|line| format!("{name}:{line} ({})", rule.why)),
            );
        }
    }
    assert!(broken.is_empty(), "{}", broken.join("\n"));
}

/// A module is an island: what two of them need lies in `router/` or below.
#[test]
fn modules_do_not_use_each_other() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace");
    let modules = root.join("server/src/modules");
    let mut broken = Vec::new();
    for file in rust_files(&modules).iter().filter(|f| !f.ends_with("modules/mod.rs")) {
        let inside = file.strip_prefix(&modules).expect("a module's file");
        let own = inside.iter().next().expect("a name").to_string_lossy().replace(".rs", "");
        for (number, line) in code(file) {
            let Some((_, used)) = line.split_once("crate::modules::") else { continue };
            if !used.starts_with(&own) {
                broken.push(format!("{}:{number}: {}", inside.display(), line.trim()));
            }
        }
    }
    assert!(broken.is_empty(), "{}", broken.join("\n"));
}

fn offences(file: &Path, rule: &Rule) -> Vec<String> {
    let lines = code(file).into_iter();
    let wrong = lines.filter(|(_, line)| rule.never.iter().any(|word| line.contains(word)));
    wrong.map(|(number, line)| format!("{number}: {}", line.trim())).collect()
}

/// Numbered lines that are neither comments nor tests.
fn code(file: &Path) -> Vec<(usize, String)> {
    let text = fs::read_to_string(file).expect("a source file");
    let lines = text.lines().enumerate().take_while(|(_, line)| line.trim() != "#[cfg(test)]");
    let code = lines.filter(|(_, line)| !line.trim_start().starts_with("//"));
    code.map(|(number, line)| (number + 1, line.to_owned())).collect()
}

fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let mut files = files_below(folder, &|_| false);
    files.retain(|file| file.extension().is_some_and(|ending| ending == "rs"));
    files
}
