use std::assert_matches;
use std::time::Duration;

use bytes::Bytes;
use meerkat_ctl::kubernetes::api::{API_TIMEOUT, StatefulSet, with_retries};
use meerkat_net::http_client::HttpError;
use tokio::time::{Instant, sleep};

#[tokio::test(start_paused = true)]
async fn overloaded_api_server_is_awaited_within_a_limit() {
    let slow = Duration::from_secs(3);
    assert_matches!(request(&[429, 503, 200], slow).await, (Ok(_), 3));
    assert_matches!(request(&[403], slow).await, (Err(_), 1));
    for delay in [Duration::ZERO, slow, 10 * slow] {
        let started = Instant::now();
        assert!(request(&[503], delay).await.0.is_err());
        assert!(started.elapsed() <= API_TIMEOUT);
    }
}

/// Returns the outcome and the number of requests, each of which takes `delay`.
async fn request(statuses: &[u16], delay: Duration) -> (Result<Bytes, HttpError>, usize) {
    let mut count = 0;
    let send = || {
        let status = statuses[count % statuses.len()];
        count += 1;
        async move {
            sleep(delay).await;
            match status {
                200 => Ok(Bytes::new()),
                _ => Err(HttpError::Status(status.try_into().expect("a status"))),
            }
        }
    };
    let result = with_retries(send).await;
    (result, count)
}

#[test]
fn pod_is_kept_if_its_ordinal_is_within_the_replicas() {
    let set = |spec: &str| {
        serde_json::from_str::<StatefulSet>(&format!("{{\"spec\":{spec}}}"))
            .unwrap()
            .spec
    };
    let three = set(r#"{"replicas":3,"serviceName":"meerkat"}"#);
    assert_eq!(
        [0, 2, 3].map(|ordinal| three.wants(ordinal)),
        [true, true, false]
    );
    let from_five = set(r#"{"replicas":2,"ordinals":{"start":5}}"#);
    assert_eq!(
        [0, 4, 5, 6, 7].map(|ordinal| from_five.wants(ordinal)),
        [false, false, true, true, false]
    );
    let stopped = set(r#"{"replicas":0}"#);
    assert_eq!(
        [0, 2].map(|ordinal| stopped.wants(ordinal)),
        [true, true],
        "no node leaves"
    );
}
