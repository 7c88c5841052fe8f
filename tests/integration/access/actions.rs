//! Performs events on the server, as clients and the operator would. Each method returns whether
//! the server accepted the event.

use std::time::Duration;

use meerkat_tests::xml::Node;
use serde_json::json;
use tokio::time::sleep;

use crate::access::cast::{Affiliation, Device, GROUP, HOME, Name, PEDDLER, Room, VERONA};
use crate::access::events::Event;
use crate::access::model::Verdict;
use crate::access::stream::{Credential, Outcome, Stream, descendants};
use crate::access::world::{STEWARD, World};

const MUC: &str = "http://jabber.org/protocol/muc";
const MUC_LIGHT: &str = "urn:xmpp:muclight:0";

impl World {
    pub async fn perform(&mut self, event: Event, node: usize) -> Outcome<bool> {
        use Event::*;
        let user = |name: Name| json!({"user": name.jid()});
        let member = |name: Name| json!({"domain": HOME, "name": GROUP, "user": [name.jid()]});
        let (command, arguments) = match event {
            ResetPassword(name) => (
                "account/changeUserPassword",
                json!({"user": name.jid(), "newPassword": self.new_password(name)}),
            ),
            Recover(name) => (
                "account/recover",
                json!({"user": name.jid(), "password": self.new_password(name)}),
            ),
            Ban(name) => (
                "account/banUser",
                json!({"user": name.jid(), "reason": "brawling"}),
            ),
            Unban(name) => ("account/unbanUser", user(name)),
            Delete(name) => ("account/removeUser", user(name)),
            Create(name) => (
                "account/registerUser",
                json!({
                    "username": name.local(),
                    "domain": name.domain(),
                    "password": self.new_password(name),
                }),
            ),
            RevokePhone(name) => (
                "device/revoke",
                json!({"user": name.jid(), "id": self.tokens[&name].1}),
            ),
            Kick(name, room) => (
                "muc/kickUser",
                json!({"room": room.jid(), "nick": name.local()}),
            ),
            JoinGroup(name) => ("group/addMember", member(name)),
            LeaveGroup(name) => ("group/removeMember", member(name)),
            GiveHallToGroup => (
                "group/setRoom",
                json!({"domain": HOME, "name": GROUP, "room": Room::Hall.jid()}),
            ),
            RevokeApiToken => return Ok(self.revoke_api_token(node).await),
            ListPeddler(true) => ("spam/block", json!({"jid": PEDDLER})),
            ListPeddler(false) => ("spam/unblock", json!({"jid": PEDDLER})),
            LetAdminsManage(is_on) => {
                self.reconfigure(|config| config.modules.muc.admins_manage_rooms = is_on);
                return Ok(true);
            }
            AddDomain => ("domain/add", json!({"domain": VERONA})),
            DisableDomain => ("domain/disable", json!({"domain": VERONA})),
            EnableDomain => ("domain/enable", json!({"domain": VERONA})),
            RemoveDomain => return self.remove_domain(node).await,
            _ => return Box::pin(self.perform_as_client(event, node)).await,
        };
        Ok(self.command(node, command, arguments).await.is_some())
    }

