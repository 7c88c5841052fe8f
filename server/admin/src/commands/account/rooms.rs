//! `meerkatctl account listRooms`

use meerkat_modules::muc::affiliation::Affiliation;
use meerkat_modules::muc::operator::StoredRoom;
use meerkat_modules::muc::record::Member;
use meerkat_storage::AccountNumber;
use meerkat_storage::records::decode;
use serde::{Deserialize, Serialize};

use crate::commands::muc::list::title;
use crate::commands::shared::account_data::hosted_account;
use crate::commands::shared::page::{AccountPage, PageSender};
use crate::commands::shared::text::display_fields;
use crate::{Admin, ItemSender, Refusal};

const ROOMS_PER_QUERY: usize = 200;

/// An entry of `account listRooms`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct AffiliatedRoom {
    /// The room's position in the list, for `after`.
    position: String,
    jid: String,
    name: String,
    /// `owner`, `admin`, `member` or `outcast`.
    affiliation: String,
}

display_fields!(AffiliatedRoom: jid, affiliation as "", name);

pub(super) async fn list(
    admin: &Admin,
    AccountPage { user, page }: AccountPage,
    items: ItemSender<'_, AffiliatedRoom>,
) -> Result<(), Refusal> {
    let account = hosted_account(admin, &user).await?.jid;
    let store = admin.node.router.store();
    let mut after = AccountNumber(page.position()?);
    let mut items = PageSender::new(&page, items);
    loop {
        let rooms = store
            .affiliations_of(&account, after, ROOMS_PER_QUERY)
            .await?;
        if rooms.is_empty() {
            return Ok(());
        }
        for (number, jid, member) in rooms {
            after = number;
            let affiliation = decode::<Member>(&member)?.affiliation;
            if affiliation == Affiliation::None {
                continue;
            }
            let Some(StoredRoom { record, .. }) = StoredRoom::read(store, &jid).await? else {
                continue;
            };
            let room = AffiliatedRoom {
                position: number.0.to_string(),
                jid: jid.to_string(),
                name: title(&record).to_owned(),
                affiliation: affiliation.as_str().to_owned(),
            };
            if !items.send(room.position.clone(), room).await? {
                return Ok(());
            }
        }
    }
}
