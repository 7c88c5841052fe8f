//! Loopback mocks of the AWS SDK's credential providers, based on the source of `aws-config`, and a
//! verifier of presigned URLs that shares no code with the SDK.

use std::path::Path;
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use aws_lc_rs::{digest, hmac};
use parking_lot::Mutex;
use serde_json::json;
use xmpp_core::date::format_utc;

use crate::services::http_mock::{self, Request, Response};

/// The token that proves the workload's identity to each of the services.
pub const WORKLOAD_TOKEN: &str = "token-of-the-workload";
const ROLE: &str = "arn:aws:iam::123456789012:role/meerkat";
const ROLES: &str = "/latest/meta-data/iam/security-credentials/";
const TTL: &str = "x-aws-ec2-metadata-token-ttl-seconds";

pub type Variables = Vec<(&'static str, String)>;

/// Returns the base environment for tests of the credential chain. It keeps the SDK from contacting
/// AWS or reading the current user's profiles.
pub fn offline() -> Vec<(&'static str, &'static str)> {
    for name in [
        "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    ] {
        assert!(
            std::env::var_os(name).is_none(),
            "unset {name}: the server under test would inherit it"
        );
    }
    vec![
        ("AWS_EC2_METADATA_DISABLED", "true"),
        ("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:9"),
        ("AWS_ENDPOINT_URL_STS", "http://127.0.0.1:9"),
        ("AWS_CONFIG_FILE", "/dev/null"),
        ("AWS_SHARED_CREDENTIALS_FILE", "/dev/null"),
    ]
}

#[derive(Clone)]
pub struct Session {
    pub access_key: String,
    pub secret_key: String,
    pub token: String,
    pub seconds: u64,
}

/// A combined mock of STS, the container credentials endpoint and the instance metadata service.
pub struct CredentialServices {
    url: String,
    /// The credentials to issue. If `None`, every request is denied.
    session: Arc<Mutex<Option<Session>>>,
}

impl CredentialServices {
    pub fn start(session: Option<Session>) -> CredentialServices {
        let session = Arc::new(Mutex::new(session));
        let current = session.clone();
        let url = http_mock::serve(move |request| answer(request, current.lock().as_ref()));
        CredentialServices { url, session }
    }

    pub fn issue(&self, session: Option<Session>) {
        *self.session.lock() = session;
    }

    /// Returns the variables that EKS sets for IAM roles for service accounts.
    pub fn web_identity(&self, folder: &Path) -> Variables {
        vec![
            ("AWS_ENDPOINT_URL_STS", self.url.clone()),
            ("AWS_ROLE_ARN", ROLE.to_owned()),
            ("AWS_WEB_IDENTITY_TOKEN_FILE", token_file(folder)),
        ]
    }

    pub fn ecs(&self) -> Variables {
        vec![
            self.container(),
            (
                "AWS_CONTAINER_AUTHORIZATION_TOKEN",
                WORKLOAD_TOKEN.to_owned(),
            ),
        ]
    }

    pub fn pod_identity(&self, folder: &Path) -> Variables {
        vec![
            self.container(),
            ("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", token_file(folder)),
        ]
    }

    pub fn instance(&self) -> Variables {
        vec![
            ("AWS_EC2_METADATA_SERVICE_ENDPOINT", self.url.clone()),
            ("AWS_EC2_METADATA_DISABLED", "false".to_owned()),
        ]
    }

    fn container(&self) -> (&'static str, String) {
        (
            "AWS_CONTAINER_CREDENTIALS_FULL_URI",
            format!("{}/v1/credentials", self.url),
        )
    }
}

fn token_file(folder: &Path) -> String {
    let file = folder.join("workload-token");
    std::fs::write(&file, WORKLOAD_TOKEN).expect("failed to write the token file");
    file.display().to_string()
}

fn answer(request: &Request, session: Option<&Session>) -> Response {
    let denied = "<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized to perform \
                  sts:AssumeRoleWithWebIdentity</Message></Error></ErrorResponse>";
    let Some(Session {
        access_key,
        secret_key,
        token,
        seconds,
    }) = session
    else {
        return Response::new(403, denied);
    };
    let now = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .expect("the clock is set before 1970")
        .as_secs();
    let expiration = format_utc((now + seconds) * 1000);
    let as_json = json!({ "Code": "Success", "AccessKeyId": access_key, "SecretAccessKey": secret_key, "Token": token,
        "Expiration": expiration });
    let has_session = request.header("x-aws-ec2-metadata-token") == Some(WORKLOAD_TOKEN);
    let is_assumed = request.body.contains("Action=AssumeRoleWithWebIdentity")
        && request
            .body
            .contains(&format!("WebIdentityToken={WORKLOAD_TOKEN}"));
    match (
        request.method.as_str(),
        request.target.as_str(),
        request.header(TTL),
    ) {
        ("PUT", "/latest/api/token", Some(ttl)) => Response {
            headers: vec![(TTL, ttl.to_owned())],
            ..Response::new(200, WORKLOAD_TOKEN)
        },
        ("GET", ROLES, _) if has_session => Response::new(200, "meerkat"),
        ("GET", target, _) if has_session && target.strip_prefix(ROLES) == Some("meerkat") => {
            Response::new(200, as_json.to_string())
        }
        ("GET", "/v1/credentials", _)
            if request.header("authorization") == Some(WORKLOAD_TOKEN) =>
        {
            Response::new(200, as_json.to_string())
        }
        ("POST", "/", _) if is_assumed => Response::new(
            200,
            format!(
                "<AssumeRoleWithWebIdentityResponse xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\">\
                 <AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>{access_key}</AccessKeyId>\
                 <SecretAccessKey>{secret_key}</SecretAccessKey><SessionToken>{token}</SessionToken>\
                 <Expiration>{expiration}</Expiration></Credentials></AssumeRoleWithWebIdentityResult>\
                 </AssumeRoleWithWebIdentityResponse>"
            ),
        ),
        _ => Response::new(401, ""),
    }
}

/// Returns a query parameter of a URL, still percent-encoded.
pub fn parameter<'a>(url: &'a str, name: &str) -> Option<&'a str> {
    let (_, query) = url.split_once('?')?;
    query
        .split('&')
        .find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

