//! The `Range` header (RFC 9110 section 14), for a single byte range. Multiple ranges and other
//! units get the whole file, as section 14.2 allows.

use std::ops::Range;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RequestedRange {
    All,
    Part(Range<u64>),
    /// The range is not satisfiable.
    Unsatisfiable,
}

pub fn parse_range(header: &str, size: u64) -> RequestedRange {
    let Some(set) = header.trim().strip_prefix("bytes=") else {
        return RequestedRange::All;
    };
    let Some((first, last)) = set.split_once('-').filter(|_| !set.contains(',')) else {
        return RequestedRange::All;
    };
    let number = |text: &str| match text.trim() {
        "" => Some(None),
        text if text.bytes().all(|byte| byte.is_ascii_digit()) => {
            Some(Some(text.parse().unwrap_or(u64::MAX)))
        }
        _ => None,
    };
    let (Some(first), Some(last)) = (number(first), number(last)) else {
        return RequestedRange::All;
    };
    match (first, last) {
        (None, None) => RequestedRange::All,
        (Some(first), Some(last)) if last < first => RequestedRange::All,
        (Some(first), _) if first >= size => RequestedRange::Unsatisfiable,
        (Some(first), last) => {
            RequestedRange::Part(first..last.map_or(size, |last| last.saturating_add(1).min(size)))
        }
        (None, Some(0)) => RequestedRange::Unsatisfiable,
        (None, Some(_)) if size == 0 => RequestedRange::Unsatisfiable,
        (None, Some(length)) => RequestedRange::Part(size.saturating_sub(length)..size),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_are_parsed_as_in_rfc_9110() {
        let part = |range| RequestedRange::Part(range);
        for (header, expected) in [
            ("bytes=0-499", part(0..500)),
            ("bytes=500-", part(500..1000)),
            ("bytes=-500", part(500..1000)),
            ("bytes=-5000", part(0..1000)),
            ("bytes=999-", part(999..1000)),
            ("bytes=0-99999999999999999999999", part(0..1000)),
            ("bytes=1000-", RequestedRange::Unsatisfiable),
            (
                "bytes=99999999999999999999999-",
                RequestedRange::Unsatisfiable,
            ),
            ("bytes=-0", RequestedRange::Unsatisfiable),
            ("bytes=5-4", RequestedRange::All),
            ("bytes=-", RequestedRange::All),
            ("bytes=0-0,5-5", RequestedRange::All),
            ("bytes=a-b", RequestedRange::All),
            ("bytes=+1-2", RequestedRange::All),
            ("lines=0-1", RequestedRange::All),
            ("", RequestedRange::All),
        ] {
            assert_eq!(parse_range(header, 1000), expected, "{header}");
        }
        assert_eq!(parse_range("bytes=-1", 0), RequestedRange::Unsatisfiable);
        assert_eq!(parse_range("bytes=0-", 0), RequestedRange::Unsatisfiable);
    }
}
