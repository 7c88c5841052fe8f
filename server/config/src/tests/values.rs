//! Sizes with units, patterns of names, and the retention of rooms.

use super::read;
use crate::{Limit, MemoryBudget};

#[test]
fn sizes_accept_units() {
    let config = read(
        "[limits]\nmemory_bytes = '2 GiB'\nstanza_bytes = '128KiB'\nbytes_per_second = '1 MB'\n\
         [modules.upload]\ntotal_bytes = '1.5 TB'\n",
    )
    .unwrap();
    assert_eq!(config.limits.memory_bytes, MemoryBudget::Bytes(2 << 30));
    assert_eq!(config.limits.stanza_bytes, 128 << 10);
    assert_eq!(config.limits.bytes_per_second, Limit::AtMost(1_000_000));
    let total = config.modules.upload.total_bytes;
    assert_eq!(total, Limit::AtMost(1_500_000_000_000));

    let variable = (
        "MEERKAT__MODULES__UPLOAD__MAX_FILE_BYTES".into(),
        "50M".into(),
    );
    let config = crate::load(None, &[variable]).unwrap();
    assert_eq!(config.modules.upload.max_file_bytes, 50_000_000);
}

#[test]
fn invalid_values_name_their_key_and_cause() {
    for (toml, expected) in [
        (
            "limits.stanza_bytes = '1 GiB'",
            "limits.stanza_bytes: must be from 10000 to 16777216, not 1 GiB",
        ),
        (
            "modules.upload.total_bytes = '1,5 GB'",
            "total_bytes: must be a number of bytes, or a size such as",
        ),
        (
            "auth.scram_iterations = '10k'",
            "auth.scram_iterations: must be a number from",
        ),
        (
            "modules.muc.name_patterns = ['a', '!(b']",
            "name_patterns[1]: must be a regular expression",
        ),
    ] {
        let error = read(toml).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn name_must_satisfy_every_pattern() {
    let config = read("modules.register.name_patterns = ['^[a-z]{3,}$', '!admin']").unwrap();
    let allows = |name| config.modules.register.name_patterns.allows(name);
    assert_eq!(
        ["juliet", "ju", "sysadmin"].map(allows),
        [true, false, false]
    );
    assert!(config.modules.muc.name_patterns.allows("anything"));
}

#[test]
fn retention_of_rooms_overrides_that_of_accounts() {
    let days = |toml: &str| {
        let config = read(&format!("modules.mam.retention_days = 10\n{toml}")).unwrap();
        config.room_retention_days("localhost").at_most()
    };
    let domain = "[[domain]]\nname = 'localhost'\nmodules.mam.retention_days = 20\n";
    assert_eq!(days(""), Some(10));
    assert_eq!(days(domain), Some(20));
    assert_eq!(
        days(&format!("modules.muc.retention_days = 'none'\n{domain}")),
        None
    );
    assert_eq!(
        days(&format!("{domain}modules.muc.retention_days = 30")),
        Some(30)
    );
}
