//! The order of modules on each hook, as ARCHITECTURE.md shows it.

use std::fmt::Write;

use meerkat_base::testing::assert_generated;
use meerkat_config::Config;
use meerkat_tests::in_process::server::InProcessServer;

/// Regenerate the table with `MEERKAT_WRITE_HOOK_ORDER=1 tests/run --cargo test --workspace --test
/// repo`.
#[tokio::test(start_paused = true)]
async fn the_architecture_lists_the_hook_order() {
    let mut config = Config::default();
    config.modules.register.enabled = true;
    let server = InProcessServer::new(config, 1).await.expect("a server");
    let registry = server.node().router.modules();
    let mut table = String::from("| hook | modules, in their order |\n|---|---|\n");
    let mut hook = |name: &str, modules: Vec<&str>| {
        let modules = if modules.is_empty() {
            "(none yet)".to_owned()
        } else {
            modules.join(", ")
        };
        writeln!(table, "| {name} | {modules} |").expect("a line");
    };
    hook(
        "sent",
        registry.sent.iter().map(|(module, _)| *module).collect(),
    );
    hook(
        "received",
        registry
            .received
            .iter()
            .map(|(module, _)| *module)
            .collect(),
    );
    hook(
        "delivered",
        registry
            .delivered
            .iter()
            .map(|(module, _)| *module)
            .collect(),
    );
    hook(
        "offline",
        registry.offline.iter().map(|(module, _)| *module).collect(),
    );
    hook(
        "session",
        registry.session.iter().map(|(module, _)| *module).collect(),
    );

    assert_generated(
        "ARCHITECTURE.md",
        "hooks",
        &table,
        "MEERKAT_WRITE_HOOK_ORDER",
    );
}
