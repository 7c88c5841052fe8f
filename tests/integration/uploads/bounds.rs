use std::assert_matches;
use std::time::Duration;

use meerkat_config::Limit;
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;

use crate::uploads::client::http_request;
use crate::uploads::fixture::Fixture;

#[tokio::test]
async fn headers_are_limited() {
    let fixture = Fixture::new().await;
    let long = format!("X-Long: {}", "x".repeat(20_000));
    assert_eq!(
        http_request(fixture.plain, "GET", "/", &[&long], b"")
            .await
            .status,
        431
    );
    let many: Vec<String> = (0..100).map(|n| format!("X-{n}: 1")).collect();
    let many: Vec<&str> = many.iter().map(String::as_str).collect();
    assert_eq!(
        http_request(fixture.plain, "GET", "/", &many, b"")
            .await
            .status,
        431
    );
}

#[tokio::test]
async fn connections_are_limited() {
    let fixture = Fixture::configured(|config| {
        config.listen.http.0[0].max_connections = Limit::AtMost(2);
    })
    .await;
    let mut held = Vec::new();
    for _ in 0..2 {
        let stream = TcpStream::connect(fixture.plain)
            .await
            .expect("a connection");
        held.push(stream);
    }
    let mut third = TcpStream::connect(fixture.plain)
        .await
        .expect("a connection");
    assert_matches!(
        third.read(&mut [0]).await,
        Ok(0) | Err(_),
        "the connection is closed without a response"
    );
    drop(held.pop());
    // The slot is released once the server notices the closed connection.
    let free = async {
        loop {
            let mut stream = TcpStream::connect(fixture.plain)
                .await
                .expect("a connection");
            let request = b"GET /missing HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
            let _ = tokio::io::AsyncWriteExt::write_all(&mut stream, request).await;
            let mut answer = String::new();
            if stream
                .read_to_string(&mut answer)
                .await
                .is_ok_and(|read| read > 0)
            {
                break answer;
            }
        }
    };
    let answer = tokio::time::timeout(Duration::from_secs(30), free)
        .await
        .expect("in time");
    assert!(answer.starts_with("HTTP/1.1 404 "), "{answer}");
}

/// The server closes a connection that sends nothing, or that stalls in the request head or body.
#[tokio::test(start_paused = true)]
async fn stalled_connection_times_out() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot("a.bin", 4, None).await;
    let put = format!(
        "PUT {} HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\nto",
        slot.put
    );
    for (request, seconds) in [("", 30), ("GET / HT", 30), (put.as_str(), 75)] {
        let started = tokio::time::Instant::now();
        let mut stream = TcpStream::connect(fixture.plain)
            .await
            .expect("a connection");
        tokio::io::AsyncWriteExt::write_all(&mut stream, request.as_bytes())
            .await
            .expect("sent");
        let mut answer = Vec::new();
        // The connection is closed, with or without an error response.
        let _ = stream.read_to_end(&mut answer).await;
        let elapsed = started.elapsed().as_secs();
        assert!(
            (seconds..seconds + 30).contains(&elapsed),
            "{request:?}: {elapsed} s"
        );
        assert!(!answer.starts_with(b"HTTP/1.1 2"));
    }
    assert!(fixture.files().is_empty());
}

/// Load balancers keep an idle connection for a minute and reuse it for the next request.
#[tokio::test(start_paused = true)]
async fn keep_alive_outlasts_the_idle_timeout_of_load_balancers() {
    use tokio::io::AsyncWriteExt;
    let fixture = Fixture::new().await;
    let mut stream = TcpStream::connect(fixture.plain)
        .await
        .expect("a connection");
    for _ in 0..3 {
        stream
            .write_all(b"GET /missing HTTP/1.1\r\nHost: x\r\n\r\n")
            .await
            .expect("sent");
        let mut answer = [0; 1024];
        let read = stream.read(&mut answer).await.expect("an open connection");
        assert!(answer[..read].starts_with(b"HTTP/1.1 404 "));
        tokio::time::sleep(Duration::from_secs(65)).await;
    }
    // An incomplete request head has a shorter timeout.
    stream.write_all(b"GET / HT").await.expect("sent");
    let started = tokio::time::Instant::now();
    let _ = stream.read_to_end(&mut Vec::new()).await;
    assert!(
        (30..40).contains(&started.elapsed().as_secs()),
        "{:?}",
        started.elapsed()
    );
}
