-- Which history of the database this is (docs/design/failover.md). One row.
CREATE TABLE lineage (
    one boolean PRIMARY KEY CHECK (one),
    -- The server run and the copy of the data that the generation belongs to. NULL until a node first connects.
    instance text,
    -- Microseconds since 1970 at which commits may last have been lost, or 0. Counters continue above it, so that they
    -- skip every value that the lost commits used.
    generation bigint NOT NULL DEFAULT 0,
    -- The generation that the last `meerkatctl db accept` created.
    accepted bigint NOT NULL DEFAULT 0
);

INSERT INTO lineage (one) VALUES (true);

-- Nodes of the previous release read it through the functions below, before their user has been granted anything on it.
GRANT SELECT ON lineage TO PUBLIC;

-- `of_server` changes with a promotion or a restart; the object ids change with a logical restore.
CREATE FUNCTION meerkat_instance(of_server text) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT concat_ws('/', of_server, oid, 'lineage'::regclass::oid) FROM pg_database WHERE datname = current_database()
$$;

-- Starts a generation above `known` if the database is another instance than the last time, or if it has lost commits of
-- generation `known`, and returns the current generation. Of many nodes that call this, the first one does the work.
CREATE FUNCTION meerkat_adopt(of_server text, known bigint, has_lost boolean) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    stored lineage;
    started bigint;
    counter regclass;
BEGIN
    SELECT * INTO stored FROM lineage FOR UPDATE;
    IF stored.instance = meerkat_instance(of_server) AND (NOT has_lost OR stored.generation > known) THEN
        RETURN stored.generation;
    END IF;
    UPDATE lineage SET instance = meerkat_instance(of_server);
    IF stored.instance IS NULL AND known = 0 AND NOT has_lost THEN
        RETURN stored.generation;
    END IF;
    -- The margin is for a new primary whose clock is behind.
    started := greatest((extract(epoch FROM clock_timestamp()) * 1000000)::bigint,
        greatest(stored.generation, known) + 10000000);
    UPDATE lineage SET generation = started;
    FOREACH counter IN ARRAY ARRAY['account_number_seq', 'pubsub_node_number_seq', 'outbox_place_seq',
        'cold_file_number_seq']::regclass[]
    LOOP
        PERFORM setval(counter, greatest(started, nextval(counter)));
    END LOOP;
    -- Node ids have 32 bits, and few nodes join between two failovers.
    PERFORM setval('cluster_node_id_seq', nextval('cluster_node_id_seq') + 99);
    -- Without this item the nodes stop using the account cache in Redis, and clear it (accounts/cache_switch.rs).
    DELETE FROM shared_item WHERE collection = 'cache' AND key = 'agreement';
    RETURN started;
END
$$;

-- Guards a save. It returns its first argument, and so runs before meerkat_save in the same statement.
--
-- Raises MK004 if the request arrived after `deadline` (milliseconds since 1970): its node may have given up, and its
-- sender may have retried elsewhere. Ids continue above `last_id`, even on a new primary whose clock is behind.
CREATE FUNCTION meerkat_admit(passed_on bigint, deadline bigint, last_id bigint) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    IF extract(epoch FROM clock_timestamp()) * 1000 > deadline THEN
        RAISE EXCEPTION 'the request arrived after its deadline' USING ERRCODE = 'MK004';
    END IF;
    IF last_id > (SELECT last_value FROM message_id) THEN
        PERFORM pg_advisory_xact_lock(19819, 1);
        PERFORM setval('message_id', greatest(last_id, last_value)) FROM message_id;
    END IF;
    RETURN passed_on;
END
$$;

-- As in migration 13, but the epoch continues above the generation.
CREATE OR REPLACE FUNCTION meerkat_claim_rooms(of_jids text[]) RETURNS TABLE (room bigint, address text, claimed bigint)
LANGUAGE plpgsql AS $$
BEGIN
    RETURN QUERY UPDATE account SET epoch = greatest(epoch, (SELECT generation FROM lineage WHERE one)) + 1
        WHERE number = ANY (ARRAY(SELECT number FROM account WHERE jid = ANY (of_jids) ORDER BY number FOR NO KEY UPDATE))
        RETURNING number, jid, epoch;
    IF FOUND THEN
        PERFORM pg_advisory_xact_lock(19819, 1);
    END IF;
END $$;

-- As in migration 3, but a new holder's epoch continues above the generation.
CREATE OR REPLACE FUNCTION meerkat_lease(of_job text, of_holder text, of_millis bigint) RETURNS bigint LANGUAGE sql AS $$
    INSERT INTO lease (job, holder, epoch, since, until)
    SELECT of_job, of_holder, generation + 1, clock_timestamp(), clock_timestamp() + of_millis * interval '1 millisecond'
    FROM lineage WHERE one
    ON CONFLICT (job) DO UPDATE SET
        holder = of_holder,
        epoch = CASE WHEN lease.until > clock_timestamp() THEN lease.epoch
            ELSE greatest(lease.epoch + 1, excluded.epoch) END,
        since = CASE WHEN lease.until > clock_timestamp() THEN lease.since ELSE clock_timestamp() END,
        until = clock_timestamp() + of_millis * interval '1 millisecond'
    WHERE lease.holder = of_holder OR lease.until <= clock_timestamp()
    RETURNING epoch
$$;
