//! Tests against the `sasl` crate's clients and against misbehaving clients.

use std::assert_matches;

use proptest::prelude::*;
use sasl::client::Mechanism as Client;
use sasl::client::mechanisms::{Plain as PlainClient, Scram as ScramClient};
use sasl::common::scram::{ScramProvider, Sha1, Sha256};
use sasl::common::{ChannelBinding, Credentials as ClientCredentials, Identity};
use sasl::server::{Mechanism as _, Response};

use super::*;
use crate::sasl::{Channel, Credentials, MechanismAdapter, ScramHash, TlsInfo};

const STANDARD: base64::engine::GeneralPurpose = base64::engine::general_purpose::STANDARD;
const EXPORTER: [u8; 32] = [9; 32];
const END_POINT: [u8; 32] = [5; 32];

pub(super) fn mechanism(name: &str) -> Mechanism {
    Mechanism::from_name(name).expect("a known mechanism")
}

pub(super) fn secret(hash: ScramHash, password: &str, salt: &str, iterations: u32) -> ScramSecret {
    let salt = STANDARD.decode(salt).expect("base64");
    ScramSecret::derive(hash, password, &salt, iterations).expect("a valid password")
}

/// Returns the full offer, as on TLS 1.3.
fn full_offer() -> Offer {
    let tls = TlsInfo {
        ends_at_proxy: false,
        version_1_3: true,
        exporter: Some(EXPORTER),
        server_end_point: Some(END_POINT.to_vec()),
    };
    let credentials = Credentials::Secrets(ScramHash::ALL.to_vec());
    Offer::new(
        &Mechanism::ALL,
        &credentials,
        Channel {
            tls: Some(&tls),
            plain_without_tls: false,
        },
    )
}

pub(super) fn plain_offer() -> Offer {
    let credentials = Credentials::Secrets(ScramHash::ALL.to_vec());
    Offer::new(
        &Mechanism::ALL,
        &credentials,
        Channel {
            tls: None,
            plain_without_tls: true,
        },
    )
}

/// Returns a deterministic stand-in for a random source, whose output differs between calls.
fn counting() -> impl FnMut(&mut [u8]) {
    let mut next = 0u8;
    move |bytes: &mut [u8]| {
        for byte in bytes {
            *byte = next;
            next = next.wrapping_add(1);
        }
    }
}

/// Runs a client of the `sasl` crate against an `Exchange`, through that crate's server trait.
fn meet(
    name: &str,
    client: &mut dyn Client,
    offer: Offer,
    password: &str,
) -> Result<String, String> {
    let stored = secret(
        mechanism(name).hash().unwrap_or(ScramHash::Sha256),
        password,
        "c2FsdA==",
        64,
    );
    let lookup = move |_: &str| stored.clone();
    let mut server =
        MechanismAdapter::new(Exchange::new(mechanism(name)), offer, lookup, counting());
    assert_eq!(server.name(), client.name());
    let mut message = client.initial();
    loop {
        match server
            .respond(&message)
            .map_err(|error| error.to_string())?
        {
            Response::Proceed(challenge) => {
                message = client
                    .response(&challenge)
                    .map_err(|error| error.to_string())?
            }
            Response::Success(Identity::Username(username), data) => {
                client.success(&data).map_err(|error| error.to_string())?;
                return Ok(username);
            }
            Response::Success(Identity::None, _) => return Err("nobody".to_owned()),
        }
    }
}

fn scram_client<S: ScramProvider>(binding: ChannelBinding) -> ScramClient<S> {
    ScramClient::new("user", "pencil", binding).expect("randomness is available")
}

