//! Actor steps that check received input.

use std::time::Duration;

use xmpp_core::ns::SM;

use super::actor::{asks_for_acknowledgement, is_presence};
use super::pattern::matches;
use super::placeholders::Known;
use super::run::{Done, Run, unexpected};
use super::step::Mode;
use crate::xml::{Node, Received, STREAM};

/// Timeout for expected input, in paused time. A scenario that needs longer must advance time
/// explicitly.
const TIMEOUT: Duration = Duration::from_secs(2);
/// Long enough, in paused time, for everything sent to be processed.
const MOMENT: Duration = Duration::from_millis(1);

impl Run {
    /// Returns the actor's next input, or `None` on timeout.
    pub(super) async fn next(&mut self, name: &str) -> Result<Option<Received>, String> {
        self.next_within(name, TIMEOUT).await
    }

    async fn next_within(
        &mut self,
        name: &str,
        within: Duration,
    ) -> Result<Option<Received>, String> {
        loop {
            let received = self.connection(name)?.receive(within).await?;
            let Some(received) = received else {
                return Ok(None);
            };
            self.note(name, "<", &received.to_string());
            let role = self.role(name)?;
            if let (Received::Element(node), Some(managed)) = (&received, &mut role.managed)
                && node.is_stanza()
            {
                managed.received += 1;
            }
            let passed_over = matches!(&received, Received::Element(n) if role.ignores_presence && is_presence(n));
            if role.answers_requests && asks_for_acknowledgement(&received) {
                self.acknowledge(name, None).await?;
            } else if !passed_over {
                return Ok(Some(received));
            }
        }
    }

    /// Returns an item to the input, and undoes its effect on the transcript and the stanza count.
    fn put_back(&mut self, name: &str, received: Received) -> Done {
        self.transcript.pop();
        if let (Received::Element(node), Some(managed)) = (&received, &mut self.role(name)?.managed)
            && node.is_stanza()
        {
            managed.received -= 1;
        }
        self.connection(name)?.put_back(received);
        Ok(())
    }

    /// Like `next`, but skips acknowledgement requests, which the server may send at any time.
    pub(super) async fn next_but_requests(
        &mut self,
        name: &str,
    ) -> Result<Option<Received>, String> {
        loop {
            match self.next(name).await? {
                Some(received) if asks_for_acknowledgement(&received) => {}
                other => return Ok(other),
            }
        }
    }

    /// Returns the next element, which must have this name and namespace.
    pub(super) async fn element(
        &mut self,
        name: &str,
        wanted: &str,
        ns: &str,
    ) -> Result<Node, String> {
        match self.next_but_requests(name).await? {
            Some(Received::Element(node)) if node.is(wanted, ns) => Ok(node),
            other => Err(unexpected(
                &format!("<{wanted} xmlns='{ns}'/>"),
                other.as_ref(),
            )),
        }
    }

    pub(super) async fn receive(&mut self, name: &str, patterns: &[Node], mode: Mode) -> Done {
        match mode {
            Mode::InOrder | Mode::Exactly => {
                for pattern in patterns {
                    self.receive_one(name, pattern, mode == Mode::Exactly)
                        .await?;
                }
                Ok(())
            }
            Mode::Times(times) => {
                for n in 1..=times {
                    self.known.insert("n".into(), n.to_string());
                    for pattern in patterns {
                        self.receive_one(name, pattern, false).await?;
                    }
                }
                Ok(())
            }
            Mode::MayBe => self.pass_over(name, patterns).await,
            Mode::InAnyOrder => self.receive_in_any_order(name, patterns).await,
            Mode::OneOf => {
                let received = self.receive_element(name, patterns).await?;
                let mut known = self.known.clone();
                let found = patterns
                    .iter()
                    .any(|p| matches(p, &received, false, &mut known).is_ok());
                self.known = known;
                if found {
                    Ok(())
                } else {
                    Err(differs(patterns, &received, "no pattern matches"))
                }
            }
        }
    }

    /// Skips input up to the first item that matches none of the patterns.
    async fn pass_over(&mut self, name: &str, patterns: &[Node]) -> Done {
        while let Some(received) = self.next_but_requests(name).await? {
            let known = self.known.clone();
            let is_one = |node: &Node| {
                patterns
                    .iter()
                    .any(|p| matches(p, node, false, &mut known.clone()).is_ok())
            };
            if !matches!(&received, Received::Element(node) if is_one(node)) {
                return self.put_back(name, received);
            }
        }
        Ok(())
    }

    async fn receive_one(&mut self, name: &str, pattern: &Node, exact: bool) -> Done {
        let received = self
            .receive_element(name, std::slice::from_ref(pattern))
            .await?;
        matches(pattern, &received, exact, &mut self.known)
            .map_err(|reason| differs(std::slice::from_ref(pattern), &received, &reason))
    }

