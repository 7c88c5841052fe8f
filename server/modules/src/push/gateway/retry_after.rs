//! The `Retry-After` header (RFC 9110 section 10.2.3).

use std::time::{Duration, UNIX_EPOCH};

use hyper::HeaderMap;
use hyper::header::RETRY_AFTER;
use meerkat_base::time::{DAY, Millis};

/// Returns the delay that the header requests, in seconds or as a date. It is capped at a day,
/// after which the notification has expired anyway.
pub fn read(headers: &HeaderMap, now: Millis) -> Option<Duration> {
    let text = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    let delay = match text.parse() {
        Ok(seconds) => Duration::from_secs(seconds),
        Err(_) => {
            let date = httpdate::parse_http_date(text)
                .ok()?
                .duration_since(UNIX_EPOCH);
            date.ok()?.saturating_sub(Duration::from_millis(now))
        }
    };
    Some(delay.min(Duration::from_millis(DAY)))
}

#[cfg(test)]
mod tests {
    use hyper::header::HeaderValue;

    use super::*;

    #[test]
    fn delay_is_in_seconds_or_until_a_date() {
        for (text, seconds) in [
            ("120", Some(120)),
            ("18446744073709551615", Some(86_400)),
            ("Sun, 06 Nov 1994 08:49:37 GMT", Some(7)),
            ("Sat, 05 Nov 1994 08:49:37 GMT", Some(0)),
            ("soon", None),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(RETRY_AFTER, HeaderValue::from_static(text));
            let delay = read(&headers, 784_111_770_000);
            assert_eq!(delay, seconds.map(Duration::from_secs), "{text}");
        }
    }
}
