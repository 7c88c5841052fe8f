//! `meerkatctl`: the administration tool.

use std::process::ExitCode;

fn main() -> ExitCode {
    meerkat_ctl::main()
}
