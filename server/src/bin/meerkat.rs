//! `meerkat`: the server.

use std::process::ExitCode;

use meerkat_node::allocator::Allocator;

#[global_allocator]
static ALLOCATOR: Allocator = Allocator;

fn main() -> ExitCode {
    server::daemon::main()
}
