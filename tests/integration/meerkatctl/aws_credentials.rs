//! S3 with credentials from the AWS credential chain.

use std::sync::Arc;
use std::time::Duration;

use meerkat_tests::block_until;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::findings::finding;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::services::aws::{
    CredentialServices, Session, Variables, WORKLOAD_TOKEN, is_presigned, offline, parameter,
};
use meerkat_tests::services::http_mock::{self, Response};
use meerkat_tests::services::s3::{ACCESS_KEY, S3Server, SECRET_KEY};
use parking_lot::Mutex;

const DIRECT: (&str, &str) = ("MEERKAT__STORAGE__S3__PUT", "direct");
/// The address appears only in URLs for clients; the server never connects to it.
const CLIENT_ENDPOINT: (&str, &str) = (
    "MEERKAT__STORAGE__S3__CLIENT_ENDPOINT",
    "https://localhost:9",
);

fn start(
    endpoint: &str,
    bucket: &str,
    aws: &[(&str, String)],
    more: &[(&str, &str)],
) -> ProcessServer {
    let mut variables = offline();
    variables.extend([
        ("MEERKAT__MODULES__UPLOAD__STORE", "s3"),
        ("MEERKAT__STORAGE__S3__ENDPOINT", endpoint),
        ("MEERKAT__STORAGE__S3__BUCKET", bucket),
    ]);
    variables.extend(aws.iter().map(|(name, value)| (*name, value.as_str())));
    variables.extend_from_slice(more);
    ProcessServer::start_with(&variables)
}

fn session(name: &str, seconds: u64) -> Option<Session> {
    let access_key = format!("ASIA{name}");
    let secret_key = format!("secret-{name}");
    let token = format!("token+{name}/=");
    Some(Session {
        access_key,
        secret_key,
        token,
        seconds,
    })
}

fn environment(access_key: &str, secret_key: &str) -> Variables {
    vec![
        ("AWS_ACCESS_KEY_ID", access_key.to_owned()),
        ("AWS_SECRET_ACCESS_KEY", secret_key.to_owned()),
    ]
}

/// Starts a mock S3 that holds one object and accepts any signature. Returns its URL, and the
/// `Authorization` header and session token of its last request.
fn lenient_s3() -> (String, Arc<Mutex<String>>) {
    let last = Arc::new(Mutex::new(String::new()));
    let object = Mutex::new(String::new());
    let seen = last.clone();
    let url = http_mock::serve(move |request| {
        let header = |name| request.header(name).unwrap_or_default();
        *seen.lock() = format!(
            "{} {}",
            header("authorization"),
            header("x-amz-security-token")
        );
        match request.method.as_str() {
            "PUT" => object.lock().clone_from(&request.body),
            "GET" if request.target.contains("GetObject") => {
                return Response::new(200, object.lock().clone());
            }
            "GET" if request.target.contains("list-type") => {
                return Response::new(200, "<ListBucketResult/>");
            }
            "GET" => return Response::new(404, "<Error><Code>NoSuchConfiguration</Code></Error>"),
            _ => {}
        }
        Response::new(200, "")
    });
    (url, last)
}

fn put_url(juliet: &mut BlockingClient) -> String {
    juliet.send(
        "<iq type='get' id='s' to='upload.localhost'><request xmlns='urn:xmpp:http:upload:0' filename='a' size='6'/></iq>",
    );
    let answer = juliet.read_until("</iq>");
    let url = answer
        .split("<put url='")
        .nth(1)
        .and_then(|rest| rest.split('\'').next());
    url.unwrap_or_else(|| panic!("no slot: {answer}"))
        .replace("&amp;", "&")
}

#[track_caller]
fn until(server: &ProcessServer, mut is_so: impl FnMut() -> bool) {
    block_until!(Duration::from_mins(1), is_so(), "{}", server.log());
}

mod long {
    use super::*;

