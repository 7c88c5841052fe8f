//! Checks that references in code and documentation resolve: promises in
//! docs/reference/delivery.md, pages, and source files.

use std::collections::{BTreeSet, HashSet};
use std::fs;
use std::path::PathBuf;
use std::sync::LazyLock;

use meerkat_tests::files::files_below;
use memchr::memmem;

use crate::repo::root;

/// Prefix of a citation such as `delivery: saved-first`. Several promises are separated by commas.
const CITATION: &str = "delivery: ";

#[test]
fn cited_promises_exist_and_every_promise_is_cited() {
    let page = fs::read_to_string(root().join("docs/reference/delivery.md"))
        .expect("docs/reference/delivery.md");
    let promises: BTreeSet<&str> = page
        .lines()
        .filter_map(|line| line.strip_prefix("### "))
        .collect();
    assert!(
        promises.len() > 20,
        "each promise must be a third-level heading: {promises:?}"
    );
    let mut cited = BTreeSet::new();
    let mut unknown = Vec::new();
    for (file, text) in texts(&["rs", "scenario"]) {
        for citation in text.split(CITATION).skip(1) {
            for name in names(citation, &promises) {
                if !promises.contains(name.as_str()) {
                    unknown.push(format!("{file}: {name}"));
                }
                cited.insert(name);
            }
        }
    }
    assert!(
        unknown.is_empty(),
        "docs/reference/delivery.md has no such promise:\n{}",
        unknown.join("\n")
    );
    let idle: Vec<&&str> = promises
        .iter()
        .filter(|promise| !cited.contains(**promise))
        .collect();
    assert!(
        idle.is_empty(),
        "no code or test cites these promises: {idle:?}"
    );
}

#[test]
fn each_end_of_access_names_tests_that_exist() {
    let path = "tests/integration/access/README.md";
    let page = fs::read_to_string(root().join(path)).expect(path);
    let tables: Vec<&str> = page.split("| Result | Test |\n").skip(1).collect();
    assert!(!tables.is_empty(), "{path} has no table of tests");
    let sources = texts(&["rs", "py", "scenario"]);
    let mut scenarios = Vec::new();
    let mut functions = HashSet::new();
    for (file, text) in sources {
        let scenario = file.strip_prefix("tests/scenarios/");
        scenarios.extend(scenario.and_then(|file| file.strip_suffix(".scenario")));
        let keyword = if file.ends_with(".py") { "def " } else { "fn " };
        let definitions = memmem::find_iter(text.as_bytes(), keyword);
        functions.extend(definitions.filter_map(|at| text[at + keyword.len()..].split('(').next()));
    }
    let exists = |name: &str| match name.split_once('*') {
        Some((start, end)) => scenarios
            .iter()
            .any(|found| found.starts_with(start) && found.ends_with(end)),
        None => scenarios.contains(&name) || functions.contains(name),
    };
    let rows = tables
        .into_iter()
        .flat_map(|table| table.lines().skip(1).take_while(|row| !row.is_empty()));
    for row in rows {
        let cell = row.rsplit('|').nth(1).expect("a last column");
        for name in cell.split(',').map(|name| name.trim().trim_matches('`')) {
            assert!(exists(name), "no test is named {name:?}: {row}");
        }
    }
}

#[test]
fn referenced_pages_and_files_exist() {
    let all: Vec<String> = files()
        .iter()
        .map(|file| format!("/{}", file.strip_prefix(root()).expect("below").display()))
        .collect();
    // A reference may leave out leading directories.
    let suffixes: BTreeSet<&str> = all
        .iter()
        .flat_map(|file| file.match_indices('/').map(|(at, _)| &file[at + 1..]))
        .collect();
    let is_present = |name: &str| suffixes.contains(name);
    let mut missing = Vec::new();
    for (file, text) in texts(&["rs", "scenario", "md"]) {
        let is_word = |c: char| c.is_alphanumeric() || "_-./".contains(c);
        // Splitting all text into words takes seconds in an unoptimised build.
        for at in memmem::find_iter(text.as_bytes(), ".md") {
            let start = text[..at].trim_end_matches(is_word).len();
            let end = text.len() - text[at..].trim_start_matches(is_word).len();
            let word = &text[start..end];
            let name = word.trim_start_matches("../").trim_end_matches('.');
            // Skip URLs.
            if name.ends_with(".md")
                && name.len() > 3
                && !name.starts_with('/')
                && !is_present(name)
            {
                missing.push(format!("{file}: {name}"));
            }
        }
        for quoted in text.split('`').skip(1).step_by(2) {
            if quoted.ends_with(".rs") && quoted.chars().all(is_word) && !is_present(quoted) {
                missing.push(format!("{file}: {quoted}"));
            }
        }
    }
    assert!(missing.is_empty(), "{}", missing.join("\n"));
}

