//! `[domain.modules]`: the module settings that one served domain can override.

use xmpp_core::BareJid;

use crate::{Archiving, DomainReach, Limit, ServiceDomain, Uri};

settings! {
    /// Module settings for one domain.
    pub struct DomainModules {
        /// Message Archive Management (MAM, XEP-0313) for this domain.
        section mam: DomainMam = DomainMam::default();
        /// The MUC service of this domain.
        section muc: DomainMuc = DomainMuc::default();
        /// The MUC Light service of this domain.
        section muc_light: DomainMucLight = DomainMucLight::default();
        /// The PubSub service of this domain.
        section pubsub: DomainPubsub = DomainPubsub::default();
        /// The push service of this domain.
        section push: DomainPush = DomainPush::default();
        /// The upload service of this domain.
        section upload: DomainUpload = DomainUpload::default();
        /// The proxy service of this domain.
        section proxy: DomainProxy = DomainProxy::default();
        /// Limits on whom the accounts of this domain can reach.
        section reach: DomainReach = DomainReach::default();
    }
}

settings! {
    /// Archive settings for one domain.
    pub struct DomainMam {
        /// Overrides `modules.mam.default`.
        now default: Option<Archiving> = None, like "\"never\"";
        /// Overrides `modules.mam.retention_days`.
        now retention_days: Option<Limit> = None, like "365";
        /// Overrides `modules.mam.enforce`.
        restart enforce: Option<bool> = None, like "false";
    }
}

settings! {
    /// The MUC service of one domain.
    pub struct DomainMuc {
        /// Overrides `modules.muc.domain`.
        restart domain: Option<ServiceDomain> = None, like "\"rooms.example.com\"";
        /// The local accounts, or whole served domains, that may create rooms here besides
        /// `general.admins`. Overrides `modules.muc.creators`.
        now creators: Option<Vec<BareJid>> = None, like "[\"juliet@example.com\"]";
        /// Overrides `modules.muc.retention_days`.
        now retention_days: Option<Limit> = None, in 1..=36_500, like "30";
    }
}

settings! {
    /// The MUC Light service of one domain.
    pub struct DomainMucLight {
        /// Overrides `modules.muc_light.domain`.
        restart domain: Option<ServiceDomain> = None, like "\"groups.example.com\"";
    }
}

settings! {
    /// The PubSub service of one domain.
    pub struct DomainPubsub {
        /// Overrides `modules.pubsub.domain`.
        restart domain: Option<ServiceDomain> = None, like "\"feeds.example.com\"";
    }
}

settings! {
    /// The push service of one domain.
    pub struct DomainPush {
        /// Overrides `modules.push.domain`.
        restart domain: Option<ServiceDomain> = None, like "\"notify.example.com\"";
    }
}

settings! {
    /// The upload service of one domain.
    pub struct DomainUpload {
        /// Overrides `modules.upload.domain`.
        restart domain: Option<ServiceDomain> = None, like "\"share.example.com\"";
        /// Overrides `modules.upload.base_url`.
        now base_url: Option<Uri> = None, like "\"https://share.example.com\"";
    }
}

settings! {
    /// The proxy service of one domain.
    pub struct DomainProxy {
        /// Overrides `modules.proxy.domain`.
        restart domain: Option<ServiceDomain> = None, like "\"transfer.example.com\"";
    }
}
