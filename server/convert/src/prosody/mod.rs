//! Prosody's `prosody.cfg.lua`, with the defaults of versions 0.12 and 13.

mod access;
mod auth;
mod components;
mod external;
mod federation;
mod groups;
mod host;
mod log;
mod lua;
mod modules;
mod network;
mod register;
mod rooms;
mod storage;
mod unread;

use std::path::Path;

use self::host::Host;
use self::unread::UNREAD;
use crate::draft::{Draft, Scope};
use crate::files::directory_of;
use crate::note::Label;
use crate::tree::{ABSENT, Node};
use crate::{ConvertError, Environment, Note};

pub fn convert(text: &str, file: &Path, environment: &Environment) -> Result<Draft, ConvertError> {
    let source = lua::read(text, file, environment)?;
    let mut draft = match convert_sections(&source.sections, file) {
        Err(_) if !source.problems.is_empty() || !source.unset_variables.is_empty() => {
            let mut draft = Draft::default();
            draft.add_errors([Note::about_setting(
                "VirtualHost",
                Label::Error,
                "no domain is configured",
            )]);
            draft
        }
        result => result?,
    };
    draft.add_errors(source.problems);
    draft.add_notes(source.notes);
    if !source.unset_variables.is_empty() {
        let names = Vec::from_iter(source.unset_variables).join(", ");
        let message = format!(
            "these variables are not set; if Prosody had any of them, supply them with --env-file: {names}"
        );
        draft.hint(&format!(
            "an error above may be due to the environment: {message}"
        ));
        draft.note_setting("environment", Label::ActionNeeded, &message);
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
        .partition(|host| host.option("enabled").boolean() != Some(false));
    let (components, mut hosts): (Vec<_>, Vec<_>) =
        enabled.into_iter().partition(Host::is_component);
    // The packaged files define "localhost" beside the real domains.
    hosts.sort_by_key(|host| host.name() == "localhost");
    let domains: Vec<&str> = hosts.iter().map(Host::name).collect();
    let mut draft = Draft::new(&domains, file)?;
    draft.record_domains(hosts.iter().map(|host| host.own));
    disabled.iter().for_each(|host| draft.ignore(host.own));

    convert_general(&global, &hosts, &mut draft);
    let all = [hosts.as_slice(), &components].concat();
    network::convert(&global, &all, &directory_of(file), &mut draft);
    access::refuse_restricted_roles(&all, &mut draft);
    access::refuse_required_encryption(&all, &mut draft);
    access::refuse_closed_hosts(&hosts, &mut draft);
    access::note_hosts_without_logins(&hosts, &mut draft);
    access::refuse_isolated_components(&hosts, &components, &mut draft);
    external::convert(&hosts, &components, &mut draft);
    all.iter().for_each(|host| storage::check(host, &mut draft));
    let services = Vec::from_iter(
        components
            .iter()
            .map(|component| (components::parent(component, &domains), *component)),
    );
    let drafts = hosts.iter().map(|host| {
        let mut draft = draft.for_host();
        auth::convert(host, &mut draft);
        federation::convert(host, &hosts, &mut draft);
        modules::convert(host, &mut draft);
        groups::convert(host, &directory_of(file), &mut draft);
        components::convert_services(host, &services, &mut draft);
        (Scope::Domain(host.name()), draft)
    });
    draft.merge_hosts(drafts.collect());
    access::refuse_limited_federation(&all, &mut draft);
    access::note_hosts_without_tls(&hosts, &mut draft);
    all.iter()
        .for_each(|host| access::note_lost_limits(host, &mut draft));
    for section in sections {
        UNREAD.report(section, &mut draft);
    }
    Ok(draft)
}

fn convert_general(global: &Host<'_>, hosts: &[Host<'_>], draft: &mut Draft) {
    let mut admins = Vec::from_iter(global.option("admins").items());
    for host in hosts {
        if hosts
            .iter()
            .all(|other| other.name() == host.name() || other.name() == "localhost")
        {
            admins.extend(host.own.get("admins").items());
        } else {
            draft.note(
                host.own.get("admins"),
                Label::ActionNeeded,
                "not converted, because `general.admins` administer all domains",
            );
        }
        draft.old_database(host.option("sql"));
    }
    draft.set("general.admins", Vec::<&str>::new());
    for admin in admins {
        if let Some(jid) = admin.text() {
            draft.admin(jid, admin);
        }
    }
    draft.admin_commands(hosts.iter().any(|host| host.has("admin_adhoc")));
    draft.old_database(global.option("data_path"));
    log::convert(global.option("log"), hosts, draft);
}
