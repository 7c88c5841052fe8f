//! S3 that is unavailable, slow or misconfigured.

use std::assert_matches;
use std::time::{Duration, Instant, SystemTime};

use meerkat_backends::s3::{self, Options};
use meerkat_config::{S3, Secret};
use meerkat_services::uploads::{SlotError, SlotRequest};
use meerkat_storage::{BlobStore, StoreError};
use meerkat_tests::ports::free_port;
use meerkat_tests::services::s3::S3Server;
use meerkat_tests::speed;
use meerkat_tests::wait_until;
use tokio::io::AsyncWriteExt;

use crate::uploads::client::pass;
use crate::uploads::fixture::Fixture;
use crate::uploads::put::until;
use crate::uploads::s3::in_bucket;

fn request() -> SlotRequest {
    SlotRequest {
        file_name: "a.txt".to_owned(),
        size: 2,
        media_type: None,
        until: None,
    }
}

/// Each error message names the endpoint and the configuration key to correct.
#[tokio::test]
async fn a_wrong_setting_is_named_in_time() {
    let server = S3Server::shared();
    let tls = S3Server::over_tls();
    let bucket = server.bucket();
    let right = server.settings(&bucket);
    let closed_port = format!("http://127.0.0.1:{}", free_port());
    let ahead: fn() -> SystemTime = || SystemTime::now() + Duration::from_hours(2);
    let is_right: fn() -> SystemTime = SystemTime::now;
    for (settings, clock, words) in [
        (
            S3 {
                bucket: Some("missing".to_owned()),
                ..right.clone()
            },
            is_right,
            ["missing", "storage.s3.bucket"],
        ),
        (
            S3 {
                access_key: Some("who".to_owned()),
                ..right.clone()
            },
            is_right,
            [&*bucket, "storage.s3.access_key"],
        ),
        (
            S3 {
                secret_key: Some(Secret::new("wrong")),
                ..right.clone()
            },
            is_right,
            [&bucket, "storage.s3.secret_key"],
        ),
        (
            S3 {
                endpoint: closed_port.parse().ok(),
                ..right.clone()
            },
            is_right,
            [&closed_port, "storage.s3.endpoint"],
        ),
        (
            S3 {
                ca: None,
                ..tls.settings(&tls.bucket())
            },
            is_right,
            ["certificate", "storage.s3.ca"],
        ),
        (right.clone(), ahead, [&bucket, "clock"]),
    ] {
        let options = Options {
            clock,
            ..Options::configured(&settings).expect("complete settings")
        };
        let started = Instant::now();
        let error = s3::S3::open(options)
            .expect("an S3 client")
            .health()
            .await
            .expect_err("the setting is wrong");
        speed::assert_under("the check", started.elapsed(), Duration::from_secs(5));
        let endpoint = settings.endpoint.expect("a URL").to_string();
        let StoreError::Unavailable(message) = &error else {
            panic!("{error:?}")
        };
        for word in words.into_iter().chain([endpoint.as_str()]) {
            assert!(message.contains(word), "{word}: {message}");
        }
        assert!(
            !message.contains("not-so-secret") && !message.contains("wrong\""),
            "{message}"
        );
    }
    assert_eq!(
        s3::S3::open(Options::configured(&right).expect("complete settings"))
            .expect("an S3 client")
            .health()
            .await,
        Ok(())
    );
}

#[tokio::test]
async fn empty_or_missing_ca_file_is_rejected() {
    let server = S3Server::shared();
    let settings = server.settings("x");
    let file = tempfile::NamedTempFile::new().expect("a file");
    let named = S3 {
        ca: Some(file.path().to_owned()),
        ..settings.clone()
    };
    let error = s3::S3::open(Options::configured(&named).expect("the file is readable"))
        .err()
        .expect("the file is empty");
    assert!(error.to_string().contains("storage.s3.ca"), "{error}");
    let missing = S3 {
        ca: Some("/nonexistent/ca.pem".into()),
        ..settings
    };
    let error = Options::configured(&missing)
        .err()
        .expect("the file does not exist");
    assert!(
        error
            .to_string()
            .contains("/nonexistent/ca.pem (storage.s3.ca)"),
        "{error}"
    );
}

