//! `[modules]`: one section per configurable module.

use xmpp_core::BareJid;

use crate::{
    Bosh, ColdArchive, Devices, ExternalServices, Filter, HostedService, Inbox, Invites, Limit,
    Muc, MucLight, NamePatterns, Network, Pep, Proxy, Pubsub, Push, Reach, ServiceDomain, Spam,
    Turn, Uri, UrlPath, WebClient, Websocket, words,
};

settings! {
    /// XMPP extensions beyond RFC 6120 and RFC 6121, with one section per module.
    pub struct Modules {
        /// In-Band Registration (XEP-0077).
        section register: Register = Register::default();
        /// Contact addresses of the server's operators (XEP-0157), as URIs such as
        /// "mailto:abuse@example.com".
        section contact: Contact = Contact::default();
        /// Offline messages (XEP-0160).
        section offline: Offline = Offline::default();
        /// Message Archive Management (MAM, XEP-0313).
        section mam: Mam = Mam::default();
        /// Multi-User Chat (MUC, XEP-0045).
        section muc: Muc = Muc::default();
        /// MUC Light: group chat without presence, for apps written for MongooseIM.
        section muc_light: MucLight = MucLight::default();
        /// Inbox (XEP-0430 and MongooseIM's protocol): the list of an account's conversations.
        section inbox: Inbox = Inbox::default();
        /// Personal Eventing Protocol (PEP, XEP-0163): per-account PubSub nodes for encryption
        /// keys, avatars and bookmarks.
        section pep: Pep = Pep::default();
        /// Publish-Subscribe (XEP-0060). Its limits also apply to PEP.
        section pubsub: Pubsub = Pubsub::default();
        /// HTTP File Upload (XEP-0363).
        section upload: Upload = Upload::default();
        /// Client Access Management (XEP-0494): the devices that have logged in to each account.
        section devices: Devices = Devices::default();
        /// Push notifications (XEP-0357) for offline devices. See docs/features/push.md.
        section push: Push = Push::default();
        /// XMPP over WebSocket (RFC 7395), at /ws-xmpp on the HTTP listeners.
        section websocket: Websocket = Websocket::default();
        /// BOSH (XEP-0124, XEP-0206): XMPP over HTTP long polling, at /http-bind on the HTTP
        /// listeners.
        section bosh: Bosh = Bosh::default();
        /// The Converse.js web client, at /chat/ on the HTTP listeners.
        section web_client: WebClient = WebClient::default();
        /// Invitations to create an account or to become a contact (XEP-0401, XEP-0445, XEP-0379).
        section invites: Invites = Invites::default();
        /// Groups of accounts that get each other as contacts. See docs/features/groups.md.
        section groups: Groups = Groups::default();
        /// Limits on whom accounts can reach, such as tenant isolation. See docs/features/reach.md.
        section reach: Reach = Reach::default();
        /// External Service Discovery (XEP-0215): the STUN and TURN servers that clients use for
        /// calls.
        section external_services: ExternalServices = ExternalServices::default();
        /// The built-in STUN and TURN server for calls. See docs/features/calls.md.
        section turn: Turn = Turn::default();
        /// A SOCKS5 Bytestreams proxy (XEP-0065) for file transfers between
        /// clients that cannot connect directly.
        section proxy: Proxy = Proxy::default();
        /// Message Carbons (XEP-0280): copies of messages to an account's other sessions.
        section carbons: Carbons = Carbons::default();
        /// Client State Indication (XEP-0352).
        section csi: Csi = Csi::default();
        /// Block lists (XEP-0191), privacy lists (XEP-0016) and spam reports (XEP-0377). See
        /// docs/features/blocking.md.
        section blocking: Blocking = Blocking::default();
        /// The defense against spam from other servers. See docs/features/spam.md.
        section spam: Spam = Spam::default();
        /// The message filter: an HTTP service that allows, rejects or rewrites clients' messages
        /// before they are stored or delivered. See docs/integrate/message-filter.md.
        section filter: Filter = Filter::default();
        /// vCards (XEP-0054).
        section vcard: Vcard = Vcard::default();
        /// Private XML storage (XEP-0049).
        section private: PrivateXml = PrivateXml::default();
        /// XMPP Ping (XEP-0199).
        section ping: Ping = Ping::default();
        /// Software Version (XEP-0092).
        section version: Version = Version::default();
        /// Entity Time (XEP-0202).
        section time: Time = Time::default();
        /// Last Activity (XEP-0012).
        section last_activity: LastActivity = LastActivity::default();
        /// Entity Capabilities (XEP-0115).
        section caps: Caps = Caps::default();
    }
}

