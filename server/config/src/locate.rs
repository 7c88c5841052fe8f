//! Locates the configuration file and the data directory.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};

use meerkat_base::path_status::may_exist;
use rustix::fs::{Access, access};

use crate::Config;

const CONFIG_VARIABLE: &str = "MEERKAT_CONFIG";
const DATA_VARIABLE: &str = "MEERKAT_DATA";
const CONFIG_FILES: &[&str] = &["/member/meerkat.toml", "/etc/meerkat/meerkat.toml"];
/// The configuration in MongooseIM's image, which the server converts when it reads it.
const MONGOOSEIM_FILE: &str = "/member/mongooseim.toml";
const SYSTEM_DATA_DIR: &str = "/var/lib/meerkat";
const FALLBACK_DATA_DIR: &str = "./meerkat-data";

/// Returns the configuration file from `--config`, `MEERKAT_CONFIG` or the standard locations, or
/// `None` if only the defaults apply. An explicitly named file is returned even if it does not
/// exist, so that loading it fails. So is a standard one in a directory that the process may not enter.
pub fn config_file(
    option: Option<&Path>,
    data_option: Option<&Path>,
    environment: &[(OsString, OsString)],
) -> Option<PathBuf> {
    let generated = || {
        let file = generated_config_file(data_option, environment);
        // A closed working directory, as after `sudo -u`, is not an installation.
        let is_unreachable =
            file.starts_with(FALLBACK_DATA_DIR) && !Path::new(FALLBACK_DATA_DIR).exists();
        (is_present(&file) && !is_unreachable).then_some(file)
    };
    option
        .map(Path::to_owned)
        .or_else(|| variable(environment, CONFIG_VARIABLE))
        .or_else(|| {
            CONFIG_FILES
                .iter()
                .map(PathBuf::from)
                .find(|file| is_present(file))
        })
        .or_else(generated)
        .or_else(|| Some(PathBuf::from(MONGOOSEIM_FILE)).filter(|file| is_present(file)))
}

/// A dangling link counts, so that it is reported instead of being replaced by the defaults.
fn is_present(file: &Path) -> bool {
    may_exist(file) || file.is_symlink()
}

/// Returns the path that `meerkatctl setup` writes if no other file exists. It is in the data
/// directory, the only persistent location in a container.
pub fn generated_config_file(
    data_option: Option<&Path>,
    environment: &[(OsString, OsString)],
) -> PathBuf {
    data_dir(data_option, environment, &Config::default()).join("meerkat.toml")
}

/// Returns the data directory from `--data`, `MEERKAT_DATA`, `general.data_dir` or the defaults. It
/// may not exist yet.
pub fn data_dir(
    option: Option<&Path>,
    environment: &[(OsString, OsString)],
    config: &Config,
) -> PathBuf {
    option
        .map(Path::to_owned)
        .or_else(|| variable(environment, DATA_VARIABLE))
        .or_else(|| config.general.data_dir.clone())
        .unwrap_or_else(|| default_data_dir(Path::new(SYSTEM_DATA_DIR)))
}

/// Returns the default data directories, in order of preference.
pub fn default_data_dirs() -> [PathBuf; 2] {
    [SYSTEM_DATA_DIR.into(), FALLBACK_DATA_DIR.into()]
}

fn default_data_dir(folder: &Path) -> PathBuf {
    if is_writable(folder) {
        folder.to_owned()
    } else {
        FALLBACK_DATA_DIR.into()
    }
}

/// Whether this process can write to the directory, or create it.
fn is_writable(folder: &Path) -> bool {
    if folder.exists() {
        return folder.is_dir() && access(folder, Access::WRITE_OK | Access::EXEC_OK).is_ok();
    }
    folder
        .parent()
        .is_some_and(|parent| parent != folder && is_writable(parent))
}

fn variable(environment: &[(OsString, OsString)], name: &str) -> Option<PathBuf> {
    environment
        .iter()
        .find(|(key, value)| key == OsStr::new(name) && !value.is_empty())
        .map(|(_, value)| value.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn environment(variables: &[(&str, &str)]) -> Vec<(OsString, OsString)> {
        variables
            .iter()
            .map(|(name, value)| (name.into(), value.into()))
            .collect()
    }

    #[test]
    fn config_option_overrides_variable() {
        let environment = environment(&[("MEERKAT_CONFIG", "/b.toml")]);
        assert_eq!(
            config_file(Some(Path::new("/a.toml")), None, &environment),
            Some("/a.toml".into())
        );
        assert_eq!(
            config_file(None, None, &environment),
            Some("/b.toml".into())
        );
    }

    #[test]
    fn data_option_overrides_variable_and_variable_overrides_key() {
        let mut config = Config::default();
        config.general.data_dir = Some("/c".into());
        let set = environment(&[("MEERKAT_DATA", "/b")]);
        assert_eq!(
            data_dir(Some(Path::new("/a")), &set, &config),
            Path::new("/a")
        );
        assert_eq!(data_dir(None, &set, &config), Path::new("/b"));
        assert_eq!(
            data_dir(None, &environment(&[("MEERKAT_DATA", "")]), &config),
            Path::new("/c")
        );
    }

    #[test]
    fn unwritable_data_dir_falls_back_to_working_directory() {
        let folder = tempfile::tempdir().unwrap();
        let new = folder.path().join("lib/meerkat");
        assert_eq!(default_data_dir(&new), new);
        let file = folder.path().join("file");
        std::fs::write(&file, "").unwrap();
        assert_eq!(default_data_dir(&file), Path::new(FALLBACK_DATA_DIR));
        assert_eq!(
            default_data_dir(&file.join("meerkat")),
            Path::new(FALLBACK_DATA_DIR)
        );
    }
}
