-- The usual save, and the small writes that share its commit (server/backends/src/postgres/riders.rs). None of these
-- functions waits for another transaction or uses a savepoint, except to advance the sequence of ids.

-- Like meerkat_save_batch, without barriers. In any unusual case it writes nothing and returns NULL, and the node calls
-- that function instead. `of_epochs` has an element for each of `of_locked`, which is NULL unless that is a fenced room.
CREATE FUNCTION meerkat_try_save(
    of_boot bigint, of_number bigint, deadline bigint, last_id bigint, of_locked bigint[], of_epochs bigint[],
    of_times bigint[], of_stanzas bytea[], of_all text[],
    of_places integer[], of_owners bigint[], of_roles smallint[], of_peers bigint[]
) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    first bigint := last_id + 1;
    clock bigint := (date_part('epoch', clock_timestamp()) * 1000)::bigint;
    locked bigint;
BEGIN
    IF clock > deadline THEN
        RETURN NULL;
    END IF;
    IF cardinality(of_times) > 0 THEN
        IF NOT pg_try_advisory_xact_lock_shared(19819, 1) THEN
            RETURN NULL;
        END IF;
        FOREACH locked IN ARRAY of_locked LOOP
            IF NOT pg_try_advisory_xact_lock(locked) THEN
                RETURN NULL;
            END IF;
        END LOOP;
        first := nextval('message_id') - 4095;
        IF first < clock << 20 THEN
            first := meerkat_next_block();
        END IF;
        IF first <= last_id THEN
            RETURN NULL;
        END IF;
    END IF;
    UPDATE committed SET number = of_number, void = false, first_id = first, time = now()
    WHERE boot = of_boot AND slot = 0 AND number < of_number
        AND (SELECT version >= 16 FROM meerkat_schema WHERE one)
        AND NOT EXISTS (SELECT FROM (SELECT unnest(of_locked), unnest(of_epochs)) AS o (account, claimed)
            WHERE (SELECT claimed IS NULL OR claimed = epoch FROM account WHERE account.number = o.account) IS NOT TRUE);
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    IF cardinality(of_times) > 0 THEN
        WITH e AS MATERIALIZED (
            SELECT first + unnest(of_places) - 1 AS id, unnest(of_owners) AS account, unnest(of_roles) AS role,
                unnest(of_peers) AS peer
        ), m AS (
            INSERT INTO message (id, time, owners, stanza)
            SELECT first + i - 1, 'epoch'::timestamptz + of_times[i] * interval '1 millisecond', of_all[i]::bigint[],
                of_stanzas[i]
            FROM (SELECT generate_subscripts(of_times, 1)) AS s (i)
        ), w AS (
            INSERT INTO waiting (owner, id, bond)
            SELECT account, id, CASE WHEN role & 8 <> 0 THEN 0 WHEN role & 2 <> 0 THEN 2 ELSE 1 END FROM e WHERE role & 1 <> 0
        )
        INSERT INTO archive (owner, id, peer, sent) SELECT account, id, peer, role & 4 <> 0 FROM e WHERE role & 2 <> 0;
    END IF;
    RETURN first;
END
$$;

-- The next three functions are strict. They do nothing if `saved`, the result of meerkat_try_save, is NULL.

-- Removes archived messages from offline queues. Returns whether it has removed all of these entries.
CREATE FUNCTION meerkat_try_take(saved bigint, of_owners bigint[], of_ids bigint[])
RETURNS boolean STRICT LANGUAGE plpgsql AS $$
BEGIN
    FOR i IN 1 .. cardinality(of_ids) LOOP
        DELETE FROM waiting WHERE ctid = (
            SELECT ctid FROM waiting WHERE owner = of_owners[i] AND id = of_ids[i] AND bond = 2 FOR UPDATE SKIP LOCKED
        );
        IF NOT FOUND THEN
            RETURN false;
        END IF;
    END LOOP;
    RETURN true;
END
$$;

-- Sets the last logout of accounts, and returns whether it has set each.
CREATE FUNCTION meerkat_try_log_out(saved bigint, of_owners bigint[], of_times bigint[], of_statuses text[])
RETURNS boolean[] STRICT LANGUAGE plpgsql AS $$
DECLARE
    results boolean[] := '{}';
BEGIN
    FOR i IN 1 .. cardinality(of_owners) LOOP
        UPDATE account
        SET last_logout = 'epoch'::timestamptz + of_times[i] * interval '1 millisecond', last_status = of_statuses[i]
        WHERE number = (SELECT number FROM account WHERE number = of_owners[i] FOR NO KEY UPDATE SKIP LOCKED);
        results := results || FOUND;
    END LOOP;
    RETURN results;
END
$$;

-- Publishes items, each to an existing node that sends no last item and has room for it. `of_numbers` has seven elements
-- for each: account, node, its version, its maximum of items, the account's quota, the time, and the item's size. Returns
-- six for each that was published: its place, and the node's sequence, audience, items, subscribers and bytes.
CREATE FUNCTION meerkat_try_publish(saved bigint, of_numbers bigint[], of_ids text[], of_publishers text[], of_payloads bytea[])
RETURNS bigint[] STRICT LANGUAGE plpgsql AS $$
DECLARE
    results bigint[] := '{}';
    n bigint[];
    counters bigint[];
    replaced bigint;
    growth bigint;
BEGIN
    FOR i IN 1 .. cardinality(of_ids) LOOP
        n := of_numbers[7 * i - 6 : 7 * i];
        PERFORM FROM account WHERE number = n[1] FOR NO KEY UPDATE SKIP LOCKED;
        CONTINUE WHEN NOT FOUND;
        SELECT bytes INTO replaced FROM pubsub_item WHERE node = n[2] AND id = of_ids[i];
        growth := n[7] - coalesce(replaced, 0);
        UPDATE pubsub_node
        SET sequence = greatest(sequence, (SELECT generation FROM lineage WHERE one)) + 2,
            items = items + (replaced IS NULL)::integer, bytes = bytes + growth
        WHERE number = n[2] AND version = n[3] AND account + 0 = n[1] AND sends_last = 0
            AND items + (replaced IS NULL)::integer <= n[4]
            AND (growth <= 0 OR growth + (SELECT bytes FROM pubsub_usage WHERE account = n[1]) <= n[5])
        RETURNING ARRAY[i, sequence, audience, items, subscribers, bytes] INTO counters;
        CONTINUE WHEN NOT FOUND;
        IF replaced IS NULL THEN
            INSERT INTO pubsub_item (node, id, sequence, published, publisher, bytes, payload)
            VALUES (n[2], of_ids[i], counters[2], n[6], of_publishers[i], n[7], of_payloads[i]);
        ELSE
            UPDATE pubsub_item
            SET sequence = counters[2], published = n[6], publisher = of_publishers[i], bytes = n[7], payload = of_payloads[i]
            WHERE node = n[2] AND id = of_ids[i];
        END IF;
        IF growth <> 0 THEN
            UPDATE pubsub_usage SET bytes = greatest(bytes + growth, 0) WHERE account = n[1];
        END IF;
        results := results || counters;
    END LOOP;
    RETURN results;
END
$$;
