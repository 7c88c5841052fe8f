//! The names, devices and rooms to which events happen.

/// The domain in the configuration.
pub const HOME: &str = "localhost";
/// The domain that is added and removed at run time. Unlike [`HOME`], it federates.
pub const VERONA: &str = "verona.example";
/// The group at [`HOME`].
pub const GROUP: &str = "Montagues";
/// A user of another server, who writes to every account.
pub const PEDDLER: &str = "peddler@mantua.example";

/// An account's name. Over time it may belong to several people, or to none.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Name {
    /// A name in `general.admins`.
    Admin,
    Romeo,
    Juliet,
    /// The only name at [`VERONA`].
    Tybalt,
}

impl Name {
    pub const ALL: [Name; 4] = [Name::Admin, Name::Romeo, Name::Juliet, Name::Tybalt];

    pub fn local(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    pub fn domain(self) -> &'static str {
        if self == Name::Tybalt { VERONA } else { HOME }
    }

    pub fn jid(self) -> String {
        format!("{}@{}", self.local(), self.domain())
    }

    pub fn devices(self) -> [Device; 2] {
        [Device::Phone(self), Device::Laptop(self)]
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Device {
    /// Logs in by SASL2 (XEP-0388), and keeps a token (XEP-0484).
    Phone(Name),
    /// Logs in as RFC 6120 describes.
    Laptop(Name),
}

impl Device {
    pub fn all() -> impl Iterator<Item = Device> {
        Name::ALL.into_iter().flat_map(Name::devices)
    }

    pub fn name(self) -> Name {
        let (Device::Phone(name) | Device::Laptop(name)) = self;
        name
    }

    /// Returns the device's resource, which is also its node at the push service.
    pub fn label(self) -> String {
        match self {
            Device::Phone(name) => format!("{}-phone", name.local()),
            Device::Laptop(name) => format!("{}-laptop", name.local()),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Room {
    /// A MUC room at [`HOME`].
    Hall,
    /// A MUC room at [`VERONA`].
    Crypt,
    /// A MUC Light room, which the steward owns.
    Coven,
}

impl Room {
    pub const ALL: [Room; 3] = [Room::Hall, Room::Crypt, Room::Coven];

    pub fn domain(self) -> &'static str {
        if self == Room::Crypt { VERONA } else { HOME }
    }

    pub fn jid(self) -> String {
        match self {
            Room::Hall => format!("hall@conference.{HOME}"),
            Room::Crypt => format!("crypt@conference.{VERONA}"),
            Room::Coven => format!("coven@muclight.{HOME}"),
        }
    }
}

/// XEP-0045 section 5.2, in ascending order of rights.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Affiliation {
    Outcast,
    None,
    Member,
    Admin,
    Owner,
}
