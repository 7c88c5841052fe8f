//! `<stream:features/>` (RFC 6120 section 4.3.2).

use crate::ns;
use crate::sasl::Offer;
use crate::stream::core::Core;
use crate::stream::{Announced, Host, Settings, sasl2};
use crate::xml::element::Element;

/// Returns the features for mandatory TLS, which advertise no mechanism in plaintext (RFC 6120
/// section 5.3.1).
pub(crate) fn tls_only() -> Element {
    let starttls = Element::new("starttls", ns::TLS).child(Element::new("required", ns::TLS));
    features().child(starttls)
}

pub(super) fn before_auth(core: &Core, host: &Host, offer: &Offer, start_tls: bool) -> Element {
    let mut features = features();
    let settings = &core.settings;
    if start_tls {
        features.push(Element::new("starttls", ns::TLS));
    }
    if offer.names().next().is_some() {
        let mechanism = |name| Element::new("mechanism", ns::SASL).text(name);
        let sasl1 = offer.for_profile(false);
        let names = sasl1.names();
        if sasl1.names().next().is_some() {
            features.push(Element::new("mechanisms", ns::SASL).children(names.map(mechanism)));
        }
        if let Some(sasl2) = host.sasl2.as_ref().filter(|_| core.tls.is_some()) {
            features.push(sasl2::feature(settings, sasl2, offer));
        }
    }
    if offer.has_plus() {
        let binding =
            |name| Element::new("channel-binding", ns::SASL_CHANNEL_BINDING).attr("type", name);
        let names = offer.bindings().map(|binding| binding.name());
        let bindings = Element::new("sasl-channel-binding", ns::SASL_CHANNEL_BINDING);
        features.push(bindings.children(names.map(binding)));
    }
    let may_register = !core.requires_external();
    if may_register && host.invitations && core.tls.is_some() {
        features.push(Element::new("register", ns::REGISTER_BY_TOKEN));
    }
    if may_register && (host.registration.is_some() || (host.invitations && core.expects_invited)) {
        features.push(Element::new("register", ns::REGISTER_FEATURE));
    }
    features.children(limits(settings.limits_before_login))
}

pub(super) fn after_auth(settings: &Settings, host: &Host) -> Element {
    // Session establishment (RFC 3921) is a no-op, and old clients request it unless it is marked
    // optional.
    let session = Element::new("session", ns::SESSION).child(Element::new("optional", ns::SESSION));
    features()
        .child(Element::new("bind", ns::BIND))
        .child(session)
        .children(host.features.iter().cloned())
        .children(limits(settings.limits))
}

pub(crate) fn write(features: &Element, out: &mut Vec<u8>) {
    write_without(features, &[], out);
}

pub(super) fn write_without(features: &Element, namespaces: &[&str], out: &mut Vec<u8>) {
    // Written manually, because `Element` cannot use the prefix that the stream header declares.
    out.extend_from_slice(b"<stream:features>");
    for feature in features
        .elements()
        .filter(|feature| !namespaces.contains(&feature.ns()))
    {
        feature.write(ns::CLIENT, out);
    }
    out.extend_from_slice(b"</stream:features>");
}

fn features() -> Element {
    Element::new("features", ns::STREAM)
}

/// Returns the `<limits/>` feature (XEP-0478), or `None` if no limit is advertised.
pub(crate) fn limits(announced: Announced) -> Option<Element> {
    let limit = |name, value: String| Element::new(name, ns::STREAM_LIMITS).text(&value);
    let max_bytes = announced
        .max_bytes
        .map(|bytes| limit("max-bytes", bytes.to_string()));
    let idle_seconds = announced
        .idle_seconds
        .map(|seconds| limit("idle-seconds", seconds.to_string()));
    let any = max_bytes.is_some() || idle_seconds.is_some();
    let limits = Element::new("limits", ns::STREAM_LIMITS)
        .children(max_bytes)
        .children(idle_seconds);
    any.then_some(limits)
}
