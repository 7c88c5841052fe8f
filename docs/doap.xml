<?xml version="1.0" encoding="UTF-8"?>
<rdf:RDF xmlns="http://usefulinc.com/ns/doap#"
         xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#"
         xmlns:xmpp="https://linkmauve.fr/ns/xmpp-doap#"
         xmlns:dc="http://purl.org/dc/terms/"
         xmlns:meerkat="urn:uuid:72f0bd8d-f0d9-4e9b-b164-8b42360ec899#">
  <Project>
    <name>Meerkat</name>
    <shortdesc xml:lang="en">An XMPP server that saves a message before it is routed</shortdesc>
    <programming-language>Rust</programming-language>
    <os>Linux</os>
    <license rdf:resource="https://spdx.org/licenses/Apache-2.0"/>
    <category rdf:resource="https://linkmauve.fr/ns/xmpp-doap#category-xmpp"/>
    <category rdf:resource="https://linkmauve.fr/ns/xmpp-doap#category-server"/>
    <implements rdf:resource="https://www.rfc-editor.org/info/rfc6120"/>
    <implements rdf:resource="https://www.rfc-editor.org/info/rfc6121"/>
    <implements rdf:resource="https://www.rfc-editor.org/info/rfc7395"/>
    <implements rdf:resource="https://www.rfc-editor.org/info/rfc7622"/>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0004.html"/>
        <dc:title>Data Forms</dc:title>
        <xmpp:version>2.13.2</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0012.html"/>
        <dc:title>Last Activity</dc:title>
        <xmpp:version>2.0</xmpp:version>
        <meerkat:feature>jabber:iq:last</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0013.html"/>
        <dc:title>Flexible Offline Message Retrieval</dc:title>
        <xmpp:note xml:lang="en">Fetched messages stay queued, and removed ones stay archived. After a count, list or fetch, the session's initial presence does not deliver older messages. A list has the oldest 4,096 headers.</xmpp:note>
        <meerkat:feature>http://jabber.org/protocol/offline</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0016.html"/>
        <dc:title>Privacy Lists</dc:title>
        <xmpp:note xml:lang="en">The block list (XEP-0191) is the part of the default list that denies all stanzas for a JID. A session that denies `presence-out` is invisible (XEP-0126), also to discovery and last activity. A rule may name a roster group that does not exist.</xmpp:note>
        <meerkat:feature>jabber:iq:privacy</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0030.html"/>
        <dc:title>Service Discovery</dc:title>
        <xmpp:version>2.5.0</xmpp:version>
        <meerkat:feature>http://jabber.org/protocol/disco#info</meerkat:feature>
        <meerkat:feature>http://jabber.org/protocol/disco#items</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0045.html"/>
        <dc:title>Multi-User Chat</dc:title>
        <xmpp:version>1.35.5</xmpp:version>
        <xmpp:status>partial</xmpp:status>
        <xmpp:note xml:lang="en">No groupchat 1.0 and no public logs on the web. A new room is locked until its owner configures it, writes, sets the subject or invites, for at most five minutes; a direct invitation counts. Nicknames that look alike are equal. Registering in an open room grants no membership. `enablearchiving` controls the archive, and `enablelogging` only status 170 and 171. Children with an empty namespace are accepted. An owner who leaves an unconfigured room gets no `destroy`, on which Smack hangs.</xmpp:note>
        <meerkat:feature>http://jabber.org/protocol/muc</meerkat:feature>
        <meerkat:feature>http://jabber.org/protocol/muc#register</meerkat:feature>
        <meerkat:feature>http://jabber.org/protocol/muc#request</meerkat:feature>
        <meerkat:feature>http://jabber.org/protocol/muc#stable_id</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0048.html"/>
        <dc:title>Bookmarks</dc:title>
        <xmpp:version>1.2</xmpp:version>
        <xmpp:note xml:lang="en">A view of the bookmarks of XEP-0402. Writing the list applies only this session's changes, so a session that has never read or written it removes no bookmark.</xmpp:note>
        <meerkat:feature>urn:xmpp:bookmarks-conversion:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0049.html"/>
        <dc:title>Private XML Storage</dc:title>
        <xmpp:version>1.2</xmpp:version>
        <meerkat:feature>jabber:iq:private</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0050.html"/>
        <dc:title>Ad-Hoc Commands</dc:title>
        <xmpp:version>1.3.0</xmpp:version>
        <meerkat:feature>http://jabber.org/protocol/commands</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0054.html"/>
        <dc:title>vcard-temp</dc:title>
        <xmpp:version>1.3.0</xmpp:version>
        <xmpp:note xml:lang="en">An account without a card answers from its open vCard4, or else with its nickname (XEP-0172). A room relays an occupant's vCard and open PEP items without anything that contains the real JID.</xmpp:note>
        <meerkat:feature>vcard-temp</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0059.html"/>
        <dc:title>Result Set Management</dc:title>
        <xmpp:version>1.0</xmpp:version>
        <xmpp:status>partial</xmpp:status>
        <xmpp:note xml:lang="en">Archives cannot be paged by index. They omit `count` and `index` beyond 1,000 results outside the page, in searches and in the cold archive, so detect the last page by `complete`. A query with `max` 0 counts up to 10,000.</xmpp:note>
        <meerkat:feature>http://jabber.org/protocol/rsm</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0060.html"/>
        <dc:title>Publish-Subscribe</dc:title>
        <xmpp:version>1.30.0</xmpp:version>
        <xmpp:status>partial</xmpp:status>
        <xmpp:note xml:lang="en">No collection nodes, leases, digests or multiple subscriptions of one JID. A request publishes one item. An unknown option is an error. A large response has the newest items that fit, and a `set` for paging.</xmpp:note>
        <meerkat:feature>http://jabber.org/protocol/pubsub</meerkat:feature>
        <meerkat:feature>http://jabber.org/protocol/pubsub#*</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0065.html"/>
        <dc:title>SOCKS5 Bytestreams</dc:title>
        <xmpp:version>1.8.2</xmpp:version>
        <xmpp:note xml:lang="en">Proxy; off by default.</xmpp:note>
        <meerkat:feature>http://jabber.org/protocol/bytestreams</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0068.html"/>
        <dc:title>Field Standardization for Data Forms</dc:title>
        <xmpp:version>1.3.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0077.html"/>
        <dc:title>In-Band Registration</dc:title>
        <xmpp:version>2.4</xmpp:version>
        <xmpp:note xml:lang="en">Account creation is off by default.</xmpp:note>
        <meerkat:feature>jabber:iq:register</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0082.html"/>
        <dc:title>XMPP Date and Time Profiles</dc:title>
        <xmpp:version>1.1.1</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0084.html"/>
        <dc:title>User Avatar</dc:title>
        <xmpp:version>1.1.4</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0092.html"/>
        <dc:title>Software Version</dc:title>
        <xmpp:version>1.1</xmpp:version>
        <meerkat:feature>jabber:iq:version</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0106.html"/>
        <dc:title>JID Escaping</dc:title>
        <xmpp:version>1.1.1</xmpp:version>
        <xmpp:status>partial</xmpp:status>
        <xmpp:note xml:lang="en">Only for usernames from LDAP, a token or a certificate.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0114.html"/>
        <dc:title>Jabber Component Protocol</dc:title>
        <xmpp:version>1.6</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0115.html"/>
        <dc:title>Entity Capabilities</dc:title>
        <xmpp:version>1.6.0</xmpp:version>
        <meerkat:feature>http://jabber.org/protocol/caps</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0124.html"/>
        <dc:title>Bidirectional-streams Over Synchronous HTTP (BOSH)</dc:title>
        <xmpp:version>1.11.2</xmpp:version>
        <xmpp:note xml:lang="en">Any node accepts any request. After HTTP status 503, repeat the request. An empty request counts as a keepalive.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0128.html"/>
        <dc:title>Service Discovery Extensions</dc:title>
        <xmpp:version>1.0.1</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0133.html"/>
        <dc:title>Service Administration</dc:title>
        <xmpp:version>1.3.1</xmpp:version>
        <xmpp:status>partial</xmpp:status>
        <xmpp:note xml:lang="en">Account and announcement commands.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0153.html"/>
        <dc:title>vCard-Based Avatars</dc:title>
        <xmpp:version>1.1.1</xmpp:version>
        <xmpp:note xml:lang="en">A room with an avatar sends its hash from its bare JID. When a user changes a public avatar, rooms resend that occupant's presence, unless the session sent an empty `photo`.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0156.html"/>
        <dc:title>Discovering Alternative XMPP Connection Methods</dc:title>
        <xmpp:version>1.4.0</xmpp:version>
        <xmpp:note xml:lang="en">Lists only URLs with TLS.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0157.html"/>
        <dc:title>Contact Addresses for XMPP Services</dc:title>
        <xmpp:version>1.1.1</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0158.html"/>
        <dc:title>CAPTCHA Forms</dc:title>
        <xmpp:version>1.0.1</xmpp:version>
        <xmpp:note xml:lang="en">For registration.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0160.html"/>
        <dc:title>Best Practices for Handling Offline Messages</dc:title>
        <xmpp:version>1.0.1</xmpp:version>
        <meerkat:feature>msgoffline</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0163.html"/>
        <dc:title>Personal Eventing Protocol</dc:title>
        <xmpp:version>1.2.2</xmpp:version>
        <xmpp:note xml:lang="en">A node's name selects its defaults. A stranger gets `service-unavailable` alike for a missing account, a missing node and a forbidden one.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0175.html"/>
        <dc:title>Best Practices for Use of SASL ANONYMOUS</dc:title>
        <xmpp:version>1.2</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0178.html"/>
        <dc:title>Best Practices for Use of SASL EXTERNAL with Certificates</dc:title>
        <xmpp:version>1.2</xmpp:version>
        <xmpp:note xml:lang="en">For servers and clients.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0185.html"/>
        <dc:title>Dialback Key Generation and Validation</dc:title>
        <xmpp:version>1.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0191.html"/>
        <dc:title>Blocking Command</dc:title>
        <xmpp:version>1.3</xmpp:version>
        <xmpp:note xml:lang="en">A room service's domain with a resource blocks that nickname in all its rooms. Cancelling a subscription or a registration, and leaving a room, pass a block.</xmpp:note>
        <meerkat:feature>urn:xmpp:blocking</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0198.html"/>
        <dc:title>Stream Management</dc:title>
        <xmpp:version>1.6.3</xmpp:version>
        <xmpp:note xml:lang="en">For clients and servers. A client can resume on another node.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0199.html"/>
        <dc:title>XMPP Ping</dc:title>
        <xmpp:version>2.0.1</xmpp:version>
        <meerkat:feature>urn:xmpp:ping</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0202.html"/>
        <dc:title>Entity Time</dc:title>
        <xmpp:version>2.0</xmpp:version>
        <meerkat:feature>urn:xmpp:time</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0203.html"/>
        <dc:title>Delayed Delivery</dc:title>
        <xmpp:version>2.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0205.html"/>
        <dc:title>Best Practices to Discourage Denial of Service Attacks</dc:title>
        <xmpp:version>1.0.2</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0206.html"/>
        <dc:title>XMPP Over BOSH</dc:title>
        <xmpp:version>1.4</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0215.html"/>
        <dc:title>External Service Discovery</dc:title>
        <xmpp:version>1.0.0</xmpp:version>
        <xmpp:note xml:lang="en">If the built-in TURN server is enabled, or services are configured.</xmpp:note>
        <meerkat:feature>urn:xmpp:extdisco:1</meerkat:feature>
        <meerkat:feature>urn:xmpp:extdisco:2</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0220.html"/>
        <dc:title>Server Dialback</dc:title>
        <xmpp:version>1.1.1</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0222.html"/>
        <dc:title>Persistent Storage of Public Data via PubSub</dc:title>
        <xmpp:version>1.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0223.html"/>
        <dc:title>Persistent Storage of Private Data via PubSub</dc:title>
        <xmpp:version>1.1.1</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0227.html"/>
        <dc:title>Portable Import/Export Format for XMPP-IM Servers</dc:title>
        <xmpp:version>1.1</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0231.html"/>
        <dc:title>Bits of Binary</dc:title>
        <xmpp:version>1.1</xmpp:version>
        <xmpp:status>partial</xmpp:status>
        <xmpp:note xml:lang="en">Only for the image of a CAPTCHA.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0249.html"/>
        <dc:title>Direct MUC Invitations</dc:title>
        <xmpp:version>1.2</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0280.html"/>
        <dc:title>Message Carbons</dc:title>
        <xmpp:version>1.0.1</xmpp:version>
        <meerkat:feature>urn:xmpp:carbons:2</meerkat:feature>
        <meerkat:feature>urn:xmpp:carbons:rules:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0288.html"/>
        <dc:title>Bidirectional Server-to-Server Connections</dc:title>
        <xmpp:version>1.0.1</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0292.html"/>
        <dc:title>vCard4 Over XMPP</dc:title>
        <xmpp:version>0.12.0</xmpp:version>
        <xmpp:note xml:lang="en">An open vCard4 also answers `vcard-temp` requests until the account stores such a card.</xmpp:note>
        <meerkat:feature>urn:ietf:params:xml:ns:vcard-4.0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0297.html"/>
        <dc:title>Stanza Forwarding</dc:title>
        <xmpp:version>1.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0313.html"/>
        <dc:title>Message Archive Management</dc:title>
        <xmpp:version>1.1.3</xmpp:version>
        <xmpp:note xml:lang="en">For accounts and rooms, in `urn:xmpp:mam:2` and `urn:xmpp:mam:1`. A query to the domain reads the sender's own archive. Accepts MongooseIM's forms, which lack `FORM_TYPE`, and its fields `from_id`, `to_id` (inclusive), `after_id`, `before_id` and `simple` (no count). An empty field restricts nothing. Imported messages keep their IDs.</xmpp:note>
        <meerkat:feature>urn:xmpp:mam:1</meerkat:feature>
        <meerkat:feature>urn:xmpp:mam:2</meerkat:feature>
        <meerkat:feature>urn:xmpp:mam:2#extended</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0317.html"/>
        <dc:title>Hats</dc:title>
        <xmpp:version>0.3.1</xmpp:version>
        <meerkat:feature>urn:xmpp:hats:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0334.html"/>
        <dc:title>Message Processing Hints</dc:title>
        <xmpp:version>1.0.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0352.html"/>
        <dc:title>Client State Indication</dc:title>
        <xmpp:version>1.0.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0355.html"/>
        <dc:title>Namespace Delegation</dc:title>
        <xmpp:version>0.5</xmpp:version>
        <xmpp:status>partial</xmpp:status>
        <xmpp:note xml:lang="en">Admin mode only.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0356.html"/>
        <dc:title>Privileged Entity</dc:title>
        <xmpp:version>0.4.1</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0357.html"/>
        <dc:title>Push Notifications</dc:title>
        <xmpp:version>0.4.1</xmpp:version>
        <meerkat:feature>urn:xmpp:push:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0359.html"/>
        <dc:title>Unique and Stable Stanza IDs</dc:title>
        <xmpp:version>0.7.0</xmpp:version>
        <meerkat:feature>urn:xmpp:sid:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0363.html"/>
        <dc:title>HTTP File Upload</dc:title>
        <xmpp:version>1.2.0</xmpp:version>
        <xmpp:status>partial</xmpp:status>
        <xmpp:note xml:lang="en">The purpose "permanent" is not supported. An account keeps its newest nine "profile" files, of at most 4 MiB each. An interrupted upload can be retried until its slot expires.</xmpp:note>
        <meerkat:feature>urn:xmpp:http:upload:0</meerkat:feature>
        <meerkat:feature>urn:xmpp:http:upload:purpose:0#*</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0368.html"/>
        <dc:title>SRV records for XMPP over TLS</dc:title>
        <xmpp:version>1.1.0</xmpp:version>
        <xmpp:note xml:lang="en">For clients and servers.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0377.html"/>
        <dc:title>Blocking Command Reports</dc:title>
        <xmpp:version>0.4.1</xmpp:version>
        <xmpp:note xml:lang="en">Also `urn:xmpp:reporting:0`. The first 1,000 characters and ten stanza IDs are kept. Reports are not forwarded.</xmpp:note>
        <meerkat:feature>urn:xmpp:reporting:0</meerkat:feature>
        <meerkat:feature>urn:xmpp:reporting:1</meerkat:feature>
        <meerkat:feature>urn:xmpp:reporting:reason:*</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0379.html"/>
        <dc:title>Pre-Authenticated Roster Subscription</dc:title>
        <xmpp:version>0.3.3</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0386.html"/>
        <dc:title>Bind 2</dc:title>
        <xmpp:version>1.1.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0388.html"/>
        <dc:title>Extensible SASL Profile</dc:title>
        <xmpp:version>1.0.4</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0390.html"/>
        <dc:title>Entity Capabilities 2.0</dc:title>
        <xmpp:version>0.3.2</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0398.html"/>
        <dc:title>User Avatar to vCard-Based Avatars Conversion</dc:title>
        <xmpp:version>1.0.0</xmpp:version>
        <xmpp:note xml:lang="en">Nodes that are created from a vCard are public. A vCard without a photo removes only a photo that this session has received.</xmpp:note>
        <meerkat:feature>urn:xmpp:pep-vcard-conversion:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0401.html"/>
        <dc:title>Ad-hoc Account Invitation Generation</dc:title>
        <xmpp:version>0.6.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0402.html"/>
        <dc:title>PEP Native Bookmarks</dc:title>
        <xmpp:version>1.2.0</xmpp:version>
        <meerkat:feature>urn:xmpp:bookmarks:1#compat</meerkat:feature>
        <meerkat:feature>urn:xmpp:bookmarks:1#compat-pep</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0410.html"/>
        <dc:title>MUC Self-Ping (Schrödinger's Chat)</dc:title>
        <xmpp:version>1.1.0</xmpp:version>
        <meerkat:feature>http://jabber.org/protocol/muc#self-ping-optimization</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0421.html"/>
        <dc:title>Occupant identifiers for semi-anonymous MUCs</dc:title>
        <xmpp:version>1.0.1</xmpp:version>
        <meerkat:feature>urn:xmpp:occupant-id:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0424.html"/>
        <dc:title>Message Retraction</dc:title>
        <xmpp:version>0.4.2</xmpp:version>
        <xmpp:note xml:lang="en">May name the `id`, origin ID or stanza ID of the message or of a correction, and removes all versions. The older `apply-to` works too, also with MongooseIM's retraction by stanza ID. If the original is not found, the retraction is still delivered.</xmpp:note>
        <meerkat:feature>urn:xmpp:message-retract:1</meerkat:feature>
        <meerkat:feature>urn:xmpp:message-retract:1#tombstone</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0425.html"/>
        <dc:title>Moderated Message Retraction</dc:title>
        <xmpp:version>0.3.0</xmpp:version>
        <meerkat:feature>urn:xmpp:message-moderate:0</meerkat:feature>
        <meerkat:feature>urn:xmpp:message-moderate:1</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0430.html"/>
        <dc:title>Inbox</dc:title>
        <xmpp:version>0.2.0</xmpp:version>
        <xmpp:note xml:lang="en">Also MongooseIM's protocol. Omits private messages in rooms. A room's unread count stops at 100. References are resolved among the latest 1,000 messages of a chat, and 100 of a room.</xmpp:note>
        <meerkat:feature>urn:xmpp:inbox:1</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0431.html"/>
        <dc:title>Full Text Search in MAM</dc:title>
        <xmpp:note xml:lang="en">Off by default. Also accepts the fields `full-text-search` and `fulltext`.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0433.html"/>
        <dc:title>Extended Channel Search</dc:title>
        <xmpp:version>0.1.0</xmpp:version>
        <xmpp:note xml:lang="en">Matches words in the name, the description and the JID. Results are sorted by JID.</xmpp:note>
        <meerkat:feature>urn:xmpp:channel-search:0:search</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0440.html"/>
        <dc:title>SASL Channel-Binding Type Capability</dc:title>
        <xmpp:version>1.0.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0441.html"/>
        <dc:title>Message Archive Management Preferences</dc:title>
        <xmpp:version>0.2.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0445.html"/>
        <dc:title>Pre-Authenticated In-Band Registration</dc:title>
        <xmpp:version>0.2.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0452.html"/>
        <dc:title>MUC Mention Notifications</dc:title>
        <xmpp:version>0.2.2</xmpp:version>
        <xmpp:note xml:lang="en">Sent to absent members if the room has `forwardmentions` set.</xmpp:note>
        <meerkat:feature>urn:xmpp:mmn:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0463.html"/>
        <dc:title>MUC Affiliations Versioning</dc:title>
        <xmpp:version>0.2.0</xmpp:version>
        <meerkat:feature>urn:xmpp:muc:affiliations:1</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0474.html"/>
        <dc:title>SASL SCRAM Downgrade Protection</dc:title>
        <xmpp:version>0.5.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0478.html"/>
        <dc:title>Stream Limits Advertisement</dc:title>
        <xmpp:version>0.2.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0480.html"/>
        <dc:title>SASL Upgrade Tasks</dc:title>
        <xmpp:version>0.2.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0484.html"/>
        <dc:title>Fast Authentication Streamlining Tokens</dc:title>
        <xmpp:version>0.2.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0486.html"/>
        <dc:title>MUC Avatars</dc:title>
        <xmpp:version>0.1.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0487.html"/>
        <dc:title>Host Meta 2 - One Method To Rule Them All</dc:title>
        <xmpp:version>0.1.0</xmpp:version>
        <xmpp:status>partial</xmpp:status>
        <xmpp:note xml:lang="en">Without the object "xmpp", so other servers keep using DNS.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0490.html"/>
        <dc:title>Message Displayed Synchronization</dc:title>
        <xmpp:version>1.0.1</xmpp:version>
        <xmpp:note xml:lang="en">A position that is older than the stored one is acknowledged, but neither stored nor sent to other devices.</xmpp:note>
        <meerkat:feature>urn:xmpp:mds:server-assist:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0492.html"/>
        <dc:title>Chat notification settings</dc:title>
        <xmpp:version>0.2.0</xmpp:version>
        <xmpp:note xml:lang="en">Applied to push notifications. A mention is the nickname as a word in the first 1,000 characters, a reference, an explicit mention, a reply or any encrypted message. A setting for phones overrides the general one.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0493.html"/>
        <dc:title>OAuth Client Login</dc:title>
        <xmpp:status>partial</xmpp:status>
        <xmpp:version>0.1.1</xmpp:version>
        <xmpp:note xml:lang="en">Discovery and login with an external provider's JWT. Scopes are ignored.</xmpp:note>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0494.html"/>
        <dc:title>Client Access Management</dc:title>
        <xmpp:version>0.1.0</xmpp:version>
        <meerkat:feature>urn:xmpp:cam:0</meerkat:feature>
      </xmpp:SupportedXep>
    </implements>
    <implements>
      <xmpp:SupportedXep>
        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-0515.html"/>
        <dc:title>TLS Channel-Binding Downgrade Protection</dc:title>
        <xmpp:version>0.1.0</xmpp:version>
      </xmpp:SupportedXep>
    </implements>
  </Project>
</rdf:RDF>