#[test]
fn clients_of_the_sasl_crate_log_in() {
    let exporter = || ChannelBinding::TlsExporter(EXPORTER.to_vec());
    let user = Ok("user".to_owned());
    let mut client = scram_client::<Sha1>(ChannelBinding::None);
    assert_eq!(
        meet("SCRAM-SHA-1", &mut client, full_offer(), "pencil"),
        user
    );
    let mut client = scram_client::<Sha256>(ChannelBinding::Unsupported);
    assert_eq!(
        meet("SCRAM-SHA-256", &mut client, plain_offer(), "pencil"),
        user
    );
    let mut client = scram_client::<Sha1>(exporter());
    assert_eq!(
        meet("SCRAM-SHA-1-PLUS", &mut client, full_offer(), "pencil"),
        user
    );
    let mut client = scram_client::<Sha256>(exporter());
    assert_eq!(
        meet("SCRAM-SHA-256-PLUS", &mut client, full_offer(), "pencil"),
        user
    );
    let credentials = ClientCredentials::default()
        .with_username("user")
        .with_password("pencil");
    let mut client = PlainClient::from_credentials(credentials).expect("complete");
    assert_eq!(meet("PLAIN", &mut client, full_offer(), "pencil"), user);
}

#[test]
fn clients_of_the_sasl_crate_are_refused() {
    let mut client = scram_client::<Sha256>(ChannelBinding::None);
    assert!(meet("SCRAM-SHA-256", &mut client, full_offer(), "another").is_err());
    let mut client = scram_client::<Sha256>(ChannelBinding::Unsupported);
    assert!(
        meet("SCRAM-SHA-256", &mut client, full_offer(), "pencil").is_err(),
        "a downgrade"
    );
    let mut client = scram_client::<Sha256>(ChannelBinding::TlsExporter(vec![8; 32]));
    assert!(
        meet("SCRAM-SHA-256-PLUS", &mut client, full_offer(), "pencil").is_err(),
        "another channel"
    );
    let mut client = scram_client::<Sha256>(ChannelBinding::TlsUnique(vec![8; 12]));
    assert!(meet("SCRAM-SHA-256-PLUS", &mut client, full_offer(), "pencil").is_err());
    let mut client = PlainClient::new("user", "wrong");
    assert!(meet("PLAIN", &mut client, full_offer(), "pencil").is_err());
}

/// A SCRAM client in which every input can be falsified.
struct Scripted {
    hash: ScramHash,
    gs2_header: &'static str,
    bound_to: &'static [u8],
    /// Overrides the nonce that the server sent.
    nonce: Option<&'static str>,
    /// Overrides the iteration count that the server sent.
    iterations: Option<u32>,
    password: &'static str,
}

const HONEST: Scripted = Scripted {
    hash: ScramHash::Sha512,
    gs2_header: "n,,",
    bound_to: b"",
    nonce: None,
    iterations: None,
    password: "pencil",
};

impl Scripted {
    fn client_first(&self) -> String {
        format!("{}n=user,r=clientnonce", self.gs2_header)
    }

    /// Returns the client-final message and the expected server-final message.
    fn finals(&self, server_first: &str) -> (String, String) {
        let value = |name: &str| {
            let attribute = server_first
                .split(',')
                .find_map(|attribute| attribute.strip_prefix(name));
            attribute.expect("the server sent it").to_owned()
        };
        let binding = STANDARD.encode([self.gs2_header.as_bytes(), self.bound_to].concat());
        let nonce = self.nonce.map_or_else(|| value("r="), str::to_owned);
        let iterations = self
            .iterations
            .unwrap_or_else(|| value("i=").parse().expect("a number"));
        let without_proof = format!("c={binding},r={nonce}");
        let signed = format!("n=user,r=clientnonce,{server_first},{without_proof}");
        let salt = STANDARD.decode(value("s=")).expect("base64");
        let salted = self
            .hash
            .salted_password(self.password.as_bytes(), &salt, iterations);
        let client_key = self.hash.hmac(&salted, b"Client Key");
        let signature = self
            .hash
            .hmac(&self.hash.digest(&client_key), signed.as_bytes());
        let proof: Vec<u8> = client_key
            .iter()
            .zip(&signature)
            .map(|(key, sign)| key ^ sign)
            .collect();
        let server_key = self.hash.hmac(&salted, b"Server Key");
        let server_signature = self.hash.hmac(&server_key, signed.as_bytes());
        let client_final = format!("{without_proof},p={}", STANDARD.encode(proof));
        (
            client_final,
            format!("v={}", STANDARD.encode(server_signature)),
        )
    }

