//! The options of the old servers' TLS libraries. Meerkat's cipher suites and groups are fixed.

use super::is_listed;
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::{Content, Node};

const CIPHER_KEYS: &str = "ciphers c2s_ciphers s2s_ciphers ciphersuites";
const GROUP_KEYS: &str = "curve curveslist";
const PROTOCOL_KEYS: &str = "options *protocol_options";

/// OpenSSL's aliases that select all of Meerkat's suites for TLS 1.2 (see `openssl-ciphers`).
const ALL_SUITES: &str = "ALL DEFAULT HIGH ECDH ECDHE EECDH kECDHE kEECDH TLSv1.2 PROFILE=SYSTEM";
/// Aliases that select the suites for one kind of certificate.
const SIGNATURES: &str = "aRSA aECDSA ECDSA";
/// Meerkat's ciphers, weakest first: the name, the pattern of its suites, and its aliases.
const CIPHERS: [(&str, &str, &str); 3] = [
    (
        "AES-128-GCM",
        "ECDHE-*-AES128-GCM-* TLS_*AES_128_GCM_*",
        "AES AESGCM AES128 FIPS SUITEB128*",
    ),
    (
        "AES-256-GCM",
        "ECDHE-*-AES256-GCM-* TLS_*AES_256_GCM_*",
        "AES AESGCM AES256 FIPS SUITEB128 SUITEB192",
    ),
    (
        "ChaCha20-Poly1305",
        "ECDHE-*-CHACHA20-* TLS_*CHACHA20_*",
        "CHACHA20",
    ),
];
/// Meerkat's elliptic curves, each with its spellings. The first two have 128 bits of security.
const GROUPS: [(&str, &str); 3] = [
    ("X25519", "X25519 x25519"),
    ("P-256", "P-256 prime256v1 secp256r1"),
    ("P-384", "P-384 secp384r1"),
];

#[derive(Clone, Copy, PartialEq)]
enum Selection {
    Absent,
    Selected,
    Banned,
}

/// Whether this is one of Prosody's tables of TLS options, or its table for one port. Prosody
/// merges them, so a host's table does not replace the global one.
pub fn is_section(node: &Node) -> bool {
    let is_named = is_listed("ssl *_ssl", &node.name) || node.name.parse::<u16>().is_ok();
    is_named && node.children().iter().any(|key| !key.name.is_empty())
}

/// Converts or reports an unread key, if it selects ciphers, groups or versions.
pub fn convert(node: &Node, draft: &mut Draft) {
    let words = words(node);
    let matches = |keys| is_listed(keys, &node.name);
    let is_code = |node: &Node| matches!(node.content, Content::Code(_));
    if [CIPHER_KEYS, GROUP_KEYS, PROTOCOL_KEYS]
        .into_iter()
        .any(matches)
        && (is_code(node) || node.children().iter().any(is_code))
    {
        let message = "Lua code is not executed; check whether it restricted TLS";
        draft.note(node, Label::Unknown, message);
    } else if matches(CIPHER_KEYS) {
        check_ciphers(node, &words, draft);
    } else if matches(GROUP_KEYS) {
        check_groups(node, &words, draft);
    } else if matches(PROTOCOL_KEYS) {
        check_version(node, words.contains(&"no_tlsv1_2"), draft);
    } else if matches("versions") && words.iter().any(|word| word.starts_with("tlsv1")) {
        check_version(node, words == ["tlsv1.3"], draft);
    }
}

/// Returns the words of a string, of a list, or of a table of switches.
fn words(node: &Node) -> Vec<&str> {
    let entries =
        node.children()
            .iter()
            .filter_map(|entry| match (entry.name.as_str(), entry.scalar()?) {
                ("", word) => Some(word),
                (_, "false") => None,
                (name, _) => Some(name),
            });
    entries
        .chain(node.scalar())
        .flat_map(|text| text.split([':', ',', ' ', '|']))
        .filter(|word| !word.is_empty())
        .collect()
}

fn check_version(node: &Node, requires_tls_1_3: bool, draft: &mut Draft) {
    if requires_tls_1_3 && node.name == "options" {
        // Prosody's `protocol` is converted in the same way.
        draft.set("tls.min_version", "1.3");
        node.consume();
    } else if requires_tls_1_3 && draft.get("tls.min_version").is_none() {
        let message = "TLS 1.2 is accepted; `tls.min_version` would apply to all connections";
        draft.note(node, Label::MoreOpen, message);
    } else {
        draft.ignore(node);
    }
}

/// A list that merely lacks one of the stronger ciphers does not ask for more security.
fn check_ciphers(node: &Node, words: &[&str], draft: &mut Draft) {
    let mut selections = CIPHERS.map(|(_, suites, aliases)| select(words, suites, aliases));
    if words
        .iter()
        .any(|word| is_listed("*@SECLEVEL=4 *@SECLEVEL=5", word))
    {
        selections[0] = Selection::Banned;
    }
    let is_weaker = selections[0] != Selection::Selected || selections.contains(&Selection::Banned);
    let added = CIPHERS.iter().zip(selections);
    let added = added.filter(|(_, selection)| *selection != Selection::Selected);
    let names = Vec::from_iter(added.map(|((name, ..), _)| *name));
    report_additions(node, "ciphers", &names, is_weaker, draft);
}

/// Evaluates a cipher list for one cipher, as OpenSSL does.
fn select(words: &[&str], suites: &str, aliases: &str) -> Selection {
    let mut selection = Selection::Absent;
    for word in words {
        let (result, names) = match (word.strip_prefix('!'), word.strip_prefix('-')) {
            (Some(names), _) => (Selection::Banned, names),
            (_, Some(names)) => (Selection::Absent, names),
            _ => (Selection::Selected, *word),
        };
        let names = names.split('@').next().unwrap_or_default();
        // A leading plus sign only reorders, and its empty name matches nothing.
        let is_match = names.split('+').all(|name| {
            [ALL_SUITES, suites, aliases]
                .iter()
                .any(|list| is_listed(list, name))
                || (result == Selection::Selected && is_listed(SIGNATURES, name))
        });
        if is_match && selection != Selection::Banned {
            selection = result;
        }
    }
    selection
}

fn check_groups(node: &Node, words: &[&str], draft: &mut Draft) {
    let is_added = GROUPS.map(|(_, names)| !words.iter().any(|word| is_listed(names, word)));
    let added = GROUPS
        .iter()
        .zip(is_added)
        .filter(|(_, is_added)| *is_added);
    let names = Vec::from_iter(added.map(|((name, _), _)| *name));
    report_additions(node, "curves", &names, is_added[0] && is_added[1], draft);
}

fn report_additions(node: &Node, kind: &str, names: &[&str], is_weaker: bool, draft: &mut Draft) {
    // An empty value selects the library's default.
    if names.is_empty() || words(node).is_empty() {
        return draft.ignore(node);
    }
    let label = if is_weaker {
        Label::MoreOpen
    } else {
        Label::Changed
    };
    let message = format!(
        "Meerkat's {kind} are fixed, and also include {}",
        names.join(", ")
    );
    draft.note(node, label, &message);
}
