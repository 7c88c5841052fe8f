//! Whom a server is for, and the settings that follow from that.

use super::storage::{StoragePlan, with_unit};

/// Starts the comment in which the file records the choice, for a later run of setup.
const MARKER: &str = "# The limits below are those of `meerkatctl setup --for ";
const MIB: u64 = 1 << 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Audience {
    /// Users who know each other: they are each other's contacts, and can share large files
    Family,
    /// Strangers: there is no common group, and uploads and first contacts have tight limits
    Public,
}

impl Audience {
    pub fn as_str(self) -> &'static str {
        match self {
            Audience::Family => "family",
            Audience::Public => "public",
        }
    }

    /// Returns the choice with which setup wrote a file.
    pub(super) fn of_file(text: &str) -> Option<Audience> {
        let rest = text.lines().find_map(|line| line.strip_prefix(MARKER))?;
        [Audience::Family, Audience::Public]
            .into_iter()
            .find(|audience| rest.starts_with(audience.as_str()))
    }
}

/// Renders the tables of uploads, registration and spam.
pub(super) fn render(audience: Option<Audience>, storage: &StoragePlan) -> String {
    let mut text = audience.map_or_else(String::new, |audience| {
        format!("\n{MARKER}{}`.\n", audience.as_str())
    });
    let total = storage.upload_bytes;
    text += &format!(
        "\n# The total is a quarter of the disk space that was free, which leaves room for backups.\n\
         [modules.upload]\ntotal_bytes = \"{}\"\n",
        with_unit(total)
    );
    // One account must need several days to fill the total, but can always send its largest file.
    text += &match audience {
        None => String::new(),
        Some(Audience::Family) => format!(
            "bytes_per_day = \"{}\"\nexpire_after_days = 90\n",
            with_unit((total / 8).clamp(100 * MIB, 1024 * MIB))
        ),
        Some(Audience::Public) => format!(
            "max_file_bytes = \"25 MiB\"\nbytes_per_day = \"{}\"\nfiles_per_day = 200\nexpire_after_days = 14\n",
            with_unit((total / 100).clamp(25 * MIB, 250 * MIB))
        ),
    };
    let is_public = audience == Some(Audience::Public);
    text += "\n# Users cannot register the name of a deleted account, or choose a short password.\n\
             [modules.register]\nkeep_deleted_days = 365\nmin_password_length = 8\n";
    if is_public {
        // The names of RFC 2142 and their like, with which a user could pose as the operator.
        text += "# To let anyone register, uncomment the next line, and restart the server.\n\
                 # enabled = true\ncaptcha = true\nnotify_admins = true\n\
                 reserved_names = [\"abuse\", \"admin\", \"administrator\", \"hostmaster\", \"postmaster\", \"root\", \
                 \"security\", \"support\", \"webmaster\", \"xmpp\"]\n";
    }
    text += "\n# If you open registration, a new account can write to only this many strangers a day.\n\
             [modules.spam]\nnew_account_contacts_per_day = 20\n";
    if is_public {
        text += "# A user of another server can approach only this many local strangers an hour.\n\
                 first_contacts_per_hour = 20\n";
    }
    text
}
