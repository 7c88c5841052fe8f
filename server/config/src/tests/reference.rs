//! Checks that `config/meerkat.toml` matches the declarations in the code.

use meerkat_base::testing::{assert_generated_file, workspace};

use super::read;
use crate::{Config, reference_toml};
#[cfg(feature = "full")]
use crate::{Save, Secret, resolved_toml};

/// Set this variable to regenerate the file: `MEERKAT_WRITE_REFERENCE=1 tests/run --cargo test
/// --workspace --lib the_file_has_every_key`.
const WRITE: &str = "MEERKAT_WRITE_REFERENCE";

const FILE: &str = "config/meerkat.toml";

fn reference() -> String {
    std::fs::read_to_string(workspace().join(FILE)).unwrap()
}

/// Uncomments the settings, which have no space after the `#`, but not the descriptions.
fn uncommented(toml: &str) -> String {
    let line = |line: &str| match line.strip_prefix('#') {
        Some(rest) if !rest.is_empty() && !rest.starts_with(' ') => format!("{rest}\n"),
        _ => format!("{line}\n"),
    };
    toml.lines().map(line).collect()
}

/// Returns the reference with all keys set, except the cluster cookie, which excludes certificates,
/// and a block list's file, which excludes its service.
#[cfg(feature = "full")]
fn all_set() -> String {
    let text = uncommented(&reference());
    assert!(text.contains("cookie = \"...\"\n"));
    text.replace("cookie = \"...\"\n", "")
        .replace("file = \"/etc/meerkat/spam.txt\"\n", "")
}

#[test]
fn the_file_has_every_key_with_description_and_default() {
    assert_generated_file(FILE, &reference_toml(), WRITE);
}

#[test]
fn the_file_is_the_default() {
    assert_eq!(read(&reference()), Ok(Config::default()));
}

// The keys of a backend are rejected if it is not compiled in.
#[cfg(feature = "full")]
#[test]
fn the_file_loads_with_all_keys_uncommented() {
    let text = all_set();
    let config = read(&text).unwrap();
    assert_eq!(config.domain[0].messages.save, Some(Save::UnlessDelivered));
    assert_eq!(config.tls.certificates.len(), 1);
    assert!(config.general.data_dir.is_some());
    assert!(
        !text
            .lines()
            .any(|line| line.starts_with('#') && line.contains(" = ") && !line.starts_with("# "))
    );
}

#[test]
fn every_key_has_a_description() {
    let mut words = String::new();
    for line in reference_toml().lines().skip_while(|line| !line.is_empty()) {
        let setting = line
            .trim_start_matches('#')
            .split(" = ")
            .next()
            .unwrap_or_default();
        if let Some(more) = line.strip_prefix("# ") {
            words.push_str(more);
        } else if line.contains(" = ") && words.is_empty() {
            // The second listener shows only what differs from the first.
            assert!(
                ["port", "tls"].contains(&setting),
                "{setting} has no description"
            );
        } else {
            let ends = words.is_empty() || words.ends_with('.') || words.ends_with(')');
            assert!(ends, "before {line}: {words}");
            words.clear();
        }
    }
}

// The keys of a backend are rejected if it is not compiled in.
#[cfg(feature = "full")]
#[test]
fn resolved_toml_round_trips() {
    let mut config = read(&all_set()).unwrap();
    // Secrets are masked in the output, so remove them or set them to the mask.
    config.storage.postgres.url = Some(Secret::new("postgres://meerkat@localhost/meerkat"));
    config.storage.redis.password = None;
    config.storage.s3.secret_key = Some(Secret::new("***"));
    for secret in [
        &mut config.tls.seal_key,
        &mut config.storage.redis.sentinel_password,
        &mut config.auth.fast.key,
        &mut config.auth.http.authorization,
        &mut config.auth.ldap.password,
        &mut config.auth.jwt.secret,
        &mut config.domain.0[0].auth.jwt.secret,
        &mut config.auth.oidc.client_secret,
        &mut config.modules.filter.authorization,
        &mut config.modules.external_services.services.0[0].secret,
    ] {
        *secret = Some(Secret::new("***"));
    }
    // A masked signing secret is not valid.
    config.webhook.0.clear();
    config.modules.filter.secret = None;
    (config.tls.acme.eab_key_id, config.tls.acme.eab_hmac_key) = (None, None);
    config.component.0[0].secret = Secret::new("***");
    config.admin.users.0[0].password = Secret::new("***");
    assert_eq!(read(&resolved_toml(&config)), Ok(config.clone()));
    config.listen.metrics.0.clear();
    config.domain.0.clear();
    assert_eq!(read(&resolved_toml(&config)), Ok(config));
    assert_eq!(
        read(&resolved_toml(&Config::default())),
        Ok(Config::default())
    );
}

#[test]
fn no_key_looks_like_the_file_form_of_a_variable() {
    let keys = uncommented(&reference_toml());
    assert!(!keys.lines().any(|line| {
        line.split(" = ")
            .next()
            .is_some_and(|key| key.ends_with("_file"))
    }));
}

#[test]
fn the_manual_has_every_key() {
    let page = "docs/reference/configuration.md";
    assert_generated_file(page, &crate::reference_markdown(), WRITE);
}
