//! Authentication on sqlx's behalf, with `channel_binding` and `require_auth` (PostgreSQL manual,
//! "Message Flow" and "SASL Authentication").

use std::io;

use bytes::BytesMut;
use postgres_protocol::authentication::md5_hash;
use postgres_protocol::authentication::sasl::{
    ChannelBinding, SCRAM_SHA_256, SCRAM_SHA_256_PLUS, ScramSha256,
};
use postgres_protocol::message::frontend;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;

use super::Socket;
use crate::{Host, UrlError};

/// The limit for a message before the login has succeeded.
const MAX_MESSAGE_BYTES: usize = 64 << 10;
/// The values of `require_auth`.
const METHODS: [&str; 7] = [
    "password",
    "md5",
    "scram-sha-256",
    "gss",
    "sspi",
    "oauth",
    "none",
];

const AUTHENTICATION: u8 = b'R';
const ERROR: u8 = b'E';
// The kinds of authentication requests.
const OK: u32 = 0;
const CLEARTEXT: u32 = 3;
const MD5: u32 = 5;
const SASL: u32 = 10;
const SASL_CONTINUE: u32 = 11;
const SASL_FINAL: u32 = 12;

/// The properties of a connection that a login may depend on.
#[derive(Default)]
pub struct Channel {
    pub is_encrypted: bool,
    /// The data of the channel binding `tls-server-end-point` (RFC 5929 section 4.1).
    pub end_point: Option<Vec<u8>>,
    pub has_client_certificate: bool,
}

/// The authentication methods that `require_auth` allows.
pub struct AllowedMethods(Vec<&'static str>);

/// The reason why the client ended a login.
#[derive(Debug, thiserror::Error)]
pub enum LoginError {
    #[error("channel_binding=require needs TLS, and this connection has none")]
    BindingWithoutTls,
    #[error("channel_binding=require needs SCRAM-SHA-256-PLUS, which the server did not use")]
    BindingNotOffered,
    #[error("require_auth does not allow the server's authentication method, which is {0}")]
    MethodNotAllowed(&'static str),
    #[error("the server's authentication method is not supported: use scram-sha-256 or cert")]
    UnsupportedMethod,
    #[error("sslcertmode=require needs a client certificate, and a server that asks for it")]
    CertificateNotSent,
    #[error("the socket belongs to another user than requirepeer names")]
    WrongPeer,
    #[error(
        "the server's SCRAM challenge is refused: {0}; with this URL, the password must have been set \
         with a scram_iterations of at most 100,000"
    )]
    Challenge(io::Error),
    #[error("the server failed to prove that it knows the password: {0}")]
    Signature(io::Error),
}

/// The progress of a login.
enum Exchange {
    NotStarted,
    ScramChallenge(ScramSha256),
    ScramSignature(ScramSha256),
    Complete,
}

/// Passes sqlx's startup message on, and answers the server's requests. sqlx receives only the
/// outcome: AuthenticationOk or an error.
pub(super) async fn log_in(
    host: &Host,
    channel: &Channel,
    driver: &mut UnixStream,
    server: &mut dyn Socket,
) -> Result<(), sqlx::Error> {
    let mut reply = BytesMut::from(&read_with_length(driver).await?[..]);
    let mut exchange = Exchange::NotStarted;
    loop {
        server.write_all(&reply.split()).await?;
        server.flush().await?;
        let kind = server.read_u8().await?;
        let message = read_with_length(server).await?;
        let is_outcome = match (kind, message[4..].split_first_chunk()) {
            (AUTHENTICATION, Some((request, data))) => {
                let request = u32::from_be_bytes(*request);
                exchange = exchange
                    .answer(request, data, host, channel, &mut reply)
                    .await?;
                request == OK
            }
            (ERROR, _) => true,
            _ => return Err(unexpected()),
        };
        if is_outcome {
            return Ok(driver.write_all(&[&[kind], &message[..]].concat()).await?);
        }
    }
}

