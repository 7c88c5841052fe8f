//! The list of what Meerkat does by default and an old server may not, with each converter's
//! decision.
//!
//! A source has no key for most of these, so reporting unread keys cannot reveal them. A test
//! requires each key of Meerkat to be either in this list or in `tests/reviewed_keys.txt`.

mod notes;

use meerkat_config::Config;

use self::Decision::{Converted, Noted, Off, Same};
use crate::Format;
use crate::draft::Draft;

/// One default of Meerkat.
pub struct MeerkatDefault {
    /// The row in the manual.
    #[cfg_attr(not(test), expect(dead_code))]
    pub description: &'static str,
    /// The keys that control it, separated by spaces. Each has the default that was reviewed, as in
    /// `tests/reviewed_keys.txt`.
    pub keys: &'static str,
    /// The decisions for MongooseIM, ejabberd and Prosody. A server can run directly on a
    /// `mongooseim.toml`, and an upgrade must not change its behavior. A difference that a release
    /// has left in place therefore stays a note for MongooseIM.
    pub decisions: [Decision; 3],
}

/// The way in which a converter accounts for a default.
#[derive(Clone, Copy)]
pub enum Decision {
    /// The converter derives the keys, or a note, from the source.
    Converted,
    /// The old server never does this, so the keys become false.
    Off,
    /// The default stays, and this function adds a note if it applies to the result.
    Noted(fn(&Config, &mut Draft)),
    /// The old server does the same.
    Same,
}

