//! `meerkatctl invite ...`

mod qr_code;

use std::collections::BTreeMap;
use std::fmt;

use meerkat_services::groups::GroupError;
use meerkat_services::invites::InviteLink;
use meerkat_storage::invites::Invite;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;
use xmpp_core::date::format_utc;

use self::qr_code::QrCode;
use super::shared::args;
use super::shared::text::display_fields;
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::{Account, Invitee, Recorded, Scope};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal, SecretField};

const MAX_NOTE_CHARS: usize = 200;

/// The commands of `meerkatctl invite`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum InviteCommand {
    /// Create an invitation link with which users register an account and choose their password
    Create {
        /// A domain that this server hosts [default: the only domain]
        #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
        domain: String,
        /// Reserve this username (the part before the @); otherwise the user chooses one
        #[arg(long)]
        username: Option<String>,
        /// The number of accounts that the invitation can create
        #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..), conflicts_with = "username")]
        uses: u32,
        /// A group that the new accounts join; may be repeated
        #[arg(long)]
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        group: Vec<String>,
        /// A note for `invite list`, such as the invitee's name; the invitee does not see it
        #[arg(long)]
        #[serde(default, skip_serializing_if = "Option::is_none")]
        note: Option<String>,
        /// Also return the link as a QR code
        #[arg(long)]
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        qr: bool,
    },
    /// Create a link with which a user chooses a new password. It can be used once
    ResetPassword {
        /// The account's JID
        #[arg(long, value_name = "JID")]
        user: String,
        /// Also return the link as a QR code
        #[arg(long)]
        #[serde(default)]
        qr: bool,
    },
    /// List the open invitations and password reset links
    List {
        /// Only the invitations to this domain
        #[arg(long)]
        #[serde(default, skip_serializing_if = "Option::is_none")]
        domain: Option<String>,
    },
    /// Replace the link of an invitation. The old link stops working; uses and expiry are kept
    Replace {
        /// The invitation id, as shown by `invite list`
        #[arg(long)]
        id: String,
        /// Replace it only if it is an invitation to this domain
        #[arg(long)]
        domain: Option<String>,
        /// Also return the link as a QR code
        #[arg(long)]
        #[serde(default)]
        qr: bool,
    },
    /// Revoke an invitation
    Revoke {
        /// The invitation id, as shown by `invite list`
        #[arg(long)]
        id: String,
        /// Revoke it only if it is an invitation to this domain
        #[arg(long)]
        #[serde(default, skip_serializing_if = "Option::is_none")]
        domain: Option<String>,
    },
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage(
        "invite/create",
        Change,
        &[
            Invitee {
                username: "username",
                domain: "domain",
            },
            Recorded("group"),
        ],
    )
    .on_site(),
    Rule::manage("invite/resetPassword", Change, &[Account("user")]).on_site(),
    Rule::manage("invite/list", Read, &[Scope("domain")]).on_site(),
    Rule::manage("invite/replace", Change, &[Scope("domain")]).ad_hoc(false),
    Rule::manage("invite/revoke", Change, &[Scope("domain")]).on_site(),
];

/// A new invitation or password reset link. Its message has the links, one per line.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct NewInvite {
    /// The ID for `invite revoke` and `invite replace`.
    id: String,
    pub uri: SecretField,
    /// The URL of the landing page, if there is an HTTP listener.
    pub page: Option<SecretField>,
    pub expires: String,
    pub message: String,
    /// The QR code of `page`, or of `uri` if there is no page. Present only if it was requested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    qr: Option<SecretField<QrCode>>,
}

impl fmt::Display for NewInvite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)?;
        // The result of a retry has no link.
        let code = self.qr.as_ref().filter(|_| !self.uri.0.is_empty());
        code.iter().try_for_each(|code| write!(f, "\n{code}"))
    }
}

/// An entry of `invite list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct InviteEntry {
    pub id: String,
    pub domain: String,
    inviter: Option<String>,
    pub username: Option<String>,
    registers: bool,
    subscribes: bool,
    expires: String,
    uses: u32,
    /// The groups that the new accounts join.
    groups: Vec<String>,
    /// Whether this is a password reset link for the account `username`.
    #[serde(rename = "resetsPassword")]
    resets_password: bool,
    /// The creator's note. Omitted if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    note: Option<String>,
    /// The time of creation. Omitted if an earlier release has created the invitation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    created: Option<String>,
    /// The initial value of `uses`. Omitted like `created`.
    #[serde(default, rename = "totalUses", skip_serializing_if = "Option::is_none")]
    total_uses: Option<u32>,
}

