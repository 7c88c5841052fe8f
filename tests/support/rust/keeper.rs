//! A keeper is a script that supervises a service for the tests. It reads one command per line and
//! replies with one line. At the end of its input it stops the service and exits, so the service
//! never outlives the tests.

use std::io::{BufRead, BufReader, Lines, Write};
use std::process::{Child, ChildStdin, ChildStdout};

pub(crate) struct Keeper {
    child: Child,
    stdin: Option<ChildStdin>,
    lines: Lines<BufReader<ChildStdout>>,
}

impl Keeper {
    /// Wraps `child`, whose stdin and stdout must be piped.
    pub fn new(mut child: Child) -> Keeper {
        let stdin = child.stdin.take();
        let lines = BufReader::new(child.stdout.take().expect("stdout is piped")).lines();
        Keeper {
            child,
            stdin,
            lines,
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
        self.lines.next().and_then(Result::ok).unwrap_or_default()
    }
}

impl Drop for Keeper {
    fn drop(&mut self) {
        // Closing stdin makes the keeper exit.
        self.stdin = None;
        let _ = self.child.wait();
    }
}
