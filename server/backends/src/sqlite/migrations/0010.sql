-- What servers of two releases that take turns need (server/src/storage/schema.rs). PRAGMA user_version is the newest
-- step that is finished, `prepared` the newest of which the additive part is made.
CREATE TABLE meerkat_schema (
    one INTEGER PRIMARY KEY CHECK (one = 1),
    prepared INTEGER NOT NULL,
    -- The newest step that the latest server knows.
    knows INTEGER NOT NULL,
    -- As progress.probed, which every server writes every few seconds. Where they differ, one that knows nothing of this
    -- table had the file since.
    probed TEXT,
    -- From when on all servers have known what is prepared, without an hour in which there was none.
    since TEXT NOT NULL
) STRICT;

INSERT INTO meerkat_schema (one, prepared, knows, probed, since)
    SELECT 1, 10, 10, probed, strftime('%Y-%m-%dT%H:%M:%fZ', 'now') FROM progress;
