//! A keeper is a script that supervises a service for the tests. It reads one command per line and
//! replies with one line. At the end of its input it stops the service and exits, so the service
//! never outlives the tests.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdin, ChildStdout};

pub(crate) struct Keeper {
    child: Child,
    stdin: Option<ChildStdin>,
    stdout: Option<BufReader<ChildStdout>>,
}

impl Keeper {
    /// Wraps `child`, whose stdin and stdout must be piped.
    pub fn new(mut child: Child) -> Keeper {
        let stdin = child.stdin.take();
        let stdout = child.stdout.take().map(BufReader::new);
        Keeper {
            child,
            stdin,
            stdout,
        }
    }

    pub fn query(&mut self, word: &str) -> String {
        let stdin = self.stdin.as_mut().expect("stdin is piped");
        stdin
            .write_all(format!("{word}\n").as_bytes())
            .expect("failed to write to the keeper");
        self.read_reply()
    }

    pub fn read_reply(&mut self) -> String {
        let stdout = self.stdout.as_mut().expect("stdout is piped");
        stdout
            .lines()
            .next()
            .and_then(Result::ok)
            .unwrap_or_default()
    }
}

impl Drop for Keeper {
    fn drop(&mut self) {
        // Closing stdin makes the keeper exit.
        self.stdin = None;
        // A keeper that is blocked on unread output would never see the end of its input. Its
        // service may hold the pipe open for longer, so do not wait for the end of the output.
        if let Some(mut unread) = self.stdout.take() {
            std::thread::spawn(move || std::io::copy(&mut unread, &mut std::io::sink()));
        }
        let _ = self.child.wait();
    }
}

#[cfg(test)]
mod tests {
    use std::process::{Command, Stdio};

    use super::*;

    #[test]
    fn keeper_with_unread_output_exits() {
        let folder = tempfile::tempdir().expect("a directory");
        let child = Command::new("bash")
            .args(["-c", "read -r; seq 100000; read -r; touch stopped"])
            .current_dir(folder.path())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("bash runs");
        let mut keeper = Keeper::new(child);
        assert_eq!(keeper.query("log"), "1");
        drop(keeper);
        assert!(folder.path().join("stopped").exists());
    }
}
