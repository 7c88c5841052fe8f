//! The version and the commit of the running program.

use std::fmt;
use std::sync::OnceLock;

static COMMIT: OnceLock<&str> = OnceLock::new();

/// Records the commit that `server/build.rs` found, which is empty if it found none.
///
/// Each program calls this first. As a constant of this crate, every commit would recompile the
/// whole workspace.
pub fn set_commit(commit: &'static str) {
    if !commit.is_empty() {
        COMMIT.get_or_init(|| commit);
    }
}

/// Returns the text that `--version` prints after the program's name.
pub fn version_text() -> &'static str {
    static TEXT: OnceLock<String> = OnceLock::new();
    TEXT.get_or_init(|| BuildInfo::current().to_string())
}

/// Identifies a build. It is displayed as `0.5.0 (1a2b3c4d)`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BuildInfo<'a> {
    /// The version in `Cargo.toml`.
    pub version: &'a str,
    /// The abbreviated commit; `None` if the build had no access to git.
    pub commit: Option<&'a str>,
}

impl<'a> BuildInfo<'a> {
    /// Returns the build of this process.
    pub fn current() -> Self {
        Self {
            version: env!("CARGO_PKG_VERSION"),
            commit: COMMIT.get().copied(),
        }
    }

    /// Parses the result of [`Self::to_semver`].
    pub fn from_semver(text: &'a str) -> Self {
        let (version, commit) = text.split_once('+').unzip();
        Self {
            version: version.unwrap_or(text),
            commit,
        }
    }

    /// Returns the version with the commit as its build metadata (Semantic Versioning, section 10).
    /// The handshake between nodes has one field for both, which must not contain a space.
    pub fn to_semver(self) -> String {
        match self.commit {
            Some(commit) => format!("{}+{commit}", self.version),
            None => self.version.to_owned(),
        }
    }
}

impl fmt::Display for BuildInfo<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.version)?;
        self.commit
            .map_or(Ok(()), |commit| write!(f, " ({commit})"))
    }
}

#[cfg(test)]
mod tests {
    use super::BuildInfo;

    #[test]
    fn peers_with_and_without_a_commit_are_understood() {
        for (sent, shown) in [("0.5.0+1a2b3c4d", "0.5.0 (1a2b3c4d)"), ("0.1.0", "0.1.0")] {
            let build = BuildInfo::from_semver(sent);
            assert_eq!(build.to_string(), shown);
            assert_eq!(build.to_semver(), sent);
        }
    }
}
