//! The options and modules of Prosody that have no conversion of their own.

use crate::draft::Draft;
use crate::note::Label;
use crate::tree::Node;
use crate::unread::{UnreadKeys, has_descendant, is_false, is_on};

/// The default of `muc_tombstone_expiry`.
const TOMBSTONE_SECONDS: i64 = 31 * 86_400;
/// The default of `depth` in `ssl`.
const CHAIN_DEPTH: i64 = 9;

pub const UNREAD: UnreadKeys = UnreadKeys {
    conditional: &[
        (
            "cross_domain_bosh cross_domain_websocket",
            limits_origins,
            Label::MoreOpen,
            "pages of any origin can connect, as since Prosody 0.12; list yours in `modules.websocket.origins`",
        ),
        (
            "registration_notification",
            |text, draft| {
                draft.get("modules.register.notify_admins") == Some(&true.into())
                    && !text.scalar().is_some_and(|text| text.contains("$ip"))
            },
            Label::LessPrivate,
            "the message of `modules.register.notify_admins` has the user's IP address",
        ),
        (
            "additional_registration_fields",
            |fields, draft| {
                (draft.is_enabled("register") || draft.is_enabled("invites"))
                    && has_descendant(fields, &is_required_field)
            },
            Label::MoreOpen,
            "users can register without these fields",
        ),
        (
            "blacklist_on_* blocklist_on_*",
            |option, draft| is_on(option, draft) && draft.is_enabled("register"),
            Label::MoreOpen,
            "an address is never blocked for longer than `modules.register.registrations_per_address_seconds`",
        ),
        (
            "unbound",
            |options, draft| draft.is_federated() && chooses_resolver(options),
            Label::LessPrivate,
            "the system's name servers learn the domains of other servers; set `general.name_servers`",
        ),
        (
            "onions_map darknet_map",
            |map, draft| is_on(map, draft) && draft.is_federated(),
            Label::LessPrivate,
            "Meerkat connects to these domains directly, not through Tor or I2P",
        ),
        (
            "muc_occupant_id",
            is_false,
            Label::LessPrivate,
            "occupant IDs (XEP-0421) show the other occupants when a user returns under a new nickname",
        ),
        (
            "muc_tombstone_expiry",
            |period, _| {
                period
                    .period()
                    .is_none_or(|seconds| seconds > TOMBSTONE_SECONDS)
            },
            Label::MoreOpen,
            "the address of a destroyed room is reserved for only 30 days",
        ),
        (
            "depth",
            |depth, _| depth.integer().is_none_or(|depth| depth < CHAIN_DEPTH),
            Label::MoreOpen,
            "longer certificate chains are accepted",
        ),
        (
            "realm",
            |_, draft| draft.get("auth.ldap.url").is_some(),
            Label::ActionNeeded,
            "replace {domain} with this value in [auth.ldap]",
        ),
        (
            "allow_unencrypted_plain_auth allow_anonymous_s2s",
            is_false,
            Label::NotUsed,
            "this is also Meerkat's default",
        ),
    ],
    known: &[
        (
            "component_stanza_size_limit",
            Label::Changed,
            "`s2s.stanza_bytes` also applies to components",
        ),
        (
            "?2s_unauthed_stanza_size_limit",
            Label::Changed,
            "`limits.unauthenticated_bytes` limits all data before a login",
        ),
        (
            "umask",
            Label::Changed,
            "the service manager sets the umask, which is 0077 in Meerkat's systemd unit",
        ),
        (
            "registration_delete_grace_period",
            Label::Changed,
            "an account that its user deletes cannot be restored",
        ),
        (
            "audit audit_*",
            Label::Changed,
            "Meerkat has its own audit log, and sends `account` events to a [[webhook]]",
        ),
        (
            "muc_auto_reserve_nicks",
            Label::MoreOpen,
            "a nickname is reserved only when its user registers it",
        ),
        (
            "muc_defaults default_mucs",
            Label::Changed,
            "the import keeps existing rooms; `meerkatctl muc` creates new ones",
        ),
        (
            "snikket_client_id snikket_ios_preserve_push snikket_server_vcard snikket_version snikket_deprecate_general_muc \
             http_host_status_check email protect_last_admin invites_tracking invites_bootstrap*",
            Label::Lost,
            "this part of Snikket's service is not supported",
        ),
        (
            "net_proxy proxy_port* proxy_trusted_proxies",
            Label::ActionNeeded,
            "add these listeners, with `proxy_protocol_from`",
        ),
        (
            "net_multiplex ports ssl_ports",
            Label::ActionNeeded,
            "a port serves one protocol; add a listener for each",
        ),
        (
            "extdisco",
            Label::ActionNeeded,
            "list the servers in [[modules.external_services.services]]",
        ),
        (
            "http_file_share_base_url http_file_share_secret",
            Label::ActionNeeded,
            "Meerkat stores new files itself; check [modules.upload], and keep the old service for existing links",
        ),
        (
            "announce broadcast*",
            Label::Changed,
            "send announcements with `meerkatctl broadcast`",
        ),
        (
            "admin_telnet console_* admin_web admin_rest* http_admin_api rest invites_api list_inactive listusers register_json http_xep227",
            Label::Changed,
            "use `meerkatctl`, the web console or the admin API (`listen.admin`)",
        ),
        (
            "measure_* prometheus openmetrics_* stanza_counter* server_status* s2s_status http_health",
            Label::Changed,
            "Meerkat has its own metrics (`listen.metrics`)",
        ),
        (
            "default_bookmarks groups_* group_* invites_*group*",
            Label::Changed,
            "`meerkatctl group` creates groups, with bookmarks for their rooms",
        ),
        (
            "invites_page* invites_register_* register_apps site_logo",
            Label::Changed,
            "Meerkat has its own invitation pages (`modules.invites`)",
        ),
        (
            "conversejs_*",
            Label::Changed,
            "the web client has its own settings (`modules.web_client`)",
        ),
        (
            "disco_items",
            Label::Changed,
            "a domain lists its own services, and the components that have it in `hosts`",
        ),
        (
            "pep_max_items pubsub_max_items",
            Label::Changed,
            "`modules.pubsub.items_per_node` applies",
        ),
        (
            "s2s_connect_overrides s2soutinjection",
            Label::ActionNeeded,
            "add these as `addresses` in [[s2s.remote]]",
        ),
        (
            "s2s_auth_dane*",
            Label::ActionNeeded,
            "set `s2s.dane`, which needs a validating resolver",
        ),
        (
            "s2s_idle_timeout",
            Label::Changed,
            "`s2s.idle_seconds` applies",
        ),
        (
            "muc_max_occupants",
            Label::MoreOpen,
            "set `modules.muc.occupants`",
        ),
        (
            "throttle_unsolicited unsolicited_*",
            Label::MoreOpen,
            "set `modules.spam.first_contacts_per_hour`, which limits only the users of other servers",
        ),
        (
            "muc_tombstone*",
            Label::Changed,
            "the address of a destroyed room is reserved for 30 days",
        ),
        (
            "http_upload_path",
            Label::NotUsed,
            "`meerkatctl import` copies the files",
        ),
        (
            "omemo_all_access",
            Label::Stricter,
            "clients choose the access model of their OMEMO nodes",
        ),
        (
            "unlimited_jids",
            Label::Stricter,
            "`limits.bytes_per_second` has no exceptions",
        ),
        (
            "admins add_permissions",
            Label::Stricter,
            "only `general.admins` have further rights",
        ),
        (
            "admin_blocklist",
            Label::MoreOpen,
            "block these domains with `meerkatctl spam block`",
        ),
        (
            "mimicking",
            Label::MoreOpen,
            "users can register names that look like existing ones",
        ),
        (
            "muc_ban_ip",
            Label::MoreOpen,
            "a room's bans do not extend to IP addresses",
        ),
        (
            "muc_limits muc_event_rate muc_burst_factor muc_max_nick_length muc_max_*_count",
            Label::MoreOpen,
            "set `messages_per_second` and `message_bytes` in [modules.muc], which apply to each client",
        ),
        (
            "http_upload_quota",
            Label::MoreOpen,
            "uploads are limited by `bytes_per_day` and `total_bytes` in [modules.upload]",
        ),
        (
            "dont_archive_namespaces",
            Label::LessPrivate,
            "messages are archived with these elements",
        ),
        (
            "register_web* register_oob_url registration_url registration_text captcha_options no_registration_whitelist",
            Label::Lost,
            "there is no registration page; users can register in their apps, or with invitations",
        ),
        ("http_files*", Label::Lost, "Meerkat serves no static files"),
        ("motd*", Label::Lost, "there is no message at each login"),
        (
            "vjud*",
            Label::Lost,
            "the vCard search service (XEP-0055) is not supported",
        ),
        (
            "legacyauth",
            Label::Lost,
            "logins without SASL (XEP-0078) are not supported",
        ),
        (
            "onions onions_map onions_socks5_* darknet darknet_map darknet_socks5_*",
            Label::Lost,
            "Meerkat does not connect through Tor or I2P",
        ),
        (
            "webpresence pastebin* http_muc_log* muc_log_http muc_badge muc_markers muc_rai muc_offline_delivery* \
             server_info serverinfo pubsub_serverinfo* idlecompat ipcheck unified_push* push2 http_oauth2 *oauth2_* \
             cloud_notify_* push_notification_important_body autocreate_on_subscribe",
            Label::Lost,
            "not supported",
        ),
    ],
    irrelevant: concat!(
        // Prosody's internals.
        "pidfile daemonize posix prosody_user prosody_group run_as_root plugin_paths plugin_server installer_* use_lib* \
         network_backend network_settings gc *storage *_cache_size admin_socket admin_shell* cross_domain_bosh \
         cross_domain_websocket dhparam \
         depth prefer_server_ciphers protocols unbound statistics* require_encryption \
         s2s_require_encryption access_control_allow_methods access_control_allow_headers \
         access_control_allow_credentials access_control_max_age http_default_host http_max_*_size reload_modules reload_global_modules \
         *_cleanup_interval smacks_* update_check* update_notify* migrate_* compat_* compression* \
         blacklist_on_* blocklist_on_* registration_notification* s2sout ",
        // The modules among them.
        "smacks_offline smacks_noerror update_check update_notify migrate_http_upload migrate_lastlog2 \
         migrate_snikket_roles compat_bind compat_dialback compat_muc_admin compat_roles compat_vcard compression \
         compression_unsafe statistics statistics_auth statistics_cputotal statistics_mem statistics_statsman ",
        // Features that Meerkat always has.
        "carbons_* carbons_adhoc carbons_copies s2s_keepalive mam_adhoc log_auth throttle_presence filter_chatstates presence_cache s2s_keepalive* ping_muc \
         spam_reporting watch_spam_reports client_management muc_mention_notifications muc_moderation vcard_muc \
         register_limits tokenauth http_libjs autocreate_on_publish expose_publisher muc_log_presences hide_os_type \
         disco dialback ping s2s tls muc muc_mam mam_muc http bosh websocket bidi bookmarks2 pep_vcard_avatar message \
         presence iq cron s2s_auth_certs storage_sql storage_internal auth_internal_hashed \
         auth_internal_plain authz_internal http_errors \
         muc_unique flags ",
        // Options that are converted wherever they have an effect.
        "authentication allow_registration registration_invite_only *_between_registrations registration_throttle_* \
         registration_watchers block_registrations_* welcome_message invite_expiry allow_*_invites password_hash \
         limit_auth_* limits c2s_*ports s2s_*ports http*_ports component_ports \
         *_interfaces trusted_proxies c2s_require_encryption name site_name http_host http_paths \
         http_external_url default_archive_policy archive_expires_after archive_store \
         max_archive_query_results max_history_messages muc_log_all_rooms muc_log_by_default muc_log_expires_after \
         muc_log_include_total \
         muc_room_default_public muc_room_default_persistent muc_room_default_members_only \
         muc_room_default_moderated muc_room_default_public_jids muc_room_default_allow_member_invites \
         muc_room_default_change_subject muc_room_default_language muc_room_default_allow_pm \
         muc_room_default_presence_broadcast muc_room_default_history_length \
         muc_room_lock* muc_rtbl_* restrict_room_creation turn_external_* turncredentials_* external_services external_service_* \
         push_notification_with_* push_max_* \
         proxy65_* ?2s_stanza_size_limit http_upload_file_size_limit http_upload_external_file_size_limit \
         http_file_share_size_limit http_file_share_daily_quota http_file_share_global_quota \
         http_file_share_expires_after http_upload_expire_after \
         http_upload_external_base_url http_upload_external_secret http_upload_external_protocol \
         proxy65_acl external_service_access parent_host isolate_except_* user_tombstone_expiry privilege privileged_entities delegation delegations max_resources",
    ),
    restrictive: &[
        (
            "*firewall*",
            "firewall scripts",
            "do without them; `modules.spam`, `modules.reach` and `modules.filter` replace common rules",
        ),
        (
            "register_dnsbl* registration_rbl",
            "DNS block lists",
            "let listed addresses register; `modules.register.captcha` stops most bots",
        ),
        (
            "require_*",
            "rule for the encryption of messages",
            "allow all messages, or check them with `modules.filter`",
        ),
        (
            "muc_restrict* muc_block* muc_access_control",
            "such rule for all rooms",
            "leave the rules to each room's owner",
        ),
        (
            "deny_* remove_permissions restrict_federation snikket_restricted_users",
            "roles for accounts",
            "give all accounts the same rights; `meerkatctl group setReach` limits whom some can reach",
        ),
        (
            "s2s_blackwhitelist s2s_enable_blackwhitelist",
            "such module",
            "use the module `s2s_blacklist` or `s2s_whitelist`, which are converted",
        ),
        (
            "host_guard*",
            "federation policy for one host",
            "apply `s2s.policy` and `s2s.remote` to all",
        ),
        (
            "s2s_auth_fingerprint",
            "certificate pinning",
            "verify certificates with `s2s.ca` or `s2s.dane`",
        ),
        (
            "*captcha*",
            "other CAPTCHA than its own",
            "use `modules.register.captcha`",
        ),
        (
            "*_blocklist *_denylist",
            "such block list",
            "use `modules.spam.list`",
        ),
    ],
};

/// Up to Prosody 0.11, only `true` allowed all origins.
fn limits_origins(option: &Node, draft: &Draft) -> bool {
    let is_any = |origin: &Node| matches!(origin.scalar(), Some("true" | "*"));
    draft.is_enabled(option.name.trim_start_matches("cross_domain_"))
        && draft.list("modules.websocket.origins").is_empty()
        && !is_any(option)
        && !has_descendant(option, &is_any)
}

fn is_required_field(field: &Node) -> bool {
    let value = field.scalar().unwrap_or_default();
    value.ends_with('+') || (field.name == "required" && value == "true")
}

/// With `resolvconf = true`, libunbound also uses the system's name servers.
fn chooses_resolver(options: &Node) -> bool {
    let file = options.child("resolvconf");
    options.child("forward").is_set()
        || (file.is_set() && !matches!(file.scalar(), Some("true" | "/etc/resolv.conf")))
}
