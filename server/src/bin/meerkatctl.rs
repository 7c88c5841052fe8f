//! `meerkatctl`: the administration tool.

use std::process::ExitCode;

fn main() -> ExitCode {
    meerkat_base::build_info::set_commit(env!("MEERKAT_COMMIT"));
    meerkat_ctl::main()
}
