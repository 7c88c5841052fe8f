//! Creates, adopts and renames the room of a group.

use meerkat_config::HostedService;
use meerkat_modules::muc::affiliation::Affiliation;
use meerkat_modules::muc::operator::StoredRoom;
use meerkat_services::groups::GroupRoom;
use xmpp_core::{Element, ns};

use crate::commands::muc::target::Target;
use crate::commands::shared::args;
use crate::commands::shared::text::{attributes, counted, field, flag};
use crate::{Admin, Code, Refusal};

/// `own` is the group's present room. Also returns the words for the room in the command's result.
pub(super) async fn find_or_create_room(
    admin: &Admin,
    room: &str,
    domain: &str,
    title: &str,
    takes_over: bool,
    own: Option<&GroupRoom>,
) -> Result<(GroupRoom, String), Refusal> {
    let (node, config) = (&admin.node, admin.node.config());
    let service = config.service_domain(HostedService::Muc, domain);
    let jid = args::account(room).map_err(|_| {
        let why = format!("{room} is not the JID of a room, such as family@{service}");
        Refusal::new(Code::BadAddress, why)
    })?;
    if jid.domain() != service || !node.router.has_service_at(&service, HostedService::Muc) {
        let why = format!("{jid} is not a room of the MUC service of {domain}, {service}");
        return Err(Refusal::new(Code::BadAddress, why));
    }
    let room = Target { admin, jid };
    let mut settings = vec![("persistentroom", "1")];
    let description = if let Some(stored) = StoredRoom::read(room.store(), &room.jid).await? {
        let is_own = own.is_some_and(|own| own.number == stored.number);
        if !is_own && !is_from_interrupted_attempt(&room).await? {
            check_takeover(&room, takes_over)?;
        }
        check_existing_room(&room, &stored).await?
    } else {
        let mut admins = config.general.admins.iter();
        let owner = admins.find(|owner| owner.domain() == domain);
        let created = node
            .rooms
            .create(&room.jid, owner.unwrap_or(&room.jid), &node.router);
        created.await.map_err(Refusal::from_service)?;
        // Apps encrypt in a room only if it is members-only and shows real JIDs (XEP-0384).
        settings.extend([
            ("roomname", title),
            ("membersonly", "1"),
            ("whois", "anyone"),
            ("publicroom", "0"),
            ("moderatedroom", "0"),
            ("maxusers", "none"),
        ]);
        format!("the room {}", room.jid)
    };
    configure(&room, settings).await?;
    let room = GroupRoom {
        number: room.stored().await?.number,
        jid: room.jid,
        destroyed: false,
    };
    Ok((room, description))
}

/// Renames a room that still has the name of its group.
pub(super) async fn rename_room(
    admin: &Admin,
    room: &GroupRoom,
    old: &str,
    new: &str,
) -> Result<(), Refusal> {
    let stored =
        StoredRoom::read_numbered(admin.node.router.store(), &room.jid, room.number).await?;
    if stored.is_some_and(|it| it.record.config.name == old) {
        let jid = room.jid.clone();
        configure(&Target { admin, jid }, [("roomname", new)]).await?;
    }
    Ok(())
}

async fn configure<'a>(
    room: &Target<'_>,
    settings: impl IntoIterator<Item = (&'a str, &'a str)>,
) -> Result<(), Refusal> {
    let mut form = Element::new("x", ns::DATA_FORMS).attr("type", "submit");
    for (name, value) in settings {
        let name = format!("muc#roomconfig_{name}");
        form = form.child(xmpp_core::forms::text_field(&name, "", value));
    }
    room.set(form, "configured for a group").await.map(drop)
}

/// The site's caller chooses when to retry, and so could pass off a user's new room as its own.
async fn is_from_interrupted_attempt(room: &Target<'_>) -> Result<bool, Refusal> {
    let admin = room.admin;
    Ok(!admin.is_on_site && admin.was_created_by_interrupted_attempt(&room.jid).await?)
}

/// A group's members can read the archive of its room, which the site must not reveal (`SiteRule`).
fn check_takeover(room: &Target<'_>, takes_over: bool) -> Result<(), Refusal> {
    let why = format!("the room {} exists already; choose another name", room.jid);
    match (takes_over, room.admin.is_on_site) {
        (true, false) => Ok(()),
        (true, true) => Err(Refusal::new(Code::NotAllowed, why)),
        (false, true) => Err(Refusal::new(Code::Exists, why)),
        (false, false) => Err(Refusal::new(
            Code::Exists,
            format!("{why}, or give the members its whole history with --take-over-room"),
        )),
    }
}

/// Describes who else can read the room, which any user may have created.
async fn check_existing_room(room: &Target<'_>, stored: &StoredRoom) -> Result<String, Refusal> {
    let (jid, config) = (&room.jid, &stored.record.config);
    if !config.password.is_empty() {
        let why = format!(
            "{jid} has a password, so the members could not join; make it members-only instead"
        );
        return Err(Refusal::new(Code::NotAllowed, why));
    }
    let mut owners = stored.members(room.store()).await?;
    owners.retain(|(_, affiliation)| *affiliation == Affiliation::Owner);
    let owners = Vec::from_iter(owners.into_iter().map(|(owner, _)| owner));
    let facts = attributes([
        flag("members-only", config.members_only),
        flag("open to anyone", !config.members_only),
        (config.max_occupants).map(|max| format!("at most {}", counted(max.into(), "occupant"))),
        field("owned by", &owners.join(" and ")),
    ]);
    Ok(format!("the existing room {jid} ({facts})"))
}