display_fields!(
    InviteEntry: id, domain, expires, groups.join(" and "), inviter, registers,
    resets_password as "resets password", subscribes, username, uses, note
);

/// The result of `invite revoke`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct RevokedInvite {
    message: String,
}

display_fields!(RevokedInvite: message);

impl InviteCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Create {
                domain,
                username,
                uses,
                group,
                note,
                qr,
            } => to.single(move |admin| create(admin, domain, username, uses, group, note, qr)),
            Self::ResetPassword { user, qr } => {
                to.single(move |admin| async move { reset_password(admin, &user, qr).await })
            }
            Self::List { domain } => to.list(|admin, items| list(admin, domain, items)),
            Self::Replace { id, domain, qr } => {
                to.single(move |admin| replace(admin, id, domain, qr))
            }
            Self::Revoke { id, domain } => to.single(|admin| revoke(admin, id, domain)),
        }
    }
}

async fn create(
    admin: &Admin,
    domain: String,
    username: Option<String>,
    uses: u32,
    groups: Vec<String>,
    note: Option<String>,
    with_qr: bool,
) -> Result<NewInvite, Refusal> {
    let domain = args::domain(&domain)?;
    let note = note.as_deref().map(str::trim).filter(|it| !it.is_empty());
    if note.is_some_and(|it| it.chars().count() > MAX_NOTE_CHARS || it.contains(char::is_control)) {
        let why = format!("the note must be one line of at most {MAX_NOTE_CHARS} characters");
        return Err(Refusal::new(Code::BadRequest, why));
    }
    let groups = group_ids(admin, &domain, groups).await?;
    if !groups.is_empty() {
        (admin
            .node
            .groups
            .check_capacity(&domain, groups.keys(), uses))
        .await?;
    }
    let credential = admin.api_credential().await?;
    let invite = Invite {
        credential: credential.clone(),
        groups,
        domain,
        username,
        uses,
        note: note.map(str::to_owned),
        registers: true,
        inviter: admin.administrator.clone(),
        needs_admin: admin.administrator.is_some(),
        ..Invite::default()
    };
    if let Some(earlier) = find_interrupted(admin, &invite).await? {
        return Ok(earlier);
    }
    let link = admin.node.invites.create(invite).await;
    admin.confirm(&credential).await?;
    Ok(describe(link.map_err(Refusal::from_service)?, with_qr))
}

/// Returns the invitation with which an interrupted attempt has reserved the username. One without a
/// username cannot be identified, and expires without its link having been shown.
async fn find_interrupted(admin: &Admin, wanted: &Invite) -> Result<Option<NewInvite>, Refusal> {
    let Some(username) = wanted.username.as_ref().filter(|_| admin.was_interrupted()) else {
        return Ok(None);
    };
    let jid = admin.node.directory.account_jid(username, &wanted.domain)?;
    let is_from_attempt = |it: &Invite| {
        it.registers
            && it.reserves(&jid)
            && (it.created).is_some_and(|time| admin.follows_interrupted_attempt(time))
    };
    let found = admin.node.invites.list(is_from_attempt).await?.pop();
    Ok(found.map(|(id, invite)| NewInvite {
        message: format!("The invitation {id} was created; `invite replace` gives it a new link"),
        id,
        uri: SecretField::default(),
        page: None,
        expires: format_utc(invite.expires),
        qr: None,
    }))
}

/// Fails if the account cannot get a password reset link.
pub(super) fn check_reset(admin: &Admin, account: &BareJid) -> Result<(), Refusal> {
    args::served_domain(admin, account.domain())?;
    let checked = admin.node.invites.check_reset(account);
    checked.map_err(|error| Refusal::new(Code::NotAllowed, Refusal::from_service(error).message))
}