pub const DEFAULTS: &[MeerkatDefault] = &[
    MeerkatDefault {
        description: "Listens for clients, servers, components and HTTP",
        keys: "listen.c2s.ip=:: listen.c2s.tls=starttls listen.s2s.ip=:: \
            listen.component.ip=127.0.0.1 listen.http.ip=:: listen.http.tls=none",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Serves health checks, and metrics to loopback",
        keys: "listen.metrics.ip",
        decisions: [Noted(notes::health_checks); 3],
    },
    MeerkatDefault {
        description: "Serves the admin API on loopback",
        keys: "listen.admin.ip=127.0.0.1 listen.admin.tls=none \
            listen.admin.serves=[api,console,graphql]",
        decisions: [Noted(notes::admin_listener); 3],
    },
    MeerkatDefault {
        description: "Gives administrators all commands in their clients",
        keys: "general.admins",
        // MongooseIM has no such accounts, so the list stays empty.
        decisions: [Same, Converted, Converted],
    },
    MeerkatDefault {
        description: "Logs logins",
        keys: "general.log_level=info",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Logs IP addresses",
        keys: "general.log_addresses=true",
        // MongooseIM adds `dest_address` to each log entry of a client.
        decisions: [Same, Converted, Converted],
    },
    MeerkatDefault {
        description: "Issues TLS session tickets",
        keys: "tls.session_tickets=true",
        // Both ejabberd and Prosody set OpenSSL's `SSL_OP_NO_TICKET`.
        decisions: [Noted(notes::session_tickets), Off, Off],
    },
    MeerkatDefault {
        description: "Offers all SASL mechanisms, login tokens and stream resumption",
        keys: "auth.mechanisms=[SCRAM-SHA-512-PLUS,SCRAM-SHA-256-PLUS,SCRAM-SHA-1-PLUS,\
            SCRAM-SHA-512,SCRAM-SHA-256,SCRAM-SHA-1,PLAIN] auth.fast.enabled=true auth.fast.days \
            c2s.resume_seconds",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Serves WebSocket and BOSH",
        keys: "modules.websocket.enabled=true modules.bosh.enabled=true",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Accepts them from any origin",
        keys: "modules.websocket.origins=[*]",
        decisions: [Same, Converted, Converted],
    },
    MeerkatDefault {
        description: "Requires TLS for credentials over HTTP",
        keys: "modules.websocket.require_tls=true",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Offers PLAIN over them only with TLS, or behind a trusted proxy",
        keys: "",
        decisions: [
            Noted(notes::plain_needs_tls),
            Noted(notes::plain_needs_tls),
            Converted,
        ],
    },
    MeerkatDefault {
        description: "Serves a front page and an account page",
        keys: "modules.devices.account_page=true",
        decisions: [Noted(notes::pages); 3],
    },
    MeerkatDefault {
        description: "Serves a web client, and creates invitations",
        keys: "modules.web_client.enabled=true modules.invites.enabled=true",
        decisions: [Off, Converted, Converted],
    },
    MeerkatDefault {
        description: "Lets users change their passwords and delete their accounts",
        keys: "modules.register.self_service=true",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Limits the first contacts of accounts from open registration",
        keys: "",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Reserves deleted names, and keeps open registration out of groups and tenants",
        keys: "",
        decisions: [Noted(notes::open_registration); 3],
    },
    MeerkatDefault {
        description: "Records each device's last login",
        keys: "modules.devices.forget_days modules.devices.per_account",
        decisions: [Noted(notes::device_list); 3],
    },
    MeerkatDefault {
        description: "Records the names of devices and apps",
        keys: "modules.devices.keep_names=true",
        decisions: [Noted(notes::device_names), Off, Converted],
    },
    MeerkatDefault {
        description: "Writes each message to disk before delivery",
        keys: "messages.save=always",
        // The other mode can lose acknowledged messages, so only the operator may choose it.
        decisions: [Noted(notes::saved_messages); 3],
    },
    MeerkatDefault {
        description: "Keeps offline messages, and archives all messages forever",
        keys: "modules.offline.enabled=true modules.mam.enabled=true modules.mam.default=always \
            modules.mam.retention_days",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Archives delivery receipts and read markers",
        keys: "",
        decisions: [
            Noted(notes::archived_markers),
            Noted(notes::archived_markers),
            Same,
        ],
    },
    MeerkatDefault {
        description: "Has an inbox and MUC Light",
        keys: "modules.inbox.enabled=true modules.muc_light.enabled=true",
        decisions: [Converted, Off, Off],
    },
    MeerkatDefault {
        description: "Federates, and lets accounts reach every domain",
        keys: "s2s.policy=verified modules.reach.level=all",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Federates only with TLS and public addresses",
        keys: "s2s.private_addresses=false",
        decisions: [Noted(notes::federation_security); 3],
    },
    MeerkatDefault {
        description: "Keeps messages for unreachable servers on disk",
        keys: "s2s.wait_hours s2s.reached_days",
        decisions: [Noted(notes::federation_queue); 3],
    },
    MeerkatDefault {
        description: "Delivers messages from strangers",
        keys: "modules.spam.strangers=allow",
        // MongooseIM has no module that blocks them.
        decisions: [Same, Converted, Converted],
    },
    MeerkatDefault {
        description: "Delivers IQs to a session without a presence subscription",
        keys: "domain.strict_iq=false",
        decisions: [Same; 3],
    },
    MeerkatDefault {
        description: "Confines anonymous users to their domain and its rooms",
        keys: "auth.anonymous.may_reach",
        decisions: [Noted(notes::anonymous_reach); 3],
    },
    MeerkatDefault {
        description: "Lets all accounts create public, archived rooms, and all occupants invite",
        keys: "modules.muc.enabled=true modules.muc.creators=everybody modules.muc.inviters=anyone \
            modules.muc.archive=true modules.muc.persistent=false modules.muc.public=true \
            modules.muc.members_only=false modules.muc.moderated=false \
            modules.muc.private_messages=anyone modules.muc.history",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Promotes a member when a room's only owner is deleted",
        keys: "modules.muc.replace_deleted_owners=true",
        decisions: [Noted(notes::room_succession), Off, Off],
    },
    MeerkatDefault {
        description: "Gives room occupants stable IDs",
        keys: "",
        // Only recent versions of ejabberd always add them, and a file does not show its version.
        decisions: [Noted(notes::occupant_ids), Noted(notes::occupant_ids), Same],
    },
    MeerkatDefault {
        description: "Lets the members of a non-anonymous room read its member list",
        keys: "",
        // Prosody does this only in members-only rooms, and MongooseIM only for chosen roles.
        decisions: [Noted(notes::member_lists), Same, Noted(notes::member_lists)],
    },
    MeerkatDefault {
        description: "Lets users without an affiliation reserve a nickname in a room",
        keys: "",
        // The other two register nicknames with the service, and ejabberd has a rule for that.
        decisions: [Same, Converted, Noted(notes::room_registration)],
    },
    MeerkatDefault {
        description: "Has PEP, and lets all accounts create PubSub nodes",
        keys: "modules.pep.enabled=true modules.pubsub.enabled=true \
            modules.pubsub.creators=everybody",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Lets anyone read a new vCard4 or OMEMO node",
        keys: "",
        decisions: [Noted(notes::open_nodes); 3],
    },
    MeerkatDefault {
        description: "Keeps 10,000 items in a PubSub node",
        keys: "",
        decisions: [Noted(notes::kept_items); 3],
    },
    MeerkatDefault {
        description: "Names the publisher of each PubSub item",
        keys: "",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Accepts uploads, and deletes them after 30 days",
        keys: "modules.upload.enabled=true modules.upload.max_file_bytes \
            modules.upload.expire_after_days",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Sends push notifications",
        keys: "modules.push.enabled=true modules.push.content=count",
        decisions: [Converted; 3],
    },
    MeerkatDefault {
        description: "Keeps a disconnected session with push for three days",
        keys: "",
        decisions: [Noted(notes::hibernation), Converted, Converted],
    },
    MeerkatDefault {
        description: "Sends them also to Web Push endpoints",
        keys: "",
        decisions: [Noted(notes::web_push); 3],
    },
    MeerkatDefault {
        description: "Issues TURN credentials for a week",
        keys: "modules.external_services.hours",
        decisions: [Noted(notes::turn_credentials), Converted, Converted],
    },
    MeerkatDefault {
        description: "Stores the spam reports in block requests",
        keys: "",
        decisions: [Noted(notes::spam_reports); 3],
    },
    MeerkatDefault {
        description: "Has vCards, last activity, version, time and other small extensions",
        keys: "modules.vcard.enabled=true modules.last_activity.enabled=true \
            modules.version.enabled=true modules.time.enabled=true modules.ping.enabled=true \
            modules.private.enabled=true modules.blocking.enabled=true \
            modules.carbons.enabled=true modules.csi.enabled=true",
        decisions: [Converted; 3],
    },
];

