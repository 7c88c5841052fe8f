//! Uploads to S3 through the server, tested with curl and a real S3 server that checks signatures.

use std::process::Output;

use meerkat_config::{Config, S3, S3Get, UploadStore};
use meerkat_storage::{Files, Usage};
use meerkat_tests::services::s3::S3Server;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use xmpp_core::BareJid;

use crate::uploads::client::http_request;
use crate::uploads::fixture::Fixture;
use crate::uploads::put::until;

/// Returns a function that configures uploads to use this bucket.
pub fn in_bucket(settings: S3) -> impl Fn(&mut Config) {
    move |config| {
        config.storage.s3 = settings.clone();
        config.modules.upload.store = UploadStore::S3;
    }
}

pub async fn curl(arguments: &[&str]) -> Output {
    let mut curl = tokio::process::Command::new("curl");
    curl.args(["-sS", "--max-time", "30"]).args(arguments);
    curl.output().await.expect("curl is installed")
}

/// Runs curl and returns its output, followed by the HTTP status code.
pub async fn curl_output(arguments: &[&str]) -> String {
    let output = curl(&[&["-w", " %{http_code}"], arguments].concat()).await;
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Uploads with curl, then downloads the whole file and a range. Covers HTTP and HTTPS, with
/// path-style and virtual-hosted-style URLs.
#[tokio::test]
async fn file_uploaded_with_curl_is_stored_and_served() {
    let plain = S3Server::shared();
    let tls = S3Server::over_tls();
    let buckets = [plain.bucket(), plain.bucket(), tls.bucket(), tls.bucket()];
    let [one, two, three, four] = &buckets;
    for (server, bucket, settings) in [
        (plain, one, plain.settings(one)),
        (plain, two, plain.virtual_settings(two)),
        (&tls, three, tls.settings(three)),
        (&tls, four, tls.virtual_settings(four)),
    ] {
        let fixture = Fixture::configured(in_bucket(settings)).await;
        let file = fixture.folder.path().join("sonnet.txt");
        let text = "But soft, what light\n".repeat(10_000);
        std::fs::write(&file, &text).expect("written");
        let slot = fixture
            .slot("très cool.txt", text.len() as u64, Some("text/plain"))
            .await;
        let put = fixture.url(&slot.put);
        let get = fixture.url(&slot.get);
        let file = file.display().to_string();
        let type_ = "Content-Type: text/plain";
        assert_eq!(
            curl_output(&["-T", &file, "-H", type_, &put]).await,
            "Upload complete\n 201"
        );
        assert_eq!(curl_output(&[&get]).await, format!("{text} 200"));
        assert_eq!(curl_output(&["-r", "4-7", &get]).await, "soft 206");
        let head = curl_output(&["-I", &get]).await;
        assert!(
            head.contains(&format!("content-length: {}\r\n", text.len())),
            "{head}"
        );
        assert!(
            head.contains("filename*=UTF-8''tr%C3%A8s%20cool.txt"),
            "{head}"
        );
        assert_eq!(
            curl_output(&["-T", &file, "-H", type_, &put]).await,
            "The slot was already used; request a new one\n 409"
        );
        let objects = server.objects(bucket);
        assert_eq!(objects.len(), 1, "{objects:?}");
        assert!(
            objects[0].0.starts_with("uploads/") && objects[0].1 == text.len() as u64,
            "{objects:?}"
        );
        fixture.get(&slot.get, &[]).await.check_security();
    }
}

/// Each rejection has its own status code and leaves no object behind.
#[tokio::test]
async fn upload_that_does_not_match_its_slot_never_reaches_the_bucket() {
    let server = S3Server::shared();
    let bucket = server.bucket();
    let fixture = Fixture::configured(in_bucket(server.settings(&bucket))).await;
    let slot = fixture.slot("a.txt", 6, Some("text/plain")).await;
    let plain = "Content-Type: text/plain";
    let (path, query) = slot.put.split_once('?').expect("a query");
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
        ("no signature", path.to_owned(), &[plain], b"tototo", 403),
        (
            "a path escape",
            format!("/upload/..%2F..%2Fother/a.txt?{query}"),
            &[plain],
            b"tototo",
            403,
        ),
    ] {
        assert_eq!(
            fixture.put(&path, headers, body).await.status,
            status,
            "{description}"
        );
        assert_eq!(server.objects(&bucket), [], "{description}");
        assert_eq!(
            fixture.get(&slot.get, &[]).await.status,
            404,
            "{description}"
        );
    }
    assert_eq!(
        fixture.put(&slot.put, &[plain], b"tototo").await.status,
        201
    );
    let kept = server.objects(&bucket);
    assert_eq!(
        fixture.put(&slot.put, &[plain], b"TOTOTO").await.status,
        409
    );
    assert_eq!(
        (
            server.objects(&bucket),
            fixture.get(&slot.get, &[]).await.text()
        ),
        (kept, "tototo")
    );
    // An empty file is valid.
    let empty = fixture.uploaded("empty", None, b"").await;
    let answer = fixture.get(&empty, &[]).await;
    assert_eq!((answer.status, answer.body.len()), (200, 0));
}

