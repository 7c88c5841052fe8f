//! `[modules.push]`.

use std::path::PathBuf;

use crate::{Uri, words};

/// The first label of the gateway.
pub const PUSH_LABEL: &str = "push";

settings! {
    /// Devices that are away are woken (XEP-0357; docs/features/push.md).
    pub struct Push {
        /// Whether the module is there, with its gateway at push.DOMAIN.
        restart enabled: bool = true;
        /// A wake-up tells the "count" of messages, their "sender" too, or also the "body".
        now content: PushContent = PushContent::Count;
        /// A connected device that is silent for so long about a message counts as away.
        now unacknowledged_seconds: u32 = 15, in 1..=3_600;
        /// While another client of the account is active, a wake-up waits so long for the message to be read there.
        now grace_seconds: u32 = 10, in 0..=3_600;
        /// A session whose device has a push registration can be resumed for this long, if that is longer than c2s.resume_seconds. It stays in its rooms meanwhile.
        now hibernation_seconds: u32 = 259_200, in 0..=2_592_000;
        /// A registration is deleted when its XMPP push service has answered only with permanent errors for this long.
        now rejected_seconds: u32 = 259_200, in 1..=31_536_000;
        /// Registrations of one account. The oldest goes.
        now per_account: u32 = 10, in 1..=100;
        /// Wake-ups that one node has in hand. Further ones are found in the store a minute later.
        now due: u32 = 65_536, in 1..=10_000_000;
        /// Whether endpoints of WebPush may have private addresses. Every account can then have the server post to them.
        restart private_addresses: bool = false;
        /// The authorities of push services' certificates, PEM. Absent: the system's.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/ca.pem\"";
        /// Apple's push service, for an app of the operator's.
        section apns: Apns = Apns::default();
        /// Google's push service, for an app of the operator's.
        section fcm: Fcm = Fcm::default();
    }
}

words! {
    /// The things that a push service learns of a message.
    pub enum PushContent {
        Count = "count",
        Sender = "sender",
        Body = "body",
    }
}

settings! {
    /// Apple's push service, for an app of the operator's.
    pub struct Apns {
        /// The file of the signing key. Absent: APNs is not offered.
        restart key: Option<PathBuf> = None, like "\"/etc/meerkat/AuthKey.p8\"";
        /// The id of that key.
        restart key_id: Option<String> = None, like "\"ABC123DEFG\"";
        /// The id of the developer's team.
        restart team_id: Option<String> = None, like "\"DEF123GHIJ\"";
        /// The app's bundle id.
        restart topic: Option<String> = None, like "\"com.example.chat\"";
        /// Absent: the service for production.
        restart url: Option<Uri> = None, like "\"https://api.sandbox.push.apple.com\"";
    }
}

settings! {
    /// Google's push service, for an app of the operator's.
    pub struct Fcm {
        /// The JSON file of a service account. Absent: FCM is not offered.
        restart service_account: Option<PathBuf> = None, like "\"/etc/meerkat/firebase.json\"";
        /// Absent: Google's.
        restart url: Option<Uri> = None, like "\"https://fcm.googleapis.com\"";
    }
}
