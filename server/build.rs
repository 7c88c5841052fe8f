//! Gives the programs a build id, by which `packaging/release` and gdb find their debug symbols.
//! Only some distributions configure GCC to request one by default.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var("CARGO_CFG_TARGET_OS").is_ok_and(|os| os == "linux") {
        println!("cargo::rustc-link-arg-bins=-Wl,--build-id");
    }
}
