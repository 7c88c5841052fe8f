-- What servers of two releases on one database need (server/src/storage/schema.rs). `version` is the newest step that
-- is finished, `prepared` the newest of which the additive part is made. `since`: when that was made, or when a server
-- found that there had been none for an hour.
ALTER TABLE meerkat_schema
    ADD COLUMN prepared integer NOT NULL DEFAULT 10,
    ADD COLUMN since timestamptz NOT NULL DEFAULT now();

-- Which step the servers know: a row for each start. `committed` has when each was there last, every few seconds; one
-- that is there and not here is of before this table.
CREATE TABLE server_start (
    boot bigint PRIMARY KEY,
    knows integer NOT NULL,
    started timestamptz NOT NULL DEFAULT now()
);
