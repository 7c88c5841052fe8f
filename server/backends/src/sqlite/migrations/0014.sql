-- Nodes of PubSub (XEP-0060).
CREATE TABLE pubsub_node (
    number INTEGER PRIMARY KEY AUTOINCREMENT,
    -- An account's address (PEP), or pubsub.DOMAIN.
    service TEXT NOT NULL,
    name TEXT NOT NULL,
    -- The account in whose quota it counts. NULL: that was removed, and the node has other owners.
    account INTEGER REFERENCES account (number) ON DELETE CASCADE,
    -- Rises with the configuration and the affiliations.
    version INTEGER NOT NULL DEFAULT 0,
    -- Rises with each change and each item: their order.
    sequence INTEGER NOT NULL DEFAULT 0,
    -- The sequence of the last change of subscriptions.
    audience INTEGER NOT NULL DEFAULT 0,
    items INTEGER NOT NULL DEFAULT 0,
    subscribers INTEGER NOT NULL DEFAULT 0,
    bytes INTEGER NOT NULL DEFAULT 0,
    -- 1: a login reads its last item.
    sends_last INTEGER NOT NULL DEFAULT 0,
    -- 1: its items expire.
    expires INTEGER NOT NULL DEFAULT 0,
    -- JSON, by form field.
    config TEXT NOT NULL DEFAULT '{}',
    UNIQUE (service, name)
) STRICT;
CREATE INDEX pubsub_node_of_account ON pubsub_node (account, number);
CREATE INDEX pubsub_node_expiring ON pubsub_node (number) WHERE expires = 1;

CREATE TABLE pubsub_item (
    node INTEGER NOT NULL REFERENCES pubsub_node (number) ON DELETE CASCADE,
    id TEXT NOT NULL,
    sequence INTEGER NOT NULL,
    -- Milliseconds since 1970.
    published INTEGER NOT NULL,
    publisher TEXT NOT NULL,
    bytes INTEGER NOT NULL,
    payload BLOB NOT NULL,
    PRIMARY KEY (node, id),
    UNIQUE (node, sequence)
) STRICT;
-- A server that has missed events finds their items by this.
CREATE INDEX pubsub_item_by_time ON pubsub_item (published);

CREATE TABLE pubsub_entity (
    node INTEGER NOT NULL REFERENCES pubsub_node (number) ON DELETE CASCADE,
    -- 0 an affiliation, 1 a subscription.
    relation INTEGER NOT NULL,
    jid TEXT NOT NULL,
    bare TEXT NOT NULL,
    state TEXT NOT NULL,
    PRIMARY KEY (node, relation, jid)
) STRICT;
CREATE INDEX pubsub_entity_by_address ON pubsub_entity (bare, node);

-- The sums over an account's nodes, so that no publish counts rows.
CREATE TABLE pubsub_usage (
    account INTEGER PRIMARY KEY REFERENCES account (number) ON DELETE CASCADE,
    nodes INTEGER NOT NULL,
    bytes INTEGER NOT NULL
) STRICT;
