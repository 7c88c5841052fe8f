//! `muc createInstantRoom`.

use meerkat_config::HostedService;
use meerkat_modules::muc::affiliation::Affiliation;
use meerkat_modules::muc::{nick, operator};
use meerkat_router::observer::ObserverMode;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Stanza, Type, forms, ns};

use super::config::ConfigForm;
use super::missing::MissingAccounts;
use super::target::Target;
use super::{Room, occupant};
use crate::commands::shared::json_arg::Json;
use crate::commands::shared::room_management::members::{initial_members, provision};
use crate::commands::shared::text::display_fields;
use crate::commands::shared::{account_lookup, args};
use crate::commands::stanza;
use crate::commands::stanza::messages;
use crate::{Admin, Code, Refusal, Subject};

/// Arguments of `createInstantRoom`.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct CreateRoom {
    #[command(flatten)]
    room: Room,
    /// The room's owner [default: the room has none]
    #[arg(long, value_name = "JID")]
    owner: Option<String>,
    /// A nickname to reserve for the owner
    #[arg(long, requires = "owner")]
    nick: Option<String>,
    /// If the owner is the full JID of a session, make that session join the room
    #[arg(long, requires = "nick")]
    #[serde(default)]
    enter: bool,
    /// A field as printed by getRoomConfig, such as membersonly=1; may be repeated
    #[arg(long, value_name = "FIELD=VALUE")]
    #[serde(default)]
    set: Vec<String>,
    /// The room's subject
    #[arg(long)]
    subject: Option<String>,
    /// The members' bare JIDs, at most 1,000; may be repeated
    #[arg(long, value_name = "JID")]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    members: Vec<String>,
    /// Further affiliations, such as [{"jid":"juliet@example.com","affiliation":"admin"}]
    #[arg(long, value_name = "JSON")]
    affiliations: Option<Json<Vec<InitialAffiliation>>>,
}

/// An item of the argument `affiliations`.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct InitialAffiliation {
    jid: String,
    /// Default: `member`.
    #[cfg_attr(
        feature = "schemas",
        schemars(with = "Option<crate::result_schemas::Affiliation>")
    )]
    affiliation: Option<Affiliation>,
}

/// The result of `createInstantRoom`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct CreatedRoom {
    jid: String,
    /// The room's name, or the local part of its JID if it has none.
    title: String,
    /// Whether the room is hidden from the service's list.
    private: bool,
    /// The number of occupants: 1 if the owner has joined, else 0.
    users_number: u64,
    #[serde(flatten)]
    missing: MissingAccounts,
    message: String,
}

display_fields!(CreatedRoom: message);

pub(super) async fn create(admin: &Admin, arguments: CreateRoom) -> Result<CreatedRoom, Refusal> {
    let room = arguments.room.find(admin)?;
    let owner = arguments.owner.as_deref().map(args::address).transpose()?;
    let owner = owner.map(|owner| owner.bare());
    if !admin
        .node
        .router
        .has_service_at(room.jid.domain(), HostedService::Muc)
    {
        let why = "use `muc_light createRoom` to create a MUC Light room";
        return Err(Refusal::new(Code::BadAddress, why));
    }
    if let Some(user) = &admin.user {
        let nick = arguments.nick.unwrap_or_default();
        return create_as_user(&room, user, &nick).await;
    }
    let node = &admin.node;
    if let Some(owner) = &owner
        && node.router.is_served(owner.domain())
    {
        account_lookup::provision(admin, &owner.jid()).await?;
        args::find_account(admin, owner.as_str()).await?;
    }
    let entering = arguments.owner.as_deref().filter(|_| arguments.enter);
    let session = entering.and_then(|owner| occupant::find_session(admin, owner).ok());
    let joiner = session.zip(arguments.nick.clone().filter(|nick| !nick.is_empty()));
    let members = initial_members(&room, &arguments.members)?;
    let listed = arguments.affiliations.iter().flat_map(|all| &all.0);
    let listed: Vec<BareJid> = listed
        .filter(|user| user.affiliation != Some(Affiliation::None))
        .filter_map(|user| Some(args::address(&user.jid).ok()?.bare()))
        .chain(members.iter().cloned())
        .collect();
    let requests = setup_requests(&room, owner.as_ref(), &members, arguments)?;
    for request in &requests {
        room.check_reach(&room.jid.jid(), request).await?;
    }
    provision(admin, &members).await?;
    let creator = owner.as_ref().unwrap_or(&room.jid);
    if !room.is_from_interrupted_attempt(owner.as_ref()).await? {
        let created = node.rooms.create(&room.jid, creator, &node.router).await;
        created.map_err(|error| Refusal::from_service(error).about(Subject::Room))?;
    }
    for request in requests {
        room.request(None, request).await.map_err(setup_failed)?;
    }
    let config = room.stored().await?.record.config;
    if let Some((session, nick)) = &joiner {
        let joining = occupant::join(&room, session.clone(), nick, Some(&config.password));
        joining.await.map_err(setup_failed)?;
    }
    let outcome = match owner {
        Some(owner) => format!("created with owner {owner}"),
        None => "created without an owner".to_owned(),
    };
    tracing::info!(room = %room.jid, "operator ran a room command: {outcome}");
    let change = room.change(&outcome).report_missing(admin, &listed).await;
    Ok(CreatedRoom {
        jid: change.jid,
        title: match &*config.name {
            "" => room.jid.local().unwrap_or_default().to_owned(),
            _ => config.name,
        },
        private: !config.public,
        users_number: joiner.is_some().into(),
        missing: change.missing,
        message: change.message,
    })
}

