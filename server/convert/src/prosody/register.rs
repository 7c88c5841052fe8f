//! Registration and invitations.

use super::Host;
use crate::access::{Audience, Pattern, Rule};
use crate::draft::Draft;
use crate::note::Label;

/// The default of `block_registrations_users`.
const RESERVED_NAMES: &str = "abuse admin administrator hostmaster info news noc operator owner postmaster register \
    registration root security service signup support sysadmin sysop system test trouble webmaster www xmpp";
const LONGEST_RESERVATION_DAYS: i64 = 36_500;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    let has_invites = host.has("invites_register");
    convert_invites(host, has_invites, draft);
    draft.set(
        "modules.register.self_service",
        host.has_any(&["register", "user_account_management"])
            && !host.disables("user_account_management"),
    );
    let is_invite_only = host
        .option("registration_invite_only")
        .boolean()
        .unwrap_or(true)
        && has_invites;
    let is_allowed = (host.option("allow_registration").flag()
        && host.has("register")
        && !host.disables("register_ibr"))
        | host.has("register_ibr");
    let is_redirected = host.has("register_redirect");
    if is_redirected {
        draft.note(
            host.module_entry("register_redirect"),
            Label::Stricter,
            "registration is disabled, without a link to your page",
        );
    }
    // `auth_ccert` cannot create accounts.
    let is_open = is_allowed && !is_invite_only && !is_redirected && !host.uses_certificates();
    draft.enable("register", is_open);
    let networks = registration_networks(host);
    if networks.convert_registration_networks(draft) && has_invites {
        draft.refuse_rule(
            networks.key,
            "limit on the addresses of invited users",
            "let invited users register from any address",
        );
    }
    if host.has("block_registrations") {
        convert_reserved_names(host, is_open || has_invites, draft);
    }
    convert_limits(host, draft);
    convert_messages(host, draft);
}

fn convert_invites(host: &Host<'_>, has_invites: bool, draft: &mut Draft) {
    if draft.enable(
        "invites",
        host.has_any(&["invites", "invites_adhoc"]) || has_invites,
    ) {
        // Users invite others to register only through the command that invites a contact.
        let command = host.option("allow_contact_invites");
        let has_command = command.boolean().unwrap_or(true);
        if !has_command {
            draft.note(
                command,
                Label::MoreOpen,
                "users can create invitations that only add a contact",
            );
        }
        let can_invite = has_invites
            && has_command
            && host.has("invites_adhoc")
            && !host.disables("register_ibr");
        let who = if host.option("allow_user_invites").flag() && can_invite {
            "everybody"
        } else {
            "admins"
        };
        draft.set("modules.invites.who", who);
        if !host.has("invites_adhoc") {
            draft.note_setting(
                "modules.invites",
                Label::Changed,
                "users can create invitations that only add a contact",
            );
        }
        draft.unevaluated(host.option("site_name"), "modules.invites.site_name");
        draft.set_some(
            "modules.invites.site_name",
            host.option("site_name").scalar(),
        );
        draft.set("modules.invites.days", host.retention_days("invite_expiry"));
    }
}

fn convert_limits(host: &Host<'_>, draft: &mut Draft) {
    let period = host
        .option("registration_throttle_period")
        .or(host.option("min_seconds_between_registrations"));
    if let Some(seconds) = period.period() {
        draft.registration_rate(
            host.option("registration_throttle_max")
                .integer()
                .unwrap_or(1),
            seconds,
        );
    }
    if host.has("captcha_registration") {
        draft.set("modules.register.captcha", true);
    }
    if host.has("password_policy") {
        let length = host.option("password_policy").get("length").integer();
        draft.set("modules.register.min_password_length", length.unwrap_or(8));
    }
    if host.has("tombstones") {
        let expires = host.option("user_tombstone_expiry").is_set();
        let days = if expires {
            host.retention_days("user_tombstone_expiry")
        } else {
            i64::MAX
        };
        draft.set(
            "modules.register.keep_deleted_days",
            days.min(LONGEST_RESERVATION_DAYS),
        );
    }
}

fn convert_messages(host: &Host<'_>, draft: &mut Draft) {
    if host.has("watchregistrations") {
        let watchers = host
            .option("registration_watchers")
            .or(host.option("admins"));
        draft.registration_watchers(host.module_entry("watchregistrations"), &watchers.texts());
    }
    if host.has("welcome") {
        let text = host
            .option("welcome_message")
            .text()
            .map(|text| text.replace("$host", host.name()));
        match text.filter(|text| !text.contains("$username")) {
            Some(text) => draft.set("modules.register.welcome_message", text),
            None => draft.note(
                host.module_entry("welcome"),
                Label::Changed,
                "set `modules.register.welcome_message`, which cannot contain the username",
            ),
        }
    }
}

/// Patterns restrict nothing while no user can register.
fn convert_reserved_names(host: &Host<'_>, can_register: bool, draft: &mut Draft) {
    let option = |name| host.option(&format!("block_registrations_{name}"));
    let names = option("users").texts_or(&Vec::from_iter(RESERVED_NAMES.split_whitespace()));
    draft.reserve_names(&names);
    if !can_register {
        return;
    }
    if !names.is_empty() && option("confusable").boolean() != Some(false) {
        draft.note(
            host.module_entry("block_registrations"),
            Label::MoreOpen,
            "names that only look like `modules.register.reserved_names` can be registered",
        );
    }
    for source in option("matching").items() {
        match source.text().map(Pattern::of_lua) {
            Some(Some(pattern)) => draft.deny_names("register", &pattern, source),
            Some(None) => draft.refuse_pattern("register", source),
            None => {}
        }
    }
    for source in option("require").items() {
        match source.text().map(Pattern::of_lua) {
            Some(Some(pattern)) => draft.require_names("register", &[pattern], source),
            Some(None) => draft.refuse_pattern("register", source),
            None => {}
        }
    }
}

fn registration_networks<'a>(host: &Host<'a>) -> Rule<'a> {
    let option = |name, former| host.option(name).or(host.option(former));
    let only = option("allowlist_registration_only", "whitelist_registration_only");
    let denied = option("registration_blocklist", "registration_blacklist");
    let listed =
        option("registration_allowlist", "registration_whitelist").texts_or(&["127.0.0.1", "::1"]);
    let (key, allowed) = if only.flag() {
        (only, listed)
    } else {
        (denied, vec!["0.0.0.0/0", "::/0"])
    };
    let clauses = [(denied.texts(), "deny"), (allowed, "allow")]
        .into_iter()
        .flat_map(|(networks, value)| {
            networks
                .into_iter()
                .map(move |network| (Audience::of_network(network), value))
        });
    Rule {
        key,
        clauses: clauses.collect(),
    }
}