    /// versitygw checks the signatures. It rejects session tokens that it did not issue, so they are
    /// empty here.
    #[test]
    fn every_source_signs_requests_that_s3_accepts() {
        let s3 = S3Server::shared();
        let folder = tempfile::TempDir::new().expect("a directory");
        let endpoint = format!("http://127.0.0.1:{}", s3.port());
        let bucket = s3.bucket();
        let access_key = ACCESS_KEY.to_owned();
        let secret_key = SECRET_KEY.to_owned();
        let aws = CredentialServices::start(Some(Session {
            access_key,
            secret_key,
            token: String::new(),
            seconds: 3600,
        }));
        let profile = folder.path().join("credentials");
        let text = format!(
            "[chat]\naws_access_key_id = {ACCESS_KEY}\naws_secret_access_key = {SECRET_KEY}\n"
        );
        std::fs::write(&profile, text).expect("writes");
        let profile = vec![
            ("AWS_SHARED_CREDENTIALS_FILE", profile.display().to_string()),
            ("AWS_PROFILE", "chat".to_owned()),
        ];
        // Each source takes precedence over the later ones.
        let mut variables = Variables::new();
        for (source, more) in [
            ("the EC2 instance role", aws.instance()),
            ("the container credentials endpoint", aws.ecs()),
            (
                "the container credentials endpoint",
                aws.pod_identity(folder.path()),
            ),
            ("the web identity role", aws.web_identity(folder.path())),
            ("the AWS profile", profile),
            ("the environment", environment(ACCESS_KEY, SECRET_KEY)),
        ] {
            variables.extend(more);
            let server = start(&endpoint, &bucket, &variables, &[]);
            // On a busy machine the mock may miss the SDK's time limit of one second.
            until(&server, || server.ctl(&["upload", "test"]).code == 0);
            until(&server, || {
                finding(&server, "s3 credentials").starts_with("ok ")
            });
            assert!(
                server
                    .log()
                    .contains(&format!("loaded AWS credentials source={source}")),
                "{}",
                server.log()
            );
            assert!(!server.log().contains(SECRET_KEY) && !server.log().contains(WORKLOAD_TOKEN));
        }
        let server = start(&endpoint, &bucket, &environment(ACCESS_KEY, "wrong"), &[]);
        let refused = server.ctl(&["upload", "test"]).refused();
        assert!(
            refused.contains("rejects the credentials from the environment"),
            "{refused}"
        );
    }

    #[test]
    fn temporary_credentials_are_refreshed_and_outlast_an_outage_of_their_source() {
        let (endpoint, last) = lenient_s3();
        let aws = CredentialServices::start(session("ONE", 4));
        let server = start(&endpoint, "files", &aws.ecs(), &[]);
        let signs_as = |name: &str| {
            server.ctl(&["upload", "test"]).done();
            let last = last.lock();
            last.contains(&format!("Credential=ASIA{name}/"))
                && last.ends_with(&format!(" token+{name}/="))
        };
        assert!(signs_as("ONE"));
        aws.issue(session("TWO", 16));
        until(&server, || signs_as("TWO"));

        aws.issue(None);
        until(&server, || {
            assert!(signs_as("TWO"));
            server.log().contains("failed to load AWS credentials")
        });
        until(&server, || {
            server
                .ctl(&["upload", "test"])
                .error
                .contains("from the container credentials endpoint")
        });
        aws.issue(session("THREE", 3600));
        until(&server, || server.ctl(&["upload", "test"]).code == 0);
        assert!(signs_as("THREE"));
    }

