//! The configuration with which another web server forwards port 443 to Meerkat.

use std::net::{Ipv4Addr, SocketAddr};

use super::web_ports::CHALLENGE_PORT;
use super::{Plan, Record};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WebServer {
    Nginx,
    Apache,
    Caddy,
}

/// The requests that a web server must forward.
pub struct Forwarding {
    host: String,
    pub upstream: SocketAddr,
    /// The names whose ACME challenges it receives on port 80. Empty if it receives none.
    challenge_names: Vec<String>,
}

impl Forwarding {
    /// Returns `None` unless setup has written a listener for a web server.
    pub fn of(plan: &Plan, records: &[Record]) -> Option<Forwarding> {
        let listener = plan.proxy_listener()?;
        let ip = Some(listener.ip).filter(|ip| !ip.is_unspecified());
        let has_challenges = plan.config.tls.acme.dns_hook.is_none()
            && (plan.config.listen.http.iter()).all(|at| at.port != CHALLENGE_PORT);
        let mut challenge_names: Vec<_> = (records.iter())
            .filter(|record| has_challenges && record.is_address())
            .map(|record| record.name.clone())
            .collect();
        challenge_names.dedup();
        Some(Forwarding {
            host: plan.host.clone(),
            upstream: SocketAddr::new(ip.unwrap_or(Ipv4Addr::LOCALHOST.into()), listener.port),
            challenge_names,
        })
    }
}

impl WebServer {
    /// Returns those that run on this machine, or all if it shows none, as in a container.
    pub fn detect() -> Vec<WebServer> {
        let all = [WebServer::Nginx, WebServer::Apache, WebServer::Caddy];
        let processes = std::fs::read_dir("/proc").into_iter().flatten().flatten();
        let programs: Vec<String> = processes
            .filter_map(|process| std::fs::read_to_string(process.path().join("comm")).ok())
            .collect();
        let is_running = |server: &WebServer| {
            (programs.iter()).any(|program| server.programs().contains(&program.trim_end()))
        };
        let running: Vec<_> = all.into_iter().filter(is_running).collect();
        if running.is_empty() {
            all.into()
        } else {
            running
        }
    }

    fn programs(self) -> &'static [&'static str] {
        match self {
            WebServer::Nginx => &["nginx"],
            WebServer::Apache => &["apache2", "httpd"],
            WebServer::Caddy => &["caddy"],
        }
    }

    pub fn name(self) -> &'static str {
        match self {
            WebServer::Nginx => "nginx",
            WebServer::Apache => "apache",
            WebServer::Caddy => "caddy",
        }
    }

    /// Returns the steps that install [`WebServer::configuration`], with Debian's paths.
    pub fn steps(self, forwarding: &Forwarding) -> String {
        let host = &forwarding.host;
        let certificate = if forwarding.challenge_names.is_empty() {
            format!("Get a certificate for {host}, and correct its paths below.")
        } else {
            format!(
                "When the DNS records resolve, run `certbot certonly --{} -d {host}`.",
                self.name()
            )
        };
        match self {
            WebServer::Nginx => format!(
                "For nginx: {certificate}\nThen save this as /etc/nginx/conf.d/meerkat.conf, and reload nginx:"
            ),
            WebServer::Apache => format!(
                "For Apache: {certificate}\nThen save this as /etc/apache2/sites-available/meerkat.conf, run \
                 `a2enmod ssl headers proxy_http` and `a2ensite meerkat`,\nand restart Apache:"
            ),
            WebServer::Caddy => {
                "For Caddy: Add this to /etc/caddy/Caddyfile, and reload Caddy:".to_owned()
            }
        }
    }

    /// Each configuration drops the forwarding headers that the web server does not set itself, so
    /// that a client cannot forge them.
    pub fn configuration(self, forwarding: &Forwarding) -> String {
        let (https, challenges) = match self {
            WebServer::Nginx => (
                include_str!("nginx-https.conf"),
                include_str!("nginx-challenges.conf"),
            ),
            WebServer::Apache => (
                include_str!("apache-https.conf"),
                include_str!("apache-challenges.conf"),
            ),
            WebServer::Caddy => (
                include_str!("caddy-https.conf"),
                include_str!("caddy-challenges.conf"),
            ),
        };
        let names = &forwarding.challenge_names;
        let challenges = if names.is_empty() { "" } else { challenges };
        let urls: Vec<_> = names.iter().map(|name| format!("http://{name}")).collect();
        [https, challenges]
            .concat()
            .replace("@NAMES@", &names.join(" "))
            .replace("@URLS@", &urls.join(", "))
            .replace("@HOST@", &forwarding.host)
            .replace("@UPSTREAM@", &forwarding.upstream.to_string())
    }
}
