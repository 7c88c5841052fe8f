//! Both binaries start and print their version. This test also makes Cargo build the binaries, so
//! the workspace's other tests get them from the same build, with the same features.

use std::process::Command;

#[test]
fn each_binary_prints_its_version() {
    for binary in [
        env!("CARGO_BIN_EXE_meerkat"),
        env!("CARGO_BIN_EXE_meerkatctl"),
    ] {
        let output = Command::new(binary)
            .arg("--version")
            .output()
            .expect("the binary starts");
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.success(), "{binary}: {}", output.status);
        assert!(
            printed.contains(env!("CARGO_PKG_VERSION")),
            "{binary} printed {printed:?}"
        );
    }
}
