//! `mod_register` and `mod_invites`.

use super::Host;
use crate::access::Audience;
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::Node;

pub(super) fn convert(host: &Host<'_>, draft: &mut Draft) {
    convert_invites(host, draft);
    let module = host.module("mod_register");
    let timeout = host.option("registration_timeout").seconds().unwrap_or(600);
    let may_remove = host
        .access_rule(module.get("access_remove"), "all")
        .allowed()
        .includes_local();
    draft.set(
        "modules.register.self_service",
        module.is_set() && may_remove,
    );
    if !draft.enable("register", module.visit()) {
        return;
    }
    if !may_remove {
        draft.note(
            module.get("access_remove"),
            Label::Stricter,
            "users can neither delete their accounts nor change their passwords",
        );
    }
    convert_access(host, module, draft);
    draft.note(
        module.get("access_from"),
        Label::Lost,
        "accounts cannot register other accounts",
    );
    draft.set(
        "modules.register.captcha",
        module.get("captcha_protected").flag(),
    );
    draft.registration_options(module, timeout, host.name);
    let hide = host.option("hide_sensitive_log_data");
    if hide.flag() && draft.get("modules.register.notify_admins") == Some(&true.into()) {
        let message = "the messages of `modules.register.notify_admins` have the IP address";
        draft.note(hide, Label::LessPrivate, message);
    }
}

fn convert_access(host: &Host<'_>, module: &Node, draft: &mut Draft) {
    let rule = |name| host.access_rule(module.get(name), "all");
    let names = rule("access").within(host.name);
    let redirect = module.get("redirect_url");
    draft.note(
        redirect,
        Label::Stricter,
        "registration is disabled, without a link to your page",
    );
    draft.enable(
        "register",
        !redirect.is_set() & may_register(host, "mod_register")
            && names.allowed() != Audience::Nobody,
    );
    let is_limited = rule("ip_access").convert_registration_networks(draft);
    // Meerkat would see the address of a proxy that it does not trust, which the rule may allow.
    if is_limited
        && draft.is_enabled("register")
        && host.option("trusted_proxies").scalar() == Some("all")
    {
        draft.enable("register", false);
        draft.note_setting(
            "modules.register.enabled",
            Label::ActionNeeded,
            "enable it after you have set `trusted_proxies`",
        );
    }
    let are_names_converted = names.convert_registration_names(draft);
    if draft.is_enabled("invites") {
        for (key, is_lost) in [("ip_access", is_limited), ("access", !are_names_converted)] {
            if is_lost {
                draft.note(
                    module.get(key),
                    Label::MoreOpen,
                    "this rule does not apply to invited users",
                );
            }
        }
    }
}

/// Whether `mod_register` lets a module create accounts.
fn may_register(host: &Host<'_>, module: &str) -> bool {
    let allowed = host.module("mod_register").get("allow_modules");
    let names = allowed.texts_or(&["all"]);
    names.contains(&"all") || names.contains(&module)
}

fn convert_invites(host: &Host<'_>, draft: &mut Draft) {
    let module = host.module("mod_invites");
    if !draft.enable("invites", module.visit()) {
        return;
    }
    let inviters = host
        .access_rule(module.get("access_create_account"), "none")
        .allowed();
    draft.set(
        "modules.invites.who",
        if inviters.includes_local() && may_register(host, "mod_invites") {
            "everybody"
        } else {
            "admins"
        },
    );
    draft.set_some("modules.invites.site_name", module.get("site_name").text());
    draft.set_some(
        "modules.invites.per_account",
        module.get("max_invites").integer(),
    );
    let lifetime = module.get("token_expire_seconds").seconds();
    draft.set(
        "modules.invites.days",
        lifetime.map_or(5, |seconds| seconds / 86_400),
    );
}
