//! `[modules.push]`.

use std::path::PathBuf;

use crate::{HostedService, ServiceDomain, Uri, words};

settings! {
    /// Push notifications (XEP-0357) for offline devices. See docs/features/push.md.
    pub struct Push {
        /// Enable push notifications and the built-in gateway.
        restart enabled: bool = true;
        /// The domain of the service. In "PREFIX.@HOST@", @HOST@ stands for each served domain. A
        /// full name applies only to the first of `general.hosts`.
        restart domain: ServiceDomain = HostedService::Push.default_domain();
        /// The name under which clients show the service.
        now name: String = "Push".to_owned();
        /// Further names at which apps written for MongoosePush enable push notifications, as in
        /// MongooseIM's `virtual_pubsub_hosts`. The served domain and the domains of its push and
        /// PubSub services are always accepted.
        now aliases: Vec<ServiceDomain> = vec![];
        /// The content of a notification: "count" (the number of messages), "sender" (also the
        /// sender) or "body" (also the message body).
        now content: PushContent = PushContent::Count;
        /// The time after which a connected device that has not acknowledged a message is treated
        /// as offline.
        now unacknowledged_seconds: u32 = 15, in 1..=3_600;
        /// The delay of a notification while another client of the account is active, so that the
        /// message can be read there first.
        now grace_seconds: u32 = 10, in 0..=3_600;
        /// The time for which a session can be resumed if its device has a push registration.
        /// Applies if it is longer than `c2s.resume_seconds`. The session stays in its rooms during
        /// this time.
        now hibernation_seconds: u32 = 259_200, in 0..=2_592_000;
        /// The time after which a registration is deleted if its XMPP push service has returned
        /// only permanent errors, or APNs only `BadDeviceToken` while it accepts other devices.
        now rejected_seconds: u32 = 259_200, in 1..=31_536_000;
        /// The maximum number of push registrations per account. At the limit, the oldest is
        /// deleted.
        now per_account: u32 = 10, in 1..=100;
        /// The maximum number of pending notifications that a node keeps in memory. Further ones
        /// are loaded from the database a minute later.
        now due: u32 = 65_536, in 1..=10_000_000;
        /// Allow Web Push endpoints with private IP addresses. Any account can then make the server
        /// send POST requests to such addresses.
        restart private_addresses: bool = false;
        /// The PEM file with the CA certificates to trust for push services. Default: the system's
        /// CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/ca.pem\"";
        /// Apple Push Notification service (APNs), for your own app.
        section apns: Apns = Apns::default();
        /// Firebase Cloud Messaging (FCM), for your own app.
        section fcm: Fcm = Fcm::default();
    }
}

words! {
    /// The message data that a push notification discloses to the push service.
    pub enum PushContent {
        Count = "count",
        Sender = "sender",
        Body = "body",
    }
}

settings! {
    /// Apple Push Notification service (APNs), for your own app.
    pub struct Apns {
        /// The file with the APNs signing key. If unset, APNs is disabled.
        restart key: Option<PathBuf> = None, like "\"/etc/meerkat/AuthKey.p8\"";
        /// The ID of the signing key.
        restart key_id: Option<String> = None, like "\"ABC123DEFG\"";
        /// The Apple developer team ID.
        restart team_id: Option<String> = None, like "\"DEF123GHIJ\"";
        /// The app's bundle ID.
        restart topic: Option<String> = None, like "\"com.example.chat\"";
        /// The URL of APNs. Default: Apple's production service. The sandbox refuses all devices
        /// with an app from the App Store or TestFlight.
        restart url: Option<Uri> = None, like "\"https://api.push.apple.com\"";
        /// The URL of APNs for MongoosePush registrations with the `mode` "dev". Default: `url` if
        /// it is set, otherwise Apple's sandbox. Required if both `url` and `development_key` are set.
        restart development_url: Option<Uri> = None, like "\"https://api.sandbox.push.apple.com\"";
        /// The file with the signing key for those registrations, if `key` is restricted to
        /// production. Default: `key`.
        restart development_key: Option<PathBuf> = None, like "\"/etc/meerkat/SandboxKey.p8\"";
        /// The ID of `development_key`.
        restart development_key_id: Option<String> = None, like "\"GHI123JKLM\"";
    }
}

settings! {
    /// Firebase Cloud Messaging (FCM), for your own app.
    pub struct Fcm {
        /// The JSON key file of a service account. If unset, FCM is disabled.
        restart service_account: Option<PathBuf> = None, like "\"/etc/meerkat/firebase.json\"";
        /// The URL of FCM. Default: Google's service.
        restart url: Option<Uri> = None, like "\"https://fcm.googleapis.com\"";
    }
}
