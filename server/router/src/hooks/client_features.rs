//! The features that a client announces through Entity Capabilities (XEP-0115).

use xmpp_core::Element;

/// What one kind of client can do.
#[derive(Debug, PartialEq, Eq)]
pub struct ClientFeatures {
    /// Sorted.
    features: Box<[Box<str>]>,
}

impl ClientFeatures {
    /// Of a `<query/>` of disco#info.
    pub fn new(query: &Element) -> ClientFeatures {
        let features = query
            .elements()
            .filter(|element| element.name() == "feature");
        let mut features: Vec<Box<str>> = features
            .filter_map(|feature| feature.attribute("var"))
            .map(Box::from)
            .collect();
        features.sort_unstable();
        features.dedup();
        ClientFeatures {
            features: features.into(),
        }
    }

    pub fn has(&self, feature: &str) -> bool {
        self.features
            .binary_search_by(|known| (**known).cmp(feature))
            .is_ok()
    }

    pub fn features(&self) -> impl Iterator<Item = &str> {
        self.features.iter().map(|feature| &**feature)
    }
}
