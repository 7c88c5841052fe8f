//! The options and modules of MongooseIM that have no conversion of their own.

use crate::note::Label;
use crate::unread::{UnreadKeys, has_descendant, is_false, is_listed, is_on};

const MESSAGE_FORMATS: &str = "mam_message_xml mam_message_eterm mam_message_compressed_eterm";

pub const UNREAD: UnreadKeys = UnreadKeys {
    conditional: &[
        (
            "archive_chat_markers",
            is_false,
            Label::LessPrivate,
            "receipts and chat markers are archived, which shows when each message was read",
        ),
        (
            "mod_smart_markers",
            |module, _| module.get("keep_private").flag(),
            Label::LessPrivate,
            "`keep_private` is not supported, so the other participants receive a user's chat markers",
        ),
        (
            "equal_occupants",
            is_on,
            Label::MoreOpen,
            "the creator of a MUC Light room is its owner, who can remove members and destroy it",
        ),
        (
            "hidden_components",
            is_on,
            Label::LessPrivate,
            "users can discover a [[component]] on the domains in its `hosts`",
        ),
        (
            "db_message_format",
            |format, _| !is_listed(MESSAGE_FORMATS, format.scalar().unwrap_or_default()),
            Label::LessPrivate,
            "your module no longer encodes or encrypts the archived messages",
        ),
        (
            "affiliations",
            |list, _| has_descendant(list, &|key| key.scalar() == Some("outcast")),
            Label::MoreOpen,
            "a new room has no bans",
        ),
        (
            "allow_multiple_owners",
            is_false,
            Label::NotUsed,
            "a MUC Light room always has one owner",
        ),
    ],
    known: &[
        (
            "same_mam_id_for_peers",
            Label::Lost,
            "the sender and the recipient know a message by different stanza IDs",
        ),
        (
            "plugin_module",
            Label::LessPrivate,
            "notifications have the sender and the text; see `modules.push.content`",
        ),
        (
            "mod_*commands",
            Label::Changed,
            "use `meerkatctl` or the admin API (`listen.admin`)",
        ),
        (
            "conflict_behaviour",
            Label::Changed,
            "set `several` in each [[component]]",
        ),
        (
            "max_stanza_size",
            Label::Changed,
            "`limits.stanza_bytes` and `s2s.stanza_bytes` apply",
        ),
        (
            "buffer buffer_max ack ack_freq stale_h",
            Label::Changed,
            "`limits.unacknowledged_stanzas` applies",
        ),
        (
            "inactivity max_wait max_pause server_acks",
            Label::Changed,
            "the settings of `modules.bosh` apply",
        ),
        (
            "ping_rate timeout",
            Label::Changed,
            "`modules.websocket.ping_seconds` and `c2s.ping_after_seconds` apply",
        ),
        (
            "rooms_per_user",
            Label::MoreOpen,
            "only `rooms_per_day` and `rooms_per_session` in [modules.muc] limit a user's rooms",
        ),
        (
            "is_archivable_message",
            Label::LessPrivate,
            "your module no longer keeps messages out of the archives",
        ),
        (
            "archive_chat_markers archive_groupchats",
            Label::Changed,
            "Meerkat's own rules select the messages to archive",
        ),
        (
            "rabbit sns",
            Label::Lost,
            "a [[webhook]] can pass the events on",
        ),
        (
            "mod_sic mod_amp mod_auth_token mod_keystore mod_global_distrib mod_jingle_sip mod_muc_log mod_smart_markers \
             mod_offline_chatmarkers mongoose_client_api* rooms_per_page",
            Label::Lost,
            "not supported",
        ),
    ],
    irrelevant: "backend *_backend iqdisc internal_databases num_acceptors workers wpool scope strategy call_timeout \
        max_fsm_queue hibernate* cache cache_* mod_cache_users async_writer db_message_format user_prefs_store \
        rdbms_server_type all_metrics_are_global users_number_estimate dhfile shared versioning store_current_id \
        service_mongoose_system_metrics service_admin_extra service_domain_db language transport \
        users_can_see_hidden_services hidden_components add_acl outgoing_pools redis sasl_external timeout_action ping_interval \
        ping_req_timeout last_item_cache backwards_compatible_session allow_multiple_connections",
    restrictive: &[
        (
            "allowed_categories handlers",
            "list of the operations of a listener",
            "allow all; a token's role limits its caller",
        ),
        (
            "allowed_*",
            "authentication settings for one listener",
            "allow the same logins on all listeners",
        ),
        (
            "dn_filter local_filter",
            "second LDAP filter",
            "rely on `filter`, for example with `memberOf`",
        ),
        (
            "http_auth_pool",
            "HTTP check of room passwords",
            "check joins with `modules.filter` instead",
        ),
    ],
};