pub(super) async fn reset_password(
    admin: &Admin,
    user: &str,
    with_qr: bool,
) -> Result<NewInvite, Refusal> {
    check_reset(admin, &args::account(user)?)?;
    let account = args::find_account(admin, user).await?;
    let invites = &admin.node.invites;
    let credential = admin.api_credential().await?;
    let link = invites.create_reset(&account, admin.administrator.clone(), credential.clone());
    let mut link = describe(link.await.map_err(Refusal::from_service)?, with_qr);
    admin.confirm(&credential).await?;
    if account.banned.is_some() {
        link.message += "\nThe account is banned, so the link works only after `account unbanUser`";
    }
    Ok(link)
}

fn describe(link: InviteLink, with_qr: bool) -> NewInvite {
    let message = match &link.page {
        Some(page) => format!("{page}\n{}", link.uri),
        None => link.uri.clone(),
    };
    let qr = with_qr.then(|| QrCode::encode(link.page.as_ref().unwrap_or(&link.uri)));
    NewInvite {
        id: link.id,
        qr: qr.flatten().map(SecretField),
        uri: SecretField(link.uri),
        page: link.page.map(SecretField),
        expires: format_utc(link.expires),
        message,
    }
}

/// Returns the named groups with their IDs.
async fn group_ids(
    admin: &Admin,
    domain: &str,
    names: Vec<String>,
) -> Result<BTreeMap<String, u64>, Refusal> {
    let mut ids = BTreeMap::new();
    if names.is_empty() {
        return Ok(ids);
    }
    let all = admin.node.groups.read(domain).await?.groups;
    for name in names {
        let Some(group) = all.get(&name) else {
            return Err(GroupError::Missing(name).into());
        };
        ids.insert(name, group.id);
    }
    Ok(ids)
}

async fn list(
    admin: &Admin,
    domain: Option<String>,
    mut items: ItemSender<'_, InviteEntry>,
) -> Result<(), Refusal> {
    let domain = domain.as_deref().map(args::domain).transpose()?;
    let is_selected = |invite: &Invite| is_to(invite, domain.as_deref());
    for (id, invite) in admin.node.invites.list(is_selected).await? {
        let all = admin.node.groups.cached(&invite.domain).unwrap_or_default();
        let present_name =
            |(name, id): (String, u64)| all.find(&name, id).map_or(name, |(it, _)| it.clone());
        let entry = InviteEntry {
            id,
            domain: invite.domain,
            inviter: invite.inviter.map(|jid| jid.to_string()),
            username: invite.username,
            registers: invite.registers,
            subscribes: invite.subscribes,
            expires: format_utc(invite.expires),
            uses: invite.uses,
            groups: invite.groups.into_iter().map(present_name).collect(),
            resets_password: invite.resets.is_some(),
            note: invite.note,
            created: invite.created.map(format_utc),
            total_uses: invite.total_uses,
        };
        items.send(entry).await?;
    }
    Ok(())
}

async fn replace(
    admin: &Admin,
    id: String,
    domain: Option<String>,
    with_qr: bool,
) -> Result<NewInvite, Refusal> {
    let domain = domain.as_deref().map(args::domain).transpose()?;
    let missing = || Refusal::new(Code::NotFound, format!("there is no valid invitation {id}"));
    // The ID becomes a key in the store, which does not accept every character.
    if !id.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return Err(missing());
    }
    let invites = &admin.node.invites;
    let invite = invites.find_by_id(&id).await?;
    let invite = invite.filter(|invite| is_to(invite, domain.as_deref()));
    admin.authorize_link(&invite.ok_or_else(missing)?).await?;
    let credential = admin.api_credential().await?;
    let link = invites.replace(&id, credential.clone()).await;
    let link = link.map_err(Refusal::from_service)?;
    admin.confirm(&credential).await?;
    Ok(describe(link.ok_or_else(missing)?, with_qr))
}

async fn revoke(
    admin: &Admin,
    id: String,
    domain: Option<String>,
) -> Result<RevokedInvite, Refusal> {
    let domain = domain.as_deref().map(args::domain).transpose()?;
    let is_named = |known: &str, invite: &Invite| known == id && is_to(invite, domain.as_deref());
    let invites = &admin.node.invites;
    if invites.remove(is_named).await? == 0 {
        let why = format!("there is no invitation {id}");
        return Err(Refusal::new(Code::NotFound, why));
    }
    Ok(RevokedInvite {
        message: format!("The invitation {id} was revoked"),
    })
}

fn is_to(invite: &Invite, domain: Option<&str>) -> bool {
    domain.is_none_or(|domain| invite.domain == domain)
}
