-- Finds an imported message by the archive id that it had on the former server (server/storage/src/import.rs).
CREATE TABLE former_id (
    owner INTEGER NOT NULL REFERENCES account (number) ON DELETE CASCADE,
    id INTEGER NOT NULL,
    hash INTEGER NOT NULL,
    PRIMARY KEY (owner, id)
) STRICT;

CREATE INDEX former_id_by_hash ON former_id (owner, hash, id);
