//! Prosody's `prosody.cfg.lua`, with the defaults of versions 0.12 and 13.

mod access;
mod auth;
mod components;
mod host;
mod lua;
mod modules;
mod network;

use std::path::Path;

use self::host::Host;
use crate::draft::Draft;
use crate::files::directory_of;
use crate::tree::{ABSENT, Node};
use crate::unread::UnreadKeys;
use crate::{ConvertError, Environment, Note};

const UNREAD: UnreadKeys = UnreadKeys {
    irrelevant: "pidfile daemonize posix prosody_user prosody_group run_as_root plugin_paths plugin_server installer_* \
        use_libevent network_backend network_settings gc *storage *_cache_size admin_socket cross_domain_* dhparam \
        statistics* require_encryption s2s_require_encryption access_control_allow_methods access_control_allow_headers \
        access_control_allow_credentials access_control_max_age",
    restrictive: "*_blocklist *_denylist *captcha* register_dnsbl* limit_auth require_* e2e_policy muc_access_control \
        deny_* host_guard* remove_permissions s2s_auth_fingerprint",
};

pub fn convert(text: &str, file: &Path, environment: &Environment) -> Result<Draft, ConvertError> {
    let source = lua::read(text, file, environment)?;
    let mut draft = match convert_sections(&source.sections, file) {
        Err(_) if !source.problems.is_empty() || !source.unset_variables.is_empty() => {
            let mut draft = Draft::default();
            draft.add_errors([Note::about_setting(
                "VirtualHost",
                "no domain is configured",
            )]);
            draft
        }
        result => result?,
    };
    draft.add_errors(source.problems);
    if !source.unset_variables.is_empty() {
        let names = Vec::from_iter(source.unset_variables).join(", ");
        let message = format!(
            "these variables are not set; if Prosody had any of them, supply them with --env-file: {names}"
        );
        if draft.has_errors() {
            draft.add_errors([Note::about_setting("environment", &message)]);
        }
        draft.note_setting("environment", &format!("action needed: {message}"));
    }
    Ok(draft)
}

fn convert_sections(sections: &[Node], file: &Path) -> Result<Draft, ConvertError> {
    let global = Host {
        root: &sections[0],
        own: &ABSENT,
    };
    let (enabled, disabled): (Vec<_>, Vec<_>) = sections[1..]
        .iter()
        .map(|own| Host { own, ..global })
        .partition(|host| host.own.get("enabled").boolean() != Some(false));
    let (components, mut hosts): (Vec<_>, Vec<_>) =
        enabled.into_iter().partition(Host::is_component);
    // The packaged files define "localhost" beside the real domains.
    hosts.sort_by_key(|host| host.name() == "localhost");
    let domains: Vec<&str> = hosts.iter().map(Host::name).collect();
    let mut draft = Draft::new(&domains, file)?;
    disabled.iter().for_each(|host| draft.ignore(host.own));

    convert_general(&global, &hosts, &mut draft);
    let all = [hosts.as_slice(), &components].concat();
    network::convert(&global, &all, &directory_of(file), &mut draft);
    access::refuse_restricted_roles(&all, &mut draft);
    access::refuse_closed_hosts(&hosts, &mut draft);
    access::refuse_isolated_components(&hosts, &components, &mut draft);
    components::convert_external(&components, &mut draft);
    let drafts = hosts.iter().map(|host| {
        let mut draft = draft.for_host();
        auth::convert(host, &mut draft);
        network::convert_federation(host, &hosts, &mut draft);
        modules::convert(host, &mut draft);
        components::convert_services(host, &components, &domains, &mut draft);
        (Some(host.name()), draft)
    });
    draft.merge_hosts(drafts.collect());
    for section in sections {
        UNREAD.report(section, &mut draft);
    }
    Ok(draft)
}

fn convert_general(global: &Host<'_>, hosts: &[Host<'_>], draft: &mut Draft) {
    let mut admins = global.option("admins").texts();
    for host in hosts {
        if hosts
            .iter()
            .all(|other| other.name() == host.name() || other.name() == "localhost")
        {
            admins.extend(host.own.get("admins").texts());
        } else {
            draft.note(
                host.own.get("admins"),
                "stricter: not converted, because `general.admins` administer all domains",
            );
        }
        draft.old_database(host.option("sql"));
    }
    draft.set("general.admins", admins);
    draft.old_database(global.option("data_path"));
    let log = global.option("log");
    let level = ["debug", "info", "warn", "error"]
        .into_iter()
        .find(|level| log.child(level).is_set());
    draft.log_level(level.unwrap_or("info"));
    draft.note(
        log,
        "changed: Meerkat writes no log files; the service manager collects its output",
    );
}
