//! Replicas and Sentinels of a test's own Redis server.

use super::{ADDRESS, Kind, PASSWORD, RedisServer};

/// The name under which Sentinels monitor the primary.
pub const PRIMARY: &str = "chat";
const SENTINEL_PASSWORD: &str = "secret-of-sentinels";

impl RedisServer {
    /// Starts a replica of this server. Either of them can replicate the other.
    pub fn replica(&self) -> RedisServer {
        let replica = self.sibling();
        replica.start_again();
        for server in [self, &replica] {
            assert_eq!(
                server.query(&["CONFIG", "SET", "repl-diskless-sync-delay", "0"]),
                "OK"
            );
            if self.is_secure() {
                assert_eq!(
                    server.query(&[
                        "CONFIG",
                        "SET",
                        "masterauth",
                        PASSWORD,
                        "tls-replication",
                        "yes"
                    ]),
                    "OK"
                );
            }
        }
        assert_eq!(
            replica.query(&["REPLICAOF", ADDRESS, &self.port.to_string()]),
            "OK"
        );
        replica
    }

    /// Starts a Sentinel that monitors this server, with a password of its own. It has seen `epoch`
    /// failovers.
    pub fn sentinel(&self, quorum: u32, epoch: u32) -> RedisServer {
        let mut sentinel = self.sibling();
        let mut text = format!(
            "sentinel monitor {PRIMARY} {ADDRESS} {} {quorum}\nsentinel config-epoch {PRIMARY} {epoch}\n\
             sentinel down-after-milliseconds {PRIMARY} 3000\nsentinel failover-timeout {PRIMARY} 5000\n",
            self.port
        );
        if self.is_secure() {
            text += &format!("sentinel auth-pass {PRIMARY} {PASSWORD}\ntls-replication yes\n");
        }
        let file = sentinel.folder.join("sentinel.conf");
        std::fs::write(&file, text).expect("failed to write sentinel.conf");
        sentinel.sentinel_file = Some(file);
        sentinel.password = SENTINEL_PASSWORD;
        sentinel.start_again();
        sentinel
    }

    pub fn address(&self) -> String {
        format!("{ADDRESS}:{}", self.port)
    }

    /// Returns `storage.redis.url` for a primary that is discovered through Sentinel.
    pub fn url_by_name(&self) -> String {
        self.url().replace(&self.address(), PRIMARY)
    }

    /// Returns a stopped server of the same kind, with the same certificate.
    fn sibling(&self) -> RedisServer {
        assert_ne!(self.kind, Kind::Copying);
        let sibling = RedisServer::stopped(self.kind, false);
        for file in ["authority.pem", "certificate.pem", "key.pem"] {
            std::fs::copy(self.folder.join(file), sibling.folder.join(file))
                .expect("failed to copy a PEM file");
        }
        sibling
    }
}

/// Returns the value for `storage.redis.sentinel_url`.
pub fn sentinel_url(sentinels: &[RedisServer]) -> String {
    let addresses: Vec<String> = sentinels.iter().map(RedisServer::address).collect();
    sentinels[0]
        .url()
        .replace(&addresses[0], &addresses.join(","))
}
