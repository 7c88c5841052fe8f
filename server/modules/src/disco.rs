//! Service Discovery (XEP-0030) for domains and accounts, with extended information (XEP-0128). It
//! lists the features that modules have registered, and an account's PEP nodes.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::registry::{self, Identity, Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady, Target, ad_hoc};
use xmpp_core::{Element, ErrorType, StanzaError, ns};

use crate::pubsub::{Pubsub, Request};

pub struct Disco {
    pub pep: Option<Arc<Pubsub>>,
    /// The name and handler of the accounts' offline message node (XEP-0013), if they have one.
    pub offline_node: Option<(&'static str, Box<dyn AnswerIq>)>,
}

impl Module for Disco {
    fn name(&self) -> &'static str {
        "disco"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        let server = Identity {
            category: "server",
            type_: "im",
            name: Some("Meerkat"),
        };
        registry.identity(server, Scope::Server);
        registry.identity(
            Identity {
                category: "account",
                type_: "registered",
                name: None,
            },
            Scope::Account,
        );
        // Profanity checks the domain for this PEP feature before it makes its OMEMO keys readable
        // for everyone.
        if self.pep.is_some() {
            registry.feature(
                "http://jabber.org/protocol/pubsub#publish-options",
                Scope::Server,
            );
        }
        for ns in [ns::DISCO_INFO, ns::DISCO_ITEMS] {
            registry.feature(ns, Scope::Both);
            registry.answer_iq(ns, Scope::Both, self.clone());
        }
    }
}

impl AnswerIq for Disco {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        let node = iq.query.attribute("node");
        if let Target::Server(_) = iq.target
            && let Some(answer) = ad_hoc::disco(&router.modules().commands(), iq)
        {
            return MaybeReady::Now(Ok(Some(answer)));
        }
        let is_for_domain = matches!(iq.target, Target::Server(_) | Target::Service(_));
        if let Some((name, handler)) = &self.offline_node
            && node == Some(name)
            && !is_for_domain
        {
            return handler.answer(iq, router);
        }
        let own = iq.require_get().and_then(|()| {
            let answer = if iq.query.ns() == ns::DISCO_INFO {
                info(iq, node, router)
            } else {
                items(iq, node, router)
            };
            // Section 3.2: the answer mirrors the node.
            answer.map(|answer| Some(answer.attr_opt("node", node)))
        });
        let is_for_nodes = matches!(iq.target, Target::Own(_) | Target::Other { .. })
            && !iq.is_set
            && (node.is_some() || iq.query.ns() == ns::DISCO_ITEMS);
        let Some(pep) = self.pep.as_ref().filter(|_| is_for_nodes) else {
            return MaybeReady::Now(own);
        };
        MaybeReady::later(async move {
            match (Request::answer_iq(pep, iq, router).await, own) {
                (Ok(Some(nodes)), Ok(Some(resources))) => {
                    Ok(Some(resources.children(nodes.elements().cloned())))
                }
                // A node that the requester cannot access is treated as nonexistent.
                (Err(error), own) if error.type_ != ErrorType::Wait => own,
                (answer, _) => answer,
            }
        })
    }
}

fn info(iq: &Iq<'_>, node: Option<&str>, router: &Router) -> Result<Element, StanzaError> {
    let registry = router.modules();
    match (&iq.target, node) {
        (Target::Server(_), None) => Ok(registry.server_info()),
        (Target::Server(_), Some(node)) => registry
            .server_node(node)
            .ok_or(StanzaError::item_not_found()),
        // XEP-0175 section 5.
        (Target::Own(account), None) if account.is_guest() => Ok(registry::info(
            &[Identity {
                category: "account",
                type_: "anonymous",
                name: None,
            }],
            &[ns::DISCO_INFO, ns::DISCO_ITEMS],
        )),
        (
            Target::Own(_)
            | Target::Other {
                subscribed: true, ..
            },
            None,
        ) => Ok(registry.account_info()),
        (
            Target::Own(_)
            | Target::Other {
                subscribed: true, ..
            },
            Some(_),
        ) => Err(StanzaError::item_not_found()),
        // Section 8: do not reveal whether the account exists.
        (Target::Other { .. } | Target::NoAccount(_) | Target::Service(_), _) => {
            Err(StanzaError::service_unavailable())
        }
    }
}

