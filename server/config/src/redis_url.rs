//! The URL of `storage.redis.url`:
//! `redis[s]://[USER[:PASSWORD]@]HOST[:PORT][,HOST[:PORT]...][/DATABASE]`.

use meerkat_base::percent;

/// A parsed Redis URL.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RedisUrl {
    /// Whether the scheme is `rediss`.
    pub tls: bool,
    /// The percent-decoded user name. `None` if it is missing or empty.
    pub user: Option<String>,
    /// The percent-decoded password. `None` if it is missing or empty.
    pub password: Option<String>,
    /// The hosts and ports. Never empty.
    pub servers: Vec<(String, u16)>,
    /// The database number, 0 by default.
    pub database: u32,
}

const PORT: u16 = 6379;
const SENTINEL_PORT: u16 = 26379;

impl RedisUrl {
    /// Parses `storage.redis.url`. Returns `None` if it is malformed.
    pub fn parse(url: &str) -> Option<RedisUrl> {
        RedisUrl::with_default_port(url, PORT)
    }

    /// Parses `storage.redis.sentinel_url`, which must not select a database.
    pub fn parse_sentinels(url: &str) -> Option<RedisUrl> {
        RedisUrl::with_default_port(url, SENTINEL_PORT).filter(|url| url.database == 0)
    }

    /// Formats the servers as "HOST:PORT, HOST:PORT", for messages.
    pub fn addresses(&self) -> String {
        self.servers
            .iter()
            .map(|(host, port)| format!("{host}:{port}"))
            .collect::<Vec<_>>()
            .join(", ")
    }

    fn with_default_port(url: &str, port: u16) -> Option<RedisUrl> {
        let (scheme, rest) = url.split_once("://")?;
        let tls = match scheme {
            "redis" => false,
            "rediss" => true,
            _ => return None,
        };
        // A password may contain an unescaped `@`, so split at the last one.
        let (userinfo, host_part) = rest
            .rsplit_once('@')
            .map_or((None, rest), |(userinfo, host_part)| {
                (Some(userinfo), host_part)
            });
        let (servers, database) = host_part.split_once('/').unwrap_or((host_part, ""));
        let database = if database.is_empty() {
            0
        } else {
            database.parse().ok()?
        };
        let (user, password) =
            match userinfo.map(|userinfo| userinfo.split_once(':').unwrap_or((userinfo, ""))) {
                None => (None, None),
                Some((user, password)) => (decode_credential(user)?, decode_credential(password)?),
            };
        let servers: Option<Vec<(String, u16)>> =
            servers.split(',').map(|text| server(text, port)).collect();
        Some(RedisUrl {
            tls,
            user,
            password,
            servers: servers?,
            database,
        })
    }
}

/// Percent-decodes a user name or password. The inner option is `None` if it is empty, the outer
/// one if it is malformed.
fn decode_credential(text: &str) -> Option<Option<String>> {
    let text = percent::decode(text)?;
    Some((!text.is_empty()).then_some(text))
}

/// Parses `HOST` or `HOST:PORT`. An IPv6 address must be in brackets.
fn server(text: &str, default_port: u16) -> Option<(String, u16)> {
    let (host, port) = match text.strip_prefix('[').map(|rest| rest.split_once(']')) {
        Some(Some((host, ""))) => (host, None),
        Some(Some((host, port))) => (host, Some(port.strip_prefix(':')?)),
        Some(None) => return None,
        None => text
            .split_once(':')
            .map_or((text, None), |(host, port)| (host, Some(port))),
    };
    let odd = |char: char| char.is_whitespace() || char.is_control() || "?#[]@/".contains(char);
    if host.is_empty() || host.contains(odd) {
        return None;
    }
    let port = port.map_or(Some(default_port), |port| {
        port.parse().ok().filter(|port| *port != 0)
    })?;
    Some((host.to_owned(), port))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_parts_are_parsed() {
        let url =
            RedisUrl::parse("rediss://chat:p%40ss@w@[::1]:7000,cache.example/3").expect("a URL");
        assert!(url.tls);
        assert_eq!(
            (url.user.as_deref(), url.password.as_deref()),
            (Some("chat"), Some("p@ss@w"))
        );
        assert_eq!(
            url.servers,
            [("::1".to_owned(), 7000), ("cache.example".to_owned(), 6379)]
        );
        assert_eq!(url.database, 3);
        let url = RedisUrl::parse("redis://:secret@127.0.0.1").expect("a URL");
        assert_eq!((url.tls, url.user, url.database), (false, None, 0));
        assert_eq!(url.password.as_deref(), Some("secret"));
    }

    #[test]
    fn malformed_urls_are_rejected() {
        for url in [
            "",
            "redis:",
            "http://a",
            "redis://",
            "redis://a:b",
            "redis://a:0",
            "redis://a/b",
            "redis://a,,b",
            "redis://[::1",
            "redis://a b",
            "redis://a?x=1",
            "redis://x:%zz@a",
            "redis://x:%ff@a",
        ] {
            assert_eq!(RedisUrl::parse(url), None, "{url}");
        }
    }
}
