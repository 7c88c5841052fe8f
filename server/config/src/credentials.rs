//! Detection of default and well-known passwords, as found in documentation and examples.
//!
//! They are accepted for local services (on a loopback address or a Unix socket), and if
//! `general.environment` is "development". Otherwise they are a configuration error.

use crate::{Config, Environment, Secret};

const WELL_KNOWN: [&str; 16] = [
    "",
    "meerkat",
    "postgres",
    "password",
    "passwd",
    "secret",
    "changeme",
    "change-me",
    "admin",
    "root",
    "test",
    "minioadmin",
    "minio",
    "redis",
    "openim123",
    "123456",
];

/// Returns the keys that have a well-known password for a service that is not local.
pub fn well_known(config: &Config) -> Vec<&'static str> {
    let mut keys = Vec::new();
    let storage = &config.storage;
    let urls = [
        ("storage.postgres.url", storage.postgres.url.as_ref()),
        ("storage.redis.url", storage.redis.url.as_ref()),
        (
            "storage.redis.sentinel_url",
            storage.redis.sentinel_url.as_ref(),
        ),
    ];
    for (key, url) in urls {
        if url.is_some_and(is_well_known_url) {
            keys.push(key);
        }
    }
    let endpoint = storage
        .s3
        .endpoint
        .as_ref()
        .map_or_default(ToString::to_string);
    let host = endpoint.split_once("://").map_or("", |(_, host)| host);
    if storage
        .s3
        .key_pair()
        .is_some_and(|(_, secret_key)| is_well_known(secret_key))
        && !is_local_host(host)
    {
        keys.push("storage.s3.secret_key");
    }
    keys
}

/// Returns the keys whose well-known password prevents startup.
pub(crate) fn refused(config: &Config) -> Vec<&'static str> {
    match config.general.environment {
        Environment::Development => Vec::new(),
        Environment::Production => well_known(config),
    }
}

/// Whether a URL has a well-known password and a host that is not local.
fn is_well_known_url(url: &Secret) -> bool {
    let Some((_, rest)) = url.reveal().split_once("://") else {
        return false;
    };
    let authority = rest.split(['/', '?']).next().unwrap_or_default();
    let Some((user, hosts)) = authority.rsplit_once('@') else {
        return false;
    };
    // A URL without a password is accepted: the password may come from a file, or none may be
    // needed.
    let Some((_, password)) = user.split_once(':') else {
        return false;
    };
    is_well_known(password) && !hosts.split(',').all(is_local_host)
}

/// Whether this is a default or well-known password.
pub fn is_well_known(password: &str) -> bool {
    WELL_KNOWN
        .iter()
        .any(|known| known.eq_ignore_ascii_case(password))
}

/// Whether a host, with an optional port, is reachable only from this machine.
pub fn is_local_host(host: &str) -> bool {
    let host = host.strip_prefix('[').map_or_else(
        // Not an IPv6 address, so a colon starts the port.
        || host.split(':').next().unwrap_or_default(),
        |rest| rest.split(']').next().unwrap_or_default(),
    );
    // An empty host or a percent-encoded path denotes a Unix socket.
    host.is_empty()
        || host.starts_with("%2F")
        || host.starts_with("%2f")
        || host.eq_ignore_ascii_case("localhost")
        || host
            .parse::<std::net::IpAddr>()
            .is_ok_and(|address| address.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn well_known_password_is_rejected_only_for_remote_hosts() {
        let refused = |url: &str| is_well_known_url(&Secret::new(url));
        for url in [
            "postgres://meerkat:meerkat@db.example.com/meerkat",
            "postgres://meerkat:Postgres@10.0.0.7:5432/meerkat",
            "postgres://meerkat:@db/meerkat",
            "rediss://:redis@cache.example.com:6379",
            "postgres://meerkat:meerkat@127.0.0.1:5432,db:5432/meerkat",
        ] {
            assert!(refused(url), "{url}");
        }
        for url in [
            "postgres://meerkat:meerkat@127.0.0.1:15432/meerkat",
            "postgres://meerkat:meerkat@[::1]/meerkat",
            "postgres://meerkat:meerkat@localhost/meerkat?sslmode=disable",
            "postgres://meerkat:meerkat@%2Fvar%2Frun%2Fpostgresql/meerkat",
            "postgres://meerkat:rPr2vq0Yt8@db.example.com/meerkat",
            "postgres://meerkat@db.example.com/meerkat",
        ] {
            assert!(!refused(url), "{url}");
        }
    }
}