/// Slot requests, uploads and downloads fail with a temporary error within a time limit, and work
/// again once S3 recovers.
#[tokio::test]
async fn requests_to_a_dead_or_unresponsive_s3_fail_in_time() {
    let server = S3Server::start();
    let bucket = server.bucket();
    let settings = S3 {
        wait_seconds: 2,
        ..server.settings(&bucket)
    };
    let fixture = Fixture::configured(in_bucket(settings)).await;
    let stored = fixture.uploaded("a.txt", None, b"hi").await;
    for (fail, back) in [("kill", "start"), ("pause", "resume")] {
        let slot = fixture.slot("b.txt", 2, None).await;
        server.control(fail);
        let started = Instant::now();
        let put = fixture.put(&slot.put, &[], b"hi").await;
        assert_eq!(
            (put.status, put.header("retry-after")),
            (503, Some("10")),
            "{fail}"
        );
        let refused = fixture.request_slot(request()).await;
        assert_matches!(
            refused,
            Err(SlotError::Store(StoreError::Unavailable(_))),
            "{fail}: {refused:?}"
        );
        assert_eq!(fixture.get(&stored, &[]).await.status, 503, "{fail}");
        assert_eq!(
            fixture.get("/.well-known/host-meta", &[]).await.status,
            200,
            "{fail}"
        );
        speed::assert_under(fail, started.elapsed(), Duration::from_secs(15));
        server.control(back);
        let started = Instant::now();
        wait_until!(
            Duration::from_mins(1),
            fixture.request_slot(request()).await.is_ok(),
            "S3 is still unavailable"
        );
        speed::assert_under(back, started.elapsed(), Duration::from_secs(10));
        assert_eq!(
            fixture.get(&slot.get, &[]).await.status,
            404,
            "{fail}: nothing was stored"
        );
        assert_eq!(
            fixture.put(&slot.put, &[], b"ho").await.status,
            201,
            "{fail}"
        );
        assert_eq!(fixture.get(&stored, &[]).await.text(), "hi", "{fail}");
    }
    let metrics = fixture.node.metrics.text();
    for line in [
        "meerkat_upload_store_operations_total{store=\"s3\",operation=\"put\",result=\"done\"} 3",
        "meerkat_upload_store_operations_total{store=\"s3\",operation=\"put\",result=\"failed\"} 2",
        "meerkat_upload_store_operations_total{store=\"s3\",operation=\"read\",result=\"failed\"} 2",
        "meerkat_upload_store_bytes_total{store=\"s3\",direction=\"out\"} 4",
        "meerkat_plugin_operations_total{plugin=\"s3\",operation=\"put\"} 5",
        "meerkat_plugin_errors_total{plugin=\"s3\",operation=\"put\"} 2",
    ] {
        assert!(
            metrics.lines().any(|found| found == line),
            "{line}\n{metrics}"
        );
    }
}

/// The upload fails and leaves no object behind.
#[tokio::test]
async fn s3_failure_during_an_upload_leaves_no_object() {
    let server = S3Server::start();
    let bucket = server.bucket();
    let settings = S3 {
        wait_seconds: 2,
        ..server.settings(&bucket)
    };
    let fixture = Fixture::configured(in_bucket(settings)).await;
    let slot = fixture.slot("a.bin", 64 << 20, None).await;
    for (fail, back) in [("kill", "start"), ("pause", "resume")] {
        let (mut sender, body) = tokio::io::duplex(1 << 16);
        let head = format!(
            "PUT {} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: {}\r\n\r\n",
            slot.put,
            64 << 20
        );
        let upload = tokio::spawn(pass(fixture.plain, head, body));
        sender.write_all(&[7; 1 << 20]).await.expect("sent");
        server.control(fail);
        let rest = tokio::spawn(async move {
            let part = vec![7; 1 << 20];
            for _ in 0..63 {
                if sender.write_all(&part).await.is_err() {
                    break;
                }
            }
        });
        let answer = tokio::time::timeout(Duration::from_mins(1), upload)
            .await
            .expect("in time")
            .expect("no panic");
        assert_eq!(answer.status, 503, "{fail}: {}", answer.text());
        rest.abort();
        server.control(back);
        assert_eq!(fixture.get(&slot.get, &[]).await.status, 404, "{fail}");
        tokio::time::sleep(Duration::from_millis(500)).await;
        until(|| server.objects(&bucket).is_empty()).await;
        assert_eq!(fixture.get(&slot.get, &[]).await.status, 404, "{fail}");
    }
}