fn items(iq: &Iq<'_>, node: Option<&str>, router: &Router) -> Result<Element, StanzaError> {
    let query = Element::new("query", ns::DISCO_ITEMS);
    let account = match &iq.target {
        Target::Own(account)
        | Target::Other {
            account,
            subscribed: true,
        } => account,
        // Section 8: a requester that may not see the resources gets an empty list.
        Target::Other { .. } | Target::NoAccount(_) => return Ok(query),
        Target::Server(domain) if node.is_none() => {
            let items = router.services(domain).into_iter().map(|(jid, name)| {
                Element::new("item", ns::DISCO_ITEMS)
                    .attr("jid", jid)
                    .attr_opt("name", name)
            });
            return Ok(query.children(items));
        }
        Target::Server(_) | Target::Service(_) => return Err(StanzaError::item_not_found()),
    };
    if node.is_some() {
        return Err(StanzaError::item_not_found());
    }
    // Section 4.1: list only the resources whose presence the requester sees.
    let resources = router.resources_shown_to(iq.from, account);
    let items = resources
        .iter()
        .map(|jid| Element::new("item", ns::DISCO_ITEMS).attr("jid", jid.as_str()));
    Ok(query.children(items))
}

#[cfg(test)]
mod tests {
    use meerkat_storage::Subscription;

    use super::*;
    use crate::testing::TestServer;

    const INFO: &str = "<query xmlns='http://jabber.org/protocol/disco#info'/>";
    const ITEMS: &str = "<query xmlns='http://jabber.org/protocol/disco#items'/>";

    fn features(answer: &str) -> Vec<String> {
        let query = Element::parse_trusted(answer.as_bytes()).expect("well-formed");
        let features = query
            .elements()
            .filter(|element| element.name() == "feature");
        features
            .filter_map(|feature| feature.attribute("var").map(str::to_owned))
            .collect()
    }

    /// XEP-0115 section 6.2 and XEP-0313 section 7: features are listed where clients expect them.
    #[tokio::test(start_paused = true)]
    async fn enabled_features_are_listed_on_domain_and_account() {
        let server = TestServer::configured(|config| config.modules.register.enabled = true).await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;

        let domain = juliet.send_iq("get", Some("example.com"), INFO).await;
        assert!(
            domain.contains("<identity category='server' type='im' name='Meerkat'/>"),
            "{domain}"
        );
        let of_the_domain = features(&domain);
        let both = [
            ns::VCARD,
            ns::PING,
            ns::PRIVATE,
            ns::REGISTER,
            ns::DISCO_INFO,
            ns::DISCO_ITEMS,
            ns::LAST,
        ];
        for var in both.into_iter().chain([ns::CAPS, ns::VERSION, ns::TIME]) {
            assert!(
                of_the_domain.iter().any(|feature| feature == var),
                "{var} in {domain}"
            );
        }

        let own = juliet.send_iq("get", None, INFO).await;
        assert!(
            own.contains("<identity category='account' type='registered'/>"),
            "{own}"
        );
        let of_the_account = features(&own);
        for var in both {
            assert!(
                of_the_account.iter().any(|feature| feature == var),
                "{var} in {own}"
            );
        }
        assert!(
            !of_the_account.iter().any(|feature| feature == ns::VERSION),
            "{own}"
        );
        assert_eq!(
            juliet
                .send_iq("get", Some("juliet@example.com"), INFO)
                .await,
            own
        );
        assert_eq!(juliet.send_iq("get", None, ITEMS).await, ITEMS);
        let service = "<item jid='conference.example.com' name='Rooms'/>\
            <item jid='muclight.example.com' name='MUC Light'/><item jid='pubsub.example.com' name='PubSub'/>\
            <item jid='push.example.com' name='Push'/><item jid='upload.example.com' name='HTTP File Upload'/>";
        let items = ITEMS.replace("/>", &format!(">{service}</query>"));
        assert_eq!(
            juliet.send_iq("get", Some("example.com"), ITEMS).await,
            items
        );
    }

