//! Spelling suggestions for unknown keys and values.

use strsim::jaro_winkler;

/// Returns the known key that is most similar to an unknown one, preferring keys in the same
/// section.
pub(crate) fn nearest_key<'a>(unknown: &str, known: &'a [String]) -> &'a str {
    let (section, name) = split(unknown);
    let score = |candidate: &&String| {
        let (candidate_section, candidate_name) = split(candidate);
        // Other servers add prefixes to module names: `mod_muc`, `mod_http_upload`.
        let is_prefixed = candidate_section == "modules"
            && section == "modules"
            && name
                .strip_suffix(candidate_name)
                .is_some_and(|before| before.ends_with('_'));
        let similarity = if is_prefixed {
            1.0
        } else {
            jaro_winkler(name, candidate_name)
        };
        similarity + 0.2 * jaro_winkler(section, candidate_section)
    };
    known
        .iter()
        .max_by(|one, other| score(one).total_cmp(&score(other)))
        .map_or("", String::as_str)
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

fn split(key: &str) -> (&str, &str) {
    key.rsplit_once('.').unwrap_or(("", key))
}