settings! {
    /// In-Band Registration (XEP-0077).
    pub struct Register {
        /// Let clients create accounts without an invitation. Setting this to false explicitly also
        /// changes the default of `self_service` to false.
        restart enabled: bool = false;
        /// Let users change their password and delete their account, from a client or on the account
        /// page, and export their data there. This also applies while registration is disabled.
        restart self_service: bool = true;
        /// With `enabled`, let anyone register. If false, registration requires an invitation.
        /// Invited users can always register.
        new open: bool = true;
        /// The networks from which users without an invitation may register. If empty, all may.
        now networks: Vec<Network> = vec![];
        /// Require users without an invitation to solve an image CAPTCHA (XEP-0158).
        now captcha: bool = false;
        /// The maximum number of accounts that one IP address may create within the window, or
        /// "none".
        now registrations_per_address: Limit = Limit::AtMost(5), in 1..=1_000_000;
        /// The length of the window for `registrations_per_address`.
        now registrations_per_address_seconds: u32 = 3_600, in 1..=604_800;
        /// The maximum number of registration requests on one stream, for clients that create
        /// accounts in bulk. Each request has the same time limit as a login.
        new registrations_per_stream: u32 = 1_000, in 1..=1_000_000;
        /// A welcome message from the server, queued for each account created by in-band
        /// registration. If empty, none is sent.
        now welcome_message: String = String::new();
        /// Send `general.admins` a message about each account that a user registers.
        now notify_admins: bool = false;
        /// Names that, like those in `general.admins`, users can register only with an invitation
        /// that an operator reserved for them, such as "abuse" (on all domains) or
        /// "support@example.com".
        now reserved_names: Vec<String> = vec![];
        /// Regular expressions that each name that a user registers must match, such as
        /// "^[a-z0-9.]{3,}$". A name must not match one that begins with "!", such as "!admin".
        /// Names are in lower case.
        now name_patterns: NamePatterns = NamePatterns::default();
        /// The time for which the name of a deleted account is reserved in the same way, on a domain
        /// without federation. With federation, it stays reserved. Only a hash of the name is stored.
        now keep_deleted_days: u32 = 0, in 0..=36_500;
        /// The minimum number of characters of a password that a user chooses. It does not apply
        /// to passwords that an operator sets.
        now min_password_length: u32 = 0, in 0..=128;
    }
}

impl Register {
    /// Returns the JID that each of `reserved_names` reserves, with `domain` for a bare username.
    /// A malformed entry gives `None`.
    pub fn reserved_jids(&self, domain: &str) -> impl Iterator<Item = Option<BareJid>> {
        self.reserved_names.iter().map(move |name| {
            let (local, domain) = name.split_once('@').unwrap_or((name, domain));
            BareJid::new(Some(local), domain).ok()
        })
    }
}

settings! {
    /// Groups of accounts that get each other as contacts.
    pub struct Groups {
        /// The maximum number of contacts that groups give to one account. Roster items and
        /// presence traffic grow with the square of a group's size.
        now contacts: u32 = 500, in 0..=10_000;
    }
}

settings! {
    /// Contact addresses of the server's operators (XEP-0157), as URIs.
    pub struct Contact {
        /// The addresses for abuse reports.
        now abuse: Vec<Uri> = vec![];
        /// The addresses of the administrators.
        now admin: Vec<Uri> = vec![];
        /// The addresses for feedback.
        now feedback: Vec<Uri> = vec![];
        /// The addresses for sales enquiries.
        now sales: Vec<Uri> = vec![];
        /// The addresses for security reports.
        now security: Vec<Uri> = vec![];
        /// The addresses of service status pages.
        now status: Vec<Uri> = vec![];
        /// The addresses for user support.
        now support: Vec<Uri> = vec![];
    }
}

