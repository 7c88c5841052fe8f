//! Both binaries start and print their version and commit. This test also makes Cargo build the
//! binaries, so the workspace's other tests get them from the same build, with the same features.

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
        let expected = match env!("MEERKAT_COMMIT") {
            "" => format!(" {}\n", env!("CARGO_PKG_VERSION")),
            commit => format!(" {} ({commit})\n", env!("CARGO_PKG_VERSION")),
        };
        assert!(printed.ends_with(&expected), "{binary} printed {printed:?}");
    }
}
