//! The notes for the defaults that stay in effect after a conversion.

use meerkat_config::{Archiving, AuthBackend, Config, HttpTls, Mechanism};

use crate::draft::Draft;
use crate::note::Label;

pub(super) fn admin_listener(_: &Config, draft: &mut Draft) {
    if draft.get("listen.admin").is_none() {
        draft.note_setting(
            "listen.admin",
            Label::Changed,
            "127.0.0.1:5551 serves the admin API and the console to callers with a token",
        );
    }
}

pub(super) fn health_checks(result: &Config, draft: &mut Draft) {
    if result.listen.metrics.iter().any(|it| it.ip.is_none()) {
        let message = "port 9100 serves health checks on all addresses, and metrics to loopback";
        draft.note_setting("listen.metrics", Label::Changed, message);
    }
}

pub(super) fn session_tickets(_: &Config, draft: &mut Draft) {
    draft.note_setting(
        "tls.session_tickets",
        Label::Changed,
        "clients can resume TLS sessions with tickets",
    );
}

/// MongooseIM and ejabberd offer PLAIN over unencrypted WebSocket and BOSH, where a proxy often
/// terminates TLS.
pub(super) fn plain_needs_tls(result: &Config, draft: &mut Draft) {
    let modules = &result.modules;
    let is_unencrypted = (modules.websocket.enabled || modules.bosh.enabled)
        && (result.listen.http.iter()).any(|it| {
            it.tls == HttpTls::None && (!modules.websocket.require_tls || it.ip.is_loopback())
        });
    let has_only_plain = (result.general.hosts.iter()).any(|host| {
        result.auth_backend(host) != AuthBackend::Anonymous
            && result.mechanisms(host) == [Mechanism::Plain]
    });
    if is_unencrypted && !result.auth.plain_without_tls {
        draft.note_setting(
            "listen.http",
            if has_only_plain {
                Label::ActionNeeded
            } else {
                Label::Stricter
            },
            "PLAIN needs TLS; a proxy that terminates it must be in `trusted_proxies`, \
             and send X-Forwarded-Proto",
        );
    }
}

pub(super) fn pages(result: &Config, draft: &mut Draft) {
    const KEY: &str = "modules.devices.account_page";
    if result.listen.http.is_empty() {
        return;
    }
    draft.note_setting(
        "listen.http",
        Label::Changed,
        "each listener also serves host-meta, and a front page with the server's name",
    );
    if !result.has_account_page() {
        return;
    }
    if result.c2s.denied_accounts.is_empty() {
        let message = "users can sign in at /account/, and see their devices and data";
        draft.note_setting(KEY, Label::Changed, message);
    } else {
        let message = "users can sign in at /account/, also those in `c2s.denied_accounts`";
        draft.note_setting(KEY, Label::MoreOpen, message);
    }
}

pub(super) fn device_list(result: &Config, draft: &mut Draft) {
    let days = result.modules.devices.forget_days;
    let message = format!("the time of each device's last login is kept for {days} days");
    draft.note_setting("modules.devices.forget_days", Label::Changed, &message);
}

/// Clients name their devices only in SASL2 (XEP-0388 section 2.3).
pub(super) fn device_names(result: &Config, draft: &mut Draft) {
    if result.auth.sasl2 {
        draft.note_setting(
            "modules.devices.keep_names",
            Label::LessPrivate,
            "the names of each account's devices and apps are stored",
        );
    }
}

pub(super) fn saved_messages(result: &Config, draft: &mut Draft) {
    let archives_all = result.modules.mam.enabled
        && result.modules.mam.default == Archiving::Always
        && (result.general.hosts.iter())
            .all(|host| result.default_archiving(host) == Archiving::Always);
    draft.note_setting(
        "messages.save",
        if archives_all {
            Label::Changed
        } else {
            Label::LessPrivate
        },
        "a message that is not archived is also written to disk until it is delivered; \
         \"unless-delivered\" avoids that, but a crash can then lose it",
    );
}

pub(super) fn archived_markers(result: &Config, draft: &mut Draft) {
    if result.modules.mam.enabled {
        draft.note_setting(
            "modules.mam",
            Label::Changed,
            "archives also have delivery receipts and read markers, with their times",
        );
    }
}

pub(super) fn open_registration(result: &Config, draft: &mut Draft) {
    if result.modules.register.enabled {
        draft.note_setting(
            "modules.register",
            Label::Stricter,
            "users cannot register a deleted name on a domain that federates, and need an \
             invitation to join a group of everyone or an isolated domain",
        );
    }
}

