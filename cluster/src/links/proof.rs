//! The proof that a peer belongs to us.
//!
//! `HMAC-SHA-256(cookie, side | keying material of the channel | body of the call | body of the answer)`. The keying
//! material (RFC 8446 section 7.5) differs for every channel, so that a proof is worth nothing on another one and a man
//! in the middle, who has two channels, has nothing to pass on. The caller proves itself first: who calls without the
//! cookie gets no proof to try others on.

use aws_lc_rs::hmac;
use rustls::ConnectionCommon;

/// How nodes know each other.
#[derive(Clone)]
pub enum Proof {
    /// A secret that all nodes share. It is never sent. Whoever pretends to be a node's address can try
    /// cookies on its call as fast as it computes: it is to be long and random.
    Cookie(String),
    /// Certificates of a private authority, in PEM, each for its node's host (`certificate.rs`).
    Certificates {
        ca: Vec<u8>,
        certificate: Vec<u8>,
        key: Vec<u8>,
    },
}

/// Never shows what it holds.
impl std::fmt::Debug for Proof {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Proof::Cookie(_) => "Cookie(***)",
            Proof::Certificates { .. } => "Certificates(***)",
        })
    }
}

const LABEL: &[u8] = b"EXPORTER-meerkat-cluster-link";

/// What both ends of one channel have, and nobody else.
pub type Material = [u8; 32];

pub fn material<Data>(session: &ConnectionCommon<Data>) -> Option<Material> {
    session.export_keying_material([0; 32], LABEL, None).ok()
}

#[derive(Debug, Clone, Copy)]
pub enum Side {
    Caller,
    Called,
}

/// Makes and checks proofs. With certificates there is nothing more to prove.
pub enum Prover {
    Cookie(Box<hmac::Key>),
    Certificates,
}

impl Prover {
    pub fn new(proof: &Proof) -> Prover {
        match proof {
            Proof::Cookie(cookie) => Prover::Cookie(Box::new(hmac::Key::new(
                hmac::HMAC_SHA256,
                cookie.as_bytes(),
            ))),
            Proof::Certificates { .. } => Prover::Certificates,
        }
    }

    /// `bodies`: the call alone, or the call and the answer.
    pub fn prove(&self, side: Side, material: &Material, bodies: &[&[u8]]) -> Vec<u8> {
        match self {
            Prover::Cookie(key) => hmac::sign(key, &told(side, material, bodies))
                .as_ref()
                .to_vec(),
            Prover::Certificates => Vec::new(),
        }
    }

    /// In a time that does not depend on what is wrong.
    pub fn is_proved(
        &self,
        side: Side,
        material: &Material,
        bodies: &[&[u8]],
        proof: &[u8],
    ) -> bool {
        match self {
            Prover::Cookie(key) => hmac::verify(key, &told(side, material, bodies), proof).is_ok(),
            Prover::Certificates => proof.is_empty(),
        }
    }
}

fn told(side: Side, material: &Material, bodies: &[&[u8]]) -> Vec<u8> {
    let mut out = match side {
        Side::Caller => b"caller\0".to_vec(),
        Side::Called => b"called\0".to_vec(),
    };
    out.extend_from_slice(material);
    for body in bodies {
        out.extend_from_slice(&(body.len() as u64).to_be_bytes());
        out.extend_from_slice(body);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_proof_holds_for_its_cookie_side_channel_and_words_alone() {
        let prover = Prover::new(&Proof::Cookie("secret".into()));
        let other = Prover::new(&Proof::Cookie("Secret".into()));
        let (here, elsewhere) = ([1; 32], [2; 32]);
        let proof = prover.prove(Side::Caller, &here, &[b"call"]);
        assert!(prover.is_proved(Side::Caller, &here, &[b"call"], &proof));
        assert!(!other.is_proved(Side::Caller, &here, &[b"call"], &proof));
        assert!(!prover.is_proved(Side::Called, &here, &[b"call"], &proof));
        assert!(!prover.is_proved(Side::Caller, &elsewhere, &[b"call"], &proof));
        assert!(!prover.is_proved(Side::Caller, &here, &[b"call", b""], &proof));
        assert!(!prover.is_proved(Side::Caller, &here, &[b"ca", b"ll"], &proof));
        assert!(!prover.is_proved(Side::Caller, &here, &[b"call"], &proof[..31]));
        assert!(!prover.is_proved(Side::Caller, &here, &[b"call"], b""));
    }

    #[test]
    fn a_secret_is_not_shown() {
        assert_eq!(
            format!("{:?}", Proof::Cookie("secret".into())),
            "Cookie(***)"
        );
    }
}
