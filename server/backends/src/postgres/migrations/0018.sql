-- Finds an imported message by the archive id that it had on the former server (server/storage/src/import.rs).
CREATE TABLE former_id (
    owner bigint NOT NULL REFERENCES account (number) ON DELETE CASCADE,
    id bigint NOT NULL,
    hash bigint NOT NULL,
    PRIMARY KEY (owner, id)
);

CREATE INDEX former_id_by_hash ON former_id (owner, hash, id);