    #[test]
    fn a_presigned_url_has_the_session_token_and_does_not_outlive_it() {
        let (endpoint, _) = lenient_s3();
        let aws = CredentialServices::start(session("ONE", 120));
        let server = start(
            &endpoint,
            "files",
            &aws.instance(),
            &[DIRECT, CLIENT_ENDPOINT],
        );
        server.account("juliet");
        let url = put_url(&mut BlockingClient::login(
            server.client_port(),
            "juliet",
            "balcony",
        ));
        assert_eq!(
            parameter(&url, "X-Amz-Security-Token"),
            Some("token%2BONE%2F%3D")
        );
        assert!(
            is_presigned(
                "PUT",
                &url,
                "content-length:6\nhost:localhost:9\n",
                None,
                "secret-ONE"
            ),
            "{url}"
        );
        let seconds: u64 = parameter(&url, "X-Amz-Expires")
            .and_then(|text| text.parse().ok())
            .expect("a lifetime");
        assert!((60..=120).contains(&seconds), "{url}");
        assert!(
            server.log().contains("presigned S3 URLs expire early"),
            "{}",
            server.log()
        );
        let found = finding(&server, "s3 credentials");
        assert!(
            found.starts_with("warning ") && found.contains("expire before their slots"),
            "{found}"
        );
    }

    #[test]
    fn the_environment_supplies_region_and_token_only_without_configured_keys() {
        let (endpoint, last) = lenient_s3();
        let mut aws = environment("ASIAENV", "secret-of-the-environment");
        aws.extend([
            ("AWS_SESSION_TOKEN", "session".to_owned()),
            ("AWS_REGION", "eu-north-1".to_owned()),
        ]);
        let keys = [
            ("MEERKAT__STORAGE__S3__ACCESS_KEY", "OWN"),
            ("MEERKAT__STORAGE__S3__SECRET_KEY", "own-secret"),
        ];
        for (more, key, region, token) in [
            (&[][..], "ASIAENV", "eu-north-1", "session"),
            (
                &[("MEERKAT__STORAGE__S3__REGION", "sa-east-1")][..],
                "ASIAENV",
                "sa-east-1",
                "session",
            ),
            (&keys[..], "OWN", "us-east-1", ""),
        ] {
            start(&endpoint, "files", &aws, more)
                .ctl(&["upload", "test"])
                .done();
            let last = last.lock().clone();
            assert!(
                last.contains(&format!("Credential={key}/"))
                    && last.contains(&format!("/{region}/s3/")),
                "{last}"
            );
            assert!(last.ends_with(&format!(" {token}")), "{last}");
        }
    }

    /// EC2 serves them during an outage, and AWS still accepts them.
    #[test]
    fn expired_instance_credentials_are_used() {
        let (endpoint, _) = lenient_s3();
        let services = CredentialServices::start(session("ONE", 0));
        let server = start(&endpoint, "files", &services.instance(), &[]);
        server.ctl(&["upload", "test"]).done();
    }

    #[test]
    fn missing_credentials_are_explained() {
        let (endpoint, _) = lenient_s3();
        let folder = tempfile::TempDir::new().expect("a directory");
        let denying = CredentialServices::start(None);
        let working = CredentialServices::start(session("ONE", 3600));
        let broken_token = (
            "AWS_CONTAINER_AUTHORIZATION_TOKEN",
            format!("{WORKLOAD_TOKEN}\n"),
        );
        for (variables, words) in [
            (
                Vec::new(),
                ["no AWS credentials were found", "AWS_EC2_METADATA_DISABLED"],
            ),
            // A role that fails must not be replaced by the machine's.
            (
                [denying.web_identity(folder.path()), working.instance()].concat(),
                ["web identity role", "AccessDenied"],
            ),
            (
                [working.ecs(), vec![broken_token]].concat(),
                ["container credentials", "line break"],
            ),
        ] {
            let server = start(&endpoint, "files", &variables, &[]);
            let refused = server.ctl(&["upload", "test"]).refused();
            let found = finding(&server, "s3 credentials");
            assert!(found.starts_with("FAILED "), "{found}");
            for text in [refused, found, server.log()] {
                assert!(
                    words.iter().all(|word| text.contains(word)) && !text.contains(WORKLOAD_TOKEN),
                    "{text}"
                );
            }
        }
    }
}
