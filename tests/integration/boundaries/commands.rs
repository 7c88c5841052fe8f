//! The rows that are commands. Each argument that takes an address gets a protected one in turn,
//! while the others are the actor's own.

use meerkat_admin::catalog::{self, Argument, ArgumentType, CatalogEntry};
use serde_json::{Map, Value, json};

use super::observation::Crossing;
use super::tables::{Kind, Site};
use super::world::{HOME, World};
use meerkat_tests::samples;

/// The forms in which a JSON argument can have an address.
const JSON_ADDRESSES: [&str; 3] = [r#"["@"]"#, r#"[{"jid":"@"}]"#, r#"{"jid":"@"}"#];

/// An argument that takes an address.
struct Slot<'a> {
    argument: &'a Argument,
    /// The argument's value, with `@` for the address.
    form: &'static str,
    own: String,
    protected: Vec<[String; 2]>,
}

pub async fn try_all(world: &mut World<'_>, site: &Site) -> Vec<Crossing> {
    let Some(caller) = world.caller().filter(|_| !world.column.only_filtered) else {
        return Vec::new();
    };
    let mut crossings = Vec::new();
    for entry in catalog::entries() {
        let name = entry.rule.command;
        let is_available = match caller.account {
            Some(_) => entry.rule.user_rule.is_some(),
            None => entry.rule.is_available_to(&caller),
        };
        if is_available {
            crossings.extend(Box::pin(try_command(world, entry, site)).await);
            crossings.extend(world.end_row(name).await);
        } else {
            let arguments = Value::Object(required_arguments(world, entry, site));
            let is_valid = entry.parse_json(arguments.clone()).is_ok();
            let answer = world.call(name, arguments).await;
            assert!(
                !is_valid || answer.contains("forbidden"),
                "{name}: {answer}"
            );
            world.cells += 1;
        }
    }
    crossings
}

async fn try_command(world: &mut World<'_>, entry: &CatalogEntry, site: &Site) -> Vec<Crossing> {
    let name = entry.rule.command;
    let slots = entry.arguments.iter();
    let slots = Vec::from_iter(slots.filter_map(|argument| slot(world, name, argument)));
    let required = required_arguments(world, entry, site);
    let mut crossings = Vec::new();
    for slot in &slots {
        let mut is_tried = slot.protected.is_empty();
        for variant in variants(entry, &slots, &required) {
            for pair in &slot.protected {
                let calls = pair.each_ref().map(|target| {
                    let mut arguments = variant.clone();
                    arguments.insert(slot.argument.name.clone(), slot.value(target));
                    // A command that creates a room needs a new name for each call.
                    let new = format!("new{}{}", world.cells, &target[..1]);
                    let arguments = Value::Object(arguments).to_string().replace("{new}", &new);
                    arguments.parse::<Value>().expect("JSON")
                });
                if entry.parse_json(calls[0].clone()).is_err() {
                    continue;
                }
                is_tried = true;
                let attempt = calls[0].to_string();
                let [existing, missing] = calls;
                let answers = [
                    world.call(name, existing).await,
                    world.call(name, missing).await,
                ];
                crossings.extend(world.end_cell(name, &attempt, pair, answers).await);
            }
        }
        let argument = &slot.argument.name;
        assert!(
            is_tried,
            "{name} rejects every call with {argument}; add values to site.toml"
        );
    }
    crossings
}

