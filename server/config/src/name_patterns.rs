//! Rules for the names that users choose for accounts and rooms.

use std::fmt;
use std::str::FromStr;

use regex_lite::Regex;

/// The patterns that a name must all satisfy. An empty list allows every name.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct NamePatterns(pub Vec<NamePattern>);

impl NamePatterns {
    /// Returns whether a user may choose this normalized localpart.
    pub fn allows(&self, localpart: &str) -> bool {
        (self.0.iter()).all(|pattern| pattern.regex.is_match(localpart) != pattern.is_negated)
    }
}

/// A regular expression that a name must contain, or, after `!`, must not contain. Matching takes
/// linear time, so no name can stall the server.
#[derive(Debug, Clone)]
pub struct NamePattern {
    regex: Regex,
    is_negated: bool,
}

impl FromStr for NamePattern {
    type Err = regex_lite::Error;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let negated = text.strip_prefix('!');
        Ok(NamePattern {
            regex: Regex::new(negated.unwrap_or(text))?,
            is_negated: negated.is_some(),
        })
    }
}

impl fmt::Display for NamePattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.is_negated { "!" } else { "" };
        write!(f, "{sign}{}", self.regex)
    }
}

impl PartialEq for NamePattern {
    fn eq(&self, other: &NamePattern) -> bool {
        (self.is_negated, self.regex.as_str()) == (other.is_negated, other.regex.as_str())
    }
}
