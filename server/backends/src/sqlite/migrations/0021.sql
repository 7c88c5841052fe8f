-- The idempotency keys of admin commands (server/storage/src/idempotency.rs). Rows are appended, and expire in the
-- order of their rowids, so only the small index takes random writes.
CREATE TABLE idempotency_key (
    hash INTEGER NOT NULL UNIQUE,
    expires INTEGER NOT NULL,
    value BLOB NOT NULL
) STRICT;
