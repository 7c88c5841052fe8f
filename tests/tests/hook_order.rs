//! The order of modules on each hook, as ARCHITECTURE.md shows it.

use std::fmt::Write;
use std::path::Path;

use meerkat_config::Config;
use meerkat_tests::files::in_checkout;
use meerkat_tests::test_server::TestServer;

/// `MEERKAT_WRITE_HOOK_ORDER=1 tests/run --cargo test --workspace --test hook_order` writes the table anew.
#[tokio::test(start_paused = true)]
async fn the_architecture_shows_the_order_of_modules() {
    let mut config = Config::default();
    config.modules.register.enabled = true;
    let server = TestServer::new(config, 1).await.expect("a server");
    let host = server.node().router.modules();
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
        host.sent.iter().map(|(module, _)| *module).collect(),
    );
    hook(
        "received",
        host.received.iter().map(|(module, _)| *module).collect(),
    );
    hook(
        "delivered",
        host.delivered.iter().map(|(module, _)| *module).collect(),
    );
    hook(
        "offline",
        host.offline.iter().map(|(module, _)| *module).collect(),
    );
    hook(
        "session",
        host.session.iter().map(|(module, _)| *module).collect(),
    );

    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../ARCHITECTURE.md");
    let text = std::fs::read_to_string(&file).expect("ARCHITECTURE.md");
    let (begin, end) = ("<!-- hooks:begin -->\n", "<!-- hooks:end -->");
    let (before, rest) = text
        .split_once(begin)
        .expect("the mark of the table's begin");
    let (shown, after) = rest.split_once(end).expect("the mark of its end");
    if std::env::var_os("MEERKAT_WRITE_HOOK_ORDER").is_some() {
        std::fs::write(
            in_checkout("ARCHITECTURE.md"),
            format!("{before}{begin}{table}{end}{after}"),
        )
        .expect("written");
        return;
    }
    assert_eq!(shown, table, "ARCHITECTURE.md shows another order");
}
