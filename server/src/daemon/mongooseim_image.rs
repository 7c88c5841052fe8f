//! Finds the files and variables of MongooseIM's image that have no effect here.

use std::ffi::OsString;
use std::path::Path;

const MEMBER_DIRECTORY: &str = "/member";
const ERLANG_FILES: [&str; 3] = ["vm.args", "vm.dist.args", "app.config"];
const VARIABLES: [(&str, &str); 2] = [
    (
        "BOOTSTRAP_ENABLED",
        "no bootstrap scripts or templates are run; set keys with MEERKAT__ variables",
    ),
    ("MIM_NODE_IP", "set cluster.advertise or NODE_HOST instead"),
];
/// The paths at which MongooseIM's image reads its configuration.
const CONFIG_FILES: [&str; 2] = [
    "/member/mongooseim.toml",
    "/usr/lib/mongooseim/etc/mongooseim.toml",
];
const MNESIA_DIRECTORY: &str = "/var/lib/mongooseim";

/// Returns a warning for each. `config_file` is the file that the server has read.
pub fn warnings(config_file: Option<&Path>, environment: &[(OsString, OsString)]) -> Vec<String> {
    let mut warnings = Vec::new();
    let mut warn = |subject: &Path, advice: &str| {
        warnings.push(format!("{} has no effect: {advice}", subject.display()));
    };
    let mut directories = vec![Path::new(MEMBER_DIRECTORY)];
    directories.extend(config_file.and_then(Path::parent));
    directories.dedup();
    let files = directories
        .iter()
        .flat_map(|directory| ERLANG_FILES.map(|name| directory.join(name)));
    for file in files.filter(|file| file.exists()) {
        warn(
            &file,
            "there is no Erlang VM; NODE_NAME and CLUSTER_COOKIE set the node name and the cookie",
        );
    }
    for (name, advice) in VARIABLES {
        if environment
            .iter()
            .any(|(variable, value)| variable == name && !value.is_empty())
        {
            warn(Path::new(name), advice);
        }
    }
    // Outside a container, these paths belong to a MongooseIM that is installed beside Meerkat.
    if Path::new(MEMBER_DIRECTORY).exists() {
        for file in CONFIG_FILES.map(Path::new) {
            if file.exists() && config_file != Some(file) {
                warn(file, "to use this file, name it in MEERKAT_CONFIG");
            }
        }
        if Path::new(MNESIA_DIRECTORY).exists() {
            warn(
                Path::new(MNESIA_DIRECTORY),
                "mount a volume at /var/lib/meerkat, and move the data with `meerkatctl import`",
            );
        }
    }
    warnings
}
