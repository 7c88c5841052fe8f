//! Actor steps that join and configure a MUC room, for scenarios that need a room only as setup.

use super::actor::is_presence;
use super::run::{Done, Run, unexpected};
use crate::xml::{CLIENT, Node, Received};

const MUC: &str = "http://jabber.org/protocol/muc";
const MUC_USER: &str = "http://jabber.org/protocol/muc#user";

impl Run {
    /// Joins a room with the actor's name as nickname, and unlocks the room if it is new. Stores
    /// the room's JID as `{room}`.
    pub(super) async fn enter_room(&mut self, name: &str, room: &str) -> Done {
        if self.role(name)?.connection.is_none() {
            self.log_in(name).await?;
        }
        let jid = format!("{room}@conference.localhost");
        let join = format!(
            "<presence to='{jid}/{name}'><x xmlns='{MUC}'><history maxstanzas='0'/></x></presence>"
        );
        self.known.insert(room.to_owned(), jid);
        self.send_text(name, &join).await?;
        let mut created = false;
        loop {
            match self.next_but_requests(name).await? {
                Some(Received::Element(node)) if node.find("subject", CLIENT).is_some() => break,
                Some(Received::Element(node))
                    if is_presence(&node) && node.attribute("type").is_none() =>
                {
                    created |= statuses(&node).any(|code| code == "201");
                }
                other => {
                    return Err(unexpected(
                        "occupant presence or the subject",
                        other.as_ref(),
                    ));
                }
            }
        }
        if created {
            self.configure_room(name, room).await?;
        }
        self.all_pass_over(is_presence).await
    }

    /// Configures a room. `phrase` is `ROOM [FIELD=VALUE ..]`, with field names that omit the
    /// prefix `muc#roomconfig_`.
    pub(super) async fn configure_room(&mut self, name: &str, phrase: &str) -> Done {
        let mut words = phrase.split(' ');
        let room = words.next().unwrap_or_default();
        let mut fields = String::new();
        for word in words {
            let (field, value) = word
                .split_once('=')
                .ok_or("write `configures ROOM FIELD=VALUE ..`")?;
            fields +=
                &format!("<field var='muc#roomconfig_{field}'><value>{value}</value></field>");
        }
        let form = format!(
            "<query xmlns='{MUC}#owner'><x xmlns='jabber:x:data' type='submit'>{fields}</x></query>"
        );
        self.send_text(
            name,
            &format!("<iq type='set' id='configure' to='{room}@conference.localhost'>{form}</iq>"),
        )
        .await?;
        self.all_pass_over(|node| node.name == "message" && statuses(node).next().is_some())
            .await?;
        let iq = self.element(name, "iq", CLIENT).await?;
        match iq.attribute("type") {
            Some("result") => Ok(()),
            _ => Err(format!("expected: a result\ngot:      {iq}")),
        }
    }
}

fn statuses(stanza: &Node) -> impl Iterator<Item = &str> {
    stanza
        .find("x", MUC_USER)
        .into_iter()
        .flat_map(Node::elements)
        .filter_map(|child| child.attribute("code"))
}