    async fn perform_as_client(&mut self, event: Event, node: usize) -> Outcome<bool> {
        use Event::*;
        match event {
            LogIn(device) => self.log_in(device, node, false).await,
            LogInByToken(name) => self.log_in(Device::Phone(name), node, true).await,
            LogOut(device) => {
                self.session(device).close().await?;
                Ok(true)
            }
            Authenticate(device) => self.authenticate(device, node).await,
            Bind(device) => {
                let mut stream = self.waiting.remove(&device).expect("a waiting stream");
                Ok(stream.bind(&device.label()).await? && self.go_online(device, stream).await?)
            }
            Hibernate(device) => {
                self.disconnect(device);
                Ok(true)
            }
            Resume(device) => self.resume(device, node).await,
            EnablePush(device) => {
                let enable = format!(
                    "<enable xmlns='urn:xmpp:push:0' jid='{STEWARD}' node='{}'/>",
                    device.label()
                );
                self.session(device)
                    .set(&device.name().jid(), &enable)
                    .await
            }
            ChangePassword(device) => {
                let name = device.name();
                let change = registration(name, &self.new_password(name));
                self.session(device).set(name.domain(), &change).await
            }
            Unregister(name) => {
                let remove = "<query xmlns='jabber:iq:register'><remove/></query>";
                self.set_as(name, node, name.domain(), remove).await
            }
            Register(name) => {
                let stream = self.connect(node, name, "registrant").await?;
                self.register(name, stream).await
            }
            RegisterReserved(name) => self.register_reserved(name, node).await,
            Invite(name) => self.invite(name, node).await,
            IssueResetLink(name) => {
                let arguments = json!({"user": name.jid()});
                let created = self
                    .command_by_token(node, "invite/resetPassword", arguments)
                    .await;
                let token = created.and_then(|created| token_in(created["uri"].as_str()?));
                self.reset_links.extend(token.clone().map(|it| (name, it)));
                Ok(token.is_some())
            }
            UseResetLink(name) => {
                let mut stream = self.connect(node, name, "forgetful").await?;
                let presented = preauth(&self.reset_links[&name]);
                Ok(stream.set(name.domain(), &presented).await?
                    && self.register(name, stream).await?)
            }
            RequestTurn(name) => self.request_turn(name, node).await,
            KnowPeddler(name, is_on) => {
                let removal = if is_on { "" } else { " subscription='remove'" };
                let item = format!("<item jid='{PEDDLER}'{removal}/>");
                let change = format!("<query xmlns='jabber:iq:roster'>{item}</query>");
                self.set_as(name, node, &name.jid(), &change).await
            }
            RegisterInvited(name, inviter) => {
                let (_, stream) = self.invitations.remove(&inviter).expect("an invitation");
                self.register(name, stream).await
            }
            Block(name, other) => self.change_block(name, node, "block", other).await,
            Unblock(name, other) => self.change_block(name, node, "unblock", other).await,
            Subscribe(name, other) => self.send_presence(name, node, "subscribe", other).await,
            Unsubscribe(name, other) => self.send_presence(name, node, "unsubscribe", other).await,
            Approve(name, other) => self.send_presence(name, node, "subscribed", other).await,
            Cancel(name, other) => self.send_presence(name, node, "unsubscribed", other).await,
            _ => Box::pin(self.perform_in_room(event, node)).await,
        }
    }

    async fn perform_in_room(&mut self, event: Event, node: usize) -> Outcome<bool> {
        use Event::*;
        let (name, room, request) = match event {
            Join(device, room) => {
                let password = self.room_passwords.get(&room).cloned().unwrap_or_default();
                return self.join(device, room, &password).await;
            }
            JoinWithoutPassword(device, room) => return self.join(device, room, "").await,
            Leave(device, room) => {
                let nick = device.name().local();
                let leave = format!("<presence to='{}/{nick}' type='unavailable'/>", room.jid());
                self.session(device).send(&leave).await;
                return Ok(true);
            }
            AddToCoven(name) => return self.change_coven(name, "member").await,
            RemoveFromCoven(name) => return self.change_coven(name, "none").await,
            DestroyCoven => {
                let destroy = format!("<query xmlns='{MUC_LIGHT}#destroy'/>");
                return self.steward.set(&Room::Coven.jid(), &destroy).await;
            }
            RegisterNick(name, room) => {
                let form = form(&[
                    ("muc#register_roomnick", &name.local()),
                    ("{http://tigase.org/protocol/muc}offline", "1"),
                ]);
                let request = format!("<query xmlns='jabber:iq:register'>{form}</query>");
                (name, room, request)
            }
            Affiliate(by, room, name, to) => (by, room, affiliation(&name.jid(), to)),
            BanDomain(by, room, true) => (by, room, affiliation(VERONA, Affiliation::Outcast)),
            BanDomain(by, room, false) => (by, room, affiliation(VERONA, Affiliation::None)),
            SetPassword(by, room, is_on) => return self.set_password(by, node, room, is_on).await,
            SetMembersOnly(by, room, is_on) => {
                let form = form(&[("muc#roomconfig_membersonly", &is_on.to_string())]);
                (by, room, as_owner(&form))
            }
            Destroy(by, room) => (by, room, as_owner("<destroy/>")),
            _ => unreachable!("{event:?} concerns no room"),
        };
        self.set_as(name, node, &room.jid(), &request).await
    }

    async fn log_in(&mut self, device: Device, node: usize, by_token: bool) -> Outcome<bool> {
        let name = device.name();
        let mut stream = self.connect(node, name, &device.label()).await?;
        if device == Device::Laptop(name) {
            return Ok(stream
                .authenticate(&name.local(), self.password(name))
                .await?
                && stream.bind(&device.label()).await?
                && self.go_online(device, stream).await?);
        }
        let credential = self.credential(name, by_token);
        let Some(success) = stream
            .authenticate_phone(&name.local(), credential, true)
            .await?
        else {
            return Ok(false);
        };
        let find = |name: &str| success.elements().find(|child| child.name == name);
        if let Some(token) = find("token").and_then(|token| token.attribute("token")) {
            // Without a tag, the resource is the device's ID.
            let jid = find("authorization-identifier").map(Node::text);
            let id = jid.as_deref().and_then(|jid| jid.rsplit('/').next());
            let id = id.unwrap_or_default().to_owned();
            self.tokens.insert(name, (token.to_owned(), id));
        }
        self.go_online(device, stream).await
    }