pub(super) fn federation_security(_: &Config, draft: &mut Draft) {
    if draft.is_federated() {
        draft.note_setting(
            "s2s",
            Label::Stricter,
            "other servers must use TLS, and those in a private network need `private_addresses`",
        );
    }
}

pub(super) fn federation_queue(result: &Config, draft: &mut Draft) {
    let stores_messages = result.modules.offline.enabled || result.modules.mam.enabled;
    if draft.is_federated() {
        draft.note_setting(
            "s2s.wait_hours",
            if stores_messages {
                Label::Changed
            } else {
                Label::LessPrivate
            },
            "a message to another server is kept on disk until that server takes it, for up to a day",
        );
    }
}

pub(super) fn anonymous_reach(result: &Config, draft: &mut Draft) {
    if result.uses_auth_backend(AuthBackend::Anonymous) {
        draft.note_setting(
            "auth.anonymous.may_reach",
            Label::Stricter,
            "anonymous users reach only their own domain and its rooms; list any other services here",
        );
    }
}

pub(super) fn room_succession(result: &Config, draft: &mut Draft) {
    if result.modules.muc.enabled {
        draft.note_setting(
            "modules.muc.replace_deleted_owners",
            Label::MoreOpen,
            "when a room's only owner is deleted, an admin or a member of the room takes over",
        );
    }
}

pub(super) fn occupant_ids(result: &Config, draft: &mut Draft) {
    if result.modules.muc.enabled {
        draft.note_setting(
            "modules.muc",
            Label::Changed,
            "each occupant has a stable ID (XEP-0421), which links the nicknames that it uses in a room",
        );
    }
}

pub(super) fn member_lists(result: &Config, draft: &mut Draft) {
    let muc = &result.modules.muc;
    if muc.enabled {
        draft.note_setting(
            "modules.muc.non_anonymous",
            if muc.non_anonymous {
                Label::LessPrivate
            } else {
                Label::Changed
            },
            "the members of every non-anonymous room can read the JIDs of its absent members",
        );
    }
}

/// Without federation, the old server could not notify a service that a user chose.
pub(super) fn web_push(result: &Config, draft: &mut Draft) {
    if result.modules.push.enabled {
        let label = if draft.is_federated() {
            Label::Changed
        } else {
            Label::MoreOpen
        };
        draft.note_setting(
            "modules.push",
            label,
            "apps can also register public Web Push endpoints, to which the server sends requests",
        );
    }
}

/// MongooseIM's credentials always last an hour.
pub(super) fn turn_credentials(result: &Config, draft: &mut Draft) {
    let services = &result.modules.external_services.services;
    if services.iter().any(|service| service.secret.is_some()) {
        draft.note_setting(
            "modules.external_services.hours",
            Label::MoreOpen,
            "TURN credentials are valid for a week instead of an hour",
        );
    }
}

pub(super) fn room_registration(result: &Config, draft: &mut Draft) {
    if result.modules.muc.enabled {
        draft.note_setting(
            "modules.muc",
            Label::Changed,
            "users without an affiliation can also reserve a nickname in an open room",
        );
    }
}

/// On the old servers, every new PEP node is for presence subscribers.
pub(super) fn open_nodes(result: &Config, draft: &mut Draft) {
    if result.modules.pep.enabled {
        draft.note_setting(
            "modules.pep",
            Label::Changed,
            "anyone can read a new node for a vCard4, OMEMO keys or microblog comments, \
             unless the app sets an access model",
        );
    }
}

/// By default, MongooseIM keeps 10 items, ejabberd 1,000 and Prosody at most 256.
pub(super) fn kept_items(result: &Config, draft: &mut Draft) {
    if result.modules.pubsub.enabled || result.modules.pep.enabled {
        draft.note_setting(
            "modules.pubsub.items_per_node",
            Label::Changed,
            "a node can keep 10,000 items, which is more than the old server's default",
        );
    }
}

pub(super) fn hibernation(result: &Config, draft: &mut Draft) {
    if result.modules.push.enabled && result.c2s.resume_seconds > 0 {
        draft.note_setting(
            "modules.push.hibernation_seconds",
            Label::Changed,
            "a disconnected session with push stays online, and can be resumed, for three days",
        );
    }
}

pub(super) fn spam_reports(result: &Config, draft: &mut Draft) {
    if result.modules.blocking.enabled {
        draft.note_setting(
            "modules.blocking",
            Label::Changed,
            "a spam report in a block request is stored, and sent to `general.admins`",
        );
    }
}