settings! {
    /// Offline messages (XEP-0160).
    pub struct Offline {
        /// Queue messages for offline accounts, and deliver them at the next login. If false, a
        /// client finds such a message only in its archive, and the sender gets no error. If
        /// `modules.mam` is disabled too, the sender gets `service-unavailable`.
        restart enabled: bool = true;
        /// The age at which an undelivered message is removed from the offline queue, or "none" to
        /// keep it until it is delivered. Expired messages are removed once a day, and stay in the
        /// archives. Their senders are not notified.
        now retention_days: Limit = Limit::None, in 1..=36_500;
    }
}

settings! {
    /// Message Archive Management (MAM, XEP-0313).
    pub struct Mam {
        /// Enable message archives. For an account with an archive, every message is saved before
        /// it is delivered.
        restart enabled: bool = true;
        /// The archiving mode of accounts that have set no preferences: "always", "roster" (only
        /// messages to and from contacts) or "never".
        now default: Archiving = Archiving::Always;
        /// Archive every message that has a body, regardless of `default`, users' preferences,
        /// processing hints (XEP-0334) and room settings. Requires `messages.save = "always"`.
        restart enforce: bool = false;
        /// The number of messages in a result page if the client specifies none.
        now default_page: u32 = 50, in 1..=1_000;
        /// The maximum number of messages in a result page. A page also ends when it reaches 1 MiB.
        now max_page: u32 = 250, in 1..=1_000;
        /// The maximum number of archive queries per account, minute and node, or "none". Each page
        /// is one query. Queries on the account's own archive and on room archives are counted
        /// separately.
        now queries_per_minute: Limit = Limit::None, in 1..=100_000_000;
        /// The maximum number of full-text searches among those queries, or "none".
        now searches_per_minute: Limit = Limit::None, in 1..=100_000_000;
        /// The maximum number of JIDs in an account's archiving preferences.
        now preference_addresses: u32 = 1_000, in 0..=100_000;
        /// The retention period of archived messages, or "none" to keep them forever. Expired
        /// messages are deleted once a day; undelivered offline messages stay queued. In
        /// PostgreSQL, domains with the longest retention period are purged by whole partitions, up
        /// to a month late, if that period is at least 120 days or four partitions.
        now retention_days: Limit = Limit::None, in 1..=36_500;
        /// Enable full-text search in archives (XEP-0431), which stores a second copy of message
        /// bodies. Existing messages are indexed gradually after you enable it. All nodes that
        /// share a PostgreSQL database must use the same value.
        restart full_text: bool = false;
        /// The cold archive: old archived messages are moved from the database to compressed files,
        /// and can still be queried. All nodes that share a PostgreSQL database must use the same
        /// settings.
        section cold: ColdArchive = ColdArchive::default();
    }
}

words! {
    /// The archiving mode for JIDs that an account's preferences do not list (XEP-0441
    /// section 2.1).
    pub enum Archiving {
        Always = "always",
        Roster = "roster",
        Never = "never",
    }
}

settings! {
    /// HTTP File Upload (XEP-0363).
    pub struct Upload {
        /// Enable file uploads. Requires a listener in `listen.http`, or `base_url`.
        restart enabled: bool = true;
        /// The domain of the service. In "PREFIX.@HOST@", @HOST@ stands for each served domain. A
        /// full name applies only to the first of `general.hosts`.
        restart domain: ServiceDomain = HostedService::Upload.default_domain();
        /// The name under which clients show the service.
        now name: String = "HTTP File Upload".to_owned();
        /// The storage for new uploads: "disk" (`storage.disk`) or "s3" (`storage.s3`). Existing
        /// files are served from the storage that they were uploaded to.
        restart store: UploadStore = UploadStore::Disk;
        /// The public base URL for uploads, in which @HOST@ stands for the account's domain.
        /// Overrides `general.http_url`.
        now base_url: Option<Uri> = None, like "\"https://files.example.com\"";
        /// The URL paths below which a previous server offered the files that `meerkatctl import`
        /// has copied, such as "/file_share" or "/upload".
        now former_paths: Vec<UrlPath> = vec![];
        /// The maximum size of a file.
        now max_file_bytes: u64 = 100 << 20, in 1..=1 << 40;
        /// The maximum number of upload slots that an account may request in 24 hours.
        now files_per_day: u64 = 1_000, in 1..=1_000_000;
        /// The maximum total size of the upload slots that an account may request in 24 hours.
        now bytes_per_day: u64 = 1 << 30, in 1..=1 << 50;
        /// The maximum total size of all files, or "none". A cluster can exceed it by the slots
        /// that other nodes have granted and that are not stored yet, or only within the last minute.
        now total_bytes: Limit = Limit::None, in 1..=1 << 60;
        /// The time within which an upload must start after its slot was requested.
        now slot_seconds: u32 = 300, in 10..=86_400;
        /// The time after which an uploaded file is deleted, or "none". A change applies only to
        /// new uploads.
        now expire_after_days: Limit = Limit::AtMost(30), in 1..=36_500;
    }
}