#[tokio::test]
async fn an_interrupted_upload_leaves_nothing_in_the_bucket() {
    let server = S3Server::shared();
    let bucket = server.bucket();
    let fixture = Fixture::configured(in_bucket(server.settings(&bucket))).await;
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
    until(|| fixture.node.uploads.in_progress() == 1).await;
    assert_eq!(fixture.get(&slot.get, &[]).await.status, 404);
    drop(stream);
    fixture.node.uploads.wait_until_idle().await;
    // This S3 server stores the partial upload, which is deleted shortly afterwards.
    tokio::time::sleep(std::time::Duration::from_millis(500)).await;
    until(|| server.objects(&bucket).is_empty()).await;
    assert_eq!(fixture.get(&slot.get, &[]).await.status, 404);
    assert_eq!(
        fixture.put(&slot.put, &[], &[8; 1 << 20]).await.status,
        201,
        "the upload can be retried"
    );
    assert_eq!(fixture.get(&slot.get, &[]).await.body, [8; 1 << 20]);
    let objects = server.objects(&bucket);
    assert!(objects.len() == 1 && objects[0].1 == 1 << 20, "{objects:?}");
}

/// Removing a file or its account deletes the object from the bucket.
#[tokio::test]
async fn removed_files_are_deleted_from_the_bucket() {
    let server = S3Server::shared();
    let bucket = server.bucket();
    let fixture = Fixture::configured(in_bucket(server.settings(&bucket))).await;
    let [one, two] = [
        fixture.uploaded("1", None, b"hi").await,
        fixture.uploaded("2", None, b"hi").await,
    ];
    assert_eq!(
        fixture.store.file_usage(None).await,
        Ok(Usage { count: 2, bytes: 4 })
    );
    let name = one.split('/').nth(2).expect("a name");
    assert_eq!(fixture.node.uploads.remove_file(name).await, Ok(true));
    assert_eq!(server.objects(&bucket).len(), 1);
    fixture
        .node
        .directory
        .remove(&BareJid::parse("juliet@localhost").expect("an address"))
        .await
        .expect("removed");
    assert_eq!(fixture.get(&two, &[]).await.status, 404);
    until(|| server.objects(&bucket).is_empty()).await;
}

/// GET requests are redirected to S3, which sends the file's headers. The server answers HEAD
/// requests itself.
#[tokio::test]
async fn download_is_redirected_to_a_signed_url() {
    let tls = S3Server::over_tls();
    let ca = tls.authority().display().to_string();
    for (server, virtual_style) in [
        (S3Server::shared(), false),
        (S3Server::shared(), true),
        (&tls, false),
    ] {
        let bucket = server.bucket();
        let settings = if virtual_style {
            server.virtual_settings(&bucket)
        } else {
            server.settings(&bucket)
        };
        let fixture = Fixture::configured(in_bucket(S3 {
            get: S3Get::Redirect,
            ..settings
        }))
        .await;
        let path = fixture
            .uploaded("très cool.html", Some("text/html"), b"<script>")
            .await;
        let answer = fixture.get(&path, &[]).await;
        assert_eq!(
            (answer.status, answer.header("cache-control")),
            (302, Some("no-store"))
        );
        answer.check_security();
        let url = answer
            .header("location")
            .expect("a Location header")
            .to_owned();
        assert!(
            url.contains("X-Amz-Expires=300") && url.contains("X-Amz-Signature="),
            "{url}"
        );
        let get = fixture.url(&path);
        assert_eq!(
            curl_output(&["-L", "--cacert", &ca, &get]).await,
            "<script> 200"
        );
        assert_eq!(
            curl_output(&["-L", "--cacert", &ca, "-r", "1-3", &get]).await,
            "scr 206"
        );
        let head = curl_output(&["-D", "-", "-o", "/dev/null", "--cacert", &ca, &url])
            .await
            .to_ascii_lowercase();
        assert!(head.contains("content-type: text/html\r\n"), "{head}");
        assert!(head.contains("content-disposition: attachment; "), "{head}");
        assert_eq!(
            http_request(fixture.plain, "HEAD", &path, &[], b"")
                .await
                .header("content-length"),
            Some("8")
        );
        // S3 rejects the URL without its signature, or with another object key.
        let bare = url.split_once('?').expect("a query").0;
        assert!(
            curl_output(&["--cacert", &ca, bare])
                .await
                .ends_with(" 403")
        );
        let other = url.replace("/uploads/", "/uploads/0");
        assert!(
            curl_output(&["--cacert", &ca, &other])
                .await
                .ends_with(" 403")
        );
    }
}

/// Files in a public bucket are downloaded from its unsigned URL.
#[tokio::test]
async fn download_is_redirected_to_a_public_url() {
    let server = S3Server::shared();
    let bucket = server.bucket();
    server.publish(&bucket);
    let public = S3 {
        get: S3Get::Public,
        ..server.settings(&bucket)
    };
    let fixture = Fixture::configured(in_bucket(public.clone())).await;
    let path = fixture
        .uploaded("a.html", Some("text/html"), b"<script>")
        .await;
    let answer = fixture.get(&path, &[]).await;
    let url = answer.header("location").expect("a Location header");
    assert!(answer.status == 302 && !url.contains('?'), "{url}");
    let head = curl_output(&["-D", "-", url]).await.to_ascii_lowercase();
    assert!(
        head.contains("content-disposition: attachment; ") && head.ends_with("<script> 200"),
        "{head}"
    );
    let proxied = S3 {
        public_url: "https://cdn.example.com/x/".parse().ok(),
        ..public
    };
    let second = fixture.second_node(in_bucket(proxied)).await;
    let answer = second.get(&path, &[]).await;
    let location = answer.header("location").expect("a Location header");
    assert!(
        location.starts_with("https://cdn.example.com/x/uploads/"),
        "{location}"
    );
}
