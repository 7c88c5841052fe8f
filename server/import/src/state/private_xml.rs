//! Private XML storage (XEP-0049), apart from bookmarks.

use meerkat_modules::{PRIVATE_XML_COLLECTION, private_xml_key};
use xmpp_core::{BareJid, Element};

use crate::advice::ConfiguredLimit;
use crate::error::{LossReason, Rejection};
use crate::pass::Pass;
use crate::values::SeenKeys;
use crate::{ImportError, values};

#[derive(Default)]
pub struct PrivateXml {
    keys: SeenKeys,
    /// Consecutive elements with the same name and namespace form one value.
    pending: Option<PendingValue>,
}

struct PendingValue {
    owner: BareJid,
    key: String,
    xml: String,
}

impl PrivateXml {
    pub fn add(
        &mut self,
        pass: &mut Pass<'_>,
        owner: &BareJid,
        element: &Element,
    ) -> Result<(), Rejection> {
        let xml = values::xml(element)?;
        let key = private_xml_key(element)
            .map_err(|_| LossReason::Expected("an element with its own namespace"))?;
        let key = values::text(&key);
        values::check_key(&key)?;
        match &mut self.pending {
            Some(pending) if pending.owner == *owner && pending.key == key => pending.xml += &xml,
            _ if !self.keys.insert((owner, &key)) => {
                return Err(LossReason::Duplicate(owner.clone()).into());
            }
            _ => {
                self.write_pending(pass)?;
                let owner = owner.clone();
                self.pending = Some(PendingValue { owner, key, xml });
            }
        }
        Ok(())
    }

    pub fn write_pending(&mut self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        match self.pending.take() {
            Some(value) => write(pass, &value.owner, &value.key, value.xml),
            None => Ok(()),
        }
    }
}

pub fn write(
    pass: &mut Pass<'_>,
    owner: &BareJid,
    key: &str,
    xml: String,
) -> Result<(), ImportError> {
    pass.advisor
        .measure(ConfiguredLimit::PrivateBytes, owner, xml.len());
    pass.advisor
        .accumulate(ConfiguredLimit::PrivateElements, owner, 1);
    pass.target.set_item(
        pass.owners.number(owner),
        (PRIVATE_XML_COLLECTION, key),
        xml,
    )
}
