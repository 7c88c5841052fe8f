//! The contents of the TOML files. A text may contain the placeholders of `World::fill`.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::observation::{Crossing, Effect};

pub struct Tables {
    pub site: Site,
    pub columns: Vec<Column>,
    pub stanzas: Vec<StanzaRow>,
    pub exceptions: Vec<Exception>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Site {
    pub config: String,
    pub accounts: Vec<String>,
    pub steps: Vec<Step>,
    /// The steps that give the actor rooms and a node of its own.
    pub actor_steps: Vec<Step>,
    /// The steps that make the actor Juliet's contact, and a member of her rooms and nodes.
    pub friendship: Vec<Step>,
    /// The commands that read the protected data.
    pub reads: BTreeMap<Kind, Vec<Step>>,
    /// The JIDs of each kind of target: one that exists, and one that does not.
    pub targets: BTreeMap<Kind, Vec<[String; 2]>>,
    /// The values of the commands' arguments that are not addresses, by name.
    pub arguments: BTreeMap<String, String>,
    pub wanted: Vec<Wanted>,
}

/// A kind of target.
#[derive(Deserialize, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    Account,
    Session,
    Room,
    Occupant,
    LightRoom,
    /// The domain, and each service that it has.
    Service,
}

#[derive(Deserialize)]
#[serde(untagged)]
pub enum Step {
    /// An operator's command, which must succeed.
    Command { run: String, with: Value },
    /// Stanzas from a full JID. A local one logs in first.
    Send { by: String, send: Vec<String> },
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Column {
    pub name: String,
    /// The actor's full JID.
    pub actor: String,
    pub via: Entrance,
    #[serde(default)]
    pub config: String,
    /// Whether the steps of `Site::friendship` precede the boundary.
    #[serde(default)]
    pub was_friend: bool,
    /// The steps that raise the boundary.
    #[serde(default)]
    pub steps: Vec<Step>,
    /// Whether the boundary surrounds the domain's rooms and services, besides the accounts.
    #[serde(default)]
    pub protects_services: bool,
    /// Limits the column to the stanzas that a message filter can judge.
    #[serde(default)]
    pub only_filtered: bool,
    /// Whether the short form also runs it.
    #[serde(default)]
    pub is_sampled: bool,
    /// Marks a column without a boundary. These rows must cross in it; if empty, every stanza.
    pub control: Option<Vec<String>>,
    #[serde(default)]
    pub wanted: Vec<Wanted>,
}

/// The way in which the actor's stanzas and commands enter the server.
#[derive(Deserialize, Clone, Copy, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Entrance {
    Client,
    Federation,
    UserApi,
    /// A token with the role `admin` for the actor's domain.
    Token,
}

/// Something that must arrive in spite of the boundary.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wanted {
    pub name: String,
    /// The last step sends `{wanted}` to Juliet or the nurse.
    pub steps: Vec<Step>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StanzaRow {
    pub name: String,
    /// The kinds of JIDs that replace `{target}`.
    pub targets: Vec<Kind>,
    /// The steps that create content behind the boundary, before the actor's stanzas.
    #[serde(default)]
    pub given: Vec<Step>,
    pub send: Vec<String>,
    #[serde(default)]
    pub is_filtered: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Exception {
    pub reason: String,
    pub columns: Vec<String>,
    rows: Vec<String>,
    effects: Vec<Effect>,
}

impl Tables {
    pub fn read() -> Tables {
        Tables {
            site: read("site.toml"),
            columns: read_list("boundaries.toml"),
            stanzas: read_list("stanzas.toml"),
            exceptions: read_list("exceptions.toml"),
        }
    }
}

impl Column {
    pub fn protects(&self, kind: Kind) -> bool {
        self.protects_services || matches!(kind, Kind::Account | Kind::Session)
    }

    pub fn includes(&self, row: &StanzaRow) -> bool {
        row.is_filtered || !self.only_filtered
    }
}

impl Exception {
    pub fn allows(&self, crossing: &Crossing) -> bool {
        self.rows.contains(&crossing.row)
            && self.effects.contains(&crossing.effect)
            && !crossing.has_text()
    }
}

fn read<T: DeserializeOwned>(name: &str) -> T {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("integration/boundaries");
    let text = std::fs::read_to_string(folder.join(name)).expect("a readable table");
    toml::from_str(&text).unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// Reads a file that has one array of tables.
fn read_list<T: DeserializeOwned>(name: &str) -> Vec<T> {
    let lists: BTreeMap<String, Vec<T>> = read(name);
    lists.into_values().flatten().collect()
}
