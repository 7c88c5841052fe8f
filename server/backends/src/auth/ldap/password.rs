//! The attributes that show a change of an entry's password.

use ldap3::SearchEntry;
use meerkat_storage::authenticator::PasswordStamp;
use sha2::{Digest, Sha256};

use super::entry::bytes;

/// The best come first. The first `EXACT` have the time of the change: in Active Directory, with
/// OpenLDAP's ppolicy, in FreeIPA, and in 389 Directory Server. A server may hash an unchanged
/// password again, and the last two change with any attribute.
pub const ATTRIBUTES: [&str; 7] = [
    "pwdlastset",
    "pwdchangedtime",
    "krblastpwdchange",
    "pwdupdatetime",
    "userpassword",
    "entrycsn",
    "modifytimestamp",
];
const EXACT: usize = 4;

/// Returns the stamp of the best attribute that can be read. `userPassword` may be plain text, so
/// its digest depends on a `key` that is not in the database.
pub fn stamp(entry: &SearchEntry, key: &str) -> Option<PasswordStamp> {
    let mut ranked = ATTRIBUTES.iter().enumerate();
    let (rank, value) = ranked.find_map(|(rank, name)| Some((rank, bytes(entry, name)?)))?;
    let is_exact = rank < EXACT;
    let hash = Sha256::digest([if is_exact { "" } else { key }.as_bytes(), value].concat());
    Some(PasswordStamp {
        digest: u32::from_be_bytes([hash[0], hash[1], hash[2], hash[3]]),
        is_exact,
    })
}
