//! Reading the stream as the frames of `xmpp-core`.

use std::time::Duration;

use xmpp_core::xml::Frame;
use xmpp_core::{Kind, Stanza, ns};

use super::Client;

/// The silence after which nothing is pending. It is reliable only on a paused clock.
const QUIET: Duration = Duration::from_millis(200);

impl Client {
    /// Returns the next frame, or `None` if the connection has closed.
    pub async fn next(&mut self) -> Option<Frame> {
        loop {
            if let Some(frame) = self.scanner.next().expect("well-formed XML") {
                return Some(frame);
            }
            let tag = self.read_tag().await.ok()?;
            self.scanner.feed(&tag);
        }
    }

    /// Like `next`, but also returns `None` on timeout.
    pub async fn frame(&mut self, within: Duration) -> Option<Frame> {
        tokio::time::timeout(within, self.next()).await.ok()?
    }

    /// Skips frames up to and including the wanted one. Returns `None` if the connection closes.
    pub async fn until(&mut self, mut is_wanted: impl FnMut(&Frame) -> bool) -> Option<()> {
        while !is_wanted(&self.next().await?) {}
        Some(())
    }

    /// Returns the next element that is not a stanza and has one of these names.
    pub async fn element(&mut self, one: &str, other: &str) -> Option<xmpp_core::Element> {
        loop {
            match self.frame(Duration::from_secs(20)).await? {
                Frame::Element(element) if element.name() == one || element.name() == other => {
                    return Some(element);
                }
                _ => {}
            }
        }
    }

    /// Reads and counts the next stanza.
    pub async fn stanza(&mut self) -> Option<Stanza> {
        loop {
            match self.frame(QUIET).await? {
                Frame::Stanza(stanza) => {
                    self.h += 1;
                    return Some(stanza);
                }
                Frame::Element(element) if element.name() == "r" => {
                    self.send(&format!("<a xmlns='{}' h='{}'/>", ns::SM, self.h))
                        .await;
                }
                Frame::Element(element) if element.name() == "error" => {
                    self.error = Some(element.to_xml())
                }
                _ => {}
            }
        }
    }

    /// Reads all pending stanzas, and returns each message as its body, and each presence as its
    /// type and sender.
    pub async fn all(&mut self) -> Vec<String> {
        let mut all = Vec::new();
        while let Some(stanza) = self.stanza().await {
            all.push(match stanza.kind {
                Kind::Message => stanza
                    .payload
                    .text_of("body", ns::CLIENT)
                    .unwrap_or_default(),
                Kind::Presence => format!("{:?} {}", stanza.type_, stanza.from.expect("from")),
                Kind::Iq => format!("iq {:?}", stanza.id),
            });
        }
        all
    }

    /// Returns whether a stream error with this condition is pending.
    pub async fn ends_with(&mut self, condition: &str) -> bool {
        while let Some(frame) = self.frame(QUIET).await {
            if let Frame::Element(element) = frame
                && element.name() == "error"
            {
                return element.to_xml().contains(condition);
            }
        }
        false
    }
}
