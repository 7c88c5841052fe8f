pub use meerkat_tests::process::http::{http_request, slot};
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::services::s3::{ACCESS_KEY, S3Server, SECRET_KEY};
use serde_json::json;

#[test]
fn uploads_are_tested_listed_counted_and_removed() {
    let server = ProcessServer::start();
    let location = server.data().join("uploads");
    go_through(&server, &location.display().to_string(), &|_| {});
}

/// Exercises the upload commands. `location` is the expected description of the upload store; `holds`
/// asserts the number of stored files.
fn go_through(server: &ProcessServer, location: &str, holds: &dyn Fn(usize)) {
    server.account("juliet");
    let tested = server.ctl(&["upload", "test"]).done();
    assert!(
        tested.starts_with(&format!("Uploads in {location} can be written")),
        "{tested}"
    );
    holds(0);
    assert_eq!(
        server.ctl(&["upload", "usage"]).done(),
        "0 files, 0 bytes\n"
    );
    assert_eq!(server.ctl(&["upload", "list"]).done(), "");

    let (put, get) = slot(server, "a.txt", 6);
    let request = |method: &str, path: &str, body: &str| http_request(server, method, path, body);
    assert_eq!(request("PUT", &put, "tototo"), "201");
    holds(1);
    assert_eq!(request("GET", &get, ""), "200");

    let listed = server.json(&["upload", "list", "--user", "juliet@localhost"]);
    let file = &listed["upload"]["list"][0];
    assert_eq!(
        (&file["user"], &file["file"], &file["size"]),
        (&json!("juliet@localhost"), &json!("a.txt"), &json!(6))
    );
    assert_eq!(file["stored"], true);
    assert!(
        file["url"].as_str().expect("a URL").ends_with(&get),
        "{file}"
    );
    let name = file["name"].as_str().expect("a name");
    let line = server.ctl(&["upload", "list"]).done();
    assert!(
        line.starts_with(&format!("{name}  juliet@localhost, \"a.txt\", 6 bytes, ")),
        "{line}"
    );
    assert_eq!(
        server.json(&["upload", "usage"])["upload"]["usage"],
        json!({ "files": 1, "bytes": 6 })
    );

    assert_eq!(
        server.ctl(&["upload", "remove", "--name", name]).done(),
        format!("The file {name} was removed\n")
    );
    assert_eq!(
        server.ctl(&["upload", "remove", "--name", name]).refused(),
        format!("there is no file {name}")
    );
    assert_eq!(request("GET", &get, ""), "404");
    holds(0);
    slot(server, "b.txt", 6);
    let all = server
        .ctl(&["upload", "remove", "--user", "juliet@localhost"])
        .done();
    assert_eq!(all, "1 files of juliet@localhost were removed\n");
    assert_eq!(
        server
            .ctl(&["upload", "usage", "--user", "romeo@localhost"])
            .refused(),
        "there is no account romeo@localhost"
    );
    server.ctl(&["upload", "remove"]).wrong_usage();
}

mod long {
    use super::*;

    #[test]
    fn uploads_in_s3_are_tested_listed_counted_and_removed() {
        let s3 = S3Server::start();
        let bucket = s3.bucket();
        let endpoint = format!("http://127.0.0.1:{}", s3.port());
        let server = ProcessServer::start_with(&[
            ("MEERKAT__MODULES__UPLOAD__STORE", "s3"),
            ("MEERKAT__STORAGE__S3__ENDPOINT", &endpoint),
            ("MEERKAT__STORAGE__S3__BUCKET", &bucket),
            ("MEERKAT__STORAGE__S3__ACCESS_KEY", ACCESS_KEY),
            ("MEERKAT__STORAGE__S3__SECRET_KEY", SECRET_KEY),
        ]);
        let location = format!("the bucket {bucket} of S3 at {endpoint} (storage.s3)");
        go_through(&server, &location, &|files| {
            assert_eq!(s3.objects(&bucket).len(), files)
        });

        s3.control("kill");
        let refused = server.ctl(&["upload", "test"]).refused();
        for part in [endpoint.as_str(), "storage.s3.endpoint"] {
            assert!(refused.contains(part), "{part} is not in {refused}");
        }
        assert!(
            !refused.contains(SECRET_KEY) && !server.log().contains(SECRET_KEY),
            "the secret key is exposed"
        );
    }
}
