//! `[admin]` and `[[listen.admin]]`.

use std::net::IpAddr;

use crate::{Domain, HttpListener, HttpTls, Limit, Network, Secret, Tables, words};

settings! {
    /// Administration in a browser, alerts, and the admin API.
    pub struct AdminSettings {
        /// Let `general.admins` sign in with their chat accounts at /admin/ on the HTTP listeners,
        /// and manage people, invitations, groups and reports.
        now site: bool = false;
        /// Send `general.admins` a chat message when a check of `meerkatctl doctor` begins to fail,
        /// and when it passes again.
        now alerts: bool = false;
        /// Callers that authenticate with a name and a password (HTTP Basic), as backends written
        /// for MongooseIM do. New backends should use `meerkatctl token create` instead.
        now users: Tables<AdminUser> = Tables::default();
        /// The version of ejabberd's HTTP API for requests whose path has none. Use 0 for a backend
        /// that was written for ejabberd 23.04 or earlier.
        now ejabberd_api_version: u32 = 3, in 0..=3;
        /// The origins whose web pages may call the service "graphql-user" (CORS), such as
        /// "https://app.example.com". The admin APIs never allow other origins.
        now user_api_origins: Vec<String> = vec![];
    }
}

settings! {
    /// A caller of the admin API with a password.
    pub struct AdminUser {
        /// The user name.
        required name: String = String::new(), like "\"backend\"";
        /// The password.
        required password: Secret = Secret::new(""), like "\"a long random text\"";
        /// The role: "monitor", "manage" or "admin".
        required role: AdminRole = AdminRole::Monitor, like "\"manage\"";
        /// The domains to which the role is limited. Default: all domains.
        now domains: Option<Vec<Domain>> = None, like "[\"localhost\"]";
    }
}

impl AdminUser {
    /// Returns the names of the domains to which the role is limited.
    pub fn domain_names(&self) -> Option<Vec<String>> {
        Some(
            self.domains
                .as_ref()?
                .iter()
                .map(Domain::to_string)
                .collect(),
        )
    }
}

settings! {
    /// A listener for the admin API and the web console.
    pub struct AdminListener {
        /// The IP address to listen on. "::" means all IPv6 and IPv4 addresses.
        restart ip: IpAddr = IpAddr::from([127, 0, 0, 1]);
        /// The TCP port. 0 selects a free port.
        restart port: u16 = 5551;
        /// The TLS mode: "direct" (HTTPS, with the same certificates as client listeners) or
        /// "none".
        restart tls: HttpTls = HttpTls::None;
        /// The services of this listener: "api" (Meerkat's HTTP API), "console" (the web console),
        /// "graphql", "graphql-domain" or "graphql-user" (MongooseIM's GraphQL API for admins,
        /// domain admins or users), and "mongooseim-rest" or "ejabberd" (their HTTP APIs).
        restart serves: Vec<AdminService> = vec![AdminService::Api, AdminService::Console, AdminService::Graphql];
        /// The IP addresses or networks of reverse proxies whose X-Forwarded-For and Forwarded
        /// headers are trusted.
        restart trusted_proxies: Vec<Network> = vec![];
        /// The IP addresses or networks whose requests need no credentials, and have the role
        /// "admin". Use it only for a backend that cannot send any. Requests from browsers are
        /// never accepted without credentials.
        restart without_password_from: Vec<Network> = vec![];
        /// The maximum number of concurrent connections on this listener, or "none".
        /// `limits.connections_per_address` also applies.
        restart max_connections: Limit = Limit::AtMost(1_024);
    }
}

impl AdminListener {
    /// Returns the settings that apply to the listener's HTTP connections.
    pub fn as_http(&self) -> HttpListener {
        HttpListener {
            tls: self.tls,
            trusted_proxies: self.trusted_proxies.clone(),
            ..HttpListener::default()
        }
    }
}

words! {
    /// A service of an admin listener.
    pub enum AdminService {
        /// Meerkat's HTTP API, at `/v1`.
        Api = "api",
        /// The web console.
        Console = "console",
        /// MongooseIM's GraphQL API for global admins.
        Graphql = "graphql",
        /// MongooseIM's GraphQL API for domain admins.
        GraphqlDomain = "graphql-domain",
        /// MongooseIM's GraphQL API for users.
        GraphqlUser = "graphql-user",
        /// MongooseIM's admin REST API.
        MongooseimRest = "mongooseim-rest",
        /// ejabberd's HTTP API.
        Ejabberd = "ejabberd",
    }
}

impl AdminService {
    /// The GraphQL APIs.
    pub const GRAPHQL: [AdminService; 3] = [
        AdminService::Graphql,
        AdminService::GraphqlDomain,
        AdminService::GraphqlUser,
    ];

    /// Returns whether this build includes the service. The default listener names GraphQL even
    /// in a build without it.
    pub fn is_compiled(self) -> bool {
        cfg!(feature = "graphql") || !Self::GRAPHQL.contains(&self)
    }
}

words! {
    /// The role of a caller of admin commands. Each role includes the rights of the previous one.
    pub enum AdminRole {
        /// Read counts and states, but nothing about any one account.
        Monitor = "monitor",
        /// Manage accounts, rosters, sessions, rooms, messages and uploads.
        Manage = "manage",
        /// Also manage domains, tokens, the configuration and the cluster.
        Admin = "admin",
    }
}

impl AdminRole {
    /// Returns whether this role has all rights of `other`.
    pub fn includes(self, other: AdminRole) -> bool {
        self >= other
    }
}
