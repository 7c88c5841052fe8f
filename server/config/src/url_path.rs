//! Paths on the HTTP listeners.

use std::fmt;
use std::str::FromStr;

/// An absolute URL path whose segments need no percent-encoding. A final slash is ignored.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UrlPath(String);

impl UrlPath {
    /// Returns the path without a final slash, so the root is empty.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the part of `path` below this path, without a leading slash.
    pub fn strip_from<'a>(&self, path: &'a str) -> Option<&'a str> {
        path.strip_prefix(&self.0)?.strip_prefix('/')
    }

    /// Returns whether this is the path's first segment.
    pub(crate) fn begins_with(&self, segment: &str) -> bool {
        self.0.split('/').nth(1) == Some(segment)
    }

    pub(crate) fn list(paths: &[&str]) -> Vec<UrlPath> {
        paths.iter().map(|path| UrlPath(path.to_string())).collect()
    }
}

impl FromStr for UrlPath {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        // RFC 3986 section 2.3.
        let is_unreserved = |byte: u8| byte.is_ascii_alphanumeric() || b"-._~".contains(&byte);
        let is_segment =
            |part: &str| !matches!(part, "" | "." | "..") && part.bytes().all(is_unreserved);
        let mut segments = text.strip_prefix('/').ok_or(())?.split_terminator('/');
        segments
            .all(is_segment)
            .then(|| UrlPath(text.trim_end_matches('/').to_owned()))
            .ok_or(())
    }
}

impl fmt::Display for UrlPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0.is_empty() { "/" } else { &self.0 })
    }
}