impl MeerkatDefault {
    pub fn decision(&self, format: Format) -> Decision {
        let [mongooseim, ejabberd, prosody] = self.decisions;
        match format {
            Format::Mongooseim => mongooseim,
            Format::Ejabberd => ejabberd,
            Format::Prosody => prosody,
        }
    }

    /// Returns the keys without their defaults.
    pub fn key_names(&self) -> impl Iterator<Item = &'static str> {
        let keys = self.keys.split_whitespace();
        keys.filter_map(|key| key.split('=').next())
    }
}

/// Writes out the behavior that all installations of the old server have.
pub fn write_old_behavior(format: Format, draft: &mut Draft) {
    for default in DEFAULTS {
        match default.decision(format) {
            Off => default.key_names().for_each(|key| draft.set(key, false)),
            Converted | Noted(_) | Same => {}
        }
    }
    close_account_page(draft);
    let is_open = draft.is_enabled("register") && draft.get("modules.register.networks").is_none();
    if is_open && draft.is_federated() {
        draft.set("modules.spam.new_account_contacts_per_day", "none");
    }
}

/// Reports the defaults that stay in effect. `result` is the validated draft.
pub fn note_differences(format: Format, result: &Config, draft: &mut Draft) {
    for default in DEFAULTS {
        if let Noted(note) = default.decision(format) {
            note(result, draft);
        }
    }
}

/// An HTTP listener that served no logins, but only uploads for example, gets no password form.
fn close_account_page(draft: &mut Draft) {
    let had_logins = draft.is_enabled("bosh") || draft.is_enabled("websocket");
    if !had_logins && !draft.list("listen.http").is_empty() {
        draft.set("modules.devices.account_page", false);
    }
}
