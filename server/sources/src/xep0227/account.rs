//! Users and their credentials (sections 4.2 and 4.3).

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use xmpp_core::Element;
use xmpp_core::sasl::ScramHash;

use super::document::Document;
use super::index::{SectionKind, User};
use super::{PLAIN_NAMESPACE, attributes, child, required};
use crate::record::{Account, Credential, Record};
use crate::{Loss, RecordSink, RowError, SourceError};

const NAME_AS_PASSWORD: &str = "the password equals the user name, which Openfire exports when it \
                                has only a hash; set a new password";

pub fn read(user: &User, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let password = user.head.attribute("password");
    let mut password = password.filter(|text| !text.is_empty());
    // Nothing identifies an export as Openfire's, so this applies to all.
    if password == user.head.attribute("name") {
        password = None;
        sink.loss(Loss::new(
            "passwords",
            NAME_AS_PASSWORD,
            user.location.clone(),
        ))?;
    }
    let mut credentials = Vec::from_iter(password.map(password_attribute));
    for section in user.sections(SectionKind::Credentials) {
        let (mut document, tag) = Document::open(&section.bookmark)?;
        let parse = match tag.head.ns() {
            PLAIN_NAMESPACE => plain,
            _ => scram,
        };
        match document.element(&tag)?.and_then(|element| parse(&element)) {
            Ok(credential) => credentials.push(credential),
            Err(error) => sink.loss(Loss::new("credentials", error, tag.bookmark.location()))?,
        }
    }
    let account = Account {
        jid: user.jid.clone(),
        credentials,
        created: attributes::creation_time(&user.head),
    };
    sink.record(Record::Account(account), user.location.clone())
}

/// Reads a password, or the `scram:[HASH,]STOREDKEY,SERVERKEY,SALT,ITERATIONS` of older ejabberd
/// releases.
fn password_attribute(text: &str) -> Credential {
    let parts = Vec::from_iter(text.strip_prefix("scram:").unwrap_or_default().split(','));
    if let [.., stored_key, server_key, salt, iterations] = parts[..]
        && let [Ok(stored_key), Ok(server_key), Ok(salt)] =
            [stored_key, server_key, salt].map(decode)
    {
        return Credential::ScramColumns([stored_key, server_key, salt, iterations.to_owned()]);
    }
    Credential::Password(text.to_owned())
}

fn plain(element: &Element) -> Result<Credential, RowError> {
    decode(child(element, "password")?.content().trim()).map(Credential::Password)
}

fn scram(element: &Element) -> Result<Credential, RowError> {
    let text = |name| -> Result<String, RowError> {
        Ok(child(element, name)?.content().split_whitespace().collect())
    };
    let mut mechanism = required(element, "mechanism")?;
    let hash = mechanism
        .strip_prefix("SCRAM-")
        .and_then(ScramHash::from_name);
    let mut values = [text("stored-key")?, text("server-key")?, text("salt")?];
    let key_bytes = BASE64.decode(&values[0]).map_or(0, |key| key.len());
    if mechanism == "SCRAM-SHA-1" && key_bytes == ScramHash::Sha256.output_bytes() {
        // prosody-migrator does not know the host's `password_hash`, and always names SHA-1.
        mechanism = "SCRAM-SHA-256";
    } else if hash.is_some_and(|hash| key_bytes > hash.output_bytes()) {
        // ejabberd encodes all three values twice (processone/ejabberd#3167).
        for value in &mut values {
            *value = decode(value)?;
        }
    }
    let [stored_key, server_key, salt] = values;
    let iterations = text("iter-count")?;
    let rfc_5803 = format!("{mechanism}${iterations}:{salt}${stored_key}:{server_key}");
    Ok(Credential::Scram(rfc_5803))
}

fn decode(text: &str) -> Result<String, RowError> {
    let bytes = BASE64.decode(text).ok();
    let inner = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
    inner.ok_or_else(|| RowError::unexpected("credentials", "text in Base64"))
}
