//! Spelling suggestions for unknown keys and values.

use strsim::{jaro_winkler, osa_distance};

/// A name may have one typing error for this many characters.
const CHARACTERS_PER_TYPO: usize = 4;

/// Returns the known key that is most similar to an unknown one, preferring keys in the same
/// section. Returns `None` if no key is similar enough to be the intended one.
pub(crate) fn nearest_key<'a>(unknown: &str, known: &'a [String]) -> Option<&'a str> {
    let unknown = unknown.to_ascii_lowercase();
    known
        .iter()
        .filter_map(|candidate| Some((similarity(&unknown, candidate)?, candidate.as_str())))
        .max_by(|one, other| one.0.total_cmp(&other.0))
        .map(|(_, key)| key)
}

/// Returns the word that is most similar to an unknown one, ignoring case.
pub(crate) fn nearest_word<'a>(
    unknown: &str,
    words: impl Iterator<Item = &'a str>,
) -> Option<&'a str> {
    let unknown = unknown.to_ascii_lowercase();
    let score = |word: &&str| jaro_winkler(&unknown, &word.to_ascii_lowercase());
    words.max_by(|one, other| score(one).total_cmp(&score(other)))
}

fn similarity(unknown: &str, known: &str) -> Option<f64> {
    let (section, name) = split(unknown);
    let (known_section, known_name) = split(known);
    let of_names = if section != known_section {
        (name == known_name).then_some(1.0)?
    } else if section == "modules" && name.ends_with(&format!("_{known_name}")) {
        // Other servers add prefixes to module names: `mod_muc`, `mod_http_upload`.
        1.0
    } else {
        let typos = (name.len() / CHARACTERS_PER_TYPO).max(1);
        // The unit may be missing or abbreviated: `drain` for `drain_seconds`.
        let is_prefix = !name.is_empty() && known_name.starts_with(name);
        let is_near = is_prefix || osa_distance(name, known_name) <= typos;
        is_near.then(|| jaro_winkler(name, known_name))?
    };
    Some(of_names + 0.2 * jaro_winkler(section, known_section))
}

fn split(key: &str) -> (&str, &str) {
    key.rsplit_once('.').unwrap_or(("", key))
}
