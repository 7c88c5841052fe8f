-- The cluster of all servers of this database (server/src/storage/nodes.rs): who inserts the row begins it, and
-- nobody ever begins another.
CREATE TABLE cluster (
    one boolean PRIMARY KEY CHECK (one),
    -- Random, in hexadecimal.
    identity text NOT NULL,
    begun_by integer NOT NULL,
    begun timestamptz NOT NULL
);

-- Its nodes: an id is given once. Those that were removed are here for a while, so that they learn of it.
CREATE TABLE cluster_node (
    id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    name text COLLATE "C" NOT NULL,
    address text NOT NULL,
    state text NOT NULL CHECK (state IN ('joining', 'member', 'removed')),
    changed timestamptz NOT NULL
);

CREATE UNIQUE INDEX cluster_node_name ON cluster_node (name) WHERE state <> 'removed';

-- A new id for a node of this name, which nobody else has from now on.
CREATE FUNCTION meerkat_draw_node(of_name text, of_address text) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
    drawn integer;
BEGIN
    PERFORM pg_advisory_xact_lock(19819, 4);
    DELETE FROM cluster_node WHERE state = 'removed' AND changed < now() - interval '1 year';
    UPDATE cluster_node SET state = 'removed', changed = clock_timestamp()
        WHERE name = of_name AND state <> 'removed';
    INSERT INTO cluster_node (name, address, state, changed)
        VALUES (of_name, of_address, 'joining', clock_timestamp()) RETURNING id INTO drawn;
    RETURN drawn;
END
$$;
