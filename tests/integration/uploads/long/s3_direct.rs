//! Uploads that clients send directly to S3 with presigned URLs (`storage.s3.put = "direct"`).

use std::time::Duration;

use meerkat_config::{S3, S3Put};
use meerkat_storage::{Files, Usage};
use meerkat_tests::services::s3::S3Server;
use meerkat_tests::wait::TIMEOUT;
use meerkat_tests::wait_until;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;

use crate::uploads::fixture::Fixture;
use crate::uploads::s3::{curl_output, in_bucket};

fn direct(settings: S3) -> S3 {
    S3 {
        put: S3Put::Direct,
        ..settings
    }
}

fn path(url: &str) -> &str {
    url.find("/upload/")
        .and_then(|start| url.get(start..))
        .expect("an upload path")
}

/// Wakes the node's background job repeatedly until the condition holds.
async fn poll_until(fixture: &Fixture, mut holds: impl AsyncFnMut() -> bool) {
    let mut wake_and_check = async || {
        fixture.node.directory.removals.notify_one();
        holds().await
    };
    // The macro checks its limit only between attempts.
    wait_until!(
        TIMEOUT,
        tokio::time::timeout(TIMEOUT, wake_and_check())
            .await
            .expect("the check ends in time"),
        "the background job had no effect"
    );
}

/// Covers HTTP and HTTPS, with path-style and virtual-hosted-style URLs.
#[tokio::test]
async fn direct_upload_is_served_by_the_server() {
    let plain = S3Server::shared();
    let tls = S3Server::over_tls();
    let ca = tls.authority().display().to_string();
    let buckets = [plain.bucket(), plain.bucket(), tls.bucket(), tls.bucket()];
    let [one, two, three, four] = &buckets;
    for (server, bucket, settings) in [
        (plain, one, plain.settings(one)),
        (plain, two, plain.virtual_settings(two)),
        (&tls, three, tls.settings(three)),
        (&tls, four, tls.virtual_settings(four)),
    ] {
        let fixture = Fixture::configured(in_bucket(direct(settings))).await;
        let file = fixture.folder.path().join("a.txt");
        std::fs::write(&file, "tototo").expect("written");
        let file = file.display().to_string();
        let slot = fixture.grant("a.txt", 6, Some("text/plain")).await;
        let get = path(&slot.get);
        assert_eq!(
            fixture.get(get, &[]).await.status,
            404,
            "nothing has been uploaded yet"
        );
        let put = [
            "--cacert",
            &ca,
            "-T",
            &file,
            "-H",
            "Content-Type: text/plain",
            &slot.put,
        ];
        assert_eq!(curl_output(&put).await, " 200");
        let answer = fixture.get(get, &[]).await;
        assert_eq!((answer.status, answer.text()), (200, "tototo"));
        assert_eq!(answer.header("content-type"), Some("text/plain"));
        answer.check_security();
        assert_eq!(
            fixture.store.file_usage(Some(fixture.owner)).await,
            Ok(Usage { count: 1, bytes: 6 })
        );
        let kept = server.objects(bucket);
        assert!(
            kept.len() == 1 && !kept[0].0.contains("incoming"),
            "{kept:?}"
        );
        // S3 accepts a second PUT to a used slot. The served file stays unchanged, and the new
        // object is deleted.
        std::fs::write(&file, "TOTOTO").expect("written");
        assert_eq!(curl_output(&put).await, " 200");
        assert_eq!(fixture.get(get, &[]).await.text(), "tototo");
        poll_until(&fixture, async || server.objects(bucket) == kept).await;
    }
}

/// S3 itself rejects the request, and no object remains.
#[tokio::test]
async fn upload_that_does_not_match_its_slot_is_rejected_by_s3() {
    let server = S3Server::shared();
    let bucket = server.bucket();
    let fixture = Fixture::configured(in_bucket(direct(server.settings(&bucket)))).await;
    let write = |text: &str| {
        let file = fixture.folder.path().join(text);
        std::fs::write(&file, text).expect("written");
        file.display().to_string()
    };
    let right = write("tototo");
    let long = write("tototo!");
    let short = write("toto");
    let plain = "Content-Type: text/plain";
    let html = "Content-Type: text/html";
    let slot = fixture.grant("a.txt", 6, Some("text/plain")).await;
    let other = fixture.grant("b.txt", 6, Some("text/plain")).await;
    let name = |url: &str| path(url).split('/').nth(2).expect("a name").to_owned();
    let elsewhere = slot.put.replace(&name(&slot.get), &name(&other.get));
    let escape = slot.put.replace("/incoming/", "/incoming/..%2F..%2F");
    for (description, url, type_, file) in [
        ("longer", &slot.put, plain, &long),
        ("shorter", &slot.put, plain, &short),
        ("another type", &slot.put, html, &right),
        ("another slot", &elsewhere, plain, &right),
        ("a path escape", &escape, plain, &right),
    ] {
        let answer = curl_output(&["-T", file, "-H", type_, url]).await;
        assert!(
            answer.ends_with(" 403") || answer.ends_with(" 400"),
            "{description}: {answer}"
        );
        assert_eq!(server.objects(&bucket), [], "{description}");
    }
    // S3 checks expiry with its own clock, which the test cannot advance.
    let hasty = fixture.second_node(|config| {
        in_bucket(direct(server.settings(&bucket)))(config);
        config.modules.upload.slot_seconds = 1;
    });
    let late = hasty.await.grant("a.txt", 6, Some("text/plain")).await;
    tokio::time::sleep(Duration::from_millis(2_500)).await;
    let late = curl_output(&["-T", &right, "-H", plain, &late.put]).await;
    assert!(late.ends_with(" 403"), "an expired slot: {late}");
    assert_eq!(server.objects(&bucket), []);
    assert_eq!(fixture.get(path(&slot.get), &[]).await.status, 404);
}