/// Returns whether a URL is presigned with this secret (Signature Version 4).
///
/// `headers` holds the signed headers, sorted, each as "name:value\n". `payload` is the body, or
/// `None` if the body is unsigned.
pub fn is_presigned(
    method: &str,
    url: &str,
    headers: &str,
    payload: Option<&str>,
    secret_key: &str,
) -> bool {
    let sha256 = |text: &str| hex::encode(digest::digest(&digest::SHA256, text.as_bytes()));
    let sign = |key: Vec<u8>, text: &str| {
        hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &key), text.as_bytes())
            .as_ref()
            .to_vec()
    };
    let value = |name: &str| parameter(url, name).unwrap_or_else(|| panic!("no {name} in {url}"));
    let (base, query) = url.split_once('?').expect("the URL has no query");
    let path = base.splitn(4, '/').nth(3).expect("the URL has no path");
    let mut pairs: Vec<&str> = query
        .split('&')
        .filter(|pair| !pair.starts_with("X-Amz-Signature="))
        .collect();
    pairs.sort_unstable();
    let query = pairs.join("&");
    let names = value("X-Amz-SignedHeaders").replace("%3B", ";");
    let payload = payload.map_or_else(|| "UNSIGNED-PAYLOAD".to_owned(), sha256);
    let request = sha256(&format!(
        "{method}\n/{path}\n{query}\n{headers}\n{names}\n{payload}"
    ));
    let scope: Vec<&str> = value("X-Amz-Credential").split("%2F").skip(1).collect();
    let key = scope
        .iter()
        .fold(format!("AWS4{secret_key}").into_bytes(), |key, part| {
            sign(key, part)
        });
    let signed = format!(
        "AWS4-HMAC-SHA256\n{}\n{}\n{request}",
        value("X-Amz-Date"),
        scope.join("/")
    );
    hex::encode(sign(key, &signed)) == value("X-Amz-Signature")
}
