//! The schedule of orders. The delays stay within Let's Encrypt's rate limits: five failed
//! validations per name and hour, and five certificates for one set of names per week.
//!
//! The backoff is stored, so a server that restarts in a loop stays within them too. `certificate
//! renew` and a change of `[tls.acme]` end it, unless four validations of a name have failed within
//! an hour.

use std::ops::Range;

use meerkat_base::time::{DAY, Millis};

pub const MINUTE: Millis = 60_000;
pub const HOUR: Millis = 60 * MINUTE;
pub const WEEK: Millis = 7 * DAY;
/// The interval of DNS queries for a domain without an address. They do not involve the CA.
pub const UNRESOLVED_PAUSE: Millis = MINUTE / 2;
/// The interval of orders for a domain at which probes find another web server. The CA may see
/// something else, as behind a router that answers requests from inside itself.
pub const MISDIRECTED_PAUSE: Millis = 30 * MINUTE;
/// The interval of DNS queries for services without an address.
pub const CHECK_PAUSE: Millis = 5 * MINUTE;
/// A service that failed validation is tried again after this time.
pub const REJECTED_PAUSE: Millis = DAY;
/// The number of certificates within a week after which new names are deferred to the next renewal.
pub const MAX_ISSUED_PER_WEEK: usize = 4;

/// Returns the backoff after the nth consecutive failure. It allows four attempts in the first
/// hour.
pub fn retry_pause(failures: u32) -> Millis {
    match failures {
        0 | 1 => MINUTE,
        2 => 5 * MINUTE,
        3 => 20 * MINUTE,
        4..=8 => HOUR,
        _ => 3 * HOUR,
    }
}

/// Returns the time at which two thirds of the lifetime have passed.
pub fn default_renewal(validity: &Range<Millis>) -> Millis {
    validity.start + lifetime(validity) * 2 / 3
}

/// Returns a time within the CA's window (RFC 9773 section 4.2). `spread` is a stable random number
/// that selects it.
pub fn suggested_renewal(validity: &Range<Millis>, window: &Range<Millis>, spread: u64) -> Millis {
    let time = match lifetime(window) {
        0 => default_renewal(validity),
        // A window this wide states no preference, and its start may be the moment of issuance.
        width if width > lifetime(validity) / 3 => {
            default_renewal(validity).clamp(window.start, window.end)
        }
        width => window.start + spread % width,
    };
    // The last quarter is left for retries.
    time.min(validity.start + lifetime(validity) * 3 / 4)
}

/// Returns the start of the last sixth of the lifetime, from which a renewal omits failing
/// services.
pub fn last_chance(validity: &Range<Millis>) -> Millis {
    validity.start + lifetime(validity) * 5 / 6
}

/// Returns the delay between two queries for renewal information, given the CA's Retry-After
/// (RFC 9773 section 4.3.2).
pub fn renewal_info_pause(validity: &Range<Millis>, retry_after: Option<Millis>) -> Millis {
    retry_after
        .unwrap_or(6 * HOUR)
        .min(DAY)
        .min(lifetime(validity) / 10)
        .max(MINUTE)
}

/// Returns the minimum time between two certificates, regardless of what the CA suggests.
pub fn pause_after_issuance(validity: &Range<Millis>) -> Millis {
    (lifetime(validity) / 10).min(MINUTE)
}

fn lifetime(period: &Range<Millis>) -> Millis {
    period.end.saturating_sub(period.start)
}

#[cfg(test)]
mod tests {
    use super::*;

    const VALIDITY: Range<Millis> = 1000 * DAY..1090 * DAY;

    #[test]
    fn no_hour_has_five_failed_attempts() {
        let times: Vec<Millis> = (1..30)
            .scan(0, |time, failures| {
                Some(std::mem::replace(time, *time + retry_pause(failures)))
            })
            .collect();
        assert!(
            times.windows(5).all(|five| five[4] - five[0] > HOUR),
            "{times:?}"
        );
    }

    #[test]
    fn renewal_follows_the_window_of_the_ca() {
        assert_eq!(default_renewal(&VALIDITY), 1060 * DAY);
        let suggested =
            |window: Range<Millis>| suggested_renewal(&VALIDITY, &window, 7 * DAY + HOUR);
        assert_eq!(suggested(1059 * DAY..1061 * DAY), 1060 * DAY + HOUR);
        assert!(
            suggested(1002 * DAY..1002 * DAY + HOUR) < 1003 * DAY,
            "a revocation renews early"
        );
        assert_eq!(suggested(VALIDITY), 1060 * DAY);
        assert!(
            suggested(1089 * DAY..1090 * DAY) < 1068 * DAY,
            "there is time for retries"
        );
        assert_eq!(
            suggested(Range {
                start: 1050 * DAY,
                end: 1040 * DAY
            }),
            1060 * DAY
        );
    }
}
