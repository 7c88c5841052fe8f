//! Both binaries start and say who they are. Cargo builds a package's binaries for its integration tests: so the
//! processes that the workspace's other tests start are built with them, once, with the same features.

use std::process::Command;

#[test]
fn each_binary_says_its_version() {
    for binary in [
        env!("CARGO_BIN_EXE_meerkat"),
        env!("CARGO_BIN_EXE_meerkatctl"),
    ] {
        let output = Command::new(binary)
            .arg("--version")
            .output()
            .expect("it starts");
        let said = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.success(), "{binary}: {}", output.status);
        assert!(
            said.contains(env!("CARGO_PKG_VERSION")),
            "{binary} says {said:?}"
        );
    }
}
