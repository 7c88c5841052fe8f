//! The first administrator's invitation. Its token goes to the operator only, never to a log.

use std::io::{self, IsTerminal};

use qrcode::render::unicode::Dense1x2;
use qrcode::{EcLevel, QrCode};
use serde_json::Value;

use super::Console;
use super::server::Server;
use crate::admin::Command;
use crate::admin::commands::account::{AccountCommand, User};
use crate::admin::commands::invite::InviteCommand;
use crate::ctl::failure::Failure;
use crate::setup::Plan;

/// Returns the invitation as `invite create` does; `None` if none is needed.
pub(super) fn invite(
    server: &Server,
    plan: &Plan,
    shows_it: bool,
    console: &mut Console,
) -> Result<Option<Value>, Failure> {
    let Some(admin) = &plan.admin else {
        console.print_line(&format!(
            "general.admins has no account in {}, so no invitation was created",
            plan.domain
        ))?;
        return Ok(None);
    };
    if server.ask(&Command::Account(AccountCommand::CheckUser(User {
        user: admin.to_string(),
    })))?["exist"]
        == true
    {
        console.print_line(&format!("The administrator {admin} already has an account"))?;
        return Ok(None);
    }
    let domain = plan.domain.to_string();
    let username = admin.local().unwrap_or_default().to_owned();
    // The server stores only a hash of each token, so an earlier invitation cannot be shown again.
    for earlier in server.list(&Command::Invite(InviteCommand::List {}))? {
        if let Some(id) = earlier["id"]
            .as_str()
            .filter(|_| earlier["domain"] == domain && earlier["username"] == username)
        {
            server.ask(&Command::Invite(InviteCommand::Revoke {
                id: id.to_owned(),
            }))?;
        }
    }
    let invitation = server.ask(&Command::Invite(InviteCommand::Create {
        domain,
        username: Some(username),
        uses: 1,
    }))?;
    if shows_it {
        let text = |key: &str| invitation[key].as_str().unwrap_or_default();
        let link = if text("page").is_empty() {
            text("uri")
        } else {
            text("page")
        };
        console.print_line(&format!(
            "\nOpen this link or scan the code to create the administrator {admin}.\n\
             It can be used once, until {}. Keep it secret.\n\n  {}\n",
            text("expires"),
            text("message").replace('\n', "\n  ")
        ))?;
        console.write(&qr_code(link, io::stdout().is_terminal()))?;
    }
    Ok(Some(invitation))
}

/// Light modules are drawn as blocks. A terminal gets explicit colours, so that the code scans with
/// a light theme too.
fn qr_code(link: &str, has_colours: bool) -> String {
    let Ok(code) = QrCode::with_error_correction_level(link, EcLevel::L) else {
        return String::new();
    };
    let image = code
        .render::<Dense1x2>()
        .dark_color(Dense1x2::Light)
        .light_color(Dense1x2::Dark)
        .build();
    let (start, end) = if has_colours {
        ("\x1b[97;40m", "\x1b[0m")
    } else {
        ("", "")
    };
    image
        .lines()
        .map(|line| format!("  {start}{line}{end}\n"))
        .collect()
}
