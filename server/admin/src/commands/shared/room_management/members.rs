//! Adds and removes a room's members in batches.

use std::fmt;

use meerkat_modules::muc::management::{MemberOutcome, RoomOperation};
use meerkat_storage::records::decode;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::{RoomKind, execute};
use crate::commands::muc::missing::MissingAccounts;
use crate::commands::muc::target::Target;
use crate::commands::shared::text::{one_line, row};
use crate::commands::shared::{account_lookup, args};
use crate::{Admin, CheckResult, Code, Refusal};

const MAX_BATCH: usize = 1_000;

/// Arguments of `addMembers` and `removeMembers`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(deny_unknown_fields)]
pub struct MemberBatch {
    /// The room's JID
    #[arg(long, value_name = "JID")]
    room: String,
    /// The users' bare JIDs, at most 1,000; may be repeated
    #[arg(long, value_name = "JID", required = true)]
    users: Vec<String>,
}

/// The result of `addMembers` and `removeMembers`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct MemberResults {
    /// The room.
    jid: String,
    /// One result for each user, in the order of the request.
    results: Vec<MemberResult>,
    #[serde(flatten)]
    missing: MissingAccounts,
}

/// The result for one user of a batch.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct MemberResult {
    /// The user, as in the request.
    jid: String,
    /// False if the item failed, or if the user was in the requested state already.
    changed: bool,
    /// The error code, or null on success.
    code: Option<String>,
    message: String,
}

impl MemberResult {
    pub fn added(jid: String, outcome: MemberOutcome) -> MemberResult {
        MemberResult::new(jid, outcome, "added", "already a member")
    }

    fn removed(jid: String, outcome: MemberOutcome) -> MemberResult {
        MemberResult::new(jid, outcome, "removed", "not a member")
    }

    fn new(jid: String, outcome: MemberOutcome, changed: &str, unchanged: &str) -> MemberResult {
        let (code, message) = match outcome {
            MemberOutcome::Changed => (None, changed),
            MemberOutcome::Unchanged => (None, unchanged),
            MemberOutcome::Banned => (Some(Code::NotAllowed), "banned from the room"),
            MemberOutcome::OutOfReach => (Some(Code::NotAllowed), "out of the room's reach"),
            MemberOutcome::Blocked => (
                Some(Code::NotAllowed),
                "has blocked the room or the inviter",
            ),
            MemberOutcome::RoomFull => (
                Some(Code::Limit),
                "the room is full; see modules.muc.affiliations",
            ),
            MemberOutcome::Owner => (
                Some(Code::NotAllowed),
                "owns the room; transfer the ownership first",
            ),
        };
        MemberResult {
            jid,
            changed: outcome == MemberOutcome::Changed,
            code: code.map(Code::name),
            message: message.to_owned(),
        }
    }

    fn failed(jid: String, refusal: Refusal) -> MemberResult {
        MemberResult {
            jid,
            changed: false,
            code: Some(refusal.code.name()),
            message: refusal.message,
        }
    }

    pub fn has_failed(&self) -> bool {
        self.code.is_some()
    }
}

impl fmt::Display for MemberResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", one_line(&self.jid), one_line(&self.message))
    }
}

impl fmt::Display for MemberResults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.jid, self.missing.warning())?;
        self.results.iter().try_for_each(|it| row(f, "user", it))
    }
}

impl CheckResult for MemberResults {
    const HAS_DETAILS: bool = true;

    fn failure(&self) -> Option<String> {
        let failed = self.results.iter().filter(|it| it.has_failed());
        let reasons: Vec<String> = failed.map(MemberResult::to_string).collect();
        (!reasons.is_empty()).then(|| reasons.join("\n"))
    }
}

pub async fn add(
    admin: &Admin,
    kind: RoomKind,
    batch: MemberBatch,
) -> Result<MemberResults, Refusal> {
    let room = kind.find(admin, &batch.room)?;
    check_size("users", &batch.users)?;
    // A request for a missing room must not create accounts.
    room.stored().await?;
    let users = valid_members(&room, &batch.users);
    provision(admin, &users).await?;
    let operation = RoomOperation::Add(users);
    let mut outcome = run(&room, operation, batch.users, MemberResult::added).await?;
    let members = outcome.results.iter().filter(|it| !it.has_failed());
    let members: Vec<_> = members.flat_map(|it| args::account(&it.jid)).collect();
    outcome.missing = MissingAccounts::among(admin, &members).await;
    Ok(outcome)
}

pub async fn remove(
    admin: &Admin,
    kind: RoomKind,
    batch: MemberBatch,
) -> Result<MemberResults, Refusal> {
    let room = kind.find(admin, &batch.room)?;
    check_size("users", &batch.users)?;
    let operation = RoomOperation::Remove(valid_members(&room, &batch.users));
    run(&room, operation, batch.users, MemberResult::removed).await
}

/// Parses the argument `members` of a new room. One invalid JID fails the command.
pub fn initial_members(room: &Target<'_>, members: &[String]) -> Result<Vec<BareJid>, Refusal> {
    check_size("members", members)?;
    members.iter().map(|text| member(room, text)).collect()
}

/// Creates the rows of external accounts that have never logged in.
pub async fn provision(admin: &Admin, users: &[BareJid]) -> Result<(), Refusal> {
    for user in users {
        account_lookup::provision(admin, &user.jid()).await?;
    }
    Ok(())
}

/// Executes an operation on the valid JIDs among `users`, and returns a result for each of `users`.
async fn run(
    room: &Target<'_>,
    operation: RoomOperation,
    users: Vec<String>,
    describe: fn(String, MemberOutcome) -> MemberResult,
) -> Result<MemberResults, Refusal> {
    let reply = execute(room, operation).await?.map(|it| it.content());
    let outcomes: Vec<MemberOutcome> = decode(reply.unwrap_or_default().as_bytes())?;
    let mut outcomes = outcomes.into_iter();
    let result = |user: String| match member(room, &user) {
        Ok(_) => outcomes.next().map(|outcome| describe(user, outcome)),
        Err(refusal) => Some(MemberResult::failed(user, refusal)),
    };
    Ok(MemberResults {
        jid: room.jid.to_string(),
        results: users.into_iter().filter_map(result).collect(),
        missing: MissingAccounts::default(),
    })
}

fn valid_members(room: &Target<'_>, users: &[String]) -> Vec<BareJid> {
    users.iter().flat_map(|text| member(room, text)).collect()
}

fn member(room: &Target<'_>, text: &str) -> Result<BareJid, Refusal> {
    let user = args::account(text)?;
    // In MUC Light, a member's JID is the resource from which its messages come.
    let why = match room.jid.with_resource(user.as_str()) {
        Err(error) => format!("{user} cannot be a member: {error}"),
        Ok(_) if room.admin.node.router.has_rooms_at(user.domain()) => {
            format!("{user} is a room, not an account")
        }
        Ok(_) => return Ok(user),
    };
    Err(Refusal::new(Code::BadAddress, why))
}

fn check_size(argument: &str, users: &[String]) -> Result<(), Refusal> {
    let count = users.len();
    if count <= MAX_BATCH {
        return Ok(());
    }
    let why = format!("{argument} has {count} JIDs, but one call takes at most {MAX_BATCH}");
    Err(Refusal::new(Code::Limit, why))
}
