//! The requests of an app start, in four round trips after the login.

use super::app::App;
use super::population::ROOMS_PER_PHONE;
use super::stanzas::{self, ACCOUNT_PAGE, BOOKMARKS, DISCO, POSITIONS, ROOM_PAGE, iq, query};
use crate::error::Result;

impl App {
    /// Goes online. A rejected or unanswered request is an error; an incomplete answer is a fault.
    pub async fn start(&mut self) -> Result<()> {
        self.load_account().await?;

        self.send(stanzas::presence());
        let page = self.request("archive", stanzas::last_page(None)).await?;
        self.expect_page(page.archived, ACCOUNT_PAGE);

        let rooms = self.shared.rooms_of(self.phone);
        if self.join(&rooms).await? {
            self.shared
                .ledger()
                .tally
                .error(self.phone, "a room did not exist");
        }
        let pages = rooms.map(|room| stanzas::last_page(Some(&room)));
        for page in self.requests("room archive", pages).await? {
            self.expect_page(page.archived, ROOM_PAGE);
        }
        self.shrink();
        Ok(())
    }

    async fn load_account(&mut self) -> Result<()> {
        let server = Some(self.shared.domain.as_str());
        let account = self.shared.jid(self.phone);
        let info = format!("{DISCO}#info");
        let requests = [
            stanzas::roster(),
            iq(
                "get",
                "blocklist",
                None,
                "<blocklist xmlns='urn:xmpp:blocking'/>",
            ),
            query("server-info", server, &info),
            query("account-info", Some(&account), &info),
            query("services", server, &format!("{DISCO}#items")),
            iq(
                "set",
                "carbons",
                None,
                "<enable xmlns='urn:xmpp:carbons:2'/>",
            ),
            stanzas::items("bookmarks", BOOKMARKS),
            stanzas::items("positions", POSITIONS),
        ];
        let mut answers = self.try_requests("app start", requests).await?;
        // A server that rejects read positions has no node for them.
        answers.pop();
        answers
            .iter()
            .try_for_each(|answer| answer.check("app start"))?;
        if let [roster, .., bookmarks] = &answers[..] {
            let contacts = self.shared.population.contacts(self.phone).count();
            self.expect("contacts", roster.mutual_contacts(), contacts);
            self.expect("bookmarks", bookmarks.bookmarks(), ROOMS_PER_PHONE);
        }
        Ok(())
    }

    fn expect_page(&self, found: usize, expected: usize) {
        if self.shared.history {
            self.expect("archived messages", found, expected);
        }
    }

    fn expect(&self, name: &str, found: usize, expected: usize) {
        if found < expected {
            let error = format!("{found} {name} instead of {expected}");
            self.shared.ledger().tally.error(self.phone, error);
        }
    }
}