/// Operators search for the exact message, so the first column must quote the code, with `...` for
/// the variable parts.
#[test]
fn troubleshooting_page_quotes_existing_messages() {
    let page = fs::read_to_string(root().join("docs/operate/troubleshooting.md"))
        .expect("docs/operate/troubleshooting.md");
    // Join string literals that continue over several lines.
    let code = texts(&["rs"])
        .into_iter()
        .filter(|(file, _)| !file.contains("test"));
    let code: Vec<String> = code
        .map(|(_, text)| text.replace("\\ ", "").replace("\\\"", "\""))
        .collect();
    let first_cells = page
        .lines()
        .filter_map(|line| line.strip_prefix("| ")?.split(" | ").next());
    let quoted: Vec<&str> = first_cells
        .flat_map(|cell| cell.split('`').skip(1).step_by(2))
        .collect();
    assert!(quoted.len() > 50, "{quoted:?}");
    // `/readyz` prefixes each reason with the name of its condition.
    let parts = |quote: &str| -> Vec<String> {
        let quote = ["store: ", "cluster: ", "listeners: ", "memory: "]
            .iter()
            .fold(quote, |quote, name| quote.trim_start_matches(name));
        let is_in_source = |part: &str| part.chars().filter(|c| c.is_alphabetic()).count() > 1;
        quote
            .split("...")
            .map(|part| part.trim().to_owned())
            .filter(|part| is_in_source(part))
            .collect()
    };
    let is_in_source = |quote: &&str| {
        let parts = parts(quote);
        let finders: Vec<_> = parts.iter().map(memmem::Finder::new).collect();
        let has_all = |text: &String| {
            finders
                .iter()
                .all(|part| part.find(text.as_bytes()).is_some())
        };
        !parts.is_empty() && code.iter().any(has_all)
    };
    let missing: Vec<&&str> = quoted.iter().filter(|quote| !is_in_source(quote)).collect();
    assert!(
        missing.is_empty(),
        "docs/operate/troubleshooting.md quotes messages that are not in the code: {missing:#?}"
    );
}

/// Returns the promise names at the start of `citation`. Each contains a hyphen.
fn names(citation: &str, promises: &BTreeSet<&str>) -> Vec<String> {
    let is_of_names = |c: &char| c.is_ascii_lowercase() || "-, ".contains(*c);
    let list: String = citation.chars().take_while(is_of_names).collect();
    let first_words = list
        .split(", ")
        .map(|name| name.split(' ').next().unwrap_or_default().to_owned());
    first_words
        .take_while(|name| name.contains('-') || promises.contains(name.as_str()))
        .collect()
}

/// Returns the name and text of each file with one of these extensions. Lines are joined, without
/// comment markers.
fn texts(endings: &[&str]) -> Vec<&'static (String, String)> {
    static ALL: LazyLock<Vec<(String, String)>> =
        LazyLock::new(|| read_texts(&["rs", "py", "scenario", "md"]));
    let is_wanted = |file: &str| {
        file.rsplit_once('.')
            .is_some_and(|(_, ending)| endings.contains(&ending))
    };
    ALL.iter().filter(|(file, _)| is_wanted(file)).collect()
}

fn read_texts(endings: &[&str]) -> Vec<(String, String)> {
    let own = "tests/quick/repo/citations.rs";
    let mut texts = Vec::new();
    for file in files() {
        let name = file
            .strip_prefix(root())
            .expect("below")
            .display()
            .to_string();
        if name == own
            || !file
                .extension()
                .is_some_and(|ending| endings.iter().any(|e| ending == *e))
        {
            continue;
        }
        let text = fs::read_to_string(&file).expect("a text");
        let lines = text
            .lines()
            .map(|line| match line.trim_start().strip_prefix("//") {
                Some(comment) => comment.trim_start_matches(['/', '!']),
                None => line,
            });
        texts.push((name, lines.map(str::trim).collect::<Vec<_>>().join(" ")));
    }
    texts
}

/// Returns all files except build output, downloads, and files written by other releases.
fn files() -> Vec<PathBuf> {
    let left_out = ["target", ".git", "node_modules"];
    let releases = root().join("tests/compat");
    files_below(root(), &|folder| {
        left_out.iter().any(|name| folder.ends_with(name)) || folder.parent() == Some(&releases)
    })
}
