//! The arguments with which a caller reads a long list in pages.

use serde::{Deserialize, Serialize};

use crate::{Code, ItemSender, Refusal, ResultType};

/// The part of a list that a caller wants. Absent arguments are not serialized, so that older
/// servers accept the request.
#[derive(Default, Serialize, Deserialize, clap::Args)]
pub struct PageArgs {
    /// The maximum number of items; all of them if omitted
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<u32>,
    /// Continue after this item, the last of the previous page
    #[arg(long)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
}

impl PageArgs {
    /// Parses `after` for a list whose items have a `position`. The start is 0.
    pub(crate) fn position(&self) -> Result<u64, Refusal> {
        // The databases have signed integers.
        let position = self.after.as_deref().map_or(Ok(0), str::parse::<i64>);
        let position = position.ok().and_then(|number| number.try_into().ok());
        position.ok_or_else(|| Refusal::new(Code::BadRequest, "after must be an item's position"))
    }
}

/// Arguments of a command that lists data of one account.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct AccountPage {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    #[command(flatten)]
    #[serde(flatten)]
    pub page: PageArgs,
}

/// Sends the items of one page, and reports where the next page starts.
pub(crate) struct PageSender<'a, R> {
    items: ItemSender<'a, R>,
    to_skip: u64,
    left: usize,
    last_key: String,
}

impl<'a, R: ResultType> PageSender<'a, R> {
    pub fn new(page: &PageArgs, items: ItemSender<'a, R>) -> PageSender<'a, R> {
        PageSender {
            items,
            to_skip: 0,
            left: page.limit.map_or(usize::MAX, |limit| limit as usize),
            last_key: String::new(),
        }
    }

    /// Starts the page after this number of items, for MongooseIM's argument `index`.
    pub fn skipping(self, index: Option<u64>) -> PageSender<'a, R> {
        let to_skip = index.unwrap_or_default();
        PageSender { to_skip, ..self }
    }

    /// Sends an item, whose `key` is the value of `after` for the items that follow it. Returns
    /// false, without sending it, if the page is full.
    pub async fn send(&mut self, key: String, item: R) -> Result<bool, Refusal> {
        if self.to_skip > 0 {
            self.to_skip -= 1;
            return Ok(true);
        }
        if !self.advance(key) {
            return Ok(false);
        }
        self.items.send(item).await?;
        Ok(true)
    }

    /// Counts an item towards the limit without sending it. Returns false if the page is full.
    pub fn advance(&mut self, key: String) -> bool {
        if self.left == 0 {
            self.items.set_next_page(std::mem::take(&mut self.last_key));
            return false;
        }
        self.left -= 1;
        self.last_key = key;
        true
    }
}
