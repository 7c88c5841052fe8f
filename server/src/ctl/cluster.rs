//! `meerkatctl cluster certificate`, which needs no running server.

use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path as FilePath;
use std::process::ExitCode;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use cluster::links::certificate::{Pair, make_authority, make_certificate};
use meerkat_config::NodeName;
use meerkat_net::tls::pem::{self, PemContent};
use serde_json::json;

use super::failure::Failure;
use super::json::{self, Path};
use crate::admin::commands::cluster::Certificate;
use crate::admin::socket::protocol::{Code, Refusal};

/// Creates a node's certificate, after creating the CA if the directory has none.
pub fn certificate(
    arguments: &Certificate,
    as_json: bool,
    path: &Path,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let lines = create_files(arguments)
        .map_err(|why| Failure::Refused(Refusal::new(Code::Unavailable, why)))?;
    if as_json {
        json::done(out, path, &json!({ "message": lines.join("\n") }))
    } else {
        lines.iter().try_for_each(|line| writeln!(out, "{line}"))
    }
    .map_err(Failure::Output)?;
    Ok(ExitCode::SUCCESS)
}

fn create_files(Certificate { node, folder, days }: &Certificate) -> Result<Vec<String>, String> {
    let name: NodeName = node
        .parse()
        .map_err(|()| format!("{node:?} is not a valid node name, such as meerkat@meerkat-0"))?;
    let folder = FilePath::new(folder);
    let now = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default();
    let valid = Duration::from_secs(u64::from(*days) * 86_400);
    std::fs::create_dir_all(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let file = |name: &str| folder.join(name);
    let mut lines = Vec::new();
    let authority = match (file("ca.crt").exists(), file("ca.key").exists()) {
        (true, true) => Pair {
            certificate: read(&file("ca.crt"), PemContent::Certificates)?,
            key: read(&file("ca.key"), PemContent::PrivateKey)?,
        },
        (false, false) => {
            let made = make_authority(now, valid).map_err(|error| error.to_string())?;
            write(&file("ca.key"), &made.key, 0o600)?;
            write(&file("ca.crt"), &made.certificate, 0o644)?;
            lines.push(format!(
                "{} is the CA certificate for all nodes (cluster.ca); keep {} secret, and do not copy it to the nodes",
                file("ca.crt").display(),
                file("ca.key").display()
            ));
            made
        }
        _ => {
            return Err(format!(
                "{}: only one of ca.crt and ca.key exists",
                folder.display()
            ));
        }
    };
    let made = make_certificate(&authority, name.as_str(), now, valid)
        .map_err(|error| error.to_string())?;
    let certificate = file(&format!("{}.crt", name.host()));
    let key = file(&format!("{}.key", name.host()));
    write(&key, &made.key, 0o600)?;
    write(&certificate, &made.certificate, 0o644)?;
    lines.push(format!(
        "{} and {} are the certificate and key of {name} (cluster.certificate, cluster.key)",
        certificate.display(),
        key.display()
    ));
    Ok(lines)
}

fn read(file: &FilePath, content: PemContent) -> Result<String, String> {
    pem::read_clean(file, content).map_err(|fault| format!("{} {fault}", file.display()))
}

/// Creates a file. Never overwrites an existing one.
fn write(file: &FilePath, text: &str, mode: u32) -> Result<(), String> {
    let opened = std::fs::OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(mode)
        .open(file);
    let written = opened.and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|error| format!("{}: {error}", file.display()))
}
