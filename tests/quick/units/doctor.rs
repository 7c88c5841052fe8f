use std::path::Path;

use meerkat_doctor::machine::disk;
use meerkat_doctor::s2s::advice;
use meerkat_net::tls::TrustError;

#[test]
fn missing_relative_data_directory_is_checked_on_the_current_disk() {
    let findings = format!("{:?}", disk(Path::new("missing/data"), None));
    assert!(findings.contains("free"), "{findings}");
}

#[test]
fn advice_addresses_the_cause() {
    let advice = |distrust| advice(&distrust, "example.com");
    let mismatch = TrustError::NameMismatch("example.org".to_owned());
    assert!(advice(mismatch).contains("includes the name example.com"));
    assert!(advice(TrustError::Expired(0)).contains("renew"));
    assert!(advice(TrustError::SelfSigned).contains("public CA"));
}