    async fn authenticate(&mut self, device: Device, node: usize) -> Outcome<bool> {
        let name = device.name();
        let user = name.local();
        let mut stream = self.connect(node, name, &device.label()).await?;
        let is_accepted = if device == Device::Laptop(name) {
            stream.authenticate(&user, self.password(name)).await?
        } else {
            let credential = self.credential(name, self.model.token(name) == Some(Verdict::Yes));
            let success = stream.authenticate_phone(&user, credential, false).await?;
            success.is_some()
        };
        self.waiting.insert(device, stream);
        Ok(is_accepted)
    }

    async fn resume(&mut self, device: Device, node: usize) -> Outcome<bool> {
        if !self.waiting.contains_key(&device) && !self.authenticate(device, node).await? {
            self.waiting.remove(&device);
            return Ok(false);
        }
        let mut stream = self.waiting.remove(&device).expect("a waiting stream");
        let is_resumed = stream.resume(self.resumptions[&device].clone()).await?;
        if is_resumed {
            // A long backlog continues only after the client has acknowledged its start.
            let (mut backlog, mut known) = (Vec::new(), None);
            while known.replace(backlog.len()) != Some(backlog.len()) {
                self.settle().await;
                backlog.extend(stream.drain().await?);
            }
            stream.unread = backlog;
            self.sessions.insert(device, stream);
        }
        Ok(is_resumed)
    }

    async fn go_online(&mut self, device: Device, mut stream: Stream) -> Outcome<bool> {
        stream.go_online().await?;
        self.sessions.insert(device, stream);
        Ok(true)
    }

    /// Drops the device's connection, and keeps what it needs to attempt a resumption.
    pub fn disconnect(&mut self, device: Device) {
        let resumption = self.sessions.remove(&device).and_then(|it| it.resumption);
        self.resumptions.extend(resumption.map(|it| (device, it)));
    }

    async fn register(&mut self, name: Name, mut stream: Stream) -> Outcome<bool> {
        let request = registration(name, &self.new_password(name));
        stream.set(name.domain(), &request).await
    }

    async fn register_reserved(&mut self, name: Name, node: usize) -> Outcome<bool> {
        let arguments = json!({"domain": name.domain(), "username": name.local()});
        let created = self.command(node, "invite/create", arguments).await;
        let token = created.and_then(|created| token_in(created["uri"].as_str()?));
        let token = token.ok_or("the operator cannot reserve the name")?;
        let mut stream = self.connect(node, name, "registrant").await?;
        Ok(stream.set(name.domain(), &preauth(&token)).await?
            && self.register(name, stream).await?)
    }

    async fn invite(&mut self, name: Name, node: usize) -> Outcome<bool> {
        let command = "<command xmlns='http://jabber.org/protocol/commands' \
                       node='urn:xmpp:invite#invite' action='execute'/>";
        let mut inviter = self.visit(node, name).await?;
        let result = inviter.request("set", name.domain(), command).await?;
        inviter.close().await?;
        let mut elements = result.iter().flat_map(descendants);
        let Some(token) = elements.find_map(|element| token_in(&element.text())) else {
            return Ok(false);
        };
        let mut invitee = self.connect(node, name, "invitee").await?;
        let is_accepted = invitee.set(name.domain(), &preauth(&token)).await?;
        self.invitations.insert(name, (token, invitee));
        Ok(is_accepted)
    }

    async fn request_turn(&mut self, name: Name, node: usize) -> Outcome<bool> {
        let request = "<services xmlns='urn:xmpp:extdisco:2' type='turn'/>";
        let mut caller = self.visit(node, name).await?;
        let result = caller.request("get", name.domain(), request).await?;
        caller.close().await?;
        let mut elements = result.iter().flat_map(descendants);
        let username = elements.find_map(|element| element.attribute("username"));
        let issued = username.map(|username| (name, username.to_owned()));
        self.turn_usernames.extend(issued);
        Ok(username.is_some())
    }

    /// Waits for the removal, which runs in the background.
    async fn remove_domain(&self, node: usize) -> Outcome<bool> {
        let domain = json!({"domain": VERONA});
        let started = self.command(node, "domain/remove", domain.clone()).await;
        for _ in 0..120 {
            sleep(Duration::from_secs(1)).await;
            let details = self.command(node, "domain/details", domain.clone()).await;
            if details.is_none() {
                return Ok(started.is_some());
            }
        }
        Err("the domain is not removed".to_owned())
    }

    async fn change_block(
        &self,
        name: Name,
        node: usize,
        verb: &str,
        other: Name,
    ) -> Outcome<bool> {
        let item = format!("<item jid='{}'/>", other.jid());
        let request = format!("<{verb} xmlns='urn:xmpp:blocking'>{item}</{verb}>");
        self.set_as(name, node, &name.jid(), &request).await
    }

