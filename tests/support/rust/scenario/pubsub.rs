//! Actor step that requests PEP notifications, for scenarios that do not test Entity Capabilities.

use super::actor::is_presence;
use super::run::{Done, Run};
use crate::xml::CLIENT;

impl Run {
    /// Advertises `+notify` for the nodes. The hash function is unknown, so the server queries each
    /// actor.
    pub(super) async fn want_nodes(&mut self, name: &str, nodes: &str) -> Done {
        if self.role(name)?.connection.is_none() {
            self.log_in(name).await?;
        }
        self.send_text(name, &format!("<presence><c xmlns='http://jabber.org/protocol/caps' hash='none' node='actor' ver='{nodes}'/></presence>")).await?;
        self.all_pass_over(is_presence).await?;
        let request = self.element(name, "iq", CLIENT).await?;
        self.all_pass_over(is_presence).await?;
        let features: String = nodes
            .split(' ')
            .map(|node| format!("<feature var='{node}+notify'/>"))
            .collect();
        let id = request.attribute("id").unwrap_or_default();
        let query =
            format!("<query xmlns='http://jabber.org/protocol/disco#info'>{features}</query>");
        self.send_text(
            name,
            &format!("<iq type='result' id='{id}' to='localhost'>{query}</iq>"),
        )
        .await?;
        self.all_pass_over(is_presence).await
    }
}
