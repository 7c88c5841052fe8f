//! XML namespaces and feature identifiers.

/// The stream element, its features and its errors (RFC 6120).
pub const STREAM: &str = "http://etherx.jabber.org/streams";
/// Content of client-to-server streams (RFC 6120).
pub const CLIENT: &str = "jabber:client";
/// Content of server-to-server streams (RFC 6120).
pub const SERVER: &str = "jabber:server";
/// The namespace bound to the `xml` prefix.
pub const XML: &str = "http://www.w3.org/XML/1998/namespace";
/// Stream error conditions (RFC 6120 section 4.9).
pub const STREAMS: &str = "urn:ietf:params:xml:ns:xmpp-streams";
/// Stanza error conditions (RFC 6120 section 8.3).
pub const STANZAS: &str = "urn:ietf:params:xml:ns:xmpp-stanzas";
/// STARTTLS (RFC 6120 section 5).
pub const TLS: &str = "urn:ietf:params:xml:ns:xmpp-tls";
/// SASL (RFC 6120 section 6).
pub const SASL: &str = "urn:ietf:params:xml:ns:xmpp-sasl";
/// SASL Channel-Binding Type Capability (XEP-0440).
pub const SASL_CHANNEL_BINDING: &str = "urn:xmpp:sasl-cb:0";
/// Resource binding (RFC 6120 section 7).
pub const BIND: &str = "urn:ietf:params:xml:ns:xmpp-bind";
/// Legacy session establishment (RFC 3921 section 3).
pub const SESSION: &str = "urn:ietf:params:xml:ns:xmpp-session";
/// Roster management (RFC 6121 section 2).
pub const ROSTER: &str = "jabber:iq:roster";
/// Stream feature for roster versioning (RFC 6121 section 2.6).
pub const ROSTER_VERSIONING: &str = "urn:xmpp:features:rosterver";
/// Stream feature for subscription pre-approval (RFC 6121 section 3.4).
pub const SUBSCRIPTION_PRE_APPROVAL: &str = "urn:xmpp:features:pre-approval";
/// In-Band Registration (XEP-0077).
pub const REGISTER: &str = "jabber:iq:register";
/// Stream feature for In-Band Registration (XEP-0077).
pub const REGISTER_FEATURE: &str = "http://jabber.org/features/iq-register";
/// Stream Management (XEP-0198).
pub const SM: &str = "urn:xmpp:sm:3";
/// Stream Limits Advertisement (XEP-0478).
pub const STREAM_LIMITS: &str = "urn:xmpp:stream-limits:0";
/// Service Discovery: identities and features (XEP-0030).
pub const DISCO_INFO: &str = "http://jabber.org/protocol/disco#info";
/// Service Discovery: items (XEP-0030).
pub const DISCO_ITEMS: &str = "http://jabber.org/protocol/disco#items";
/// Data Forms (XEP-0004).
pub const DATA_FORMS: &str = "jabber:x:data";
/// Entity Capabilities (XEP-0115).
pub const CAPS: &str = "http://jabber.org/protocol/caps";
/// XMPP Ping (XEP-0199).
pub const PING: &str = "urn:xmpp:ping";
/// Software Version (XEP-0092).
pub const VERSION: &str = "jabber:iq:version";
/// Entity Time (XEP-0202).
pub const TIME: &str = "urn:xmpp:time";
/// Last Activity (XEP-0012).
pub const LAST: &str = "jabber:iq:last";
/// Delayed Delivery (XEP-0203).
pub const DELAY: &str = "urn:xmpp:delay";
/// Message Processing Hints (XEP-0334).
pub const HINTS: &str = "urn:xmpp:hints";
/// Unique and Stable Stanza IDs (XEP-0359).
pub const STANZA_ID: &str = "urn:xmpp:sid:0";
/// Service discovery feature for offline messages (XEP-0160).
pub const OFFLINE: &str = "msgoffline";
/// Message Carbons (XEP-0280).
pub const CARBONS: &str = "urn:xmpp:carbons:2";
/// Service discovery feature for the recommended rules of Message Carbons (XEP-0280).
pub const CARBONS_RULES: &str = "urn:xmpp:carbons:rules:0";
/// Stanza Forwarding (XEP-0297).
pub const FORWARD: &str = "urn:xmpp:forward:0";
/// Client State Indication (XEP-0352).
pub const CSI: &str = "urn:xmpp:csi:0";
/// Blocking Command (XEP-0191).
pub const BLOCKING: &str = "urn:xmpp:blocking";
/// Error conditions of the Blocking Command (XEP-0191).
pub const BLOCKING_ERRORS: &str = "urn:xmpp:blocking:errors";
/// Legacy vCards (XEP-0054).
pub const VCARD: &str = "vcard-temp";
/// Privacy Lists (XEP-0016).
pub const PRIVACY: &str = "jabber:iq:privacy";
/// Private XML Storage (XEP-0049).
pub const PRIVATE: &str = "jabber:iq:private";
/// Chat State Notifications (XEP-0085).
pub const CHAT_STATES: &str = "http://jabber.org/protocol/chatstates";
/// Message Delivery Receipts (XEP-0184).
pub const RECEIPTS: &str = "urn:xmpp:receipts";
/// Displayed Markers (XEP-0333).
pub const CHAT_MARKERS: &str = "urn:xmpp:chat-markers:0";
/// Message Retraction (XEP-0424).
pub const RETRACTION: &str = "urn:xmpp:message-retract:1";
/// Message Reactions (XEP-0444).
pub const REACTIONS: &str = "urn:xmpp:reactions:0";
/// Message Replies (XEP-0461).
pub const REPLY: &str = "urn:xmpp:reply:0";
/// Explicit message encryption (XEP-0380).
pub const ENCRYPTION: &str = "urn:xmpp:eme:0";
/// OMEMO Encryption (XEP-0384).
pub const OMEMO: &str = "urn:xmpp:omemo:2";
/// OMEMO Encryption up to version 0.3 (XEP-0384).
pub const OMEMO_LEGACY: &str = "eu.siacs.conversations.axolotl";
/// OpenPGP for XMPP (XEP-0373).
pub const OPENPGP: &str = "urn:xmpp:openpgp:0";
/// Message Archive Management (XEP-0313).
pub const MAM: &str = "urn:xmpp:mam:2";
/// Service discovery feature for extended MAM queries (XEP-0313).
pub const MAM_EXTENDED: &str = "urn:xmpp:mam:2#extended";
/// HTTP File Upload (XEP-0363).
pub const UPLOAD: &str = "urn:xmpp:http:upload:0";
/// Purposes of an HTTP upload (XEP-0363).
pub const UPLOAD_PURPOSE: &str = "urn:xmpp:http:upload:purpose:0";
/// Result Set Management (XEP-0059).
pub const RSM: &str = "http://jabber.org/protocol/rsm";
/// Data Forms Validation (XEP-0122).
pub const FORM_VALIDATION: &str = "http://jabber.org/protocol/xdata-validate";
/// Multi-User Chat: occupant information and invitations (XEP-0045).
pub const MUC_USER: &str = "http://jabber.org/protocol/muc#user";
/// Direct MUC Invitations (XEP-0249).
pub const CONFERENCE: &str = "jabber:x:conference";
/// The namespace bound to the `xmlns` prefix.
pub const XMLNS: &str = "http://www.w3.org/2000/xmlns/";
/// Content of component streams (XEP-0114).
pub const COMPONENT: &str = "jabber:component:accept";
/// Application-specific stream errors of XEP-0205.
pub const ERRORS: &str = "urn:xmpp:errors";
/// Server Dialback (XEP-0220).
pub const DIALBACK: &str = "jabber:server:dialback";
/// Stream feature for Server Dialback (XEP-0220).
pub const DIALBACK_FEATURE: &str = "urn:xmpp:features:dialback";
/// Bidirectional Server-to-Server Connections (XEP-0288).
pub const BIDI: &str = "urn:xmpp:bidi";
/// Stream feature for bidirectional connections (XEP-0288).
pub const BIDI_FEATURE: &str = "urn:xmpp:features:bidi";
/// Multi-User Chat (XEP-0045).
pub const MUC: &str = "http://jabber.org/protocol/muc";
/// Namespace Delegation (XEP-0355).
pub const DELEGATION: &str = "urn:xmpp:delegation:2";
/// Privileged Entity (XEP-0356).
pub const PRIVILEGE: &str = "urn:xmpp:privilege:2";
/// Multi-User Chat: moderator and admin requests (XEP-0045).
pub const MUC_ADMIN: &str = "http://jabber.org/protocol/muc#admin";
/// Multi-User Chat: owner requests (XEP-0045).
pub const MUC_OWNER: &str = "http://jabber.org/protocol/muc#owner";
/// MUC Affiliations Versioning (XEP-0463).
pub const MUC_VERSIONS: &str = "urn:xmpp:muc:affiliations:1";
/// Occupant identifiers (XEP-0421).
pub const OCCUPANT_ID: &str = "urn:xmpp:occupant-id:0";
/// Moderated Message Retraction (XEP-0425).
pub const MODERATION: &str = "urn:xmpp:message-moderate:1";
/// Hats (XEP-0317).
pub const HATS: &str = "urn:xmpp:hats:0";
/// Ad-Hoc Commands (XEP-0050).
pub const COMMANDS: &str = "http://jabber.org/protocol/commands";
/// Extended Channel Search (XEP-0433).
pub const CHANNEL_SEARCH: &str = "urn:xmpp:channel-search:0:search";
/// Publish-Subscribe (XEP-0060).
pub const PUBSUB: &str = "http://jabber.org/protocol/pubsub";
/// Publish-Subscribe: owner requests (XEP-0060).
pub const PUBSUB_OWNER: &str = "http://jabber.org/protocol/pubsub#owner";
/// Publish-Subscribe: event notifications (XEP-0060).
pub const PUBSUB_EVENT: &str = "http://jabber.org/protocol/pubsub#event";
/// Publish-Subscribe: error conditions (XEP-0060).
pub const PUBSUB_ERRORS: &str = "http://jabber.org/protocol/pubsub#errors";
/// Entity Capabilities 2.0 (XEP-0390).
pub const CAPS_2: &str = "urn:xmpp:caps";
/// User Avatar: image data (XEP-0084).
pub const AVATAR_DATA: &str = "urn:xmpp:avatar:data";
/// User Avatar: metadata (XEP-0084).
pub const AVATAR_METADATA: &str = "urn:xmpp:avatar:metadata";
/// vCard-Based Avatars (XEP-0153).
pub const VCARD_UPDATE: &str = "vcard-temp:x:update";
/// vCard4 in XML (RFC 6351, XEP-0292).
pub const VCARD4: &str = "urn:ietf:params:xml:ns:vcard-4.0";
/// The PEP node that stores a vCard4 (XEP-0292).
pub const VCARD4_NODE: &str = "urn:xmpp:vcard4";
/// PEP Native Bookmarks (XEP-0402).
pub const BOOKMARKS: &str = "urn:xmpp:bookmarks:1";
/// Legacy bookmarks (XEP-0048).
pub const BOOKMARKS_LEGACY: &str = "storage:bookmarks";
/// Message Displayed Synchronization (XEP-0490).
pub const DISPLAYED: &str = "urn:xmpp:mds:displayed:0";
/// Extensible SASL Profile, or SASL2 (XEP-0388).
pub const SASL2: &str = "urn:xmpp:sasl:2";
/// Bind 2 (XEP-0386).
pub const BIND2: &str = "urn:xmpp:bind:0";
/// Fast Authentication Streamlining Tokens (XEP-0484).
pub const FAST: &str = "urn:xmpp:fast:0";
/// WebSocket framing (RFC 7395).
pub const FRAMING: &str = "urn:ietf:params:xml:ns:xmpp-framing";
/// Pre-Authenticated Roster Subscription (XEP-0379).
pub const PREAUTH: &str = "urn:xmpp:pars:0";
/// Pre-Authenticated In-Band Registration (XEP-0445).
pub const REGISTER_BY_TOKEN: &str = "urn:xmpp:ibr-token:0";
/// Push Notifications (XEP-0357).
pub const PUSH: &str = "urn:xmpp:push:0";