    /// Presence has no answer, so only the observations show its effect.
    async fn send_presence(&self, name: Name, node: usize, type_: &str, to: Name) -> Outcome<bool> {
        let mut stream = self.visit(node, name).await?;
        let presence = format!("<presence type='{type_}' to='{}'/>", to.jid());
        stream.send(&presence).await;
        self.settle().await;
        stream.close().await?;
        Ok(true)
    }

    async fn join(&mut self, device: Device, room: Room, password: &str) -> Outcome<bool> {
        let is_new = !self.model.has_room(room);
        let room = room.jid();
        let join = format!(
            "<presence to='{room}/{}' id='join'><x xmlns='{MUC}'>\
             <history maxstanzas='2'/><password>{password}</password></x></presence>",
            device.name().local()
        );
        let stream = self.session(device);
        // The subject completes a join (XEP-0045 section 7.2.15).
        let is_subject = |node: &Node| node.elements().any(|child| child.name == "subject");
        let is_answer = |node: &Node| is_subject(node) || node.attribute("type") == Some("error");
        let is_in = stream
            .ask(&join, is_answer)
            .await?
            .is_some_and(|it| is_subject(&it));
        if is_in && is_new {
            let persistent = as_owner(&form(&[("muc#roomconfig_persistentroom", "1")]));
            if !stream.set(&room, &persistent).await? {
                return Err("the creator of a room is not its owner".to_owned());
            }
        }
        Ok(is_in)
    }

    async fn set_password(
        &mut self,
        by: Name,
        node: usize,
        room: Room,
        is_on: bool,
    ) -> Outcome<bool> {
        let password = is_on.then(|| format!("secret {}", self.steps.len()));
        let password = password.unwrap_or_default();
        let form = form(&[
            ("muc#roomconfig_passwordprotectedroom", &is_on.to_string()),
            ("muc#roomconfig_roomsecret", &password),
        ]);
        let is_accepted = self.set_as(by, node, &room.jid(), &as_owner(&form)).await?;
        if is_accepted {
            self.room_passwords.insert(room, password);
        }
        Ok(is_accepted)
    }

    async fn change_coven(&mut self, name: Name, to: &str) -> Outcome<bool> {
        let user = format!("<user affiliation='{to}'>{}</user>", name.jid());
        let request = if self.model.has_room(Room::Coven) {
            format!("<query xmlns='{MUC_LIGHT}#affiliations'>{user}</query>")
        } else {
            format!("<query xmlns='{MUC_LIGHT}#create'><occupants>{user}</occupants></query>")
        };
        self.steward.set(&Room::Coven.jid(), &request).await
    }

    async fn set_as(&self, name: Name, node: usize, to: &str, payload: &str) -> Outcome<bool> {
        let mut stream = self.visit(node, name).await?;
        let is_accepted = stream.set(to, payload).await?;
        stream.close().await?;
        Ok(is_accepted)
    }

    pub fn session(&mut self, device: Device) -> &mut Stream {
        self.sessions.get_mut(&device).expect("a session")
    }

    pub fn credential(&self, name: Name, is_token: bool) -> Credential<'_> {
        if is_token {
            Credential::Token(&self.tokens[&name].0)
        } else {
            Credential::Password(self.password(name))
        }
    }

    fn new_password(&mut self, name: Name) -> String {
        let password = format!("password {}", self.steps.len());
        self.passwords
            .entry(name)
            .or_default()
            .push(password.clone());
        password
    }
}

pub fn preauth(token: &str) -> String {
    format!("<preauth xmlns='urn:xmpp:pars:0' token='{token}'/>")
}

fn token_in(uri: &str) -> Option<String> {
    let (_, rest) = uri.split_once("preauth=")?;
    rest.split(';').next().map(str::to_owned)
}

fn registration(name: Name, password: &str) -> String {
    format!(
        "<query xmlns='jabber:iq:register'>\
         <username>{}</username><password>{password}</password></query>",
        name.local()
    )
}

fn affiliation(jid: &str, to: Affiliation) -> String {
    let to = format!("{to:?}").to_lowercase();
    format!("<query xmlns='{MUC}#admin'><item jid='{jid}' affiliation='{to}'/></query>")
}

fn as_owner(request: &str) -> String {
    format!("<query xmlns='{MUC}#owner'>{request}</query>")
}

fn form(fields: &[(&str, &str)]) -> String {
    let field = |(name, value): &(&str, &str)| {
        format!("<field var='{name}'><value>{value}</value></field>")
    };
    let fields: Vec<String> = fields.iter().map(field).collect();
    format!(
        "<x xmlns='jabber:x:data' type='submit'>{}</x>",
        fields.concat()
    )
}
