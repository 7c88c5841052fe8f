//! Rate limit for log lines that a peer or an unauthenticated connection can trigger: one line per
//! cause and interval.

use std::net::{IpAddr, Ipv6Addr};
use std::time::Duration;

use ahash::AHashMap;
use parking_lot::Mutex;
use tokio::time::Instant;

/// Minimum interval between two lines with the same cause.
const INTERVAL: Duration = Duration::from_secs(30);
/// Maximum number of causes tracked. All further causes share one limit.
const CAUSES_MAX: usize = 256;

#[derive(Default)]
pub struct LogLimiter {
    last_logged: Mutex<AHashMap<String, Instant>>,
}

impl LogLimiter {
    /// Returns whether a line for `cause` may be logged now, and records it if so.
    pub fn allows(&self, cause: &str) -> bool {
        let now = Instant::now();
        let mut last_logged = self.last_logged.lock();
        if last_logged.len() >= CAUSES_MAX {
            last_logged.retain(|_, at| now.duration_since(*at) < INTERVAL);
        }
        let cause = if last_logged.len() < CAUSES_MAX || last_logged.contains_key(cause) {
            cause
        } else {
            ""
        };
        let is_due = last_logged
            .get(cause)
            .is_none_or(|at| now.duration_since(*at) >= INTERVAL);
        if is_due {
            last_logged.insert(cause.to_owned(), now);
        }
        is_due
    }
}

/// Returns whether the address is unroutable on the internet: loopback, RFC 1918, RFC 6598
/// (carrier-grade NAT, also used inside clouds), RFC 3927 and RFC 4291 (link-local), or RFC 4193
/// (unique local).
pub fn is_private(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(v4) => {
            let [first, second, ..] = v4.octets();
            let is_shared = first == 100 && (64..128).contains(&second);
            v4.is_loopback() || v4.is_private() || v4.is_link_local() || is_shared
        }
        IpAddr::V6(v6) => match v6.to_ipv4_mapped() {
            Some(v4) => is_private(v4.into()),
            None => v6 == Ipv6Addr::LOCALHOST || v6.is_unique_local() || v6.is_unicast_link_local(),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn allows_one_line_per_cause_and_interval() {
        let limiter = LogLimiter::default();
        assert!(limiter.allows("one") && limiter.allows("two") && !limiter.allows("one"));
        tokio::time::advance(INTERVAL).await;
        assert!(limiter.allows("one") && !limiter.allows("one"));
    }

    #[tokio::test(start_paused = true)]
    async fn many_causes_use_bounded_memory_and_are_rate_limited() {
        let limiter = LogLimiter::default();
        let last_logged = (0..10 * CAUSES_MAX)
            .filter(|cause| limiter.allows(&cause.to_string()))
            .count();
        assert!((CAUSES_MAX..=CAUSES_MAX + 1).contains(&last_logged));
        assert!(limiter.last_logged.lock().len() <= CAUSES_MAX + 1);
    }

    #[test]
    fn classifies_public_and_private_addresses() {
        let all = |addresses: &[&str]| {
            addresses
                .iter()
                .map(|a| is_private(a.parse().unwrap()))
                .collect::<Vec<_>>()
        };
        let private = [
            "127.0.0.1",
            "10.1.2.3",
            "172.31.0.1",
            "192.168.1.1",
            "100.64.0.1",
            "169.254.0.1",
            "::1",
            "fd00::1",
            "fe80::1",
            "::ffff:10.0.0.1",
        ];
        assert_eq!(all(&private), [true; 10]);
        assert_eq!(
            all(&[
                "8.8.8.8",
                "172.32.0.1",
                "100.128.0.1",
                "2001:db8::1",
                "::ffff:8.8.8.8"
            ]),
            [false; 5]
        );
    }
}
