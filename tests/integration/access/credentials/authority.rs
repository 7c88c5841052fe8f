//! A CA for client certificates, with its files.

use std::time::Duration;

use meerkat_base::time::Millis;
use rcgen::{
    BasicConstraints, Certificate, CertificateParams, CertificateRevocationListParams, DnType,
    IsCa, Issuer, KeyIdMethod, KeyPair, RevokedCertParams, SerialNumber, date_time_ymd,
};
use tempfile::TempDir;

pub struct Authority {
    /// Contains the files `ca` and `crl`.
    pub folder: TempDir,
    issuer: Issuer<'static, KeyPair>,
    revoked: Vec<usize>,
}

impl Authority {
    pub fn create() -> Authority {
        let (mut parameters, key) = (
            CertificateParams::default(),
            KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key"),
        );
        parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let own = parameters.self_signed(&key).expect("a certificate");
        let authority = Authority {
            folder: TempDir::new().expect("a directory"),
            issuer: Issuer::new(parameters, key),
            revoked: Vec::new(),
        };
        authority.write("ca", &own.pem());
        authority.publish();
        authority
    }

    pub fn issue(&self, common_name: &str, number: usize, now: Millis) -> Certificate {
        let (mut parameters, key) = (
            CertificateParams::default(),
            KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key"),
        );
        parameters
            .distinguished_name
            .push(DnType::CommonName, common_name);
        parameters.not_before = date_time_ymd(1970, 1, 1) + Duration::from_millis(now);
        parameters.serial_number = Some(serial(number));
        parameters
            .signed_by(&key, &self.issuer)
            .expect("a certificate")
    }

    pub fn revoke(&mut self, number: usize) {
        self.revoked.push(number);
        self.publish();
    }

    fn publish(&self) {
        let this_update = date_time_ymd(2020, 1, 1);
        let entry = |number: &usize| RevokedCertParams {
            serial_number: serial(*number),
            revocation_time: this_update,
            reason_code: None,
            invalidity_date: None,
        };
        let list = CertificateRevocationListParams {
            this_update,
            next_update: date_time_ymd(2999, 1, 1),
            crl_number: serial(self.revoked.len()),
            issuing_distribution_point: None,
            revoked_certs: self.revoked.iter().map(entry).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        let signed = list.signed_by(&self.issuer).expect("a list");
        self.write("crl", &signed.pem().expect("PEM"));
    }

    fn write(&self, name: &str, pem: &str) {
        std::fs::write(self.folder.path().join(name), pem).expect("a file");
    }
}

fn serial(number: usize) -> SerialNumber {
    SerialNumber::from(number as u64 + 1)
}
