//! Runs a real server process in its own directory, and `meerkatctl` against it.

use std::fs::{self, File};
use std::io::Write;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::sync::OnceLock;
use std::time::Duration;

use serde_json::Value;
use tempfile::TempDir;

use crate::block_until;

pub struct ProcessServer {
    child: Option<Child>,
    folder: TempDir,
}

/// The exit code and output of a command.
pub struct CommandOutput {
    pub code: i32,
    pub out: String,
    pub error: String,
}

impl ProcessServer {
    /// Starts a server and waits until it is ready.
    pub fn start() -> ProcessServer {
        ProcessServer::start_with(&[])
    }

    pub fn start_with(variables: &[(&str, &str)]) -> ProcessServer {
        let mut server = ProcessServer {
            child: None,
            folder: TempDir::new().expect("a directory"),
        };
        server.run(variables);
        server.started();
        server
    }

    /// Waits until the server is ready.
    #[track_caller]
    pub fn started(&self) {
        let output = self.ctl(&["started", "--timeout", "60"]);
        assert_eq!(output.code, 0, "{}\n{}", output.error, self.log());
    }

    /// Creates the server's directory without starting the process.
    pub fn absent() -> ProcessServer {
        ProcessServer {
            child: None,
            folder: TempDir::new().expect("a directory"),
        }
    }

    /// Starts the process without waiting for it to be ready.
    pub fn run(&mut self, variables: &[(&str, &str)]) {
        self.spawn(self.command(variables));
    }

    pub fn spawn(&mut self, mut command: Command) {
        let log = File::options()
            .create(true)
            .append(true)
            .open(self.log_file())
            .expect("a log");
        let errors = log.try_clone().expect("a log");
        let child = command.stdout(log).stderr(errors).spawn();
        let child = child.expect("the server starts");
        self.child = Some(child);
    }

    /// Returns the command that starts the server on free ports, with a listener without TLS for
    /// the minimal test client.
    pub fn command(&self, variables: &[(&str, &str)]) -> Command {
        let mut command = Command::new(&binaries().server);
        command.arg("--data").arg(self.data());
        command.current_dir(self.folder.path()).stdin(Stdio::null());
        for (name, _) in std::env::vars_os() {
            if name.to_string_lossy().starts_with("MEERKAT")
                || name.to_string_lossy().starts_with("CARGO")
            {
                command.env_remove(name);
            }
        }
        let usual = [
            ("MEERKAT__LISTEN__C2S__0__IP", "127.0.0.1"),
            ("MEERKAT__LISTEN__C2S__0__PORT", "0"),
            ("MEERKAT__LISTEN__C2S__0__TLS", "none"),
            ("MEERKAT__LISTEN__C2S__1__PORT", "0"),
            ("MEERKAT__AUTH__PLAIN_WITHOUT_TLS", "true"),
            ("MEERKAT__LISTEN__HTTP__0__IP", "127.0.0.1"),
            ("MEERKAT__LISTEN__HTTP__0__PORT", "0"),
            ("MEERKAT__LISTEN__HTTP__1__PORT", "0"),
            ("MEERKAT__LISTEN__METRICS__0__PORT", "0"),
            ("MEERKAT__LISTEN__S2S__0__PORT", "0"),
            ("MEERKAT__LISTEN__S2S__1__PORT", "0"),
            ("MEERKAT__LISTEN__COMPONENT__0__PORT", "0"),
            ("MEERKAT__LISTEN__ADMIN__0__PORT", "0"),
            ("MEERKAT__AUTH__SCRAM_ITERATIONS", "4096"),
        ];
        command.envs(usual).envs(variables.iter().copied());
        command
    }

    /// Returns `command` as the last arguments of a wrapper program that executes them.
    pub fn wrapped(&self, wrapper: &[&str], variables: &[(&str, &str)]) -> Command {
        wrap(wrapper, &self.command(variables))
    }

    pub fn ctl(&self, arguments: &[&str]) -> CommandOutput {
        self.ctl_with_input(arguments, "")
    }

    pub fn ctl_with_input(&self, arguments: &[&str], input: &str) -> CommandOutput {
        tool(
            &[
                &["--socket", self.socket().to_str().expect("UTF-8")],
                arguments,
            ]
            .concat(),
            input,
        )
    }

    /// Runs a command with `--json`, asserts success and returns the `data` member.
    pub fn json(&self, arguments: &[&str]) -> Value {
        let output = self.ctl(&[arguments, &["--json"]].concat());
        let mut value: Value = serde_json::from_str(&output.done()).expect("one line of JSON");
        value["data"].take()
    }

    pub fn account(&self, name: &str) {
        let arguments = [
            "account",
            "registerUser",
            "--domain",
            "localhost",
            "--username",
            name,
        ];
        self.ctl_with_input(&arguments, "secret\n").done();
    }

    pub fn client_port(&self) -> SocketAddr {
        let status = self.json(&["status"]);
        let address = status["server"]["status"]["clients"][0]["address"]
            .as_str()
            .expect("an address");
        address.parse().expect("an address")
    }

    pub fn data(&self) -> PathBuf {
        self.folder.path().join("data")
    }

    pub fn socket(&self) -> PathBuf {
        self.data().join("ctl.sock")
    }

    pub fn file(&self, name: &str, text: &str) -> PathBuf {
        let path = self.folder.path().join(name);
        fs::write(&path, text).expect("a file");
        path
    }

    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    fn log_file(&self) -> PathBuf {
        self.folder.path().join("log")
    }

    pub fn log(&self) -> String {
        fs::read_to_string(self.log_file()).expect("the log")
    }