/// Does what a client would do: it joins, makes the room persistent, and leaves (XEP-0045 section
/// 10.1). The room thus applies the limits on creating rooms.
async fn create_as_user(
    room: &Target<'_>,
    user: &BareJid,
    nick: &str,
) -> Result<CreatedRoom, Refusal> {
    if room.find_stored().await?.is_some() {
        let why = format!("the room {} already exists", room.jid);
        return Err(Refusal::new(Code::Exists, why).about(Subject::Room));
    }
    // Only a session can join, and the user may have none.
    let session = messages::observe(room.admin, user, ObserverMode::Watch).await?;
    occupant::join(room, session.jid().clone(), nick, None).await?;
    let persistent = forms::boolean_field("muc#roomconfig_persistentroom", "", true);
    let form = Element::new("x", ns::DATA_FORMS).attr("type", "submit");
    let outcome = format!("created with owner {user}");
    let configured = room.set(form.child(persistent), &outcome).await;
    let leave = Stanza::presence(Type::Unavailable);
    // The end of the session would also remove the occupant, but only after the response.
    let _ = room
        .send_as(session.jid().clone(), room.jid.jid(), leave)
        .await;
    let change = configured?;
    Ok(CreatedRoom {
        jid: change.jid,
        title: room.jid.local().unwrap_or_default().to_owned(),
        private: !room.stored().await?.record.config.public,
        users_number: 0,
        missing: change.missing,
        message: change.message,
    })
}

/// Builds and validates the requests that set up the new room, so that an invalid argument leaves
/// no room behind.
fn setup_requests(
    room: &Target<'_>,
    owner: Option<&BareJid>,
    members: &[BareJid],
    arguments: CreateRoom,
) -> Result<Vec<Stanza>, Refusal> {
    let iq = |query: Element| Stanza::iq(Type::Set, "operator").with_child(&query);
    let config = room.admin.node.config();
    let settings = &config.modules.muc;
    let mut requests = Vec::new();
    if !arguments.set.is_empty() {
        let form = ConfigForm::new(&operator::new_room_form(settings)).submit(&arguments.set)?;
        operator::check_new_room_form(settings, &form).map_err(Refusal::from_service)?;
        requests.push(iq(Element::new("query", ns::MUC_OWNER).child(form)));
    }
    let mut items = Vec::from_iter(members.iter().map(|jid| item(jid, Affiliation::Member)));
    for user in arguments.affiliations.into_iter().flat_map(|all| all.0) {
        let affiliation = user.affiliation.unwrap_or(Affiliation::Member);
        items.push(item(&args::address(&user.jid)?.bare(), affiliation));
    }
    if items.len() + usize::from(owner.is_some()) > settings.affiliations as usize {
        let why = format!(
            "a room may have at most {} affiliations",
            settings.affiliations
        );
        return Err(Refusal::new(Code::Limit, why));
    }
    if let Some(owner) = owner {
        let reserved = arguments.nick.filter(|nick| !nick.is_empty());
        if let Some(reserved) = &reserved {
            nick::address(&room.jid, reserved).map_err(Refusal::from_service)?;
        }
        // The last item for a JID applies, so the list cannot demote the owner.
        items.push(item(owner, Affiliation::Owner).attr_opt("nick", reserved));
    }
    if !items.is_empty() {
        requests.push(iq(Element::new("query", ns::MUC_ADMIN).children(items)));
    }
    if let Some(subject) = arguments.subject {
        operator::check_subject(&subject).map_err(Refusal::from_service)?;
        let subject = Element::new("subject", ns::CLIENT).text(&subject);
        requests.push(Stanza::message(Type::Groupchat).with_child(&subject));
    }
    let validated = |request| stanza::validated(request, room.admin);
    requests.iter().map(validated).collect()
}

fn setup_failed(refusal: Refusal) -> Refusal {
    let why = format!("the room was created, but its setup failed: {refusal}");
    Refusal::new(refusal.code, why)
}

fn item(jid: &BareJid, affiliation: Affiliation) -> Element {
    Element::new("item", ns::MUC_ADMIN)
        .attr("jid", jid.as_str())
        .attr("affiliation", affiliation.as_str())
}
