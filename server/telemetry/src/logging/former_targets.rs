//! The log targets of earlier releases, which `general.log_filters` still accepts.
//!
//! A log target is a module path, so it changes when a file moves. If you move or rename a file
//! that logs, add a row here.

/// Pairs of a current module path and its former one. A row also covers the submodules, and the
/// longest match applies. A module that has moved twice has a row for each move.
#[rustfmt::skip]
const MOVED: &[(&str, &str)] = &[
    ("cluster::links::connecting", "cluster::links::calling"),
    ("meerkat_admin", "server::admin"),
    ("meerkat_admin::commands::account::export", "meerkat_admin::commands::export"),
    ("meerkat_admin::commands::account::portable", "meerkat_admin::commands::portable"),
    ("meerkat_admin::commands::mam::cold", "meerkat_admin::commands::cold"),
    ("meerkat_admin::commands::stanza::messages", "meerkat_admin::commands::messages"),
    ("meerkat_admin_http", "server::admin::http"),
    ("meerkat_backends", "server::plugins"),
    ("meerkat_backends::auth::http", "server::plugins::http_auth"),
    ("meerkat_backends::auth::jwt", "server::plugins::jwt"),
    ("meerkat_backends::auth::ldap", "server::plugins::ldap"),
    ("meerkat_backends::postgres::in_doubt_commit", "server::plugins::postgres::settle"),
    ("meerkat_backends::s3::credentials", "server::plugins::s3::keys"),
    ("meerkat_backends::sqlite::wal", "server::plugins::sqlite::log"),
    ("meerkat_base", "server"),
    ("meerkat_base::task::panics", "meerkat_telemetry::tasks"),
    ("meerkat_config", "server::config"),
    ("meerkat_convert", "server::convert"),
    ("meerkat_ctl", "server::ctl"),
    ("meerkat_doctor", "server::doctor"),
    ("meerkat_import", "server::import"),
    ("meerkat_installation", "server"),
    ("meerkat_membership", "server::membership"),
    ("meerkat_modules", "server::modules"),
    ("meerkat_modules::muc", "server::muc"),
    ("meerkat_modules::muc::inbound", "server::muc::entrance"),
    ("meerkat_modules::muc::maintenance", "server::muc::upkeep"),
    ("meerkat_modules::pubsub", "server::pubsub"),
    ("meerkat_modules::push", "server::push"),
    ("meerkat_net", "server"),
    ("meerkat_net::tls::diagnose", "server::tls::examine"),
    ("meerkat_node", "server::node"),
    ("meerkat_pgconnect", "server::plugins::postgres::connect"),
    ("meerkat_router", "server::router"),
    ("meerkat_router::account_cache", "server::accounts"),
    ("meerkat_router::federation", "server::router::routes"),
    ("meerkat_router::federation::outbound", "server::router::remote"),
    ("meerkat_services", "server"),
    ("meerkat_services::accounts", "server::directory"),
    ("meerkat_services::uploads::cleanup", "server::uploads::cleaning"),
    ("meerkat_sources", "server::sources"),
    ("meerkat_storage", "server::storage"),
    ("meerkat_storage::cold_archive", "server::cold"),
    ("meerkat_storage::jobs::expiry_clock", "server::expiry"),
    ("meerkat_storage::jobs::lease", "server::job_lease"),
    ("meerkat_telemetry", "server::telemetry"),
    ("meerkat_transport", "server"),
    ("meerkat_transport::admission::reserve", "server::streams::reserve"),
    ("meerkat_transport::http::response", "server::http::answer"),
    ("meerkat_transport::listener", "server::streams::listener"),
    ("server::admin::commands::cluster", "server::admin::cluster"),
    ("server::admin::commands::cold", "server::admin::cold"),
    ("server::admin::commands::domain", "server::admin::domain"),
    ("server::admin::commands::export", "server::admin::export"),
    ("server::admin::commands::mam", "server::admin::mam"),
    ("server::admin::commands::muc::target", "server::admin::muc"),
    ("server::admin::commands::pubsub", "server::admin::pubsub"),
    ("server::admin::commands::s2s", "server::admin::s2s"),
    ("server::admin::commands::server", "server::admin::server"),
    ("server::admin::commands::session", "server::admin::session"),
    ("server::daemon", "server::process"),
    ("server::membership::name_resolution", "server::membership::names"),
    ("server::node::jobs", "server::node::work"),
    ("server::node::wiring", "server::node::parts"),
];

/// Returns a module's target, followed by those that earlier releases used for it.
pub fn current_and_former(target: &str) -> Vec<String> {
    std::iter::successors(Some(target.to_owned()), |later| former_target(later)).collect()
}

fn former_target(target: &str) -> Option<String> {
    let matches = MOVED.iter().filter_map(|(current, former)| {
        let rest = target.strip_prefix(current)?;
        (rest.is_empty() || rest.starts_with("::")).then_some((former, rest))
    });
    let (former, rest) = matches.min_by_key(|(_, rest)| rest.len())?;
    Some(format!("{former}{rest}"))
}
