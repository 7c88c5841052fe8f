-- Finishing this migration permits rows in this table, and acknowledgements at the end of message.owners
-- (server/backends/src/sqlite/packed.rs).

-- Items of XEP-0490 nodes that are not in pubsub_item, and that pubsub_node and pubsub_usage do not count.
CREATE TABLE read_position (
    node INTEGER NOT NULL REFERENCES pubsub_node (number) ON DELETE CASCADE,
    id TEXT NOT NULL,
    sequence INTEGER NOT NULL,
    published INTEGER NOT NULL,
    publisher TEXT NOT NULL,
    bytes INTEGER NOT NULL,
    payload BLOB NOT NULL,
    PRIMARY KEY (node, id)
) STRICT, WITHOUT ROWID;
