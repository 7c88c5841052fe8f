use std::time::Duration;

use meerkat_tests::wait_until;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;

use crate::uploads::client::{http_request, read};
use crate::uploads::fixture::Fixture;

#[tokio::test]
async fn uploaded_file_is_served_at_its_url() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot("très cool.jpg", 6, Some("image/jpeg")).await;
    assert_eq!(fixture.get(&slot.get, &[]).await.status, 404);
    let answer = fixture
        .put(&slot.put, &["Content-Type: image/jpeg"], b"tototo")
        .await;
    assert_eq!(answer.status, 201);
    answer.check_security();
    let read = fixture.get(&slot.get, &[]).await;
    assert_eq!((read.status, read.text()), (200, "tototo"));
    assert_eq!(fixture.files().len(), 1);
}

/// Each rejection has its own status code and leaves no file behind.
#[tokio::test]
async fn upload_that_does_not_match_its_slot_is_rejected() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot("a.txt", 6, Some("text/plain")).await;
    let plain = "Content-Type: text/plain";
    let (path, query) = slot.put.split_once('?').expect("a query");
    let (until, signature) = query.split_once('&').expect("two values");
    let later = format!(
        "until={}",
        until
            .strip_prefix("until=")
            .and_then(|s| s.parse::<u64>().ok())
            .unwrap()
            + 9
    );
    let other = fixture.slot("a.txt", 6, None).await;
    let other_path = other.put.split_once('?').expect("a query").0;
    let other_title = path.replace("a.txt", "b.txt");
    let flipped = signature.replace(['0', '1'], "2");
    for (description, path, headers, body, status) in [
        (
            "longer",
            slot.put.clone(),
            &[plain][..],
            &b"tototo!"[..],
            413,
        ),
        ("shorter", slot.put.clone(), &[plain], b"totot", 400),
        (
            "another type",
            slot.put.clone(),
            &["Content-Type: text/html"],
            b"tototo",
            415,
        ),
        ("no type", slot.put.clone(), &[], b"tototo", 415),
        ("no signature", path.to_owned(), &[plain], b"tototo", 403),
        (
            "an empty one",
            format!("{path}?{until}&signature="),
            &[plain],
            b"tototo",
            403,
        ),
        (
            "a forged one",
            format!("{path}?{until}&{flipped}"),
            &[plain],
            b"tototo",
            403,
        ),
        (
            "another time",
            format!("{path}?{later}&{signature}"),
            &[plain],
            b"tototo",
            403,
        ),
        (
            "another slot",
            format!("{other_path}?{query}"),
            &[plain],
            b"tototo",
            403,
        ),
        (
            "another title",
            format!("{other_title}?{query}"),
            &[plain],
            b"tototo",
            403,
        ),
        (
            "a path escape",
            format!("/upload/..%2F..%2Fmeerkat/a.txt?{query}"),
            &[plain],
            b"tototo",
            403,
        ),
        (
            "no such place",
            format!("/upload/../../etc/passwd?{query}"),
            &[plain],
            b"tototo",
            404,
        ),
    ] {
        let answer = fixture.put(&path, headers, body).await;
        assert_eq!(answer.status, status, "{description}: {}", answer.text());
        if status != 404 {
            answer.check_security();
        }
        assert!(fixture.files().is_empty(), "{description}");
        assert_eq!(
            fixture.get(&slot.get, &[]).await.status,
            404,
            "{description}"
        );
    }
    // The slot can still be used, once.
    assert_eq!(
        fixture.put(&slot.put, &[plain], b"tototo").await.status,
        201
    );
    let again = fixture.put(&slot.put, &[plain], b"TOTOTO").await;
    assert_eq!(again.status, 409);
    assert_eq!(fixture.get(&slot.get, &[]).await.text(), "tototo");
}

#[tokio::test]
async fn an_upload_without_a_length_is_refused() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot("a.txt", 6, None).await;
    let body = b"6\r\ntototo\r\n0\r\n\r\n";
    let answer = http_request(
        fixture.plain,
        "PUT",
        &slot.put,
        &["Transfer-Encoding: chunked"],
        body,
    )
    .await;
    assert_eq!(answer.status, 411);
    assert!(fixture.files().is_empty());
}

/// XEP-0363 section 5: the content type is enforced only if the slot request specified one.
#[tokio::test]
async fn a_slot_without_a_type_accepts_any_type() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot("a.txt", 2, None).await;
    assert_eq!(
        fixture
            .put(&slot.put, &["Content-Type: text/plain"], b"hi")
            .await
            .status,
        201
    );
    assert_eq!(
        fixture.get(&slot.get, &[]).await.header("content-type"),
        Some("text/plain")
    );
    let untyped = fixture.uploaded("b", None, b"hi").await;
    assert_eq!(
        fixture.get(&untyped, &[]).await.header("content-type"),
        Some("application/octet-stream")
    );
}