    #[track_caller]
    pub fn wait_for_log(&self, text: &str) {
        block_until!(
            Duration::from_mins(1),
            self.log().contains(text),
            "{text} is not in {}",
            self.log()
        );
    }

    pub fn pid(&self) -> u32 {
        self.child.as_ref().expect("a running server").id()
    }

    pub fn signal(&self, signal: &str) {
        let pid = self.pid().to_string();
        assert!(
            Command::new("kill")
                .args([signal, &pid])
                .status()
                .expect("kill runs")
                .success()
        );
    }

    /// Waits for the process to exit. Returns its exit code, or `None` if a signal killed it.
    pub fn wait(&mut self) -> Option<i32> {
        self.child
            .take()
            .expect("a running server")
            .wait()
            .expect("the process exits")
            .code()
    }
}

impl Drop for ProcessServer {
    fn drop(&mut self) {
        if let Some(mut child) = self.child.take() {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

impl CommandOutput {
    /// Asserts that the command succeeded, and returns its standard output.
    #[track_caller]
    pub fn done(self) -> String {
        assert_eq!(
            self.code, 0,
            "the command printed {:?} and {:?}",
            self.out, self.error
        );
        // A command on files names its database there, in one line.
        let labels = [
            "checked ",
            "source ",
            "target ",
            "Target: ",
            "Copied ",
            "The database is ",
        ];
        let rest = match self.error.split_once('\n') {
            Some((first, rest)) if labels.iter().any(|label| first.starts_with(label)) => rest,
            _ => &self.error,
        };
        assert_eq!(rest, "");
        self.out
    }

    /// Asserts that the command failed with exit code 1, and returns its error message.
    #[track_caller]
    pub fn refused(self) -> String {
        assert_eq!((self.code, self.out.as_str()), (1, ""), "{}", self.error);
        assert!(self.error.ends_with('\n'), "{:?}", self.error);
        self.error.trim_end().to_owned()
    }

    #[track_caller]
    pub fn wrong_usage(self) -> String {
        assert_eq!((self.code, self.out.as_str()), (2, ""), "{}", self.error);
        self.error
    }
}

/// Runs `meerkatctl` without the inherited environment variables that select a server.
pub fn tool(arguments: &[&str], input: &str) -> CommandOutput {
    let mut command = Command::new(&binaries().tool);
    command
        .args(arguments)
        .env_remove("MEERKAT_CTL")
        .env_remove("MEERKAT_DATA")
        .env_remove("MEERKAT_CONFIG");
    run(command, input)
}

pub fn run(mut command: Command, input: &str) -> CommandOutput {
    command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped());
    let mut child = command.spawn().expect("the process starts");
    // The process may exit without reading its input.
    let _ = child
        .stdin
        .take()
        .expect("piped standard input")
        .write_all(input.as_bytes());
    let Output {
        status,
        stdout,
        stderr,
    } = child.wait_with_output().expect("the process exits");
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
    CommandOutput {
        code: status.code().expect("an exit code"),
        out: text(stdout),
        error: text(stderr),
    }
}

/// Runs a command on a pseudo-terminal. Both of its outputs are in `out`.
pub fn on_terminal(command: &Command) -> CommandOutput {
    let spawn = "import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))";
    run(wrap(&["python3", "-c", spawn], command), "")
}

fn wrap(wrapper: &[&str], inner: &Command) -> Command {
    let mut command = Command::new(wrapper[0]);
    command
        .args(&wrapper[1..])
        .arg(inner.get_program())
        .args(inner.get_args())
        .stdin(Stdio::null());
    for (name, value) in inner.get_envs() {
        match value {
            Some(value) => command.env(name, value),
            None => command.env_remove(name),
        };
    }
    if let Some(folder) = inner.get_current_dir() {
        command.current_dir(folder);
    }
    command
}

pub struct Binaries {
    pub server: PathBuf,
    pub tool: PathBuf,
}

/// Returns the binaries that `tests/run` built, or builds them with the same profile as these
/// tests.
pub fn binaries() -> &'static Binaries {
    static BINARIES: OnceLock<Binaries> = OnceLock::new();
    BINARIES.get_or_init(
        || match std::env::var_os("MEERKAT_BIN").map(PathBuf::from) {
            Some(server) => Binaries {
                tool: server.with_file_name("meerkatctl"),
                server,
            },
            None => build(),
        },
    )
}

/// Builds the binaries as prerequisites of `server/tests/binaries.rs`. Selecting the whole
/// workspace keeps the features unchanged, so that no dependency is rebuilt.
fn build() -> Binaries {
    let mut build = Command::new(env!("CARGO"));
    build.args([
        "test",
        "--quiet",
        "--workspace",
        "--no-run",
        "--test",
        "binaries",
    ]);
    build.args(["--message-format", "json"]);
    // The compiler wrapper of `tests/run` has a path relative to the workspace.
    build.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/.."));
    if !cfg!(debug_assertions) {
        build.arg("--release");
    }
    let output = build.stderr(Stdio::inherit()).output().expect("cargo runs");
    assert!(output.status.success(), "failed to build the binaries");
    let lines = output.stdout.split(|byte| *byte == b'\n');
    let messages: Vec<Value> = lines
        .filter_map(|line| serde_json::from_slice(line).ok())
        .collect();
    let built = |name: &str| {
        let mut artifacts = messages
            .iter()
            .filter(|message| message["target"]["name"] == name);
        let path = artifacts
            .find_map(|message| message["executable"].as_str())
            .expect("an executable");
        PathBuf::from(path)
    };
    Binaries {
        server: built("meerkat"),
        tool: built("meerkatctl"),
    }
}
