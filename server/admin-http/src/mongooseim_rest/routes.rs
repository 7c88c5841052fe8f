//! The routes below `/api`.

use axum::http::Method;
use meerkat_base::future::Fut;

use super::call::{Answer, Call};
use super::error::ApiError;
use super::{contacts, domains, inbox, messages, muc, muc_light, users};

/// One method of one resource.
pub struct Route {
    method: &'static str,
    /// A segment that starts with a colon is a parameter.
    path: &'static str,
    pub run: for<'a> fn(&'a Call) -> Fut<'a, Answer>,
}

type Parameters = Vec<(&'static str, String)>;

macro_rules! route {
    ($method:ident, $path:literal, $handler:path) => {
        Route {
            method: stringify!($method),
            path: $path,
            run: |call| Box::pin($handler(call)),
        }
    };
}

/// MongooseIM answers some paths that lack a segment with 400 instead of 404 or 405. Those are
/// listed with the handler of the complete path, which reports the missing segment.
#[rustfmt::skip]
static ROUTES: &[Route] = &[
    route!(GET, "users/:domain", users::list),
    route!(POST, "users/:domain", users::register),
    route!(PUT, "users/:domain/:user", users::change_password),
    route!(PUT, "users/:domain", users::change_password),
    route!(DELETE, "users/:domain/:user", users::remove),
    route!(DELETE, "users/:domain", users::remove),

    route!(GET, "sessions/:domain", users::list_sessions),
    route!(DELETE, "sessions/:domain/:user/:resource", users::kick_session),
    route!(DELETE, "sessions/:domain/:user", users::kick_session),
    route!(DELETE, "sessions/:domain", users::kick_session),

    route!(GET, "contacts/:user", contacts::list),
    route!(POST, "contacts/:user", contacts::add),
    route!(PUT, "contacts/:user/:contact", contacts::subscribe),
    route!(PUT, "contacts/:user", contacts::subscribe),
    route!(PUT, "contacts/:user/:contact/manage", contacts::connect),
    route!(DELETE, "contacts/:user/:contact", contacts::delete),
    route!(DELETE, "contacts/:user", contacts::delete),

    route!(GET, "messages/:owner", messages::list),
    route!(GET, "messages/:owner/:with", messages::list),
    route!(GET, "messages", messages::list),
    route!(POST, "messages", messages::send),
    route!(POST, "stanzas", messages::send_stanza),

    route!(GET, "domains/:domain", domains::show),
    route!(PUT, "domains/:domain", domains::add),
    route!(PATCH, "domains/:domain", domains::switch),
    route!(DELETE, "domains/:domain", domains::remove),

    route!(POST, "mucs/:domain", muc::create),
    route!(POST, "mucs/:domain/:room/participants", muc::invite),
    route!(POST, "mucs/:domain/:room/messages", muc::send),
    route!(DELETE, "mucs/:domain/:room/:nick", muc::kick),

    route!(POST, "muc-lights/:domain", muc_light::create),
    route!(PUT, "muc-lights/:domain", muc_light::create_with_id),
    route!(POST, "muc-lights/:domain/:room/participants", muc_light::invite),
    route!(POST, "muc-lights/:domain/:room/messages", muc_light::send),
    route!(DELETE, "muc-lights/:domain/:room/management", muc_light::delete),
    route!(DELETE, "muc-lights/:domain", muc_light::delete),

    route!(DELETE, "inbox/:host_type/:days/bin", inbox::flush_host_type),
    route!(DELETE, "inbox/:domain/:user/:days/bin", inbox::flush_account),
];

/// Returns the route of a request, with the values of its parameters.
pub fn find(method: &Method, path: &[String]) -> Result<(&'static Route, Parameters), ApiError> {
    let mut routes = ROUTES
        .iter()
        .filter(|route| route.method == method.as_str());
    match routes.find_map(|route| Some((route, route.parameters(path)?))) {
        Some(found) => Ok(found),
        None => Err(ApiError::WrongMethod(allowed_methods(path)?)),
    }
}

/// Returns the value of the `Allow` header for a path.
pub fn allowed_methods(path: &[String]) -> Result<String, ApiError> {
    let routes = ROUTES
        .iter()
        .filter(|route| route.parameters(path).is_some());
    let methods: Vec<&str> = routes.map(|route| route.method).collect();
    if methods.is_empty() {
        return Err(ApiError::UnknownPath);
    }
    Ok(format!("OPTIONS, {}", methods.join(", ")))
}

impl Route {
    /// Returns `None` if the path does not match.
    fn parameters(&self, path: &[String]) -> Option<Parameters> {
        if self.path.split('/').count() != path.len() {
            return None;
        }
        let mut parameters = Vec::new();
        for (pattern, segment) in self.path.split('/').zip(path) {
            match pattern.strip_prefix(':') {
                Some(name) => parameters.push((name, segment.clone())),
                None if pattern == segment => {}
                None => return None,
            }
        }
        Some(parameters)
    }
}
