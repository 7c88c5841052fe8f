//! Ad-hoc commands with which users create invitations (XEP-0401).

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_base::future::Fut;
use meerkat_config::{AuthBackend, Config, Inviters};
use meerkat_router::Router;
use meerkat_router::hooks::ad_hoc::{CommandInfo, CommandResult, Commands};
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{Iq, OnAccountRemoval};
use meerkat_services::invites::Invites;
use meerkat_storage::StoreFut;
use meerkat_storage::invites::Invite;
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{BareJid, Element, date};

const INVITE: &str = "urn:xmpp:invite#invite";
const CREATE_ACCOUNT: &str = "urn:xmpp:invite#create-account";

pub struct InvitesModule {
    pub invites: Arc<Invites>,
    pub live: Arc<ArcSwap<Config>>,
}

impl Module for InvitesModule {
    fn name(&self) -> &'static str {
        "invites"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.commands(self.clone());
        registry.on_account_removal(self);
    }
}

impl Commands for InvitesModule {
    fn offered(&self, iq: &Iq<'_>) -> Vec<CommandInfo> {
        let is_own = iq.account().is_some() && iq.from.domain() == iq.to();
        vec![
            CommandInfo {
                node: INVITE,
                name: "Invite a contact",
                is_allowed: is_own,
                is_common: false,
            },
            CommandInfo {
                node: CREATE_ACCOUNT,
                name: "Invite to create an account",
                is_allowed: is_own && self.may_invite_new_accounts(iq),
                is_common: false,
            },
        ]
    }

    fn form(&self, node: &str) -> Option<Element> {
        let fields = [
            forms::field(
                "text-single",
                "username",
                "Username (leave empty to let the invitee choose)",
            ),
            forms::boolean_field("roster-subscription", "Add as a contact", false),
        ];
        (node == CREATE_ACCOUNT).then(|| forms::form("form", CREATE_ACCOUNT).children(fields))
    }

    fn execute<'a>(
        &'a self,
        node: &'a str,
        form: Submitted<'a>,
        iq: &'a Iq<'a>,
        router: &'a Arc<Router>,
    ) -> Fut<'a, CommandResult> {
        Box::pin(async move {
            let is_limited = router.is_limited_by_group(iq.from.bare_str())
                && !iq.is_from_admin(&self.live.load());
            if is_limited && node == CREATE_ACCOUNT {
                let why = "an account with a limited reach cannot invite new users";
                return Err(xmpp_core::StanzaError::not_allowed().with_text(why));
            }
            let invite = Invite {
                domain: iq.to().to_owned(),
                inviter: Some(iq.from.bare()),
                username: form.parse("username")?.filter(|_| node == CREATE_ACCOUNT),
                registers: self.may_invite_new_accounts(iq) && !is_limited,
                subscribes: node == INVITE || form.boolean("roster-subscription")? == Some(true),
                uses: 1,
                ..Invite::default()
            };
            let link = self.invites.create(invite).await?;
            let result = forms::form("result", "urn:xmpp:invite#invitation")
                .child(forms::text_field("uri", "Link for an XMPP app", link.uri))
                .children(
                    link.page
                        .map(|url| forms::text_field("landing-url", "Link for a web browser", url)),
                )
                .child(forms::text_field(
                    "expire",
                    "Valid until",
                    date::format_utc(link.expires),
                ));
            Ok(vec![result])
        })
    }
}

impl OnAccountRemoval for InvitesModule {
    fn on_account_removal<'a>(
        &'a self,
        account: &'a BareJid,
        router: &'a Arc<Router>,
    ) -> StoreFut<'a, ()> {
        Box::pin(async move {
            // A reservation was meant for the account's holder. This hook also runs for a name
            // that is being registered, possibly with that very invitation.
            let exists = router.store().account(account).await?.is_some();
            self.invites
                .remove(|_, invite| {
                    invite.inviter.as_ref() == Some(account) || (exists && invite.reserves(account))
                })
                .await
                .map(drop)
        })
    }
}

impl InvitesModule {
    fn may_invite_new_accounts(&self, iq: &Iq<'_>) -> bool {
        let config = self.live.load();
        config.auth_backend(iq.to()) == AuthBackend::Internal
            && (config.modules.invites.who == Inviters::Everybody || iq.is_from_admin(&config))
    }
}
