//! The first administrator's invitation. Its token goes to the operator only, never to a log.

use std::io::{self, IsTerminal};

use meerkat_admin::AdminCommand;
use meerkat_admin::commands::account::{AccountCheck, AccountCommand, User};
use meerkat_admin::commands::group::{CreateGroup, GroupCommand};
use meerkat_admin::commands::invite::{InviteCommand, InviteEntry, NewInvite};
use meerkat_config::HostedService;
use meerkat_installation::setup::Plan;
use qrcode::render::unicode::Dense1x2;
use qrcode::{EcLevel, QrCode};
use serde::de::IgnoredAny;

use super::Console;
use super::server::LocalServer;
use crate::failure::Failure;

const FIRST_GROUP: &str = "Everyone";

/// Returns the invitation as `invite create` does; `None` if none is needed.
pub(super) fn invite(
    server: &LocalServer,
    plan: &Plan,
    with_group: bool,
    shows_it: bool,
    console: &mut Console,
) -> Result<Option<NewInvite>, Failure> {
    let Some(admin) = &plan.admin else {
        console.print_line(&format!(
            "general.admins has no account in {}, so no invitation was created",
            plan.domain
        ))?;
        return Ok(None);
    };
    let user = admin.to_string();
    let check = AdminCommand::Account(AccountCommand::CheckUser(User { user }));
    if server.request::<AccountCheck>(&check)?.exist {
        console.print_line(&format!("The administrator {admin} already has an account"))?;
        return Ok(None);
    }
    let domain = plan.domain.to_string();
    if with_group {
        create_first_group(server, plan, console)?;
    }
    let username = admin.local().unwrap_or_default().to_owned();
    // The server stores only a hash of each token, so an earlier invitation cannot be shown again.
    for earlier in
        server.list::<InviteEntry>(&AdminCommand::Invite(InviteCommand::List { domain: None }))?
    {
        if earlier.domain == domain && earlier.username.as_ref() == Some(&username) {
            let revoke = AdminCommand::Invite(InviteCommand::Revoke {
                id: earlier.id,
                domain: None,
            });
            server.request::<IgnoredAny>(&revoke)?;
        }
    }
    let invitation: NewInvite = server.request(&AdminCommand::Invite(InviteCommand::Create {
        domain,
        username: Some(username),
        uses: 1,
        group: Vec::new(),
        note: None,
        qr: false,
    }))?;
    if shows_it {
        let link = &invitation.page.as_ref().unwrap_or(&invitation.uri).0;
        console.print_line(&format!(
            "\nOpen this link or scan the code to create the administrator {admin}.\n\
             It can be used once, until {}. Keep it secret.\n\n  {}\n",
            invitation.expires,
            invitation.message.replace('\n', "\n  ")
        ))?;
        console.write(&qr_code(link, io::stdout().is_terminal()))?;
    }
    Ok(Some(invitation))
}

/// Creates a group of the accounts that the operator creates or invites, if the domain has neither
/// accounts nor groups yet. Opening registration later lets no stranger into it.
fn create_first_group(
    server: &LocalServer,
    plan: &Plan,
    console: &mut Console,
) -> Result<(), Failure> {
    let (config, domain) = (&plan.config, plan.domain.to_string());
    let list = AdminCommand::Group(GroupCommand::List {
        domain: domain.clone(),
    });
    let is_public = config.modules.register.enabled && config.modules.register.open;
    if is_public || !server.is_unused(&plan.domain) || !server.list::<IgnoredAny>(&list)?.is_empty()
    {
        return Ok(());
    }
    let service = config.service_domain(HostedService::Muc, &domain);
    let create = CreateGroup {
        domain,
        name: FIRST_GROUP.to_owned(),
        everyone: false,
        invited: true,
        shown_to: Vec::new(),
        no_contacts: false,
        reach: None,
        room: (config.is_enabled(HostedService::Muc)).then(|| format!("everyone@{service}")),
        take_over_room: false,
    };
    server.request::<IgnoredAny>(&AdminCommand::Group(GroupCommand::Create(create)))?;
    console.print_line(&format!(
        "Created the group {FIRST_GROUP}: the users that you create or invite get each other as contacts, and a common room"
    ))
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
