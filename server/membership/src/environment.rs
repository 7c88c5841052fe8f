//! Reads the process's environment variables and the host name.

use std::ffi::OsString;
use std::path::Path;

use meerkat_base::text_encoding;
use meerkat_config::NodeName;

use super::cluster_directory::ClusterDirectory;
use super::error::{CookieFileError, OpenError};
use super::hosts_file;
use super::plan::{HostEnvironment, Plan, VARIABLES, plan};

/// Decides how this node starts, from the configuration and this machine's variables and files.
pub fn read_plan(config: &meerkat_config::Cluster, data_dir: &Path) -> Result<Plan, OpenError> {
    let environment = read_environment(&meerkat_config::environment(), data_dir)?;
    Ok(plan(&environment, config)?)
}

/// Reads the cluster settings from this machine's variables and files. `CLUSTER_COOKIE_FILE` is the
/// path of a file that contains the cookie.
fn read_environment(
    environment: &[(OsString, OsString)],
    data_dir: &Path,
) -> Result<HostEnvironment, OpenError> {
    let directory = ClusterDirectory::of(data_dir);
    let with = directory.join_target();
    let with = with.map_err(|error| OpenError::directory(&directory, error))?;
    Ok(read_environment_with(environment, with)?)
}

/// Like `read_environment`, with the node that an operator has chosen, or is about to choose, with
/// `cluster join`.
pub(super) fn read_environment_with(
    environment: &[(OsString, OsString)],
    with: Option<NodeName>,
) -> Result<HostEnvironment, CookieFileError> {
    let text = |name: &str| {
        let found = environment
            .iter()
            .find(|(variable, _)| variable.to_str() == Some(name));
        found
            // A value that is not Unicode must not count as absent, which selects the default.
            .map(|(_, value)| value.to_string_lossy().into_owned())
            .filter(|value| !value.is_empty())
    };
    let mut variables: Vec<(String, String)> = VARIABLES
        .iter()
        .filter_map(|name| Some(((*name).to_owned(), text(name)?)))
        .collect();
    if let Some(file) = text("CLUSTER_COOKIE_FILE") {
        let cookie = text_encoding::read_value(Path::new(&file))
            .map_err(|source| CookieFileError { file, source })?;
        variables.push(("CLUSTER_COOKIE".to_owned(), cookie));
    }
    // The container's variables override an earlier `cluster join`.
    if variables.iter().all(|(name, _)| name != "CLUSTER_WITH")
        && let Some(with) = with
    {
        variables.push(("CLUSTER_WITH".to_owned(), with.to_string()));
    }
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname")
        .unwrap_or_default()
        .trim()
        .to_owned();
    let hosts = std::fs::read_to_string("/etc/hosts").unwrap_or_default();
    let full_host = full_name(&host, &hosts).or_else(|| full_name(&host, &hosts_file::text()));
    Ok(HostEnvironment {
        variables: variables.into_iter().collect(),
        host,
        full_host,
    })
}

/// Returns the fully qualified host name: as for the resolver, the first name on the hosts line
/// that contains `host`. Containers are given such a line.
fn full_name(host: &str, hosts: &str) -> Option<String> {
    if host.contains('.') {
        return Some(host.to_owned());
    }
    let line = hosts.lines().find_map(|line| {
        let mut words = line.split('#').next()?.split_whitespace().skip(1);
        let first = words.next()?;
        (first == host || words.any(|word| word == host)).then_some(first)
    });
    line.filter(|name| name.contains('.')).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_name_is_the_first_name_on_the_hosts_line() {
        let hosts = "127.0.0.1 localhost\n# 10.0.0.9 no.more meerkat-0\n\
                     10.0.0.7\tmeerkat-0.meerkat.default.svc.cluster.local\tmeerkat-0\n";
        let full = "meerkat-0.meerkat.default.svc.cluster.local";
        assert_eq!(full_name("meerkat-0", hosts).as_deref(), Some(full));
        assert_eq!(
            full_name("chat.example.com", hosts).as_deref(),
            Some("chat.example.com")
        );
        assert_eq!(full_name("localhost", hosts), None);
        assert_eq!(full_name("meerkat-1", hosts), None);
    }

    #[test]
    fn only_cluster_variables_are_read() {
        let environment = [
            ("PATH", "/bin"),
            ("NODE_NAME", "chat"),
            ("CLUSTER_COOKIE", "x"),
        ];
        let environment: Vec<(OsString, OsString)> = environment
            .iter()
            .map(|(name, value)| (name.into(), value.into()))
            .collect();
        let folder = tempfile::TempDir::new().unwrap();
        let host_environment = read_environment(&environment, folder.path()).unwrap();
        let names: Vec<&str> = host_environment
            .variables
            .keys()
            .map(String::as_str)
            .collect();
        assert_eq!(names, ["CLUSTER_COOKIE", "NODE_NAME"]);
        let with = "meerkat@one".parse().unwrap();
        ClusterDirectory::of(folder.path())
            .set_join_target(Some(&with))
            .unwrap();
        let host_environment = read_environment(&environment, folder.path()).unwrap();
        assert_eq!(host_environment.variables["CLUSTER_WITH"], "meerkat@one");
    }
}