/// An upload is detected even if it is never downloaded, so that it is counted, listed and expired.
#[tokio::test]
async fn direct_upload_is_detected_without_a_download() {
    let server = S3Server::shared();
    let bucket = server.bucket();
    let fixture = Fixture::configured(in_bucket(direct(server.settings(&bucket)))).await;
    let file = fixture.folder.path().join("a.png");
    std::fs::write(&file, "png").expect("written");
    let file = file.display().to_string();
    let slot = fixture.grant("a.png", 3, None).await;
    let deleted = fixture.grant("b.png", 3, None).await;
    let unused = fixture.grant("c.png", 3, None).await;
    for slot in [&slot, &deleted] {
        assert_eq!(
            curl_output(&["-T", &file, "-H", "Content-Type: image/png", &slot.put]).await,
            " 200"
        );
    }
    let name = path(&deleted.get).split('/').nth(2).expect("a name");
    assert_eq!(fixture.node.uploads.remove_file(name).await, Ok(true));
    assert_eq!(
        server.objects(&bucket).len(),
        1,
        "the removed file's incoming object is deleted"
    );
    let name = path(&slot.get).split('/').nth(2).expect("a name");
    let row = async || {
        fixture
            .store
            .file(name)
            .await
            .expect("a store")
            .expect("a row")
    };
    poll_until(&fixture, async || row().await.stored).await;
    assert_eq!(row().await.media_type.as_deref(), Some("image/png"));
    assert_eq!(
        fixture.store.file_usage(None).await,
        Ok(Usage { count: 1, bytes: 3 })
    );
    assert_eq!(fixture.get(path(&unused.get), &[]).await.status, 404);
}

#[tokio::test]
async fn interrupted_direct_upload_is_discarded() {
    let server = S3Server::shared();
    let bucket = server.bucket();
    let fixture = Fixture::configured(in_bucket(direct(server.settings(&bucket)))).await;
    let slot = fixture.grant("a.bin", 1 << 20, None).await;
    let (host, target) = slot
        .put
        .strip_prefix("http://")
        .and_then(|url| url.split_once('/'))
        .expect("a URL");
    let mut stream = TcpStream::connect(host).await.expect("a connection");
    let head = format!("PUT /{target} HTTP/1.1\r\nHost: {host}\r\nContent-Length: 1048576\r\n\r\n");
    stream.write_all(head.as_bytes()).await.expect("sent");
    stream.write_all(&[7; 1 << 19]).await.expect("sent");
    assert_eq!(fixture.get(path(&slot.get), &[]).await.status, 404);
    drop(stream);
    poll_until(&fixture, async || server.objects(&bucket).is_empty()).await;
    assert_eq!(fixture.get(path(&slot.get), &[]).await.status, 404);
}

/// The account is removed after its upload has reached S3.
#[tokio::test]
async fn a_removed_account_leaves_no_incoming_objects() {
    let server = S3Server::shared();
    let bucket = server.bucket();
    let fixture = Fixture::configured(in_bucket(direct(server.settings(&bucket)))).await;
    let file = fixture.folder.path().join("a");
    std::fs::write(&file, "hi").expect("written");
    let slot = fixture.grant("a", 2, None).await;
    assert_eq!(
        curl_output(&["-T", &file.display().to_string(), &slot.put]).await,
        " 200"
    );
    let jid = xmpp_core::BareJid::parse("juliet@localhost").expect("an address");
    fixture.node.directory.remove(&jid).await.expect("removed");
    assert_eq!(fixture.get(path(&slot.get), &[]).await.status, 404);
    let rows = async || fixture.store.files(None, "", 9).await.expect("a store");
    poll_until(&fixture, async || rows().await.is_empty()).await;
    assert_eq!(server.objects(&bucket), []);
}
