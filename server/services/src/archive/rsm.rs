//! Result Set Management (XEP-0059): paging through lists.

use xmpp_core::{Element, StanzaError, forms, ns};

/// The requested page of a list whose items have string keys.
pub struct Page {
    /// True if the request contains a `<set/>` element.
    pub is_requested: bool,
    /// The maximum number of items.
    pub max: usize,
    /// The key after which the page starts.
    pub after: Option<String>,
    /// The key before which the page ends. An empty string requests the last page.
    pub before: Option<String>,
    /// The offset of the first item. It is ignored if `after` is set.
    pub index: usize,
}

impl Page {
    /// Parses the `<set/>` child of `query`, if any. `max` is both the default and the maximum
    /// page size.
    pub fn parse(query: &Element, max: usize) -> Result<Page, StanzaError> {
        let set = query.find("set", ns::RSM);
        let text = |name| Some(set?.find(name, ns::RSM)?.content().trim().to_owned());
        let number = |name| {
            text(name)
                .map(|text| text.parse().map_err(|_| forms::unreadable(name)))
                .transpose()
        };
        Ok(Page {
            is_requested: set.is_some(),
            max: number("max")?.unwrap_or(max).min(max),
            after: text("after").filter(|after| !after.is_empty()),
            before: text("before"),
            index: number("index")?.unwrap_or(0),
        })
    }

    /// Extracts the page from a list sorted by key. Returns its items and its `<set/>` element.
    pub fn select<T>(&self, mut all: Vec<(String, T)>) -> (Vec<T>, Element) {
        let count = all.len();
        let before = self.before.as_ref().filter(|before| !before.is_empty());
        let end = before.map_or(count, |before| all.partition_point(|(key, _)| key < before));
        let start = self
            .after
            .as_ref()
            .map_or(self.index, |after| {
                all.partition_point(|(key, _)| key <= after)
            })
            .min(end);
        let start = if self.before.is_some() {
            start.max(end.saturating_sub(self.max))
        } else {
            start
        };
        let (keys, items): (Vec<String>, _) = all.drain(start..end.min(start + self.max)).unzip();
        (
            items,
            indexed_set(
                keys.first().cloned().zip(keys.last().cloned()),
                Some(start as u64),
                Some(count as u64),
            ),
        )
    }
}

/// Builds a response `<set/>` from the first and last key of the page and the total count.
pub fn set(edges: Option<(String, String)>, count: Option<u64>) -> Element {
    indexed_set(edges, None, count)
}

/// Builds a response `<set/>` like [`set`], with the index of the first item.
pub fn indexed_set(
    edges: Option<(String, String)>,
    index: Option<u64>,
    count: Option<u64>,
) -> Element {
    let mut set = Element::new("set", ns::RSM);
    if let Some((first, last)) = edges {
        set.push(
            Element::new("first", ns::RSM)
                .attr_opt("index", index.map(|index| index.to_string()))
                .text(&first),
        );
        set.push(Element::new("last", ns::RSM).text(&last));
    }
    if let Some(count) = count {
        set.push(Element::new("count", ns::RSM).text(&count.to_string()));
    }
    set
}
