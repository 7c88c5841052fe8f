//! How an actor asks for events, where capabilities are not what a scenario is about.

use super::run::{Done, Run};
use crate::actor::is_presence;
use crate::xml::CLIENT;

impl Run {
    /// By a hash function that no server knows, so that each actor is asked.
    pub(super) async fn want_nodes(&mut self, name: &str, nodes: &str) -> Done {
        if self.role(name)?.connection.is_none() {
            self.log_in(name).await?;
        }
        self.say(name, &format!("<presence><c xmlns='http://jabber.org/protocol/caps' hash='none' node='actor' ver='{nodes}'/></presence>")).await?;
        self.all_pass_over(is_presence).await?;
        let asked = self.element(name, "iq", CLIENT).await?;
        self.all_pass_over(is_presence).await?;
        let features: String = nodes
            .split(' ')
            .map(|node| format!("<feature var='{node}+notify'/>"))
            .collect();
        let id = asked.attribute("id").unwrap_or_default();
        let query =
            format!("<query xmlns='http://jabber.org/protocol/disco#info'>{features}</query>");
        self.say(
            name,
            &format!("<iq type='result' id='{id}' to='localhost'>{query}</iq>"),
        )
        .await?;
        self.all_pass_over(is_presence).await
    }
}
