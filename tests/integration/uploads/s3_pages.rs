//! S3 listings with short or empty pages before the last one. The protocol allows both.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

use meerkat_backends::s3::{self, Options};
use meerkat_config::{S3, S3Put, Secret};
use meerkat_storage::{BlobName, BlobStore};

/// Maximum number of keys per page. Every second page is empty.
const PAGE: usize = 3;

type Keys = Arc<Mutex<BTreeSet<String>>>;

/// Starts a mock S3 that supports listing and deleting objects.
fn stand_in(keys: Keys) -> S3 {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let endpoint = format!("http://{}", listener.local_addr().expect("bound"));
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let keys = keys.clone();
            std::thread::spawn(move || serve(&stream, &keys));
        }
    });
    S3 {
        endpoint: endpoint.parse().ok(),
        bucket: Some("bucket".to_owned()),
        access_key: Some("who".to_owned()),
        secret_key: Some(Secret::new("secret")),
        put: S3Put::Direct,
        path_style: true,
        ..S3::default()
    }
}

fn serve(stream: &TcpStream, keys: &Keys) {
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok);
    while let Some(request) = lines.next() {
        lines.by_ref().find(String::is_empty);
        let (method, rest) = request.split_once(' ').expect("a request");
        let target = rest
            .split(' ')
            .next()
            .unwrap_or_default()
            .trim_start_matches("/bucket");
        let (status, body) = match method {
            "DELETE" => {
                let key = target
                    .trim_start_matches('/')
                    .split('?')
                    .next()
                    .unwrap_or_default();
                assert!(
                    keys.lock().expect("no panic").remove(key),
                    "{key} does not exist"
                );
                ("204 No Content", String::new())
            }
            _ => ("200 OK", page(target, &keys.lock().expect("no panic"))),
        };
        let head = format!(
            "HTTP/1.1 {status}\r\ncontent-length: {}\r\n\r\n",
            body.len()
        );
        let mut stream = stream;
        if stream.write_all((head + &body).as_bytes()).is_err() {
            return;
        }
    }
}

/// Returns one page of the listing. A continuation token is the last listed key, followed by `~` if
/// an empty page is due.
fn page(target: &str, keys: &BTreeSet<String>) -> String {
    let parameter = |name: &str| {
        let pairs = target
            .split(['?', '&'])
            .filter_map(|pair| pair.split_once('='));
        pairs
            .into_iter()
            .find(|(key, _)| *key == name)
            .map(|(_, value)| value.replace("%2F", "/"))
    };
    let prefix = parameter("prefix").unwrap_or_default();
    let token = parameter("continuation-token").unwrap_or_default();
    let after = token.trim_end_matches('~');
    let left: Vec<&String> = keys
        .iter()
        .filter(|key| key.starts_with(&prefix) && key.as_str() > after)
        .collect();
    let listed = if token.ends_with('~') {
        &[]
    } else {
        &left[..left.len().min(PAGE)]
    };
    let next = match (listed.last(), token.ends_with('~')) {
        (_, true) => Some(after.to_owned()),
        (Some(last), false) if left.len() > PAGE => Some(format!("{last}~")),
        _ => None,
    };
    let contents: String = listed
        .iter()
        .map(|key| format!("<Contents><Key>{key}</Key></Contents>"))
        .collect();
    let next_token = next
        .as_ref()
        .map(|next| format!("<NextContinuationToken>{next}</NextContinuationToken>"));
    format!(
        "<ListBucketResult><IsTruncated>{}</IsTruncated>{}{contents}</ListBucketResult>",
        next.is_some(),
        next_token.unwrap_or_default()
    )
}

#[tokio::test]
async fn short_pages_and_empty_ones_hide_nothing() {
    let names: Vec<BlobName> = (0..20)
        .map(|number| BlobName::new([number; BlobName::BYTES]))
        .collect();
    let keys = Keys::default();
    let settings = stand_in(keys.clone());
    let prefix = settings.prefix.clone();
    let put = |key: String| {
        keys.lock()
            .expect("no panic")
            .insert(format!("{prefix}{key}"))
    };
    // Unrelated objects sort first.
    (0..10).for_each(|number| _ = put(format!("incoming/!{number}")));
    names
        .iter()
        .for_each(|name| _ = put(format!("incoming/{name}")));
    let s3 = s3::S3::open(Options::configured(&settings).expect("complete settings"))
        .expect("an S3 client");

    let mut arrived = Vec::new();
    let mut from = None;
    loop {
        let page = s3
            .direct_uploads()
            .expect("direct uploads are enabled")
            .pending_uploads(from, 200)
            .await
            .expect("a listing");
        arrived.extend(page.files);
        from = page.next;
        if from.is_none() {
            break;
        }
    }
    assert_eq!(arrived, names);

    let file = &names[7];
    put(format!("{file}"));
    (0..20).for_each(|attempt| _ = put(file.attempt(attempt).to_string()));
    s3.clear(file).await.expect("the objects are deleted");
    let left = keys.lock().expect("no panic").clone();
    assert!(
        left.iter().all(|key| !key.contains(file.as_str())),
        "{left:?}"
    );
    assert_eq!(left.len(), 10 + 19);
}
