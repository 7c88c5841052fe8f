-- Times are UTC, ISO 8601. An owner is an account's number, which is never given twice.

-- The one row that says how far the store's own work has come.
CREATE TABLE progress (
    one INTEGER PRIMARY KEY CHECK (one = 1),
    -- Messages up to this id have their entries in `waiting` and `archive`; those behind it are the tail.
    indexed INTEGER NOT NULL,
    -- Ranges of message ids up to `indexed` that nobody needs any more, still to be deleted.
    dead BLOB NOT NULL,
    -- When the store was last asked whether it can be written.
    probed TEXT
) STRICT;

INSERT INTO progress (one, indexed, dead) VALUES (1, 0, x'');

CREATE TABLE account (
    number INTEGER PRIMARY KEY AUTOINCREMENT,
    jid TEXT NOT NULL UNIQUE,
    domain TEXT NOT NULL,
    created TEXT NOT NULL,
    -- The reason, where an operator has banned it.
    banned TEXT,
    last_logout TEXT,
    last_status TEXT NOT NULL DEFAULT '',
    roster_epoch INTEGER NOT NULL,
    roster_counter INTEGER NOT NULL DEFAULT 0,
    -- The newest removal from the roster that is no longer in `roster_removed`.
    roster_forgotten INTEGER NOT NULL DEFAULT 0
) STRICT;

CREATE UNIQUE INDEX account_of_domain ON account (domain, jid);

-- Accounts that are gone, with entries of theirs that are still to be deleted.
CREATE TABLE account_removed (number INTEGER PRIMARY KEY) STRICT;

CREATE TABLE secret (
    owner INTEGER NOT NULL REFERENCES account (number) ON DELETE CASCADE,
    hash TEXT NOT NULL,
    salt BLOB NOT NULL,
    iterations INTEGER NOT NULL,
    stored_key BLOB NOT NULL,
    server_key BLOB NOT NULL,
    PRIMARY KEY (owner, hash)
) STRICT, WITHOUT ROWID;

CREATE TABLE roster (
    owner INTEGER NOT NULL REFERENCES account (number) ON DELETE CASCADE,
    contact TEXT NOT NULL,
    name TEXT NOT NULL,
    -- A JSON array of texts.
    groups TEXT NOT NULL,
    subscription TEXT NOT NULL CHECK (subscription IN ('none', 'to', 'from', 'both')),
    ask INTEGER NOT NULL,
    approved INTEGER NOT NULL,
    -- The contact's subscription request as it came, until it is answered.
    request BLOB,
    -- 0 where there is nothing but a request: then no client sees it.
    listed INTEGER NOT NULL,
    -- The account's roster_counter at the item's latest push.
    changed INTEGER NOT NULL,
    PRIMARY KEY (owner, contact)
) STRICT, WITHOUT ROWID;

CREATE TABLE roster_removed (
    owner INTEGER NOT NULL REFERENCES account (number) ON DELETE CASCADE,
    changed INTEGER NOT NULL,
    contact TEXT NOT NULL,
    PRIMARY KEY (owner, changed)
) STRICT, WITHOUT ROWID;

CREATE TABLE blocked (
    owner INTEGER NOT NULL REFERENCES account (number) ON DELETE CASCADE,
    jid TEXT NOT NULL,
    PRIMARY KEY (owner, jid)
) STRICT, WITHOUT ROWID;

CREATE TABLE item (
    owner INTEGER NOT NULL REFERENCES account (number) ON DELETE CASCADE,
    collection TEXT NOT NULL,
    key TEXT NOT NULL,
    value BLOB NOT NULL,
    PRIMARY KEY (owner, collection, key)
) STRICT;

CREATE TABLE shared_item (
    place INTEGER PRIMARY KEY AUTOINCREMENT,
    collection TEXT NOT NULL,
    key TEXT NOT NULL,
    value BLOB NOT NULL,
    UNIQUE (collection, key)
) STRICT;

CREATE INDEX shared_item_by_age ON shared_item (collection, place);

CREATE TABLE shared_secret (name TEXT PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID;

-- Appended to, in the order of ids. `owners`: a number for each (account << 3 | role) in LEB128, where
-- the role's bits are 1 waits, 2 archived, 4 sent; where archived, followed by `peer` in 8 bytes. Without owners it is a note of messages that were
-- taken while in the tail: its `stanza` is (account, id) pairs in LEB128.
CREATE TABLE message (
    id INTEGER PRIMARY KEY,
    time TEXT NOT NULL,
    owners BLOB NOT NULL,
    stanza BLOB NOT NULL
) STRICT;

-- Messages up to progress.indexed that wait for their owner. `alone`: no other entry needs the message.
CREATE TABLE waiting (
    owner INTEGER NOT NULL,
    id INTEGER NOT NULL,
    alone INTEGER NOT NULL,
    PRIMARY KEY (owner, id)
) STRICT, WITHOUT ROWID;

-- Messages up to progress.indexed in their owner's archive. `sent`: the owner sent it. `peer`: stands for
-- the other party's bare address (the first 64 bits of its SHA-256).
CREATE TABLE archive (
    owner INTEGER NOT NULL,
    id INTEGER NOT NULL,
    sent INTEGER NOT NULL,
    peer INTEGER NOT NULL,
    PRIMARY KEY (owner, id)
) STRICT, WITHOUT ROWID;

CREATE INDEX archive_by_peer ON archive (owner, peer, id);
