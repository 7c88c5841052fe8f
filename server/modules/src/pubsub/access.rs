//! The access control rules for PubSub nodes (XEP-0060 sections 4.1 and 4.5).

use meerkat_config::words;
use xmpp_core::{Condition, StanzaError};

use super::error;

words! {
    /// An entity's affiliation with a node (section 4.1).
    pub enum Affiliation {
        Owner = "owner",
        Publisher = "publisher",
        PublishOnly = "publish-only",
        Member = "member",
        None = "none",
        Outcast = "outcast",
    }
}

words! {
    /// A node's access model (section 4.5). The last two apply only to PEP nodes.
    pub enum AccessModel {
        Open = "open",
        Authorize = "authorize",
        Whitelist = "whitelist",
        Presence = "presence",
        Roster = "roster",
    }
}

words! {
    /// The entities that may publish in addition to owners and publishers.
    pub enum PublishModel {
        Publishers = "publishers",
        Subscribers = "subscribers",
        Open = "open",
    }
}

/// An entity's permissions on a node. An entity that the node's account has blocked is an outcast.
#[derive(Debug, Clone, Copy)]
pub struct Rights {
    pub access: AccessModel,
    pub publish: PublishModel,
    pub affiliation: Affiliation,
    pub sees_presence: bool,
    pub is_in_groups: bool,
    pub is_subscribed: bool,
}

impl Rights {
    /// Checks read access to items, events and metadata. The errors are those of section 6.5.9.
    pub fn check_read(&self) -> Result<(), StanzaError> {
        Err(match (self.affiliation, self.access) {
            _ if self.may_read() => return Ok(()),
            (Affiliation::Outcast | Affiliation::PublishOnly, _) | (_, AccessModel::Open) => {
                StanzaError::forbidden()
            }
            (_, AccessModel::Presence) => {
                error(Condition::NotAuthorized, "presence-subscription-required")
            }
            (_, AccessModel::Roster) => error(Condition::NotAuthorized, "not-in-roster-group"),
            (_, AccessModel::Authorize) => error(Condition::NotAuthorized, "not-subscribed"),
            (_, AccessModel::Whitelist) => error(Condition::NotAllowed, "closed-node"),
        })
    }

    /// Builds no error, because each event checks every contact.
    pub fn may_read(&self) -> bool {
        match (self.affiliation, self.access) {
            (Affiliation::Outcast | Affiliation::PublishOnly, _) => false,
            (Affiliation::Owner | Affiliation::Publisher | Affiliation::Member, _)
            | (_, AccessModel::Open) => true,
            (_, AccessModel::Presence) => self.sees_presence,
            (_, AccessModel::Roster) => self.sees_presence && self.is_in_groups,
            (_, AccessModel::Authorize) => self.is_subscribed,
            (_, AccessModel::Whitelist) => false,
        }
    }

    /// Checks that the entity may request a subscription. If it passes this check but may not read,
    /// it needs an owner's approval.
    pub fn check_subscribe(&self) -> Result<(), StanzaError> {
        Rights {
            is_subscribed: true,
            ..*self
        }
        .check_read()
    }

    /// Returns whether the entity may publish new items and change its own.
    pub fn may_publish(&self) -> bool {
        match (self.affiliation, self.publish) {
            (Affiliation::Owner | Affiliation::Publisher | Affiliation::PublishOnly, _) => true,
            (Affiliation::Outcast, _) | (_, PublishModel::Publishers) => false,
            (_, PublishModel::Subscribers) => self.is_subscribed && self.may_read(),
            (_, PublishModel::Open) => true,
        }
    }

    /// Returns whether the entity may replace and retract other publishers' items.
    pub fn may_moderate(&self) -> bool {
        matches!(
            self.affiliation,
            Affiliation::Owner | Affiliation::Publisher
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each cell lists the permitted entities: a stranger (x), a contact (c), a contact in an
    /// allowed group (g), and a subscriber that is not a contact (s).
    #[test]
    fn permissions_follow_affiliation_and_access_model() {
        let table = "
            reads by      open  authorize  whitelist  presence  roster  publishes by publishers  subscribers  open
            owner         xcgs  xcgs       xcgs       xcgs      xcgs                 xcgs        xcgs         xcgs
            publisher     xcgs  xcgs       xcgs       xcgs      xcgs                 xcgs        xcgs         xcgs
            publish-only  ----  ----       ----       ----      ----                 xcgs        xcgs         xcgs
            member        xcgs  xcgs       xcgs       xcgs      xcgs                 ----        ---s         xcgs
            none          xcgs  ---s       ----       -cg-      --g-                 ----        ---s         xcgs
            outcast       ----  ----       ----       ----      ----                 ----        ----         ----";
        for line in table.lines().skip(2) {
            let words: Vec<&str> = line.split_whitespace().collect();
            let affiliation = words[0]
                .parse()
                .expect("the row starts with an affiliation");
            let cell = |access, publish, may: fn(&Rights) -> bool| -> String {
                let rights = |own_affiliation| Rights {
                    access,
                    publish,
                    affiliation,
                    sees_presence: "cg".contains(own_affiliation),
                    is_in_groups: own_affiliation == 'g',
                    is_subscribed: own_affiliation == 's',
                };
                "xcgs"
                    .chars()
                    .map(|own_affiliation| {
                        if may(&rights(own_affiliation)) {
                            own_affiliation
                        } else {
                            '-'
                        }
                    })
                    .collect()
            };
            let reads = AccessModel::ALL
                .iter()
                .map(|access| cell(*access, PublishModel::Open, Rights::may_read));
            let publishes = PublishModel::ALL
                .iter()
                .map(|publish| cell(AccessModel::Open, *publish, Rights::may_publish));
            assert_eq!(
                reads.chain(publishes).collect::<Vec<_>>(),
                words[1..],
                "{affiliation}"
            );
        }
    }
}