    /// Runs the whole exchange against a server that stores the secret of "pencil".
    fn outcome(&self, name: &str, offer: &Offer) -> Result<(), AuthError> {
        self.outcome_with(name, offer, "pencil")
    }

    fn outcome_with(&self, name: &str, offer: &Offer, stored: &str) -> Result<(), AuthError> {
        let mut exchange = Exchange::new(mechanism(name));
        match exchange.respond(self.client_first().as_bytes(), offer) {
            Step::Ask { .. } => {}
            Step::Failed(error) => return Err(error),
            other => panic!("{other:?}"),
        }
        let secret = secret(self.hash, stored, "c2FsdA==", 64);
        let Step::Challenge(challenge) = exchange.answer(secret, offer, &mut counting()) else {
            panic!("a challenge follows the secret");
        };
        let (client_final, server_final) =
            self.finals(&String::from_utf8(challenge).expect("text"));
        match exchange.respond(client_final.as_bytes(), offer) {
            Step::Done(data) => {
                assert_eq!(String::from_utf8_lossy(&data), server_final);
                Ok(())
            }
            Step::Failed(error) => Err(error),
            other => panic!("{other:?}"),
        }
    }
}

/// RFC 5802 section 2.2 requires clients to apply SASLprep to the password, but not all do.
#[test]
fn both_forms_of_a_password_log_in_by_every_mechanism() {
    let binding = |plus| -> (&'static str, &'static [u8]) {
        if plus {
            ("p=tls-exporter,,", &EXPORTER)
        } else {
            ("n,,", b"")
        }
    };
    for [typed, prepared, wrong] in [
        ["m²", "m2", "m3"],
        ["µ", "\u{3bc}", "u"],
        ["´", " \u{301}", "'"],
        ["Meerkat™", "MeerkatTM", "Meerkat"],
        ["\u{ff21}\u{ff42}", "Ab", "AB"],
    ] {
        for mechanism in Mechanism::ALL {
            let log_in = |password: &'static str| match mechanism {
                Mechanism::Token(_) | Mechanism::OAuthBearer | Mechanism::Anonymous => {
                    unreachable!("it has no password")
                }
                Mechanism::Scram { hash, plus } => {
                    let (gs2_header, bound_to) = binding(plus);
                    let client = Scripted {
                        hash,
                        gs2_header,
                        bound_to,
                        password,
                        ..HONEST
                    };
                    client.outcome_with(mechanism.name(), &full_offer(), typed)
                }
                Mechanism::Plain => {
                    match meet(
                        "PLAIN",
                        &mut PlainClient::new("user", password),
                        full_offer(),
                        typed,
                    ) {
                        Ok(_) => Ok(()),
                        Err(_) => Err(AuthError::WrongPassword),
                    }
                }
            };
            assert_eq!(log_in(typed), Ok(()), "{typed} by {}", mechanism.name());
            assert_eq!(
                log_in(prepared),
                Ok(()),
                "{prepared} for {typed} by {}",
                mechanism.name()
            );
            assert_eq!(
                log_in(wrong),
                Err(AuthError::WrongPassword),
                "{wrong} for {typed}"
            );
        }
    }
}

