//! Matching of stanzas against patterns.
//!
//! The attributes and children that a pattern lists must be present. Others are allowed unless the
//! match is exact. `<not>..</not>` lists children that must be absent. With `<only/>`, an element
//! may have only the listed children and text.

use super::placeholders::{Known, Wanted, wanted};
use crate::xml::Node;

/// Matches `actual` against `pattern`. On success, `{new name}` captures are added to `known`. The
/// error describes the mismatch.
pub fn matches(
    pattern: &Node,
    actual: &Node,
    exact: bool,
    known: &mut Known,
) -> Result<(), String> {
    if (&pattern.name, &pattern.ns) != (&actual.name, &actual.ns) {
        return Err(format!(
            "it is <{} xmlns='{}'/>, not {}",
            actual.name,
            actual.ns,
            opening(pattern)
        ));
    }
    let mut learned = known.clone();
    let only = exact || pattern.elements().any(|child| child.name == "only");
    attributes(pattern, actual, exact, &mut learned)?;
    text(pattern, actual, only, &mut learned)?;
    children(pattern, actual, exact, only, &mut learned)?;
    *known = learned;
    Ok(())
}

fn opening(node: &Node) -> String {
    format!("<{} xmlns='{}'/>", node.name, node.ns)
}

fn attributes(pattern: &Node, actual: &Node, exact: bool, known: &mut Known) -> Result<(), String> {
    for attribute in &pattern.attributes {
        let found = actual
            .attributes
            .iter()
            .find(|a| (&a.ns, &a.name) == (&attribute.ns, &attribute.name));
        let description = format!("the attribute {} of <{}/>", attribute.name, actual.name);
        value(
            &attribute.value,
            found.map(|a| a.value.as_str()),
            &description,
            known,
        )?;
    }
    let listed = |name: &str, ns: &str| {
        pattern
            .attributes
            .iter()
            .any(|a| a.name == name && a.ns == ns)
    };
    let more = actual
        .attributes
        .iter()
        .find(|a| exact && !listed(&a.name, &a.ns));
    match more {
        Some(more) => Err(format!(
            "<{}/> has {}='{}' too",
            actual.name, more.name, more.value
        )),
        None => Ok(()),
    }
}

fn text(pattern: &Node, actual: &Node, only: bool, known: &mut Known) -> Result<(), String> {
    let expected = pattern.text();
    let found = Some(actual.text()).filter(|text| !text.is_empty());
    let description = format!("the text of <{}/>", actual.name);
    match (expected.is_empty(), only) {
        (false, _) => value(&expected, found.as_deref(), &description, known),
        (true, false) => Ok(()),
        (true, true) => match found {
            Some(found) => Err(format!("{description} is '{found}', but should be empty")),
            None => Ok(()),
        },
    }
}

fn value(
    expected: &str,
    found: Option<&str>,
    description: &str,
    known: &mut Known,
) -> Result<(), String> {
    let expected = wanted(expected, known)?;
    let Some(found) = found else {
        return if expected == Wanted::Absent {
            Ok(())
        } else {
            Err(format!("{description} is missing"))
        };
    };
    match expected {
        Wanted::Any => Ok(()),
        Wanted::Absent => Err(format!("{description} should be absent, but is '{found}'")),
        Wanted::New(name) => {
            known.insert(name, found.to_owned());
            Ok(())
        }
        Wanted::Other(other) if other == found => Err(format!("{description} is '{found}' again")),
        Wanted::Other(_) => Ok(()),
        Wanted::Date => {
            if is_date(found) {
                Ok(())
            } else {
                Err(format!(
                    "{description} is '{found}', which is not an XEP-0082 date"
                ))
            }
        }
        Wanted::Exactly(expected) if expected == found => Ok(()),
        Wanted::Exactly(expected) => Err(format!("{description} is '{found}', not '{expected}'")),
    }
}

/// Returns whether `text` has the form `2026-11-21T12:00:00.123Z`, with an optional fraction.
fn is_date(text: &str) -> bool {
    let shape: String = text
        .chars()
        .map(|c| if c.is_ascii_digit() { '9' } else { c })
        .collect();
    let fraction = |rest: &str| {
        rest.strip_prefix('.')
            .is_some_and(|digits| !digits.is_empty() && digits.chars().all(|c| c == '9'))
    };
    let seconds = shape
        .strip_suffix('Z')
        .and_then(|shape| shape.strip_prefix("9999-99-99T99:99:99"));
    seconds.is_some_and(|rest| rest.is_empty() || fraction(rest))
}

fn children(
    pattern: &Node,
    actual: &Node,
    exact: bool,
    only: bool,
    known: &mut Known,
) -> Result<(), String> {
    let listed: Vec<&Node> = pattern
        .elements()
        .filter(|c| c.name != "not" && c.name != "only")
        .collect();
    let found: Vec<&Node> = actual.elements().collect();
    if !assign(&listed, &found, &mut vec![false; found.len()], exact, known) {
        return Err(missing(&listed, &found, actual, exact, known));
    }
    if only && found.len() > listed.len() {
        let children: Vec<String> = found.iter().map(|c| opening(c)).collect();
        let count = listed.len();
        return Err(format!(
            "<{}/> has more children than {count}: {}",
            actual.name,
            children.join(", ")
        ));
    }
    for unwanted in pattern
        .elements()
        .filter(|c| c.name == "not")
        .flat_map(Node::elements)
    {
        if actual
            .elements()
            .any(|child| matches(unwanted, child, false, &mut known.clone()).is_ok())
        {
            return Err(format!(
                "<{}/> has a child {}",
                actual.name,
                opening(unwanted)
            ));
        }
    }
    Ok(())
}

