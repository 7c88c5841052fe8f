//! The features that a client announces through Entity Capabilities (XEP-0115).

use xmpp_core::Element;

/// The disco features of one client software.
#[derive(Debug, PartialEq, Eq)]
pub struct ClientFeatures {
    /// Sorted.
    features: Box<[Box<str>]>,
}

impl ClientFeatures {
    /// Collects the features from a disco#info `<query/>`.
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

    /// Returns whether the client supports the feature.
    pub fn has(&self, feature: &str) -> bool {
        self.features
            .binary_search_by(|known| (**known).cmp(feature))
            .is_ok()
    }

    /// Iterates over the features in sorted order.
    pub fn features(&self) -> impl Iterator<Item = &str> {
        self.features.iter().map(|feature| &**feature)
    }
}