words! {
    /// The storage for uploads.
    pub enum UploadStore {
        Disk = "disk",
        S3 = "s3",
    }
}

settings! {
    /// Message Carbons (XEP-0280): copies of messages to an account's other sessions.
    pub struct Carbons {
        /// Enable message carbons.
        restart enabled: bool = true;
    }
}

settings! {
    /// Client State Indication (XEP-0352).
    pub struct Csi {
        /// Enable Client State Indication, which holds back stanzas that are not urgent while a
        /// client is inactive.
        restart enabled: bool = true;
        /// The maximum number of stanzas held back for an inactive client. At the limit, all of
        /// them are sent.
        new held_stanzas: u32 = 100, in 1..=4_096;
        /// The maximum total size of the stanzas held back for an inactive client.
        new held_bytes: u32 = 64 << 10, in 1_024..=1 << 20;
    }
}

settings! {
    /// Block lists (XEP-0191), privacy lists (XEP-0016) and spam reports (XEP-0377).
    pub struct Blocking {
        /// Enable block lists, privacy lists and spam reports.
        restart enabled: bool = true;
        /// The maximum number of privacy lists per account.
        now privacy_lists: u32 = 20, in 0..=1_000;
        /// The number of items that a privacy list may have in addition to
        /// `limits.block_list_items`.
        now privacy_list_items: u32 = 200, in 0..=10_000;
        /// The maximum number of stored spam reports per reporting account. Further reports replace
        /// its oldest ones.
        now reports_per_account: u32 = 100, in 1..=1_000;
        /// The maximum number of spam report notifications that each node sends to `general.admins`
        /// per hour. 0 disables notifications; reports are stored regardless.
        now report_notifications_per_hour: u32 = 20, in 0..=10_000;
    }
}

settings! {
    /// vCards (XEP-0054).
    pub struct Vcard {
        /// Enable vCards.
        restart enabled: bool = true;
    }
}

settings! {
    /// Private XML storage (XEP-0049).
    pub struct PrivateXml {
        /// Enable private XML storage.
        restart enabled: bool = true;
    }
}

settings! {
    /// XMPP Ping (XEP-0199).
    pub struct Ping {
        /// Answer pings from clients. For pings that the server sends, see
        /// `c2s.ping_after_seconds`.
        restart enabled: bool = true;
    }
}

settings! {
    /// Software Version (XEP-0092).
    pub struct Version {
        /// Answer software version requests.
        restart enabled: bool = true;
        /// Include the operating system in the response.
        now os_info: bool = false;
    }
}

settings! {
    /// Entity Time (XEP-0202).
    pub struct Time {
        /// Answer requests for the server's time.
        restart enabled: bool = true;
    }
}

settings! {
    /// Last Activity (XEP-0012).
    pub struct LastActivity {
        /// Answer last activity requests.
        restart enabled: bool = true;
    }
}

settings! {
    /// Entity Capabilities (XEP-0115).
    pub struct Caps {
        /// The maximum number of verified capability hashes in the cache.
        restart cached_hashes: u32 = 10_000, in 1..=10_000_000;
        /// The maximum number of concurrent capability queries to clients.
        now pending_queries: u32 = 1_000, in 1..=1_000_000;
    }
}
