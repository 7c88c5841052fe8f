-- Message ids increase in commit order for each owner, instead of for the whole database
-- (docs/development/design/postgres.md). These advisory locks are taken in this order:
--
--   (19819, 6)        shared, by a transaction that has to wait for one of the next two
--   (19819, 1)        shared together with the owners' locks, or exclusive in their place
--   account numbers   exclusive and ascending: the owners' locks
--   (19819, 5)        exclusive, only while the sequence is advanced to the clock
--
-- The functions of earlier migrations take (19819, 1) exclusively, so their transactions can overlap with these.

-- Waits until the transactions that hold the lock (19819, `of_key`) or are queued for it have ended, and does not keep it.
-- A transaction-level lock can be released early only by rolling back to a savepoint, which the exception does.
CREATE FUNCTION meerkat_await_lock(of_key integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(19819, of_key);
    RAISE SQLSTATE 'MK005';
EXCEPTION WHEN SQLSTATE 'MK005' THEN
    NULL;
END
$$;

-- Waits for all saves in progress. Returns an id up to which no further message can appear.
CREATE FUNCTION meerkat_await_saves() RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    assigned bigint := (SELECT last_value FROM message_id);
BEGIN
    PERFORM meerkat_await_lock(1);
    RETURN assigned;
END
$$;

-- Returns the number of owners that one transaction may lock: half of the lock table, divided among the running nodes.
CREATE FUNCTION meerkat_owner_lock_limit() RETURNS bigint LANGUAGE sql AS $$
    SELECT current_setting('max_locks_per_transaction')::bigint
        * (current_setting('max_connections')::bigint + current_setting('max_prepared_transactions')::bigint)
        / 2 / greatest(count(*), 1)
    FROM committed WHERE slot = 0 AND time > now() - interval '20 seconds'
$$;

-- Excludes other saves and claims for these owners until the transaction ends. `of_owners` must be sorted.
--
-- It takes the global lock instead if there are too many owners, or while a node of an earlier release may be running,
-- whose full-text index needs the global order.
CREATE FUNCTION meerkat_lock_owners(of_owners bigint[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    is_global boolean := (SELECT version < 16 FROM meerkat_schema WHERE one);
BEGIN
    IF NOT is_global AND cardinality(of_owners) > current_setting('max_locks_per_transaction')::integer THEN
        is_global := cardinality(of_owners) > meerkat_owner_lock_limit();
    END IF;
    IF is_global THEN
        PERFORM pg_advisory_xact_lock(19819, 1);
        RETURN;
    END IF;
    BEGIN
        IF NOT pg_try_advisory_xact_lock_shared(19819, 1)
            OR EXISTS (SELECT FROM unnest(of_owners) AS o (account) WHERE NOT pg_try_advisory_xact_lock(o.account))
        THEN
            RAISE SQLSTATE 'MK005';
        END IF;
    EXCEPTION WHEN SQLSTATE 'MK005' THEN
        -- While this waits for one owner, it is not yet queued for the later ones. A barrier finds it by this lock.
        PERFORM pg_advisory_xact_lock_shared(19819, 6);
        PERFORM pg_advisory_xact_lock_shared(19819, 1);
        PERFORM pg_advisory_xact_lock(o.account) FROM unnest(of_owners) AS o (account);
    END;
END
$$;

-- Each save takes one block of ids with nextval. Earlier releases use only setval, which ignores the increment.
ALTER SEQUENCE message_id INCREMENT BY 4096;

-- Returns the first id of a new block. The caller holds (19819, 1).
--
-- A lock around every assignment would form a convoy, so one is taken only when the sequence has fallen behind the clock.
-- It is then set 20 ms ahead. That cannot move it backwards, because each concurrent save takes at most one of the 5,120
-- blocks in between before it also waits for the lock.
CREATE FUNCTION meerkat_next_block() RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    clock bigint := (extract(epoch FROM clock_timestamp()) * 1000)::bigint << 20;
    first bigint := nextval('message_id') - 4095;
BEGIN
    IF first >= clock THEN
        RETURN first;
    END IF;
    BEGIN
        PERFORM pg_advisory_xact_lock(19819, 5);
        clock := (extract(epoch FROM clock_timestamp()) * 1000)::bigint << 20;
        PERFORM setval('message_id', clock + (20 << 20)) FROM message_id WHERE last_value < clock;
        -- The rollback releases the lock, and does not undo setval.
        RAISE SQLSTATE 'MK005';
    EXCEPTION WHEN SQLSTATE 'MK005' THEN
        RETURN nextval('message_id') - 4095;
    END;
END
$$;

-- Replaces meerkat_fence and meerkat_save, which describe the arguments and errors, together with meerkat_admit.
--
-- `of_locked` lists the owners, the fenced rooms and the accounts of barriers, sorted. With `is_barrier`, the earlier saves
-- for all of them have ended when this returns.
CREATE FUNCTION meerkat_save_batch(
    of_boot bigint, of_node text, of_number bigint, of_times bigint[], of_stanzas bytea[], of_all text[],
    of_places integer[], of_owners bigint[], of_roles smallint[], of_peers bigint[], of_rooms bigint[], of_epochs bigint[],
    deadline bigint, last_id bigint, of_locked bigint[], is_barrier boolean,
    OUT first bigint, OUT complete boolean
) LANGUAGE plpgsql AS $$
DECLARE
    claimed_rooms text;
    missing bigint[];
BEGIN
    IF is_barrier THEN
        PERFORM meerkat_await_lock(6);
    END IF;
    PERFORM meerkat_admit(of_boot, deadline, last_id);
    IF cardinality(of_times) <= 4096 THEN
        PERFORM meerkat_lock_owners(of_locked);
        first := meerkat_next_block();
    ELSE
        PERFORM pg_advisory_xact_lock(19819, 1);
        first := meerkat_now();
        PERFORM setval('message_id', first + cardinality(of_times) - 1);
    END IF;
    IF cardinality(of_rooms) > 0 THEN
        SELECT string_agg(f.room::text, ',') INTO claimed_rooms FROM unnest(of_rooms, of_epochs) AS f (room, claimed)
        WHERE f.claimed IS DISTINCT FROM (SELECT epoch FROM account WHERE number = f.room);
        IF claimed_rooms IS NOT NULL THEN
            RAISE EXCEPTION 'another node has claimed a room' USING ERRCODE = 'MK003', DETAIL = claimed_rooms;
        END IF;
    END IF;
    PERFORM meerkat_note(of_boot, 0, of_node, of_number, first);

    missing := ARRAY(SELECT o.account FROM unnest(of_locked) AS o (account)
        WHERE NOT EXISTS (SELECT FROM account WHERE account.number = o.account OFFSET 0));
    complete := NOT missing && of_owners;
    INSERT INTO message (id, time, owners, stanza)
    SELECT first + m.place - 1, 'epoch'::timestamptz + m.millis * interval '1 millisecond',
        m.everyone::bigint[], m.bytes
    FROM unnest(of_times, of_stanzas, of_all) WITH ORDINALITY AS m (millis, bytes, everyone, place);
    INSERT INTO waiting (owner, id, bond)
    SELECT e.account, first + e.place - 1,
        CASE WHEN e.role & 8 <> 0 THEN 0 WHEN e.role & 2 <> 0 THEN 2 ELSE 1 END
    FROM unnest(of_places, of_owners, of_roles) AS e (place, account, role)
    WHERE e.role & 1 <> 0 AND e.account <> ALL (missing);
    INSERT INTO archive (owner, id, peer, sent)
    SELECT e.account, first + e.place - 1, e.peer, e.role & 4 <> 0
    FROM unnest(of_places, of_owners, of_roles, of_peers) AS e (place, account, role, peer)
    WHERE e.role & 2 <> 0 AND e.account <> ALL (missing);
    IF NOT complete THEN
        DELETE FROM message WHERE id IN (
            SELECT first + e.place - 1 FROM unnest(of_places, of_owners) AS e (place, account)
            GROUP BY e.place HAVING bool_and(e.account = ANY (missing))
        );
    END IF;
END
$$;

-- As in migration 15, but it waits only for the saves of these rooms.
CREATE OR REPLACE FUNCTION meerkat_claim_rooms(of_jids text[]) RETURNS TABLE (room bigint, address text, claimed bigint)
LANGUAGE plpgsql AS $$
DECLARE
    rooms bigint[] := ARRAY(SELECT number FROM account WHERE jid = ANY (of_jids) ORDER BY number FOR NO KEY UPDATE);
BEGIN
    RETURN QUERY UPDATE account SET epoch = greatest(epoch, (SELECT generation FROM lineage WHERE one)) + 1
        WHERE number = ANY (rooms) RETURNING number, jid, epoch;
    IF FOUND THEN
        PERFORM meerkat_lock_owners(rooms);
    END IF;
END $$;
