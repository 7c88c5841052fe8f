//! The `Retry-After` header (RFC 9110 section 10.2.3).

use std::time::Duration;

use hyper::HeaderMap;
use hyper::header::RETRY_AFTER;
use meerkat_base::time::{DAY, Millis};
use xmpp_core::date::parse_utc;

const MONTHS: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];

/// Returns the delay that the header requests, in seconds or as a date. It is capped at a day,
/// after which the notification has expired anyway.
pub fn read(headers: &HeaderMap, now: Millis) -> Option<Duration> {
    let text = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    let millis = match text.parse::<u64>() {
        Ok(seconds) => seconds.saturating_mul(1000),
        Err(_) => parse_date(text)?.saturating_sub(now),
    };
    Some(Duration::from_millis(millis.min(DAY)))
}

/// Parses an HTTP date such as `Sun, 06 Nov 1994 08:49:37 GMT` (section 5.6.7).
fn parse_date(text: &str) -> Option<Millis> {
    let [_, day, month, year, time, "GMT"] = text.split(' ').collect::<Vec<_>>()[..] else {
        return None;
    };
    let month = MONTHS.iter().position(|name| *name == month)? + 1;
    parse_utc(&format!("{year}-{month:02}-{day}T{time}Z"))
}
