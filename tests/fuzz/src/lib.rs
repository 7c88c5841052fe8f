//! Code shared by the fuzz targets.

/// A driver for the server side of a connection, shared with the stream tests.
#[path = "../../../xmpp-core/tests/stream/driver.rs"]
pub mod driver;
/// The rxml reference parser, shared with the property tests.
#[path = "../../../xmpp-core/tests/properties/rxml.rs"]
pub mod oracle;
/// A generator of documents from a tape of bytes, shared with the property tests.
#[path = "../../../xmpp-core/tests/properties/tape.rs"]
pub mod tape;
