//! The connection service file and the password file (PostgreSQL manual, chapter "libpq").

use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use meerkat_base::text_encoding;

use super::parameters::{Parameters, known_name};
use super::syntax::Pair;
use super::{Environment, default_file};
use crate::{UrlError, UrlWarning};

const MAX_BYTES: u64 = 1 << 20;
/// Debian's directory for the system's service file.
const SYSTEM_DIRECTORY: &str = "/etc/postgresql-common";

/// Returns the parameters of a service, from the user's file or else the system's.
pub fn service(name: &str, environment: &Environment) -> Result<Vec<Pair>, UrlError> {
    let own = environment("PGSERVICEFILE").map(PathBuf::from);
    let own = own.or_else(|| default_file(".pg_service.conf", environment));
    let system = environment("PGSYSCONFDIR").unwrap_or_else(|| SYSTEM_DIRECTORY.to_owned());
    let system = Path::new(&system).join("pg_service.conf");
    let header = format!("[{name}]");
    for file in own.into_iter().chain([system]) {
        let text = read("service", &file)?.unwrap_or_default();
        let mut lines = text.lines().map(str::trim).zip(1..);
        if !lines.any(|(line, _)| line == header) {
            continue;
        }
        let section = lines.take_while(|(line, _)| !line.starts_with('['));
        let settings = section.filter(|(line, _)| !line.is_empty() && !line.starts_with('#'));
        let pair = |(line, number): (&str, usize)| match line.split_once('=') {
            Some((name, value)) if known_name(name).is_some() => Ok(Pair {
                name: name.to_owned(),
                value: Some(value.to_owned()),
                position: 0,
            }),
            _ => Err(UrlError::ServiceSyntax {
                file: file.clone(),
                line: number,
            }),
        };
        return settings.map(pair).collect();
    }
    Err(UrlError::UnknownService)
}

/// The lines `HOST:PORT:DATABASE:USER:PASSWORD` of the password file.
#[derive(Default)]
pub struct PasswordFile(Vec<Vec<String>>);

impl PasswordFile {
    pub fn load(parameters: &mut Parameters, environment: &Environment) -> PasswordFile {
        let named = parameters.get("passfile").map(PathBuf::from);
        let mut lines = Vec::new();
        for file in named
            .into_iter()
            .chain(default_file(".pgpass", environment))
        {
            // As in libpq, the login decides: it may need no password.
            let text = match read("passfile", &file) {
                Ok(Some(text)) => text,
                Ok(None) => {
                    let parameter = "passfile";
                    parameters
                        .warnings
                        .push(UrlWarning::MissingFile { parameter, file });
                    continue;
                }
                Err(_) => {
                    parameters
                        .warnings
                        .push(UrlWarning::UnreadablePasswordFile(file));
                    continue;
                }
            };
            if file
                .metadata()
                .is_ok_and(|file| file.permissions().mode() & 0o77 != 0)
            {
                parameters
                    .warnings
                    .push(UrlWarning::ExposedPasswordFile(file));
                continue;
            }
            lines.extend(
                text.lines()
                    .filter(|line| !line.starts_with('#'))
                    .map(fields),
            );
        }
        PasswordFile(lines)
    }

    /// Returns the password of the first line that matches the host, port, database and user.
    pub fn find(&self, wanted: [&str; 4]) -> Option<&str> {
        let matches = |(field, wanted): (&String, &str)| field == "*" || field == wanted;
        let mut complete = self.0.iter().filter(|line| line.len() > wanted.len());
        let line = complete.find(|line| line.iter().zip(wanted).all(matches))?;
        Some(&line[wanted.len()])
    }
}

fn fields(line: &str) -> Vec<String> {
    let mut fields = Vec::new();
    let mut field = String::new();
    let mut characters = line.chars();
    while let Some(character) = characters.next() {
        match character {
            '\\' => field.push(characters.next().unwrap_or('\\')),
            // sqlx accepts an unescaped colon in the password.
            ':' if fields.len() < 4 => fields.push(std::mem::take(&mut field)),
            other => field.push(other),
        }
    }
    fields.push(field);
    fields
}

/// Returns `None` only if the file does not exist.
fn read(parameter: &'static str, file: &Path) -> Result<Option<String>, UrlError> {
    let mut bytes = Vec::new();
    match File::open(file).and_then(|file| file.take(MAX_BYTES).read_to_end(&mut bytes)) {
        Ok(_) => Ok(Some(text_encoding::decode_lossy(&bytes).into_owned())),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(source) => Err(UrlError::File {
            parameter,
            file: file.to_owned(),
            source,
        }),
    }
}
