use crate::uploads::client::http_request;
use crate::uploads::fixture::Fixture;

#[tokio::test]
async fn files_are_served_with_safe_headers() {
    let fixture = Fixture::new().await;
    let page = fixture
        .uploaded("très \"cool\".html", Some("text/html"), b"<script>")
        .await;
    let answer = fixture.get(&page, &[]).await;
    answer.check_security();
    assert_eq!(answer.header("content-type"), Some("text/html"));
    let disposition = answer.header("content-disposition").expect("a disposition");
    assert!(disposition.starts_with("attachment; "), "{disposition}");
    assert!(
        disposition.ends_with("filename*=UTF-8''tr%C3%A8s%20%22cool%22.html"),
        "{disposition}"
    );
    let picture = fixture.uploaded("a.png", Some("image/png"), b"png").await;
    let answer = fixture.get(&picture, &[]).await;
    assert!(
        answer
            .header("content-disposition")
            .is_some_and(|text| text.starts_with("inline; "))
    );
    // Thirty days, minus the time since the upload.
    let cache = answer
        .header("cache-control")
        .expect("a Cache-Control header");
    let age: u64 = cache
        .strip_prefix("public, max-age=")
        .and_then(|rest| rest.split(',').next()?.parse().ok())
        .unwrap();
    assert!((30 * 86_400 - 60..=30 * 86_400).contains(&age), "{cache}");
}

#[tokio::test]
async fn head_returns_the_headers_of_get_without_a_body() {
    let fixture = Fixture::new().await;
    let path = fixture
        .uploaded("a.txt", Some("text/plain"), b"0123456789")
        .await;
    let get = fixture.get(&path, &[]).await;
    let head = http_request(fixture.plain, "HEAD", &path, &[], b"").await;
    assert_eq!((head.status, head.body.len()), (200, 0));
    let without_date = |headers: &[(String, String)]| {
        let mut headers: Vec<_> = headers
            .iter()
            .filter(|header| !matches!(&*header.0, "date" | "cache-control"))
            .cloned()
            .collect();
        headers.sort();
        headers
    };
    assert_eq!(without_date(&head.headers), without_date(&get.headers));
    assert_eq!(head.header("content-length"), Some("10"));
    assert_eq!(
        http_request(
            fixture.plain,
            "HEAD",
            &path.replace("a.txt", "b.txt"),
            &[],
            b""
        )
        .await
        .status,
        404
    );
}

#[tokio::test]
async fn range_and_conditional_requests_are_supported() {
    let fixture = Fixture::new().await;
    let path = fixture
        .uploaded("a.txt", Some("text/plain"), b"0123456789")
        .await;
    let etag = fixture
        .get(&path, &[])
        .await
        .header("etag")
        .expect("a tag")
        .to_owned();
    for (range, status, content_range, body) in [
        ("bytes=2-4", 206, Some("bytes 2-4/10"), "234"),
        ("bytes=7-", 206, Some("bytes 7-9/10"), "789"),
        ("bytes=-3", 206, Some("bytes 7-9/10"), "789"),
        ("bytes=5-500", 206, Some("bytes 5-9/10"), "56789"),
        ("bytes=10-", 416, Some("bytes */10"), ""),
        ("bytes=0-1,5-6", 200, None, "0123456789"),
        ("nonsense", 200, None, "0123456789"),
    ] {
        let answer = fixture.get(&path, &[&format!("Range: {range}")]).await;
        answer.check_security();
        assert_eq!((answer.status, answer.text()), (status, body), "{range}");
        assert_eq!(answer.header("content-range"), content_range, "{range}");
        assert_eq!(
            answer.header("content-length"),
            Some(body.len().to_string().as_str()),
            "{range}"
        );
    }
    let range = "Range: bytes=2-4";
    assert_eq!(
        fixture
            .get(&path, &[range, &format!("If-Range: {etag}")])
            .await
            .text(),
        "234"
    );
    assert_eq!(
        fixture
            .get(&path, &[range, "If-Range: \"other\""])
            .await
            .text(),
        "0123456789"
    );
    let known = fixture
        .get(&path, &[&format!("If-None-Match: {etag}")])
        .await;
    assert_eq!(
        (known.status, known.text(), known.header("etag")),
        (304, "", Some(etag.as_str()))
    );
}

#[tokio::test]
async fn cross_origin_requests_are_allowed() {
    let fixture = Fixture::new().await;
    let slot = fixture.slot("a.txt", 2, None).await;
    let preflight = [
        "Origin: https://chat.example",
        "Access-Control-Request-Method: PUT",
    ];
    let answer = http_request(fixture.plain, "OPTIONS", &slot.put, &preflight, b"").await;
    assert_eq!(answer.status, 204);
    answer.check_security();
    assert_eq!(
        answer.header("access-control-allow-methods"),
        Some("OPTIONS, HEAD, GET, PUT")
    );
    assert!(
        answer
            .header("access-control-allow-headers")
            .is_some_and(|text| text.contains("Content-Type"))
    );
    let post = http_request(
        fixture.plain,
        "POST",
        &slot.put,
        &["Content-Length: 0"],
        b"",
    )
    .await;
    assert_eq!(
        (post.status, post.header("allow")),
        (405, Some("OPTIONS, HEAD, GET, PUT"))
    );
}

#[tokio::test]
async fn other_paths_are_not_found() {
    let fixture = Fixture::new().await;
    let path = fixture.uploaded("a.txt", None, b"hi").await;
    let name = path.split('/').nth(2).expect("a name");
    for path in [
        "/missing".to_owned(),
        "/upload".to_owned(),
        format!("/upload/{name}"),
        format!("/upload/{name}/b.txt"),
        format!("/upload/{}/a.txt", name.to_uppercase()),
        "/upload/..%2f..%2fmeerkat.db/a.txt".to_owned(),
        "/uploads/".to_owned(),
    ] {
        assert_eq!(fixture.get(&path, &[]).await.status, 404, "{path}");
    }
}

/// Host metadata (XEP-0156) is served as XML and JSON, and allows cross-origin requests.
#[tokio::test]
async fn host_meta_lists_websocket_and_bosh() {
    let fixture = Fixture::new().await;
    let xrd = fixture.get("/.well-known/host-meta", &[]).await;
    assert_eq!(
        (xrd.status, xrd.header("access-control-allow-origin")),
        (200, Some("*"))
    );
    assert_eq!(
        xrd.header("content-type"),
        Some("application/xrd+xml; charset=utf-8")
    );
    let jrd = fixture.get("/.well-known/host-meta.json", &[]).await;
    assert_eq!(jrd.header("content-type"), Some("application/json"));
    let jrd: serde_json::Value = serde_json::from_str(jrd.text()).expect("JSON");
    let links = jrd["links"].as_array().expect("links");
    assert_eq!(links.len(), 2);
    for (link, (kind, scheme, path)) in links.iter().zip([
        ("websocket", "wss:", "/ws-xmpp"),
        ("xbosh", "https:", "/http-bind"),
    ]) {
        let href = link["href"].as_str().expect("a URL");
        assert!(href.starts_with(scheme) && href.ends_with(path), "{href}");
        assert!(
            xrd.text().contains(&format!(
                "<Link rel='urn:xmpp:alt-connections:{kind}' href='{href}'/>"
            )),
            "{}",
            xrd.text()
        );
    }
}