impl Exchange {
    async fn answer(
        self,
        request: u32,
        data: &[u8],
        host: &Host,
        channel: &Channel,
        reply: &mut BytesMut,
    ) -> Result<Exchange, sqlx::Error> {
        if request == OK
            && host.requirements.tls.requires_client_certificate
            && !channel.has_client_certificate
        {
            return Err(LoginError::CertificateNotSent.into());
        }
        let password = host.password.as_bytes();
        match (self, request) {
            (Exchange::NotStarted, OK) => check_method("none", false, host, channel)?,
            (Exchange::NotStarted, CLEARTEXT) => {
                check_method("password", false, host, channel)?;
                frontend::password_message(password, reply)?;
            }
            (Exchange::NotStarted, MD5) => {
                check_method("md5", false, host, channel)?;
                let salt = data.try_into().map_err(|_| unexpected())?;
                let hash = md5_hash(host.driver.get_username().as_bytes(), password, salt);
                frontend::password_message(hash.as_bytes(), reply)?;
            }
            (Exchange::NotStarted, SASL) => return start_scram(data, host, channel, reply),
            (Exchange::NotStarted, _) => return Err(LoginError::UnsupportedMethod.into()),
            (Exchange::ScramChallenge(mut scram), SASL_CONTINUE) => {
                // PBKDF2 takes too long for the runtime's thread.
                let challenge = data.to_vec();
                let update = move || scram.update(&challenge).map(|()| scram);
                let updated = tokio::task::spawn_blocking(update).await;
                let scram = (updated.map_err(io::Error::from)?).map_err(LoginError::Challenge)?;
                frontend::sasl_response(scram.message(), reply)?;
                return Ok(Exchange::ScramSignature(scram));
            }
            (Exchange::ScramSignature(mut scram), SASL_FINAL) => {
                scram.finish(data).map_err(LoginError::Signature)?
            }
            (Exchange::Complete, OK) => {}
            // This includes an AuthenticationOk before the server's proof.
            _ => return Err(unexpected()),
        }
        Ok(Exchange::Complete)
    }
}

fn start_scram(
    mechanisms: &[u8],
    host: &Host,
    channel: &Channel,
    reply: &mut BytesMut,
) -> Result<Exchange, sqlx::Error> {
    let offers = |name: &str| {
        mechanisms
            .split(|byte| *byte == 0)
            .any(|offered| offered == name.as_bytes())
    };
    let (mechanism, binding) = match &channel.end_point {
        Some(hash) if host.requirements.channel_binding && offers(SCRAM_SHA_256_PLUS) => (
            SCRAM_SHA_256_PLUS,
            ChannelBinding::tls_server_end_point(hash.clone()),
        ),
        _ if offers(SCRAM_SHA_256) => (SCRAM_SHA_256, ChannelBinding::unsupported()),
        _ => return Err(LoginError::UnsupportedMethod.into()),
    };
    check_method(
        "scram-sha-256",
        mechanism == SCRAM_SHA_256_PLUS,
        host,
        channel,
    )?;
    let scram = ScramSha256::new(host.password.as_bytes(), binding);
    frontend::sasl_initial_response(mechanism, scram.message(), reply)?;
    Ok(Exchange::ScramChallenge(scram))
}

/// Runs before anything is sent that derives from the password.
fn check_method(
    method: &'static str,
    is_bound: bool,
    host: &Host,
    channel: &Channel,
) -> Result<(), LoginError> {
    let required = &host.requirements;
    if required
        .methods
        .as_ref()
        .is_some_and(|allowed| !allowed.0.contains(&method))
    {
        Err(LoginError::MethodNotAllowed(method))
    } else if !required.channel_binding || is_bound {
        Ok(())
    } else if channel.is_encrypted {
        Err(LoginError::BindingNotOffered)
    } else {
        Err(LoginError::BindingWithoutTls)
    }
}

/// Returns a message's length field and its body.
async fn read_with_length(
    socket: &mut (impl AsyncRead + Unpin + ?Sized),
) -> Result<Vec<u8>, sqlx::Error> {
    let length = socket.read_u32().await?;
    if !(4..=MAX_MESSAGE_BYTES).contains(&(length as usize)) {
        return Err(unexpected());
    }
    let mut message = length.to_be_bytes().to_vec();
    message.resize(length as usize, 0);
    socket.read_exact(&mut message[4..]).await?;
    Ok(message)
}

fn unexpected() -> sqlx::Error {
    sqlx::Error::Protocol("unexpected message during the login".into())
}

impl AllowedMethods {
    /// Parses a list of methods, or a list of negated ones such as `!password,!md5`.
    pub fn parse(list: &str) -> Result<AllowedMethods, UrlError> {
        let is_negated = list.starts_with('!');
        let mut named = Vec::new();
        for entry in list.split(',') {
            let name = if is_negated {
                entry.strip_prefix('!')
            } else {
                Some(entry)
            };
            let method = METHODS
                .into_iter()
                .find(|method| Some(*method) == name && !named.contains(method));
            named.push(method.ok_or_else(|| UrlError::Value {
                parameter: "require_auth",
                expected: format!(
                    "a list of {}, with ! before all or none of them",
                    METHODS.join(", ")
                ),
            })?);
        }
        let allowed = METHODS
            .into_iter()
            .filter(|method| named.contains(method) != is_negated);
        Ok(AllowedMethods(allowed.collect()))
    }
}

impl From<LoginError> for sqlx::Error {
    fn from(error: LoginError) -> sqlx::Error {
        sqlx::Error::Configuration(Box::new(error))
    }
}
