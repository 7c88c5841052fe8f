//! `db backup -` and `db restore -`: a backup as a tar archive.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use meerkat_tests::client::BlockingClient;
use meerkat_tests::files::files_below;
use meerkat_tests::process::server::{CommandOutput, ProcessServer, binaries, on_terminal, run};

use crate::meerkatctl::uploads::{http_request, slot};

/// Runs a script in the server's directory. `ctl` runs `meerkatctl` on the server's data directory,
/// with a `TMPDIR` that does not exist.
fn shell(server: &ProcessServer, script: &str) -> CommandOutput {
    let mut shell = Command::new("bash");
    let script =
        format!("set -o pipefail; ctl() {{ TMPDIR=/absent \"$0\" \"$@\" --data data; }}; {script}");
    shell
        .args(["-ec", &script])
        .arg(&binaries().tool)
        .current_dir(server.folder());
    run(shell, "")
}

fn back_up(server: &ProcessServer) -> PathBuf {
    let output = shell(server, "ctl db backup - | cat > backup.tar");
    assert_eq!(
        (output.code, output.out.as_str()),
        (0, ""),
        "{}",
        output.error
    );
    assert!(
        output
            .error
            .contains("The backup was written to the archive"),
        "{}",
        output.error
    );
    server.folder().join("backup.tar")
}

/// Returns the names and contents of the files in the data directory.
fn data(server: &ProcessServer) -> Vec<(PathBuf, Vec<u8>)> {
    let mut files = files_below(&server.data(), &|_| false);
    files.retain(|file| file.extension().is_none_or(|ending| ending != "lock"));
    files.sort();
    files
        .into_iter()
        .map(|file| (file.clone(), fs::read(file).expect("a file")))
        .collect()
}

fn restore(server: &ProcessServer, archive: &Path, options: &str) -> CommandOutput {
    shell(
        server,
        &format!("ctl db restore {options} - < {}", archive.display()),
    )
}

#[test]
fn an_archive_of_a_running_server_is_restored() {
    let mut server = ProcessServer::start();
    server.account("juliet");
    let (put, get) = slot(&server, "a.txt", 6);
    assert_eq!(http_request(&server, "PUT", &put, "tototo"), "201");
    // Left by a backup that was killed.
    let staging = server.data().join("meerkat.db.backup.unfinished");
    fs::create_dir(&staging).expect("a directory");
    fs::write(staging.join("meerkat.db"), "part of it").expect("a file");
    let archive = back_up(&server);
    assert!(!staging.exists());
    // tar(1) can read the archive, and `meerkatctl` can read one written by tar(1).
    shell(
        &server,
        "mkdir unpacked; tar -xf backup.tar -C unpacked; tar -cf repacked.tar -C unpacked .",
    )
    .done();

    let mut other = ProcessServer::absent();
    assert!(
        restore(&other, &server.folder().join("repacked.tar"), "")
            .done()
            .contains("1 accounts")
    );
    other.run(&[]);
    other.started();
    drop(BlockingClient::login(
        other.client_port(),
        "juliet",
        "balcony",
    ));
    assert_eq!(http_request(&other, "GET", &get, ""), "200");

    server.account("romeo");
    assert!(
        restore(&server, &archive, "--replace")
            .refused()
            .contains("stop that process")
    );
    server.signal("-KILL");
    server.wait();
    assert!(
        restore(&server, &archive, "")
            .refused()
            .contains("--replace")
    );
    restore(&server, &archive, "--replace").done();
    let old = "MEERKAT__STORAGE__SQLITE__PATH=data/meerkat.db.replaced ctl db status";
    assert!(
        shell(&server, old).done().contains("accounts  2\n"),
        "the old database is kept, with its log"
    );
    server.run(&[]);
    server.started();
    assert!(
        shell(&server, "ctl db status")
            .done()
            .contains("accounts  1\n")
    );
    assert_eq!(http_request(&server, "GET", &get, ""), "200");
}

#[test]
fn a_bad_archive_changes_nothing() {
    let mut server = ProcessServer::start();
    server.account("juliet");
    let whole = fs::read(back_up(&server)).expect("an archive");
    server.ctl(&["stop"]).done();
    server.wait();
    let before = data(&server);
    let bad = server.folder().join("bad.tar");
    for length in [
        0,
        100,
        512,
        whole.len() / 2,
        whole.len() - 1024,
        whole.len() - 1,
    ] {
        fs::write(&bad, &whole[..length]).expect("a file");
        let reason = restore(&server, &bad, "--replace").refused();
        assert!(
            reason.contains("empty or truncated"),
            "{length} bytes: {reason}"
        );
    }
    shell(
        &server,
        "mkdir uploads; echo x > uploads/x; ln -s x uploads/soft; ln uploads/x uploads/hard",
    )
    .done();
    for entries in [
        "uploads/soft",
        "uploads/x uploads/hard",
        "--transform s,x,../../../../outside, uploads/x",
        "--transform \"s,.*,$PWD/outside,\" uploads/x",
        "--transform s,.*,fast.key, uploads/x",
    ] {
        shell(
            &server,
            &format!("cp backup.tar bad.tar; tar -rPf bad.tar {entries}"),
        )
        .done();
        let reason = restore(&server, &bad, "--replace").refused();
        assert!(
            reason.starts_with("the archive contains "),
            "{entries}: {reason}"
        );
    }
    assert!(
        shell(&server, "yes | ctl db restore --replace -")
            .refused()
            .contains("not an uncompressed tar")
    );
    assert!(
        shell(&server, "tar -c uploads/x | ctl db restore --replace -")
            .refused()
            .contains("no meerkat.db")
    );
    assert!(data(&server) == before && !server.folder().join("outside").exists());
    // A daily backup has the configuration. In the data directory, the server would load it.
    let append = "tar -rf backup.tar --transform s,.*,meerkat.toml, uploads/x";
    shell(&server, append).done();
    restore(&server, &server.folder().join("backup.tar"), "--replace").done();
    assert!(!server.folder().join("data/meerkat.toml").exists());
}

#[test]
fn an_archive_that_cannot_arrive_intact_is_an_error() {
    let server = ProcessServer::start();
    for command in ["backup", "restore"] {
        let mut tool = Command::new(&binaries().tool);
        tool.args(["db", command, "-", "--data"]).arg(server.data());
        let output = on_terminal(&tool);
        assert!(
            output.code == 2 && output.out.contains(" a terminal: redirect "),
            "{}",
            output.out
        );
    }
    assert_eq!(shell(&server, "ctl db backup - --json").code, 2);
    let mut tool = Command::new(&binaries().tool);
    tool.args(["db", "backup", "-", "--data"])
        .arg(server.data())
        .stdin(Stdio::null());
    let full = tool
        .stdout(File::create("/dev/full").expect("a device"))
        .output()
        .expect("the process exits");
    assert_eq!(full.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&full.stderr).starts_with("failed to write the archive"));
}