    #[tokio::test(start_paused = true)]
    async fn disabled_features_are_not_listed() {
        let server = TestServer::configured(|config| {
            config.modules.vcard.enabled = false;
            config.modules.private.enabled = false;
            config.modules.register.self_service = false;
        })
        .await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        for to in [None, Some("example.com")] {
            let listed = features(&juliet.send_iq("get", to, INFO).await);
            for var in [ns::VCARD, ns::PRIVATE, ns::REGISTER] {
                assert!(
                    !listed.iter().any(|feature| feature == var),
                    "{var} at {to:?}"
                );
            }
        }
    }

    /// Section 3.2; XEP-0115 section 6.2.
    #[tokio::test(start_paused = true)]
    async fn nodes_are_mirrored_or_unknown() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        let unknown = INFO.replace("/>", " node='what'/>");
        for to in [None, Some("example.com")] {
            assert_eq!(
                juliet.send_iq("get", to, &unknown).await,
                "cancel item-not-found"
            );
            let items = ITEMS.replace("/>", " node='what'/>");
            assert_eq!(
                juliet.send_iq("get", to, &items).await,
                "cancel item-not-found"
            );
        }
        assert_eq!(
            juliet.send_iq("set", Some("example.com"), INFO).await,
            "cancel not-allowed"
        );
    }

    /// Section 8: a stranger cannot determine whether an account exists
    /// (delivery: no-account-probing).
    #[tokio::test(start_paused = true)]
    async fn account_is_visible_only_to_presence_subscribers() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        server.account("romeo@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        let romeo = server.bind("romeo@example.com/orchard").await;
        romeo.send("<presence/>").await;
        let _hidden = server.bind("romeo@example.com/hidden").await;
        let items = |node: &str| ITEMS.replace("/>", &format!("{node}/>"));
        for to in ["romeo@example.com", "nobody@example.com"] {
            assert_eq!(
                juliet.send_iq("get", Some(to), INFO).await,
                "cancel service-unavailable"
            );
            assert_eq!(juliet.send_iq("get", Some(to), &items("")).await, items(""));
            assert_eq!(
                juliet.send_iq("get", Some(to), &items(" node='x'")).await,
                items(" node='x'")
            );
        }
        server
            .put_item(
                "romeo@example.com",
                "juliet@example.com",
                Subscription::From,
            )
            .await;
        let info = juliet.send_iq("get", Some("romeo@example.com"), INFO).await;
        assert!(info.contains("category='account'"), "{info}");
        assert_eq!(
            juliet
                .send_iq("get", Some("romeo@example.com"), ITEMS)
                .await,
            "<query xmlns='http://jabber.org/protocol/disco#items'><item jid='romeo@example.com/orchard'/></query>"
        );
    }

    /// XEP-0157 in a XEP-0128 form. A configuration reload takes effect immediately.
    #[tokio::test(start_paused = true)]
    async fn domain_lists_contact_addresses() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        assert!(
            !juliet
                .send_iq("get", Some("example.com"), INFO)
                .await
                .contains("jabber:x:data")
        );
        let mut config = (*server.live.load_full()).clone();
        config.modules.contact.abuse = vec!["mailto:abuse@example.com".parse().expect("a URI")];
        server.live.store(Arc::new(config));
        let info = juliet.send_iq("get", Some("example.com"), INFO).await;
        assert!(
            info.contains("<value>mailto:abuse@example.com</value>"),
            "{info}"
        );
        assert!(
            !juliet
                .send_iq("get", None, INFO)
                .await
                .contains("jabber:x:data")
        );
    }

    /// Login queries for unsupported features still get a response
    /// (delivery: login-always-answered).
    #[tokio::test(start_paused = true)]
    async fn unsupported_queries_return_service_unavailable() {
        let server = TestServer::new().await;
        server.account("juliet@example.com").await;
        let mut juliet = server.bind("juliet@example.com/balcony").await;
        let absent = [
            "<services xmlns='urn:xmpp:extdisco:2'/>",
            "<query xmlns='urn:example:unknown'/>",
            "<query xmlns='urn:xmpp:mam:2'/>",
        ];
        for query in absent {
            for to in [None, Some("example.com"), Some("juliet@example.com")] {
                let answer = juliet.send_iq("get", to, query).await;
                assert_eq!(answer, "cancel service-unavailable", "{query} to {to:?}");
            }
        }
    }
}