#[test]
fn channel_binding_data_must_match_its_type() {
    let exporter = Scripted {
        gs2_header: "p=tls-exporter,,",
        bound_to: &EXPORTER,
        ..HONEST
    };
    let end_point = Scripted {
        gs2_header: "p=tls-server-end-point,,",
        bound_to: &END_POINT,
        ..HONEST
    };
    assert!(
        HONEST.outcome("SCRAM-SHA-512", &full_offer()).is_ok(),
        "the scripted client itself is right"
    );
    assert!(
        exporter
            .outcome("SCRAM-SHA-512-PLUS", &full_offer())
            .is_ok()
    );
    assert!(
        end_point
            .outcome("SCRAM-SHA-512-PLUS", &full_offer())
            .is_ok()
    );

    let crossed = Scripted {
        bound_to: &END_POINT,
        ..exporter
    };
    assert_eq!(
        crossed.outcome("SCRAM-SHA-512-PLUS", &full_offer()),
        Err(AuthError::BindingMismatch)
    );
    let unbound = Scripted {
        bound_to: b"",
        ..crossed
    };
    assert_eq!(
        unbound.outcome("SCRAM-SHA-512-PLUS", &full_offer()),
        Err(AuthError::BindingMismatch)
    );
    let bound_by_n = Scripted {
        bound_to: &EXPORTER,
        ..HONEST
    };
    assert_eq!(
        bound_by_n.outcome("SCRAM-SHA-512", &full_offer()),
        Err(AuthError::BindingMismatch)
    );
}

#[test]
fn invalid_gs2_flags_fail_before_secret_lookup() {
    let fails = |gs2_header, name, offer: &Offer| {
        Scripted {
            gs2_header,
            ..HONEST
        }
        .outcome(name, offer)
    };
    let offer = full_offer();
    assert_eq!(
        fails("y,,", "SCRAM-SHA-512", &offer),
        Err(AuthError::Downgrade)
    );
    assert!(
        fails("y,,", "SCRAM-SHA-512", &plain_offer()).is_ok(),
        "nothing was offered, so `y` is true"
    );
    assert_eq!(
        fails("y,,", "SCRAM-SHA-512-PLUS", &offer),
        Err(AuthError::Malformed)
    );
    assert_eq!(
        fails("n,,", "SCRAM-SHA-512-PLUS", &offer),
        Err(AuthError::Malformed)
    );
    assert_eq!(
        fails("p=tls-exporter,,", "SCRAM-SHA-512", &offer),
        Err(AuthError::Malformed)
    );
    let unsupported = fails("p=tls-unique,,", "SCRAM-SHA-512-PLUS", &offer);
    assert_eq!(unsupported, Err(AuthError::UnsupportedBinding));
    assert!(!AuthError::UnsupportedBinding.is_failed_login());
}

#[test]
fn all_invalid_proofs_fail_with_not_authorized() {
    let replayed = Scripted {
        nonce: Some("clientnonceAAECAwQFBgcICQoLDA0ODxAREhMUFRYW"),
        ..HONEST
    };
    let truncated = Scripted {
        nonce: Some("clientnonce"),
        ..HONEST
    };
    let iterations = Scripted {
        iterations: Some(63),
        ..HONEST
    };
    let password = Scripted {
        password: "pencils",
        ..HONEST
    };
    for (client, error) in [
        (replayed, AuthError::NonceMismatch),
        (truncated, AuthError::NonceMismatch),
        (iterations, AuthError::WrongPassword),
        (password, AuthError::WrongPassword),
    ] {
        let outcome = client.outcome("SCRAM-SHA-512", &full_offer());
        assert_eq!(outcome, Err(error));
        assert_eq!(error.failure(), crate::sasl::SaslFailure::NotAuthorized);
    }
}

#[test]
fn secret_with_another_hash_fails_authentication() {
    let mut exchange = Exchange::new(mechanism("SCRAM-SHA-512"));
    exchange.respond(HONEST.client_first().as_bytes(), &full_offer());
    let other = secret(ScramHash::Sha1, "pencil", "c2FsdA==", 64);
    let Step::Challenge(challenge) = exchange.answer(other, &full_offer(), &mut counting()) else {
        panic!("a challenge follows the secret");
    };
    let (client_final, _) = HONEST.finals(&String::from_utf8(challenge).expect("text"));
    let step = exchange.respond(client_final.as_bytes(), &full_offer());
    assert_matches!(step, Step::Failed(AuthError::WrongPassword));
}