#[tokio::test]
async fn an_interrupted_upload_is_never_served_partially() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot("a.bin", 1 << 20, None).await;
    let mut stream = TcpStream::connect(fixture.plain)
        .await
        .expect("a connection");
    let head = format!(
        "PUT {} HTTP/1.1\r\nHost: x\r\nContent-Length: 1048576\r\n\r\n",
        slot.put
    );
    stream.write_all(head.as_bytes()).await.expect("sent");
    stream.write_all(&[7; 1 << 19]).await.expect("sent");
    until(|| !fixture.files().is_empty()).await;
    assert_eq!(fixture.get(&slot.get, &[]).await.status, 404);
    // A concurrent upload to the same slot is rejected.
    assert_eq!(fixture.put(&slot.put, &[], &[8; 1 << 20]).await.status, 409);
    drop(stream);
    until(|| fixture.files().is_empty()).await;
    assert_eq!(fixture.get(&slot.get, &[]).await.status, 404);
    assert_eq!(
        fixture.put(&slot.put, &[], &[8; 1 << 20]).await.status,
        201,
        "the upload can be retried"
    );
    assert_eq!(fixture.get(&slot.get, &[]).await.body, [8; 1 << 20]);
}

/// A client that waits for `100 Continue`, as curl does, is rejected before it sends the body.
#[tokio::test]
async fn expect_continue_is_answered_before_the_body() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot("a.bin", 4, None).await;
    let expect = ["Content-Length: 100000", "Expect: 100-continue"];
    assert_eq!(
        http_request(fixture.plain, "PUT", &slot.put, &expect, b"")
            .await
            .status,
        413
    );
    let mut stream = TcpStream::connect(fixture.plain)
        .await
        .expect("a connection");
    let head = format!(
        "PUT {} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 4\r\nExpect: 100-continue\r\n\r\n",
        slot.put
    );
    stream.write_all(head.as_bytes()).await.expect("sent");
    let mut go_on = [0; 25];
    tokio::io::AsyncReadExt::read_exact(&mut stream, &mut go_on)
        .await
        .expect("an interim response");
    assert_eq!(&go_on, b"HTTP/1.1 100 Continue\r\n\r\n");
    stream.write_all(b"toto").await.expect("sent");
    assert_eq!(read(stream).await.status, 201);
}

/// A client that sends megabytes before it reads still receives the error response.
#[tokio::test]
async fn a_refused_client_that_is_still_sending_receives_the_error() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot("a.bin", 4, None).await;
    let answer = fixture.put(&slot.put, &[], &vec![7; 8 << 20]).await;
    assert_eq!(answer.status, 413);
    assert!(answer.text().contains("4 bytes"), "{}", answer.text());
}

#[tokio::test]
async fn a_removed_account_has_no_files() {
    let fixture = Fixture::new().await;
    let get = fixture.uploaded("a.txt", None, b"hi").await;
    let slot = fixture.slot("b.txt", 2, None).await;
    let jid = xmpp_core::BareJid::parse("juliet@localhost").expect("an address");
    fixture.node.directory.remove(&jid).await.expect("removed");
    assert_eq!(fixture.get(&get, &[]).await.status, 404);
    assert_eq!(fixture.put(&slot.put, &[], b"hi").await.status, 410);
    until(|| fixture.files().is_empty()).await;
}

#[tokio::test]
async fn unavailable_store_causes_a_temporary_error() {
    let fixture = Fixture::new().await;
    let get = fixture.uploaded("a.txt", None, b"hi").await;
    let slot = fixture.slot("b.txt", 2, None).await;
    fixture
        .store
        .fail_writes(meerkat_storage::StoreError::Unavailable("away".to_owned()));
    let answer = fixture.put(&slot.put, &[], b"hi").await;
    assert_eq!(
        (answer.status, answer.header("retry-after")),
        (503, Some("10"))
    );
    assert_eq!(
        fixture.get(&get, &[]).await.status,
        200,
        "existing files can be read"
    );
    fixture.store.heal();
    assert_eq!(fixture.get(&slot.get, &[]).await.status, 404);
    assert_eq!(fixture.put(&slot.put, &[], b"hi").await.status, 201);
}

/// Shutdown waits for uploads in progress. An upload that exceeds the drain timeout is aborted and
/// leaves no file.
#[tokio::test]
async fn shutdown_waits_for_uploads_until_the_drain_timeout() {
    for (in_time, seconds) in [(true, 20), (false, 1)] {
        let fixture = Fixture::configured(|config| config.general.drain_seconds = seconds).await;
        let slot = fixture.slot("a.bin", 8, None).await;
        let mut stream = TcpStream::connect(fixture.plain)
            .await
            .expect("a connection");
        let head = format!(
            "PUT {} HTTP/1.1\r\nHost: x\r\nContent-Length: 8\r\n\r\ntoto",
            slot.put
        );
        stream.write_all(head.as_bytes()).await.expect("sent");
        until(|| fixture.node.uploads.in_progress() == 1).await;
        let node = fixture.node.clone();
        let stopping = tokio::spawn(async move { node.stop().await });
        until(|| fixture.node.is_stopping()).await;
        if in_time {
            stream.write_all(b"toto").await.expect("sent");
            assert_eq!(read(stream).await.status, 201);
        } else {
            let mut answer = Vec::new();
            let _ = tokio::io::AsyncReadExt::read_to_end(&mut stream, &mut answer).await;
            assert!(answer.is_empty(), "{}", String::from_utf8_lossy(&answer));
        }
        stopping.await.expect("the node stops");
        assert_eq!(
            (fixture.node.uploads.in_progress(), fixture.files().len()),
            (0, usize::from(in_time))
        );
    }
}

pub async fn until(mut holds: impl FnMut() -> bool) {
    wait_until!(
        Duration::from_secs(30),
        holds(),
        "the condition does not hold"
    );
}