/// Assigns a distinct found child to each listed child, with backtracking.
fn assign(
    listed: &[&Node],
    found: &[&Node],
    taken: &mut Vec<bool>,
    exact: bool,
    known: &mut Known,
) -> bool {
    let Some((first, rest)) = listed.split_first() else {
        return true;
    };
    for (index, candidate) in found.iter().enumerate() {
        let mut learned = known.clone();
        if taken[index] || matches(first, candidate, exact, &mut learned).is_err() {
            continue;
        }
        taken[index] = true;
        if assign(rest, found, taken, exact, &mut learned) {
            *known = learned;
            return true;
        }
        taken[index] = false;
    }
    false
}

/// Returns the most likely reason why the listed children did not all match.
fn missing(listed: &[&Node], found: &[&Node], actual: &Node, exact: bool, known: &Known) -> String {
    for child in listed {
        let same_name: Vec<&&Node> = found
            .iter()
            .filter(|f| f.is(&child.name, &child.ns))
            .collect();
        let tries = same_name
            .iter()
            .map(|f| matches(child, f, exact, &mut known.clone()));
        let reasons: Result<Vec<()>, String> = tries.clone().collect();
        match (same_name.len(), reasons) {
            (0, _) => return format!("<{}/> has no child {}", actual.name, opening(child)),
            (1, Err(reason)) => return reason,
            _ if tries.clone().all(|tried| tried.is_err()) => {
                return format!(
                    "none of the {} {} matches {child}",
                    same_name.len(),
                    opening(child)
                );
            }
            _ => {}
        }
    }
    format!(
        "<{}/> has fewer matching children than the pattern lists",
        actual.name
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::xml::elements;

    fn check(pattern: &str, actual: &str) -> Result<Known, String> {
        let pattern = elements(pattern).expect("invalid pattern");
        let actual = elements(actual).expect("invalid stanza");
        let mut known = Known::from([("id".to_owned(), "m1".to_owned())]);
        matches(&pattern[0], &actual[0], false, &mut known).map(|()| known)
    }

    const ACTUAL: &str = "<message id='m1' type='chat' from='a@b/c'><body>Hark</body>\
        <delay xmlns='urn:xmpp:delay' stamp='2026-11-21T12:00:00.123Z'/><x xmlns='u' n='1'/><x xmlns='u' n='2'/>\
        </message>";

    #[test]
    fn listed_attributes_and_children_are_required() {
        assert!(check("<message id='{id}'><body>Hark</body></message>", ACTUAL).is_ok());
        assert_eq!(
            check("<message id='m2'/>", ACTUAL).unwrap_err(),
            "the attribute id of <message/> is 'm1', not 'm2'"
        );
        assert_eq!(
            check("<message to='x'/>", ACTUAL).unwrap_err(),
            "the attribute to of <message/> is missing"
        );
        assert_eq!(
            check("<message><body>Lo</body></message>", ACTUAL).unwrap_err(),
            "the text of <body/> is 'Hark', not 'Lo'"
        );
        assert!(
            check("<message><subject/></message>", ACTUAL)
                .unwrap_err()
                .contains("has no child <subject")
        );
        assert!(check("<presence/>", ACTUAL).is_err());
    }

    #[test]
    fn each_listed_child_matches_a_distinct_child() {
        assert!(
            check(
                "<message><x xmlns='u' n='2'/><x xmlns='u' n='{new n}'/></message>",
                ACTUAL
            )
            .is_ok()
        );
        assert!(
            check(
                "<message><x xmlns='u' n='2'/><x xmlns='u' n='2'/></message>",
                ACTUAL
            )
            .is_err()
        );
        let known = check(
            "<message><x xmlns='u' n='{new n}'/><x xmlns='u' n='1'/></message>",
            ACTUAL,
        );
        assert_eq!(known.unwrap().get("n").map(String::as_str), Some("2"));
    }

    #[test]
    fn not_none_and_only_reject_extra_content() {
        assert!(
            check(
                "<message><not><delay xmlns='urn:xmpp:delay'/></not></message>",
                ACTUAL
            )
            .is_err()
        );
        assert!(
            check(
                "<message><not><delay xmlns='urn:other'/></not></message>",
                ACTUAL
            )
            .is_ok()
        );
        assert!(check("<message type='{none}'/>", ACTUAL).is_err());
        assert!(check("<message to='{none}'/>", ACTUAL).is_ok());
        assert!(check("<message><only/><body>Hark</body></message>", ACTUAL).is_err());
        let all = "<message id='m1' type='{any}' from='a@b/c'><only/><body/><x xmlns='u'/><x xmlns='u'/>\
            <delay xmlns='urn:xmpp:delay' stamp='{date}'/></message>";
        assert!(check(all, ACTUAL).is_ok());
        assert!(check("<message><body><only/></body></message>", ACTUAL).is_err());
    }

    #[test]
    fn only_utc_timestamps_are_dates() {
        assert!(is_date("2026-11-21T12:00:00Z"));
        assert!(is_date("2026-11-21T12:00:00.5Z"));
        assert!(!is_date("2026-11-21T12:00:00+01:00"));
        assert!(!is_date("20261121T12:00:00"));
    }
}
