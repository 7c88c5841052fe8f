//! Single-request login with SASL2 (XEP-0388) and Bind 2 (XEP-0386). An account's first login uses
//! PLAIN and obtains a FAST token (XEP-0484) for later logins.

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;

use super::dialer::Dialer;
use super::login::{expect, write};
use super::scan;
use super::scram::Algorithm;
use super::wire::Wire;
use crate::error::{LoadError, Result};
use crate::options::TlsMode;

const FAST: &str = "urn:xmpp:fast:0";
const HASHED_TOKEN: &str = "HT-SHA-256-NONE";

impl Dialer {
    /// Logs in, and returns the connection and the bound JID.
    pub(super) async fn log_in_fast(&self, account: usize) -> Result<(Wire, String)> {
        let token = self
            .tokens
            .lock()
            .ok()
            .and_then(|tokens| tokens.get(&account).cloned());
        // A returning client has cached the features and does not wait for them.
        let is_pipelined = token.is_some() && self.mode != TlsMode::StartTls;
        let mut wire = if is_pipelined {
            let mut wire = self.connect().await?;
            wire.begin_stream(&self.domain);
            wire
        } else {
            let (wire, features) = self.open_stream().await?;
            scan::contains(&features, FAST)
                .then_some(wire)
                .ok_or_else(|| LoadError::NotOffered("XEP-0484".into()))?
        };
        write(&mut wire, &self.request(account, token));
        if is_pipelined {
            self.stanza(&mut wire, "stream features").await?;
        }
        let success = self.stanza(&mut wire, "SASL2").await?;
        expect(&success, "<success", "SASL2")?;
        let token = scan::elements(&success, "token")
            .next()
            .and_then(|token| scan::attribute_text(token, "token"));
        if let (Some(token), Ok(mut tokens)) = (token, self.tokens.lock()) {
            tokens.insert(account, token);
        }
        self.stanza(&mut wire, "stream features").await?;
        let jid = scan::texts(&success, "authorization-identifier").find(|jid| jid.contains('/'));
        Ok((
            wire,
            jid.ok_or_else(|| LoadError::Refused {
                step: "bind",
                answer: scan::excerpt(&success),
            })?,
        ))
    }

    fn request(&self, account: usize, token: Option<String>) -> String {
        let username = self.username(account);
        let (mechanism, response, fast) = match token {
            Some(token) => {
                let proof = Algorithm::Sha256.hmac(token.as_bytes(), b"Initiator");
                (
                    HASHED_TOKEN,
                    [username.as_bytes(), b"\0", &proof].concat(),
                    format!("<fast xmlns='{FAST}'/>"),
                )
            }
            None => (
                "PLAIN",
                format!("\0{username}\0{}", self.password()).into(),
                format!("<request-token xmlns='{FAST}' mechanism='{HASHED_TOKEN}'/>"),
            ),
        };
        format!(
            "<authenticate xmlns='urn:xmpp:sasl:2' mechanism='{mechanism}'><initial-response>{}</initial-response>\
             <user-agent id='d4565fa7-4d72-4749-b3d3-740edbf87770'/>{fast}\
             <bind xmlns='urn:xmpp:bind:0'><tag>load</tag></bind></authenticate>",
            BASE64.encode(response)
        )
    }
}
