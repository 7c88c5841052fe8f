//! `meerkatctl invite ...`

use meerkat_storage::invites::Invite;
use serde::{Deserialize, Serialize};
use serde_json::json;
use xmpp_core::date::format_utc;

use super::account::domain_name;
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed, refusals};

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum InviteCommand {
    /// Create an invitation link with which users register an account and choose their password
    Create {
        /// A domain that this server hosts
        #[arg(long)]
        domain: String,
        /// Reserve this username (the part before the @); otherwise the user chooses one
        #[arg(long)]
        username: Option<String>,
        /// The number of accounts that the invitation can create
        #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..), conflicts_with = "username")]
        uses: u32,
    },
    /// List the open invitations
    List {},
    /// Revoke an invitation
    Revoke {
        /// The invitation id, as shown by `invite list`
        #[arg(long)]
        id: String,
    },
}

impl InviteCommand {
    pub(crate) async fn run(self, admin: &Admin, output: &mut Output) -> CommandResult {
        let invites = &admin.node.c2s.invites;
        match self {
            InviteCommand::Create {
                domain,
                username,
                uses,
            } => {
                let invite = Invite {
                    domain: domain_name(&domain)?,
                    username,
                    uses,
                    registers: true,
                    ..Invite::default()
                };
                let link = invites
                    .create(invite)
                    .await
                    .map_err(refusals::of_stanza_error)?;
                let message = link
                    .page
                    .iter()
                    .chain([&link.uri])
                    .cloned()
                    .collect::<Vec<_>>()
                    .join("\n");
                done(
                    json!({ "uri": link.uri, "page": link.page, "expires": format_utc(link.expires), "message": message }),
                )
            }
            InviteCommand::List {} => {
                for (id, invite) in invites.list().await? {
                    let mut listed = json!(invite);
                    (listed["id"], listed["expires"]) =
                        (id.into(), format_utc(invite.expires).into());
                    output.item(listed).await?;
                }
                listed()
            }
            InviteCommand::Revoke { id } => match invites.remove(|known, _| known == id).await? {
                0 => Err(Refusal::new(
                    Code::NotFound,
                    format!("there is no invitation {id}"),
                )),
                _ => done(json!({ "message": format!("The invitation {id} was revoked") })),
            },
        }
    }
}
