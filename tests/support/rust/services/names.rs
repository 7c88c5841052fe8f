//! A DNS server for tests: unbound on a free loopback port, serving the given records.

use std::net::{SocketAddr, UdpSocket};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::ports::free_port;

pub struct NameServer {
    child: Child,
    address: SocketAddr,
    _folder: TempDir,
}

impl NameServer {
    /// Starts a server for the zone `test.` with these records, in zone file syntax.
    pub fn start(records: &[String]) -> NameServer {
        // `free_port` probes only TCP, and a program outside the tests may have the UDP port.
        (0..10)
            .find_map(|_| NameServer::try_start(records))
            .expect("failed to start unbound")
    }

    fn try_start(records: &[String]) -> Option<NameServer> {
        let folder = TempDir::new().expect("failed to create a directory");
        let address = SocketAddr::from(([127, 0, 0, 1], free_port()));
        let lines: Vec<String> = records
            .iter()
            .map(|record| format!("  local-data: \"{record}\"\n"))
            .collect();
        // The zone is static, so unknown names get NXDOMAIN and no other server is queried.
        let text = format!(
            "server:\n  interface: 127.0.0.1@{port}\n  username: \"\"\n  chroot: \"\"\n  pidfile: \"\"\n  \
             directory: \"{folder}\"\n  use-syslog: no\n  logfile: \"\"\n  do-not-query-localhost: no\n  \
             local-zone: \"test.\" static\n{records}remote-control:\n  control-enable: no\n",
            port = address.port(),
            folder = folder.path().display(),
            records = lines.concat(),
        );
        let file = folder.path().join("unbound.conf");
        std::fs::write(&file, text).expect("failed to write unbound.conf");
        let program = ["/usr/sbin/unbound", "unbound"]
            .into_iter()
            .find(|program| {
                Command::new(program)
                    .arg("-V")
                    .stdout(Stdio::null())
                    .stderr(Stdio::null())
                    .status()
                    .is_ok()
            });
        let program =
            program.expect("unbound not found: apt-get install unbound (tests/run does it)");
        let mut command = Command::new(program);
        command
            .args(["-d", "-c"])
            .arg(&file)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        let mut server = NameServer {
            child: command.spawn().expect("failed to start unbound"),
            address,
            _folder: folder,
        };
        server.answers().then_some(server)
    }

    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Waits until the server responds. Returns `false` if it has exited.
    fn answers(&mut self) -> bool {
        let socket = UdpSocket::bind("127.0.0.1:0").expect("failed to bind a port");
        socket
            .set_read_timeout(Some(Duration::from_millis(100)))
            .expect("failed to set the read timeout");
        // An A query for `test.`. Any response will do.
        let question =
            b"\x12\x34\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x04test\x00\x00\x01\x00\x01";
        let started = Instant::now();
        loop {
            let sent = socket.send_to(question, self.address);
            if sent.is_ok() && socket.recv_from(&mut [0; 512]).is_ok() {
                return true;
            }
            if self.child.try_wait().is_ok_and(|ended| ended.is_some()) {
                return false;
            }
            assert!(
                started.elapsed() < Duration::from_secs(30),
                "timed out waiting for unbound"
            );
            std::thread::sleep(Duration::from_millis(20));
        }
    }
}

impl Drop for NameServer {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