    async fn receive_in_any_order(&mut self, name: &str, patterns: &[Node]) -> Done {
        let mut left: Vec<&Node> = patterns.iter().collect();
        while !left.is_empty() {
            let open: Vec<Node> = left.iter().map(|pattern| (*pattern).clone()).collect();
            let received = self.receive_element(name, &open).await?;
            let mut learned: Option<(usize, Known)> = None;
            for (index, pattern) in left.iter().enumerate() {
                let mut known = self.known.clone();
                if matches(pattern, &received, false, &mut known).is_ok() {
                    learned = Some((index, known));
                    break;
                }
            }
            let Some((index, known)) = learned else {
                let reason = match left.as_slice() {
                    [only] => matches(only, &received, false, &mut self.known.clone())
                        .err()
                        .unwrap_or_default(),
                    _ => "none of the remaining patterns matches".to_owned(),
                };
                return Err(differs(&open, &received, &reason));
            };
            left.remove(index);
            self.known = known;
        }
        Ok(())
    }

    /// Returns the next element. Skips Stream Management's `<r/>` unless a pattern expects it.
    async fn receive_element(&mut self, name: &str, patterns: &[Node]) -> Result<Node, String> {
        let received = if patterns.iter().any(|pattern| pattern.is("r", SM)) {
            self.next(name).await?
        } else {
            self.next_but_requests(name).await?
        };
        match received {
            Some(Received::Element(node)) => Ok(node),
            other => Err(unexpected(&list(patterns), other.as_ref())),
        }
    }

    pub(super) async fn receive_nothing(&mut self, name: &str) -> Done {
        match self.next_but_requests(name).await? {
            None => Ok(()),
            Some(received) => Err(unexpected("nothing", Some(&received))),
        }
    }

    pub(super) async fn receive_header(&mut self, name: &str, pattern: &Node) -> Done {
        self.connection(name)?;
        match self.next(name).await? {
            Some(Received::Header(header)) => matches(pattern, &header, false, &mut self.known)
                .map_err(|reason| differs(std::slice::from_ref(pattern), &header, &reason)),
            other => Err(unexpected("a stream header", other.as_ref())),
        }
    }

    /// Expects a `<stream:error/>` with this condition, if given, then `</stream:stream>`, then the
    /// end of the connection.
    pub(super) async fn stream_ends(&mut self, name: &str, with: Option<&str>) -> Done {
        if let Some(condition) = with {
            let error = self.element(name, "error", STREAM).await?;
            const STREAMS: &str = "urn:ietf:params:xml:ns:xmpp-streams";
            let conditions = error
                .elements()
                .filter(|c| c.ns == STREAMS && c.name != "text");
            let conditions: Vec<&str> = conditions.map(|c| c.name.as_str()).collect();
            if conditions != [condition] {
                return Err(format!(
                    "expected: the stream error {condition}\ngot:      {error}"
                ));
            }
        }
        match self.next_but_requests(name).await? {
            Some(Received::Close) => self.connection_ends(name).await,
            other => Err(unexpected("</stream:stream>", other.as_ref())),
        }
    }

    pub(super) async fn connection_ends(&mut self, name: &str) -> Done {
        match self.next_but_requests(name).await? {
            Some(Received::End) => {
                self.role(name)?.connection = None;
                Ok(())
            }
            other => Err(unexpected("the end of the connection", other.as_ref())),
        }
    }

    pub(super) async fn until_the_end(&mut self, name: &str) -> Done {
        while let Some(received) = self.next(name).await? {
            if received == Received::End {
                self.role(name)?.connection = None;
                return Ok(());
            }
        }
        Err("the server did not close the connection".into())
    }

    /// Lets the last step take effect, then discards matching elements from every connected actor's
    /// input.
    pub(super) async fn all_pass_over(&mut self, predicate: fn(&Node) -> bool) -> Done {
        tokio::time::sleep(self.server.step()).await;
        let names: Vec<String> = self.roles.keys().cloned().collect();
        for name in names {
            self.take_out(&name, predicate).await?;
        }
        Ok(())
    }

    /// Discards matching elements from one actor's input, and keeps the rest in order.
    async fn take_out(&mut self, name: &str, predicate: fn(&Node) -> bool) -> Done {
        if self.role(name)?.connection.is_none() {
            return Ok(());
        }
        let mut kept = Vec::new();
        while let Some(received) = self.connection(name)?.receive(MOMENT).await? {
            if !matches!(&received, Received::Element(node) if predicate(node)) {
                kept.push(received);
            } else if let Some(managed) = &mut self.role(name)?.managed {
                managed.received += 1;
            }
        }
        for received in kept.into_iter().rev() {
            self.connection(name)?.put_back(received);
        }
        Ok(())
    }

    /// Checks at the end of a scenario that no actor has unexpected input.
    pub(super) async fn assert_nothing_more_received(&mut self) -> Done {
        let names: Vec<String> = self.roles.keys().cloned().collect();
        for name in names {
            let role = self.role(&name)?;
            if role.connection.is_none() || role.disregards {
                continue;
            }
            if let Some(received) = self.next_but_requests(&name).await? {
                return Err(format!("{name} received unexpected input:\n{received}"));
            }
        }
        Ok(())
    }
}

fn list(patterns: &[Node]) -> String {
    let patterns: Vec<String> = patterns.iter().map(Node::to_string).collect();
    patterns.join("\n      or: ")
}

fn differs(patterns: &[Node], actual: &Node, reason: &str) -> String {
    format!(
        "expected: {}\ngot:      {actual}\nbecause   {reason}",
        list(patterns)
    )
}