#[test]
fn plain_password_can_be_verified_externally() {
    let mut exchange = Exchange::new(Mechanism::Plain);
    assert_eq!(exchange.take_password(), None);
    let step = exchange.respond(b"user@localhost\0user\0token", &full_offer());
    assert_matches!(&step, Step::Ask { authzid: Some(authzid), .. } if authzid == "user@localhost"
    );
    assert_eq!(exchange.take_password().expect("shown").as_str(), "token");
    assert_matches!(exchange.checked(true), Step::Done(data) if data.is_empty());
    assert_matches!(
        exchange.checked(true),
        Step::Failed(_),
        "the exchange succeeds only once"
    );
}

#[test]
fn out_of_sequence_calls_fail() {
    let mut exchange = Exchange::new(mechanism("SCRAM-SHA-1"));
    assert_matches!(exchange.checked(true), Step::Failed(AuthError::Malformed));
    let mut exchange = Exchange::new(mechanism("SCRAM-SHA-1"));
    let secret = secret(ScramHash::Sha1, "pencil", "c2FsdA==", 1);
    assert_matches!(
        exchange.answer(secret, &full_offer(), &mut counting()),
        Step::Failed(_)
    );
    let mut exchange = Exchange::new(mechanism("SCRAM-SHA-1"));
    exchange.respond(b"n,,n=user,r=a", &full_offer());
    assert_matches!(
        exchange.respond(b"c=biws,r=a,p=AAAA", &full_offer()),
        Step::Failed(_)
    );
}

#[test]
fn oversized_message_is_rejected() {
    for mechanism in Mechanism::ALL {
        let name = "u".repeat(if mechanism == Mechanism::Plain {
            MAX_PLAIN_BYTES
        } else {
            MAX_MESSAGE_BYTES
        });
        for message in [format!("n,,n={name},r=a"), format!("\0{name}\0pencil")] {
            let step = Exchange::new(mechanism).respond(message.as_bytes(), &full_offer());
            assert_matches!(step, Step::Failed(AuthError::Malformed));
        }
    }
}

/// Generates strings from SCRAM fragments, so that random input gets past the first byte.
fn near_scram() -> impl Strategy<Value = String> {
    let piece = prop::sample::select(vec![
        "n",
        "y",
        "p=",
        "tls-exporter",
        ",",
        ",,",
        "=",
        "n=",
        "r=",
        "a=",
        "m=",
        "c=",
        "p=",
        "biws",
        "user",
        "=2C",
        "=3D",
        "=",
        "clientnonce",
        "AAECAwQFBgcICQoLDA0ODxAREhMUFRYX",
        "\0",
        "é",
        "x=y",
        "",
    ]);
    prop::collection::vec(piece, 0..12).prop_map(|pieces| pieces.concat())
}

proptest! {
    /// No input causes a panic, or authenticates a client without the password.
    #[test]
    fn garbage_never_logs_in(
        index in 0..Mechanism::ALL.len(),
        first in prop_oneof![prop::collection::vec(any::<u8>(), 0..64), near_scram().prop_map(String::into_bytes)],
        second in prop_oneof![prop::collection::vec(any::<u8>(), 0..64), near_scram().prop_map(String::into_bytes)],
    ) {
        let offer = full_offer();
        let mut exchange = Exchange::new(Mechanism::ALL[index]);
        let mut step = exchange.respond(&first, &offer);
        if let Step::Ask { .. } = step {
            let hash = exchange.mechanism().hash().unwrap_or(ScramHash::Sha1);
            step = exchange.answer(secret(hash, "pencil", "c2FsdA==", 1), &offer, &mut counting());
        }
        if let Step::Check(check) = &step {
            let right = check.run();
            step = exchange.checked(right);
        }
        if let Step::Challenge(_) = step {
            step = exchange.respond(&second, &offer);
        }
        prop_assert!(matches!(step, Step::Failed(_)), "{step:?}");
    }
}
