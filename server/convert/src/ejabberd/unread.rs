//! The options and modules of ejabberd that have no conversion of their own.

use crate::note::Label;
use crate::unread::{UnreadKeys, has_descendant, is_false, is_listed, is_on};

/// The CORS headers are not among these, because they only grant access.
const PROTECTIVE_HEADERS: &str = "strict-transport-security content-security-policy x-frame-options \
    referrer-policy x-robots-tag cache-control";

pub const UNREAD: UnreadKeys = UnreadKeys {
    conditional: &[
        (
            "custom_headers",
            |headers, _| {
                has_descendant(headers, &|header| {
                    is_listed(PROTECTIVE_HEADERS, &header.name.to_lowercase())
                })
            },
            Label::MoreOpen,
            "Meerkat sends only its own headers; let a reverse proxy add these",
        ),
        (
            "custom_headers",
            |headers, _| {
                has_descendant(headers, &|header| {
                    header
                        .name
                        .eq_ignore_ascii_case("access-control-allow-origin")
                        && header.scalar() != Some("*")
                })
            },
            Label::Changed,
            "the pages of any origin can use an upload's URL if they know it",
        ),
        (
            "outgoing_s2s_ipv?_address",
            |address, draft| draft.is_federated() && address.scalar() != Some("undefined"),
            Label::LessPrivate,
            "the system chooses the source address, so other servers can see another one",
        ),
        (
            "store_empty_body",
            is_false,
            Label::LessPrivate,
            "receipts, markers and reactions are also stored for offline users",
        ),
        (
            "disable_sasl_mechanisms",
            |list, _| {
                list.texts()
                    .iter()
                    .any(|name| name.eq_ignore_ascii_case("anonymous"))
            },
            Label::MoreOpen,
            "a domain for anonymous users offers this mechanism",
        ),
        (
            "captcha_limit",
            |limit, draft| {
                limit.integer() != Some(i64::MAX)
                    && draft.get("modules.register.captcha") == Some(&true.into())
            },
            Label::MoreOpen,
            "Meerkat's own limits apply to the requests for a CAPTCHA",
        ),
        (
            "rm_on_unregister",
            is_on,
            Label::NotUsed,
            "deleting an account always deletes its files",
        ),
        (
            "auth_type",
            |kind, _| kind.scalar() == Some("anonymous"),
            Label::NotUsed,
            "the proxy asks for no password",
        ),
    ],
    known: &[
        (
            "file_mode dir_mode",
            Label::Changed,
            "the umask applies, which is 0077 in Meerkat's systemd unit",
        ),
        (
            "ldap_tls_certfile",
            Label::ActionNeeded,
            "Meerkat presents no certificate to the LDAP server, which must accept `auth.ldap.bind_dn`",
        ),
        (
            "service_url",
            Label::ActionNeeded,
            "your service no longer decides on uploads; Meerkat stores new files itself",
        ),
        (
            "anonymous_protocol",
            Label::Changed,
            "anonymous users log in only with SASL ANONYMOUS",
        ),
        (
            "define_keyword define_macro",
            Label::ActionNeeded,
            "a domain's own definitions are not applied; write out their values, and convert again",
        ),
        (
            "outgoing_s2s_timeout",
            Label::Changed,
            "`s2s.connect_seconds` applies",
        ),
        (
            "max_stanza_size",
            Label::MoreOpen,
            "`s2s.stanza_bytes` also applies to components",
        ),
        (
            "max_stanza_elements",
            Label::MoreOpen,
            "set `limits.stanza_elements`, which affects all clients and other servers",
        ),
        (
            "landing_page templates_dir",
            Label::Changed,
            "Meerkat has its own invitation pages (`modules.invites`)",
        ),
        (
            "mod_vcard_ldap",
            Label::Changed,
            "enable `modules.vcard`; vCards get only the name from LDAP, with `auth.ldap.sync_minutes`",
        ),
        (
            "mod_shared_roster",
            Label::NotUsed,
            "`meerkatctl import` creates the groups",
        ),
        (
            "mod_announce",
            Label::Changed,
            "send announcements with `meerkatctl broadcast`",
        ),
        (
            "web_admin",
            Label::Changed,
            "`meerkatctl console` opens the web console",
        ),
        (
            "mod_stats mod_metrics mod_prometheus",
            Label::Changed,
            "Meerkat has its own metrics (`listen.metrics`)",
        ),
        (
            "conversejs_* bosh_service_url websocket_url default_domain",
            Label::Changed,
            "the URLs follow from `listen.http` or `general.http_url`",
        ),
        (
            "max_items_node max_nodes_discoitems",
            Label::Changed,
            "the limits of `modules.pubsub` apply",
        ),
        (
            "mod_privilege mod_delegation",
            Label::ActionNeeded,
            "grant `privileges` and `delegate` in each [[component]]",
        ),
        (
            "commands commands_admin_access ejabberdctl_access_commands",
            Label::NotUsed,
            "ejabberd has replaced this option with `api_permissions`",
        ),
        ("mod_mqtt*", Label::Lost, "mod_mqtt is not supported"),
        (
            "mod_register_web",
            Label::Lost,
            "there is no registration page; users can register in their apps, or with invitations",
        ),
        (
            "allow_subscription *mucsub*",
            Label::Lost,
            "MUC/Sub is not supported",
        ),
        (
            "mod_sic mod_sip mod_mix* mod_matrix_gw mod_irc mod_echo mod_multicast mod_jidprep mod_legacy_auth mod_providers \
             mod_http_fileserver mod_muc_log mod_service_log mod_pubsub_serverinfo max_rooms_discoitems \
             max_users_admin_threshold",
            Label::Lost,
            "not supported",
        ),
    ],
    irrelevant: "*db_type default_db default_ram_db *use_cache *cache_size *cache_missed *cache_life_time *queue_type \
        queue_dir max_fsm_queue oom_* net_ticktime rpc_timeout log_rotate_* log_burst_* log_rate_limit sql_* *_sql_schema \
        redis_* *dhfile *tls_compression iqdisc language versioning store_current_id \
        assume_mam_usage resend_on_timeout custom_headers oauth_* oauth_access captcha captcha_cmd captcha_url \
        captcha_host captcha_limit *_contrib_modules last_item_cache ignore_pep_from_offline compress_xml backlog \
        timeout_action ping_interval ping_ack_timeout websocket_timeout send_timeout hibernation_timeout preload_rooms \
        mod_admin_update_sql mod_http_upload_quota trusted_proxies c2s_cafile auth_password_format auth_scram_hash \
        disable_sasl_mechanisms queue_presence queue_chat_states queue_pep secret_length jid_in_url \
        allow_multiple_connections",
    restrictive: &[
        (
            "ldap_dn_filter",
            "second LDAP search for each login",
            "rely on `ldap_filter`, for example with `memberOf`",
        ),
        (
            "jwt_auth_only_rule",
            "second authentication backend for a domain",
            "let these accounts use passwords",
        ),
        (
            "mod_filter mod_spam_filter",
            "such filter",
            "use `modules.spam`, `modules.reach` or `modules.filter` instead",
        ),
        (
            "s2s_default_policy",
            "such option",
            "use `s2s_access` instead",
        ),
    ],
};
