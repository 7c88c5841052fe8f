//! `meerkatctl`: the administration tool.

use std::process::ExitCode;

fn main() -> ExitCode {
    server::ctl::main()
}