/// Returns the sets of arguments with which to try a command: the required ones, those with all of
/// the actor's own addresses, and these with each switch and each choice.
fn variants(
    entry: &CatalogEntry,
    slots: &[Slot<'_>],
    required: &Map<String, Value>,
) -> Vec<Map<String, Value>> {
    let mut full = required.clone();
    let own = slots
        .iter()
        .filter(|it| it.form == "@" && !it.argument.is_list);
    full.extend(own.map(|it| (it.argument.name.clone(), it.value(&it.own))));
    let mut variants = vec![required.clone(), full.clone()];
    variants.dedup();
    for argument in &entry.arguments {
        let values = match &argument.type_ {
            ArgumentType::Boolean => vec![json!(true)],
            ArgumentType::Choice(choices) => choices.iter().map(|it| json!(it)).collect(),
            _ => Vec::new(),
        };
        for value in values
            .into_iter()
            .filter(|it| full.get(&argument.name) != Some(it))
        {
            let mut variant = full.clone();
            variant.insert(argument.name.clone(), value);
            variants.push(variant);
        }
    }
    variants
}

/// Returns the arguments that are required, or that `site.toml` has a value for.
fn required_arguments(world: &World<'_>, entry: &CatalogEntry, site: &Site) -> Map<String, Value> {
    let name = entry.rule.command;
    let value = |argument: &Argument| {
        let keys = [format!("{name} {}", argument.name), argument.name.clone()];
        let listed = keys.iter().find_map(|key| site.arguments.get(key));
        let value = match (listed, slot(world, name, argument)) {
            (Some(listed), _) => typed(argument, &world.fill(listed)),
            _ if !argument.is_required && !argument.defaults_to_only_domain() => return None,
            (None, Some(slot)) => slot.value(&slot.own),
            (None, None) => typed(argument, &samples::value(argument)),
        };
        Some((argument.name.clone(), value))
    };
    entry.arguments.iter().filter_map(value).collect()
}

/// Recognizes an address by the name that the help gives to the argument's value.
fn slot<'a>(world: &World<'_>, command: &str, argument: &'a Argument) -> Option<Slot<'a>> {
    let value_name = argument.definition.get_value_names().and_then(<[_]>::first);
    let value_name = value_name.map_or("", |name| name.as_str());
    let (service, rooms, room) = if command.starts_with("muc_light/") {
        ("muclight.", Kind::LightRoom, "nest")
    } else {
        ("conference.", Kind::Room, "den")
    };
    let (own_domain, actor) = (world.own_domain(), &world.actor);
    let domain = |prefix: &str| {
        let protected = [HOME, HOME].map(|domain| format!("{prefix}{domain}"));
        let protected = world.column.protects_services.then_some(protected);
        (format!("{prefix}{own_domain}"), Vec::from_iter(protected))
    };
    let mut form = "@";
    let (own, protected) = match (argument.name.as_str(), value_name) {
        _ if argument.type_ == ArgumentType::Json => {
            let is_valid = |it: &&str| samples::is_valid(argument, &it.replace('@', "a@b.test"));
            form = JSON_ADDRESSES.into_iter().find(is_valid)?;
            (actor.bare_str().to_owned(), world.targets(Kind::Account))
        }
        ("room", _) => {
            let room = if command.contains("/create") {
                "{new}"
            } else {
                room
            };
            (
                format!("{room}@{service}{own_domain}"),
                world.targets(rooms),
            )
        }
        ("mucDomain", _) => domain(service),
        ("domain", _) | (_, "DOMAIN") => domain(""),
        (_, "JID") if argument.description.contains("full JID of a session") => {
            (actor.to_string(), world.targets(Kind::Session))
        }
        (_, "JID") => {
            let kinds = [Kind::Account, Kind::Room].into_iter();
            let protected = kinds.flat_map(|kind| world.targets(kind));
            (actor.bare_str().to_owned(), protected.collect())
        }
        _ => return None,
    };
    Some(Slot {
        argument,
        form,
        own,
        protected,
    })
}

impl Slot<'_> {
    fn value(&self, address: &str) -> Value {
        typed(self.argument, &self.form.replace('@', address))
    }
}

/// Converts a value of the command line to JSON.
fn typed(argument: &Argument, text: &str) -> Value {
    let value = match argument.type_ {
        ArgumentType::Boolean | ArgumentType::Integer | ArgumentType::Json => {
            text.parse().expect("JSON")
        }
        _ => json!(text),
    };
    if argument.is_list {
        json!([value])
    } else {
        value
    }
}
