# ejabberd for the comparison: the modules of Debian's default configuration that correspond to what the other two
# run (an archive and PEP only where `compare` fills them in), without shapers. All else is as shipped; the database is its own (Mnesia).
# @DIR@, @ADDRESS@, @PORT@, @DIRECT@ and @PEM@ are filled in by `compare`.
loglevel: info
hosts: [localhost]
certfiles: ["@PEM@"]
auth_password_format: scram
registration_timeout: infinity
listen:
  - {port: @PORT@, ip: "@ADDRESS@", module: ejabberd_c2s, starttls: true, max_stanza_size: 262144, access: all}
  - {port: @DIRECT@, ip: "@ADDRESS@", module: ejabberd_c2s, tls: true, max_stanza_size: 262144, access: all}
  - {port: @HTTP@, ip: "@ADDRESS@", module: ejabberd_http, request_handlers: {/ws-xmpp: ejabberd_http_ws}}
shaper_rules:
  max_user_sessions: 10
  max_user_offline_messages: 5000
modules:
  mod_adhoc: {}
  mod_blocking: {}
  mod_caps: {}
  mod_carboncopy: {}
  mod_client_state: {}
  mod_disco: {}
  mod_last: {}
  mod_muc: {max_users: 20000, default_room_options: {max_users: 20000, mam: true}}
  mod_offline: {access_max_user_messages: max_user_offline_messages}
  mod_ping: {}
  mod_privacy: {}
  mod_private: {}
  mod_register: {ip_access: all, access: all, access_from: all, access_remove: all}
  mod_roster: {versioning: true}
  mod_stream_mgmt: {resend_on_timeout: if_offline}
  mod_time: {}
  mod_vcard: {search: false}
  mod_version: {}
  @PEP@
@ARCHIVE@