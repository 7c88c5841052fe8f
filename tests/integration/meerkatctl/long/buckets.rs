//! Misconfigured S3 buckets. A mock reports the bucket settings that a test chooses, in the format
//! of Amazon S3.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

use meerkat_tests::process::server::ProcessServer;

#[derive(Default)]
struct Bucket {
    takes_no_object: bool,
    /// Responses to requests for bucket settings, by subresource name.
    settings: Vec<(&'static str, &'static str)>,
    object: Vec<u8>,
}

const LOCKED: &str = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>";
const VERSIONED: &str =
    "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
const EXPIRING: &str = "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><NoncurrentVersionExpiration>\
     <NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>";
const REFUSED: &str = "<Error><Code>InvalidRequest</Code><Message>Content-MD5 OR x-amz-checksum- HTTP header is required \
     for Put Object requests with Object Lock parameters</Message></Error>";

fn stand_in(bucket: &Arc<Mutex<Bucket>>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let endpoint = format!("http://{}", listener.local_addr().expect("bound"));
    let bucket = bucket.clone();
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let bucket = bucket.clone();
            std::thread::spawn(move || serve(&stream, &bucket));
        }
    });
    endpoint
}

fn serve(mut stream: &TcpStream, bucket: &Mutex<Bucket>) {
    let mut reader = BufReader::new(stream);
    loop {
        let mut head = Vec::new();
        while !head.ends_with(b"\r\n\r\n") {
            if reader.read_until(b'\n', &mut head).unwrap_or(0) == 0 {
                return;
            }
        }
        let head = String::from_utf8(head).expect("text").to_lowercase();
        let length = head
            .split("\r\ncontent-length: ")
            .nth(1)
            .and_then(|rest| rest.lines().next()?.parse().ok());
        let mut body = vec![0; length.unwrap_or(0)];
        reader.read_exact(&mut body).expect("a complete body");
        let (status, body) = answer(&head, body, &mut bucket.lock().expect("no panic"));
        let head = format!(
            "HTTP/1.1 {status}\r\ncontent-length: {}\r\n\r\n",
            body.len()
        );
        if stream
            .write_all(&[head.as_bytes(), &body].concat())
            .is_err()
        {
            return;
        }
    }
}

fn answer(head: &str, body: Vec<u8>, bucket: &mut Bucket) -> (&'static str, Vec<u8>) {
    let target = head.split(' ').nth(1).unwrap_or_default();
    let question = target.split_once('?').map_or("", |(_, question)| question);
    let setting = bucket
        .settings
        .iter()
        .find(|(name, _)| question.starts_with(name));
    match (head.split(' ').next().unwrap_or_default(), setting) {
        ("put", _) if bucket.takes_no_object => ("400 Bad Request", REFUSED.into()),
        ("put", _) => {
            bucket.object = body;
            ("200 OK", Vec::new())
        }
        ("delete", _) => ("204 No Content", Vec::new()),
        (_, Some((_, setting))) => ("200 OK", (*setting).into()),
        _ if question.contains("list-type") => ("200 OK", "<ListBucketResult/>".into()),
        _ if question.contains("getobject") => ("200 OK", bucket.object.clone()),
        _ => (
            "404 Not Found",
            "<Error><Code>NoSuchConfiguration</Code></Error>".into(),
        ),
    }
}

#[test]
fn upload_test_reports_object_lock_and_versioning() {
    let bucket = Arc::new(Mutex::new(Bucket::default()));
    let endpoint = stand_in(&bucket);
    let server = ProcessServer::start_with(&[
        ("MEERKAT__MODULES__UPLOAD__STORE", "s3"),
        ("MEERKAT__STORAGE__S3__ENDPOINT", &endpoint),
        ("MEERKAT__STORAGE__S3__BUCKET", "files"),
        ("MEERKAT__STORAGE__S3__ACCESS_KEY", "who"),
        ("MEERKAT__STORAGE__S3__SECRET_KEY", "not-so-secret"),
    ]);
    let test = |settings: &[(&'static str, &'static str)]| {
        bucket.lock().expect("no panic").settings = settings.to_vec();
        server.ctl(&["upload", "test"]).done()
    };
    assert_eq!(test(&[]).lines().count(), 1);
    let output = test(&[("versioning", VERSIONED)]);
    assert!(
        output.contains("has versioning enabled") && output.contains("a lifecycle rule"),
        "{output}"
    );
    assert_eq!(
        test(&[("versioning", VERSIONED), ("lifecycle", EXPIRING)])
            .lines()
            .count(),
        1
    );
    let output = test(&[("object-lock", LOCKED)]);
    assert!(
        output.contains("has Object Lock") && output.contains("storage.s3.bucket"),
        "{output}"
    );

    bucket.lock().expect("no panic").takes_no_object = true;
    let refused = server.ctl(&["upload", "test"]).refused();
    assert!(
        refused.contains("has Object Lock") && refused.contains("storage.s3.bucket"),
        "{refused}"
    );
}
