//! Prosody's `prosody.cfg.lua`, with the defaults of versions 0.12 and 13.

mod auth;
mod components;
mod expressions;
mod modules;
mod network;
mod statements;

use std::path::Path;

use crate::ConvertError;
use crate::draft::Draft;
use crate::files::directory_of;
use crate::tree::{ABSENT, Node};
use crate::unread::UnreadKeys;

const UNREAD: UnreadKeys = UnreadKeys {
    irrelevant: "pidfile daemonize posix prosody_user prosody_group run_as_root plugin_paths plugin_server installer_* \
        use_libevent network_backend network_settings gc *storage *_cache_size admin_socket cross_domain_* dhparam \
        statistics* s2s_require_encryption access_control_allow_methods access_control_allow_headers \
        access_control_allow_credentials access_control_max_age",
    restrictive: "*_blocklist *_denylist *captcha* register_dnsbl* limit_auth require_* e2e_policy muc_access_control",
};

pub fn convert(text: &str, file: &Path) -> Result<Draft, ConvertError> {
    let sections = statements::parse(text, file)?;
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
    components::convert_external(&components, &mut draft);
    let drafts = hosts.iter().map(|host| {
        let mut draft = draft.for_host();
        auth::convert(host, &mut draft);
        network::convert_federation(host, &mut draft);
        modules::convert(host, &mut draft);
        components::convert_services(host, &components, &domains, &mut draft);
        (Some(host.name()), draft)
    });
    draft.merge_hosts(drafts.collect());
    for section in &sections {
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

/// The configuration as one `VirtualHost` or `Component` sees it.
#[derive(Clone, Copy)]
struct Host<'a> {
    root: &'a Node,
    own: &'a Node,
}

impl<'a> Host<'a> {
    fn name(&self) -> &'a str {
        &self.own.name
    }

    fn is_component(&self) -> bool {
        self.own.get("component_module").is_set()
    }

    fn option(&self, name: &str) -> &'a Node {
        self.own.child(name).or(self.root.child(name))
    }

    /// Whether a module is loaded. A host adds to the global list, and a component has only its own.
    fn has(&self, module: &str) -> bool {
        let mut is_listed = self.own.get("component_module").text() == Some(module);
        for scope in [
            self.own,
            if self.is_component() {
                &ABSENT
            } else {
                self.root
            },
        ] {
            for entry in scope.get("modules_enabled").items() {
                // Reading an entry that is not a string fails the conversion.
                if entry.scalar().is_none_or(|name| name == module) {
                    is_listed |= entry.text().is_some();
                }
            }
        }
        !self.disables(module) && is_listed
    }

    fn has_any(&self, modules: &[&str]) -> bool {
        // All are looked up, so that all are marked as read.
        modules.iter().filter(|module| self.has(module)).count() > 0
    }

    fn disables(&self, module: &str) -> bool {
        self.option("modules_disabled").texts().contains(&module)
            && !self.own.get("modules_enabled").child(module).is_set()
    }

    /// Reads a retention period in whole days, rounded up. The default is one week.
    fn retention_days(&self, option: &str) -> i64 {
        let node = self.option(option);
        match node.seconds().or_else(|| node.boolean().map(|_| i64::MAX)) {
            Some(..=0 | i64::MAX) => i64::MAX,
            Some(seconds) => (seconds - 1) / 86_400 + 1,
            None => 7,
        }
    }
}
