//! `[modules.filter]`.

use std::path::PathBuf;

use crate::{Secret, WebhookSecret, words};

settings! {
    /// The message filter: an HTTP service that allows, rejects or rewrites clients' messages
    /// before they are stored or delivered. See docs/integrate/message-filter.md.
    pub struct Filter {
        /// The URL to which each request is posted. If unset, the filter is disabled.
        restart url: Option<Secret> = None, like "\"https://backend.example.com/filter\"";
        /// The actions on which the service decides: "message", "remote_message", "subscription",
        /// "room_create", "room_join", "room_invite" and "register".
        now checks: Vec<FilterCheck> = vec![FilterCheck::Message];
        /// The format of requests and responses: "meerkat", or "mongooseim" for a GraphQL service
        /// that was written for mod_external_filter.
        now format: FilterFormat = FilterFormat::Meerkat;
        /// The secret that signs requests, as specified by Standard Webhooks. If unset, requests
        /// are not signed.
        now secret: Option<WebhookSecret> = None, like "\"whsec_cmVwbGFjZSB3aXRoIDMyIHJhbmRvbSBieXRlcyEhISE=\"";
        /// The value of the Authorization header in requests to the service.
        now authorization: Option<Secret> = None, like "\"Bearer a-long-random-text\"";
        /// The PEM file with the CA certificates to trust for the service. Default: the system's
        /// CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/ca.pem\"";
        /// The maximum time for which an action waits for the service's decision.
        restart timeout_ms: u32 = 1_000, in 10..=30_000;
        /// The outcome for an action on which the service does not decide: "reject" returns a
        /// temporary error to its sender, and "allow" permits it unchecked.
        now on_failure: FilterFallback = FilterFallback::Reject;
        /// The maximum number of concurrent requests from each node. Further actions wait, within
        /// `timeout_ms`. Remote senders and unauthenticated clients can use half of them.
        restart max_requests: u32 = 256, in 1..=10_000;
    }
}

words! {
    /// A kind of action on which the filter service decides.
    pub enum FilterCheck {
        Message = "message",
        RemoteMessage = "remote_message",
        Subscription = "subscription",
        RoomCreate = "room_create",
        RoomJoin = "room_join",
        RoomInvite = "room_invite",
        Register = "register",
    }
}

words! {
    /// The protocol of a message filter service.
    pub enum FilterFormat {
        Meerkat = "meerkat",
        Mongooseim = "mongooseim",
    }
}

words! {
    /// The outcome for an action on which the filter service does not decide.
    pub enum FilterFallback {
        Allow = "allow",
        Reject = "reject",
    }
}
