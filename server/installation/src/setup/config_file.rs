//! The configuration file that setup writes.

use std::fs::{self, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, lchown};
use std::path::Path;

use meerkat_base::atomic_file;
use meerkat_config::Secret;
use meerkat_net::tls::ascii;
use sha2::{Digest, Sha256};
use xmpp_core::BareJid;

use super::storage::StoragePlan;
use super::web_ports::WebPorts;
use super::{Audience, Options, audience};

/// SHA-256 of packaging/meerkat.toml in each release. Only these files are replaced.
const PACKAGED: &[&str] = &[
    "b4b7492fa21dd7246a3d8fe95a6051bdfd8f6db3fddab5d71a54883f0fe52b08",
    "ec12c19d41aa53e248d7c7e3f5f058501a46af43aa0d740dc2dd748cca766d0f",
];
/// Starts the last line of a file that setup writes.
const CHECKSUM: &str = "# Setup replaces this file only while it matches this checksum: ";

pub fn is_packaged(contents: &[u8]) -> bool {
    PACKAGED.contains(&hex::encode(Sha256::digest(contents)).as_str())
}

/// Returns whether setup wrote this file and it is unmodified.
pub fn is_generated(contents: &[u8]) -> bool {
    let text = String::from_utf8_lossy(contents);
    text.rsplit_once(CHECKSUM)
        .is_some_and(|(settings, _)| with_checksum(settings) == text)
}

pub fn with_checksum(settings: &str) -> String {
    format!(
        "{settings}{CHECKSUM}{}\n",
        hex::encode(&Sha256::digest(settings)[..8])
    )
}

/// Returns a file that setup wrote, with another `general.http_url`.
pub fn with_http_url(text: &str, url: &str) -> String {
    let settings = text
        .rsplit_once(CHECKSUM)
        .map_or(text, |(settings, _)| settings);
    let lines = settings.split_inclusive('\n');
    let others: String = lines
        .filter(|line| !line.starts_with("http_url = "))
        .collect();
    let general = format!("[general]\nhttp_url = {}\n", quoted(url));
    with_checksum(&others.replacen("[general]\n", &general, 1))
}

/// The decisions of setup, apart from the options and the HTTP listeners.
pub(super) struct Choices<'a> {
    pub admin: &'a BareJid,
    /// In ASCII; `None` if it equals the domain.
    pub host: Option<&'a str>,
    pub audience: Option<Audience>,
    pub storage: StoragePlan,
    pub with_turn: bool,
}

/// Renders the configuration.
pub(super) fn render(options: &Options, choices: &Choices<'_>, ports: &WebPorts) -> String {
    let (admin, host) = (choices.admin, choices.host);
    let line = |key: &str, value: Option<&str>| {
        value.map_or_default(|value| format!("{key} = {}\n", quoted(value)))
    };
    let ca = options
        .acme_ca
        .as_ref()
        .map(|file| std::path::absolute(file).unwrap_or_else(|_| file.clone()));
    let mut text = format!(
        "# Written by `meerkatctl setup`. meerkat.toml(5) describes all keys, and `meerkat --check` validates this file.\n\n\
         [general]\nhosts = [{}]\nadmins = [{}]\n",
        quoted(admin.domain()),
        quoted(admin.as_ref())
    );
    text += &line(
        "http_url",
        ports.url(&ascii(admin.domain()), host).as_deref(),
    );
    text += "\n# The administrators can sign in at /admin/, and get a message when a check of `meerkatctl doctor` fails.\n\
             [admin]\nsite = true\nalerts = true\n";
    if let Some(path) = &choices.storage.backups {
        text += "\n# A backup is created here every day. Copy the backups to another machine.\n[storage.backup]\n";
        text += &line("path", Some(&path.to_string_lossy()));
    }
    text += "\n[tls.acme]\nenabled = true\n";
    text += &line("contact", options.email.as_deref());
    text += &line("directory", options.acme_directory.as_deref());
    text += &line("ca", ca.as_deref().map(Path::to_string_lossy).as_deref());
    text += &line("dns_hook", options.dns_hook.as_deref());
    text += &line("eab_key_id", options.eab_key_id.as_deref());
    text += &line("eab_hmac_key", options.eab_hmac_key.as_deref());
    text += &ports.render();
    text += &audience::render(choices.audience, &choices.storage);
    if choices.with_turn {
        text += "\n# The relay for calls between devices that cannot reach each other.\n\
                 [modules.turn]\nenabled = true\n";
        text += &line("host", host);
    }
    if !crate::container::is_inside() {
        text += "\n# Metrics and health checks have no authentication.\n[[listen.metrics]]\nip = \"127.0.0.1\"\n";
    }
    text + "\n"
}

/// Writes the file so that the server can read it, regardless of the user and the umask that setup
/// runs with.
pub fn write(file: &Path, text: &str, options: &Options, data_dir: &Path) -> io::Result<()> {
    let has_password = options
        .dns_hook
        .as_ref()
        .is_some_and(|url| Secret::new(url).to_string() != *url);
    let user = rustix::process::geteuid();
    let is_servers_user =
        !user.is_root() && fs::metadata(data_dir).map_or(true, |data| data.uid() == user.as_raw());
    let has_secret = has_password || options.eab_hmac_key.is_some();
    let mode = match (has_secret, is_servers_user) {
        (true, true) => 0o600,
        (true, false) => 0o640,
        (false, _) => 0o644,
    };
    let directory = file.parent().unwrap_or(Path::new("."));
    if !directory.exists() {
        let mode = if directory == data_dir { 0o700 } else { 0o755 };
        fs::DirBuilder::new()
            .recursive(true)
            .mode(mode)
            .create(directory)?;
        fs::set_permissions(directory, Permissions::from_mode(mode))?;
    }
    atomic_file::write(file, text.as_bytes(), mode)?;
    fs::set_permissions(file, Permissions::from_mode(mode))?;
    if rustix::process::geteuid().is_root() {
        let owner = fs::metadata(directory)?;
        let servers_group = fs::metadata(data_dir).map_or(owner.gid(), |data| data.gid());
        lchown(file, Some(owner.uid()), Some(servers_group))?;
    }
    Ok(())
}

/// Writes a replaced file again, which may contain secrets that its successor lacks.
pub fn restore(file: &Path, text: &[u8], old: &Metadata) -> io::Result<()> {
    atomic_file::write(file, text, 0o600)?;
    if rustix::process::geteuid().is_root() {
        lchown(file, Some(old.uid()), Some(old.gid()))?;
    }
    fs::set_permissions(file, old.permissions())
}

fn quoted(text: &str) -> String {
    toml::Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_file_of_the_current_package_is_recognised() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../packaging/meerkat.toml");
        let contents = std::fs::read(file).unwrap();
        assert!(
            super::is_packaged(&contents),
            "add the SHA-256 of {file} to PACKAGED"
        );
        assert!(!super::is_packaged(
            &[&contents[..], b"# A note.\n"].concat()
        ));
    }
}
