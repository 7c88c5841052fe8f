//! `meerkat`: the server.

use std::process::ExitCode;

use meerkat_node::allocator::Allocator;

#[global_allocator]
static ALLOCATOR: Allocator = Allocator;

fn main() -> ExitCode {
    meerkat_base::build_info::set_commit(env!("MEERKAT_COMMIT"));
    server::daemon::main()
}
