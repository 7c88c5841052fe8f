//! Validation of `[admin]` and `[[listen.admin]]`.

use super::Check;
use crate::error::ConfigErrorKind;
use crate::{AdminListener, AdminService, Config};

impl Check<'_> {
    pub(super) fn admin(&mut self, config: &Config) {
        let users = || config.admin.users.iter().enumerate();
        self.unique(
            users().map(|(index, user)| (format!("admin.users[{index}].name"), &*user.name)),
        );
        for (index, user) in users() {
            // RFC 7617 section 2: the first colon ends the name.
            if user.name.is_empty() || user.name.contains(':') {
                self.malformed(
                    &format!("admin.users[{index}].name"),
                    "a name without a colon",
                );
            }
            if user.password.reveal().is_empty() {
                self.report(
                    format!("admin.users[{index}].password"),
                    ConfigErrorKind::Empty,
                );
            }
            if user.domains.as_ref().is_some_and(Vec::is_empty) {
                self.report(
                    format!("admin.users[{index}].domains"),
                    ConfigErrorKind::Empty,
                );
            }
        }
        for (index, origin) in config.admin.user_api_origins.iter().enumerate() {
            if !is_origin(origin) {
                self.malformed(
                    &format!("admin.user_api_origins[{index}]"),
                    "an origin such as \"https://app.example.com\", without a wildcard, a path or the default port",
                );
            }
        }
        for (index, listener) in config.listen.admin.iter().enumerate() {
            self.admin_services(&format!("listen.admin[{index}].serves"), listener);
        }
    }

    fn admin_services(&mut self, key: &str, listener: &AdminListener) {
        let serves = |service| listener.serves.contains(&service);
        let schemas = AdminService::GRAPHQL
            .into_iter()
            .filter(|&schema| serves(schema));
        let schemas = schemas.count();
        if listener.serves.is_empty() {
            self.report(key.to_owned(), ConfigErrorKind::Empty);
        } else if schemas > 1 {
            self.malformed(
                key,
                "at most one GraphQL API, because all have the same path",
            );
        } else if serves(AdminService::MongooseimRest) && serves(AdminService::Ejabberd) {
            self.malformed(
                key,
                "either \"mongooseim-rest\" or \"ejabberd\", because their paths overlap",
            );
        } else if serves(AdminService::Console) && !serves(AdminService::Api) {
            self.malformed(key, "a list with \"api\", which the console needs");
        } else if !listener.serves.iter().all(|service| service.is_compiled())
            && listener.serves != AdminListener::default().serves
        {
            self.report(
                key.to_owned(),
                ConfigErrorKind::NotCompiled { feature: "graphql" },
            );
        }
    }
}

/// Returns whether a browser can send `text` in the header `Origin` (RFC 6454 section 6.2).
fn is_origin(text: &str) -> bool {
    let uri = text.parse::<hyper::Uri>().unwrap_or_default();
    let (Some(scheme), Some(host)) = (uri.scheme_str(), uri.host()) else {
        return false;
    };
    let serialized = match (scheme, uri.port_u16()) {
        (_, None) | ("http", Some(80)) | ("https", Some(443)) => format!("{scheme}://{host}"),
        (_, Some(port)) => format!("{scheme}://{host}:{port}"),
    };
    !host.is_empty() && !host.contains('*') && serialized.eq_ignore_ascii_case(text)
}
