//! `meerkatctl config convert`.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{Subcommand, ValueEnum};
use meerkat_admin::{Code, Refusal};
use meerkat_convert::{Conversion, ConvertError, Environment, Format, Options};
use serde_json::json;

use super::failure::Failure;
use super::json::ResultPath;

#[derive(Subcommand)]
pub enum ConfigCommand {
    /// Print the configuration of MongooseIM, ejabberd or Prosody as a meerkat.toml
    Convert {
        /// mongooseim.toml, ejabberd.yml or prosody.cfg.lua
        file: PathBuf,
        /// The server that the file belongs to [default: detected from the content]
        #[arg(long, value_enum, value_name = "SERVER")]
        from: Option<OldServer>,
        /// The old server's environment variables, as NAME=VALUE lines. They override this process's
        #[arg(long, value_name = "FILE")]
        env_file: Option<PathBuf>,
    },
}

#[derive(Clone, Copy, ValueEnum)]
pub enum OldServer {
    Mongooseim,
    Ejabberd,
    Prosody,
}

pub fn run(
    command: &ConfigCommand,
    as_json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let ConfigCommand::Convert {
        file,
        from,
        env_file,
    } = command;
    let Conversion {
        toml,
        notes,
        commands,
    } = convert(file, *from, env_file.as_deref()).map_err(|error| {
        Failure::Refused(Refusal::new(Code::BadConfiguration, error.to_string()))
    })?;
    let attention = notes.iter().filter(|note| note.needs_attention()).count();
    if as_json {
        let notes: Vec<String> = notes.iter().map(ToString::to_string).collect();
        super::json::done(out, path, &json!({ "toml": toml, "notes": notes, "needAttention": attention, "commands": commands }))
            .map_err(Failure::Output)?;
    } else {
        out.write_all(toml.as_bytes())
            .and_then(|()| out.flush())
            .map_err(Failure::Output)?;
        if !notes.is_empty() {
            eprintln!(
                "Notes that need your attention, at the top of the output: {attention}. Other notes: {}.",
                notes.len() - attention
            );
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn convert(
    file: &Path,
    from: Option<OldServer>,
    env_file: Option<&Path>,
) -> Result<Conversion, ConvertError> {
    let text = meerkat_convert::read_text(file)?;
    let format = match from {
        Some(OldServer::Mongooseim) => Format::Mongooseim,
        Some(OldServer::Ejabberd) => Format::Ejabberd,
        Some(OldServer::Prosody) => Format::Prosody,
        None => {
            Format::detect(&text).ok_or_else(|| ConvertError::UnknownFormat(file.to_owned()))?
        }
    };
    let mut options = Options {
        environment: Environment::of_process(),
        local_metrics: !meerkat_installation::container::is_inside(),
        check: Some(meerkat_installation::config_warnings::warnings),
    };
    if let Some(env_file) = env_file {
        options.environment.read(env_file)?;
    }
    format.convert(&text, file, &options)
}
