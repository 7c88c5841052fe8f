--
-- PostgreSQL database dump
--


-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: meerkat_admit(bigint, bigint, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_admit(passed_on bigint, deadline bigint, last_id bigint) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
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


--
-- Name: meerkat_adopt(text, bigint, boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_adopt(of_server text, known bigint, has_lost boolean) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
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


--
-- Name: meerkat_await_lock(integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_await_lock(of_key integer) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(19819, of_key);
    RAISE SQLSTATE 'MK005';
EXCEPTION WHEN SQLSTATE 'MK005' THEN
    NULL;
END
$$;


--
-- Name: meerkat_await_saves(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_await_saves() RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    assigned bigint := (SELECT last_value FROM message_id);
BEGIN
    PERFORM meerkat_await_lock(1);
    RETURN assigned;
END
$$;


--
-- Name: meerkat_check_lease(text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_check_lease(of_job text, of_epoch bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM FROM lease WHERE job = of_job AND epoch = of_epoch AND until > clock_timestamp() FOR SHARE;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'the lease of % is not held any more: another does this now', of_job
            USING ERRCODE = 'MK002';
    END IF;
END
$$;


--
-- Name: meerkat_claim_rooms(text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_claim_rooms(of_jids text[]) RETURNS TABLE(room bigint, address text, claimed bigint)
    LANGUAGE plpgsql
    AS $$
DECLARE
    rooms bigint[] := ARRAY(SELECT number FROM account WHERE jid = ANY (of_jids) ORDER BY number FOR NO KEY UPDATE);
BEGIN
    RETURN QUERY UPDATE account SET epoch = greatest(epoch, (SELECT generation FROM lineage WHERE one)) + 1
        WHERE number = ANY (rooms) RETURNING number, jid, epoch;
    IF FOUND THEN
        PERFORM meerkat_lock_owners(rooms);
    END IF;
END $$;


--
-- Name: meerkat_confirm_shards(bigint[], integer[], text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_confirm_shards(of_places bigint[], of_shards integer[], of_job text, of_epoch bigint, OUT deleted bigint, OUT bytes bigint) RETURNS record
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM meerkat_check_lease(of_job, of_epoch);
    -- Two nodes that confirm the last two shards of a row must not both leave its deletion to the other.
    PERFORM FROM outbox WHERE place = ANY (of_places) ORDER BY place FOR UPDATE;
    WITH gone AS (
        DELETE FROM outbox
        WHERE place = ANY (of_places) AND published | of_shards[array_position(of_places, place)] = 15
        RETURNING octet_length(content) AS size
    ) SELECT count(*), coalesce(sum(size), 0) INTO deleted, bytes FROM gone;
    UPDATE outbox SET published = published | of_shards[array_position(of_places, place)] WHERE place = ANY (of_places);
END
$$;


--
-- Name: meerkat_draw_node(text, text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_draw_node(of_name text, of_address text) RETURNS integer
    LANGUAGE plpgsql
    AS $$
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


--
-- Name: meerkat_drop_partition(text, text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_drop_partition(of_name text, of_job text, of_epoch bigint) RETURNS bigint
    LANGUAGE plpgsql
    AS $_$
DECLARE
    dropped part;
    kept bigint;
BEGIN
    PERFORM meerkat_check_lease(of_job, of_epoch);
    PERFORM set_config('lock_timeout', '500ms', true);
    LOCK TABLE ONLY message, ONLY archive, ONLY message_text IN ACCESS EXCLUSIVE MODE;
    SELECT * INTO dropped FROM part WHERE name = of_name AND name NOT IN ('kept', 'rest');
    IF NOT FOUND THEN
        RETURN 0;
    END IF;
    IF EXISTS (SELECT FROM part WHERE first < dropped.first AND name <> 'kept') THEN
        RAISE EXCEPTION 'the partition % is not the oldest', of_name;
    END IF;
    IF EXISTS (SELECT FROM part WHERE name = 'kept') THEN
        ALTER TABLE message DETACH PARTITION message_kept;
        UPDATE part SET behind = dropped.behind WHERE name = 'kept';
    ELSE
        EXECUTE format('CREATE TABLE message_kept (LIKE message INCLUDING ALL,
            CONSTRAINT meerkat_ends CHECK (id >= 0::bigint AND id < %s::bigint))', dropped.behind);
        INSERT INTO part (name, first, behind) VALUES ('kept', 0, dropped.behind);
    END IF;
    -- The queue is read under the lock, so that no save can add an entry afterwards.
    EXECUTE format('INSERT INTO message_kept (id, time, owners, stanza)
        SELECT m.id, m.time, m.owners, m.stanza
        FROM (SELECT DISTINCT id + 0 AS id FROM waiting WHERE id + 0 >= $1 AND id + 0 < $2) AS queued
        CROSS JOIN LATERAL (SELECT * FROM %I WHERE id = queued.id OFFSET 0) AS m', 'message_' || of_name)
    USING dropped.first, dropped.behind;
    GET DIAGNOSTICS kept = ROW_COUNT;
    EXECUTE format('DROP TABLE %I, %I, %I', 'message_' || of_name, 'archive_' || of_name, 'message_text_' || of_name);
    DELETE FROM part WHERE name = of_name;
    EXECUTE format('ALTER TABLE message ATTACH PARTITION message_kept FOR VALUES FROM (0) TO (%s)', dropped.behind);
    ALTER TABLE message_kept DROP CONSTRAINT IF EXISTS meerkat_ends;
    RETURN kept;
END
$_$;


--
-- Name: meerkat_ended(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_ended() RETURNS bigint
    LANGUAGE sql
    AS $$
    SELECT meerkat_now() - (300000::bigint << 20)
$$;


--
-- Name: meerkat_fence(bigint, bigint[], bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_fence(passed_on bigint, of_rooms bigint[], of_epochs bigint[]) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    passed text;
BEGIN
    IF cardinality(of_rooms) > 0 THEN
        PERFORM pg_advisory_xact_lock(19819, 1);
        SELECT string_agg(f.room::text, ',') INTO passed FROM unnest(of_rooms, of_epochs) AS f (room, claimed)
        WHERE f.claimed IS DISTINCT FROM (SELECT epoch FROM account WHERE number = f.room);
        IF passed IS NOT NULL THEN
            RAISE EXCEPTION 'another node has claimed a room' USING ERRCODE = 'MK003', DETAIL = passed;
        END IF;
    END IF;
    RETURN passed_on;
END $$;


--
-- Name: meerkat_forget(bigint, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_forget(of_owner bigint, most integer) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
DECLARE
    unread bigint[] := array(SELECT id FROM waiting WHERE owner = of_owner LIMIT most);
    kept bigint[];
BEGIN
    IF cardinality(unread) > 0 THEN
        PERFORM meerkat_take(array_fill(of_owner, ARRAY[cardinality(unread)]), unread);
        RETURN false;
    END IF;
    kept := array(SELECT id FROM archive WHERE owner = of_owner LIMIT most);
    PERFORM FROM message WHERE id = ANY (kept) ORDER BY id FOR UPDATE;
    DELETE FROM archive WHERE owner = of_owner AND id = ANY (kept);
    PERFORM meerkat_sweep(kept);
    IF cardinality(kept) > 0 THEN
        RETURN false;
    END IF;
    DELETE FROM account_removed WHERE number = of_owner;
    RETURN true;
END
$$;


--
-- Name: meerkat_instance(text); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_instance(of_server text) RETURNS text
    LANGUAGE sql STABLE
    AS $$
    SELECT concat_ws('/', of_server, oid, 'lineage'::regclass::oid) FROM pg_database WHERE datname = current_database()
$$;


--
-- Name: meerkat_lease(text, text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_lease(of_job text, of_holder text, of_millis bigint) RETURNS bigint
    LANGUAGE sql
    AS $$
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


--
-- Name: meerkat_lock_owners(bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_lock_owners(of_owners bigint[]) RETURNS void
    LANGUAGE plpgsql
    AS $$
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


--
-- Name: meerkat_make_months(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_make_months() RETURNS text[]
    LANGUAGE plpgsql
    AS $$
DECLARE
    whole text;
    made text[] := '{}';
    least bigint;
    goal bigint;
    next bigint;
    month text;
    is_empty boolean;
BEGIN
    PERFORM pg_advisory_xact_lock(19819, 3);
    SELECT part.first INTO least FROM part WHERE name = 'rest';
    SELECT m.first INTO goal FROM meerkat_month(meerkat_now(), 3) AS m;
    IF least >= goal THEN
        RETURN made;
    END IF;
    PERFORM set_config('lock_timeout', '500ms', true);
    LOCK TABLE ONLY message, ONLY archive, ONLY message_text IN ACCESS EXCLUSIVE MODE;
    SELECT NOT EXISTS (SELECT FROM message_rest) INTO is_empty;
    -- This month, where it is not made yet, begins where the parts end, and has what came into `rest`.
    SELECT m.first, (meerkat_month(meerkat_now(), 0)).name INTO next, month FROM meerkat_month(meerkat_now(), 1) AS m;
    FOREACH whole IN ARRAY ARRAY['message', 'archive', 'message_text'] LOOP
        EXECUTE format('ALTER TABLE %I DETACH PARTITION %I', whole, whole || '_rest');
        IF NOT is_empty THEN
            next := greatest(next, (SELECT m.first FROM meerkat_month(least, 1) AS m));
            EXECUTE format('ALTER TABLE %I RENAME TO %I', whole || '_rest', whole || '_' || month);
            EXECUTE format('ALTER TABLE %I ATTACH PARTITION %I FOR VALUES FROM (%s) TO (%s)',
                whole, whole || '_' || month, least, next);
        END IF;
    END LOOP;
    IF is_empty THEN
        DELETE FROM part WHERE name = 'rest';
    ELSE
        UPDATE part SET name = month, behind = next WHERE name = 'rest';
        made := made || month;
        least := next;
    END IF;
    WHILE least < goal LOOP
        IF least >= next THEN
            SELECT m.first, (meerkat_month(least, 0)).name INTO next, month FROM meerkat_month(least, 1) AS m;
        END IF;
        PERFORM meerkat_make_part(month, least, next);
        made := made || month;
        least := next;
    END LOOP;
    IF is_empty THEN
        FOREACH whole IN ARRAY ARRAY['message', 'archive', 'message_text'] LOOP
            EXECUTE format('ALTER TABLE %I ATTACH PARTITION %I FOR VALUES FROM (%s) TO (%s)',
                whole, whole || '_rest', least, 9223372036854775807);
        END LOOP;
        INSERT INTO part (name, first, behind) VALUES ('rest', least, 9223372036854775807);
    ELSE
        PERFORM meerkat_make_part('rest', least, 9223372036854775807);
    END IF;
    RETURN made;
END
$$;


--
-- Name: meerkat_make_part(text, bigint, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_make_part(of_name text, of_first bigint, of_behind bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
    whole text;
BEGIN
    FOREACH whole IN ARRAY ARRAY['message', 'archive', 'message_text'] LOOP
        EXECUTE format('CREATE TABLE %I PARTITION OF %I FOR VALUES FROM (%s) TO (%s)%s',
            whole || '_' || of_name, whole, of_first, of_behind,
            CASE whole WHEN 'message' THEN ' WITH (autovacuum_vacuum_scale_factor = 0.05)' ELSE '' END);
    END LOOP;
    INSERT INTO part (name, first, behind) VALUES (of_name, of_first, of_behind);
END
$$;


--
-- Name: meerkat_month(bigint, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_month(of_id bigint, ahead integer, OUT first bigint, OUT name text) RETURNS record
    LANGUAGE sql STABLE
    AS $$
    SELECT (extract(epoch FROM month AT TIME ZONE 'UTC') * 1000)::bigint << 20, to_char(month, 'YYYY_MM')
    FROM (SELECT date_trunc('month', to_timestamp((of_id >> 20) / 1000.0) AT TIME ZONE 'UTC')
        + ahead * interval '1 month') AS m (month)
$$;


--
-- Name: meerkat_next_block(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_next_block() RETURNS bigint
    LANGUAGE plpgsql
    AS $$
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


--
-- Name: meerkat_note(bigint, integer, text, bigint, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_note(of_boot bigint, of_slot integer, of_node text, of_number bigint, first bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
    INSERT INTO committed (boot, slot, node, number, void, first_id)
    VALUES (of_boot, of_slot, of_node, of_number, false, first)
    ON CONFLICT (boot, slot) DO UPDATE SET number = of_number, void = false, first_id = first, time = now()
    WHERE committed.number < of_number;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'commit % of slot % was settled before', of_number, of_slot USING ERRCODE = 'MK001';
    END IF;
END
$$;


--
-- Name: meerkat_now(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_now() RETURNS bigint
    LANGUAGE sql
    AS $$
    SELECT greatest(last_value + 1, (extract(epoch FROM clock_timestamp()) * 1000)::bigint << 20)
    FROM message_id
$$;


--
-- Name: meerkat_owner_lock_limit(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_owner_lock_limit() RETURNS bigint
    LANGUAGE sql
    AS $$
    SELECT current_setting('max_locks_per_transaction')::bigint
        * (current_setting('max_connections')::bigint + current_setting('max_prepared_transactions')::bigint)
        / 2 / greatest(count(*), 1)
    FROM committed WHERE slot = 0 AND time > now() - interval '20 seconds'
$$;


--
-- Name: meerkat_prepare_drop(bigint, bigint, text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_prepare_drop(of_after bigint, of_before bigint, of_job text, of_epoch bigint) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    ids bigint[];
BEGIN
    PERFORM meerkat_check_lease(of_job, of_epoch);
    ids := ARRAY(SELECT id FROM waiting WHERE id + 0 > of_after AND id + 0 < of_before ORDER BY id + 0 LIMIT 2048);
    UPDATE waiting SET bond = 1 WHERE id + 0 = ANY (ids) AND bond = 2;
    -- The drop copies these messages while it blocks all saves, so it should find them in the cache.
    PERFORM sum(octet_length(m.stanza)) FROM unnest(ids) AS queued (id)
    CROSS JOIN LATERAL (SELECT stanza FROM message WHERE message.id = queued.id OFFSET 0) AS m;
    RETURN ids[cardinality(ids)];
END
$$;


--
-- Name: meerkat_save(bigint, text, bigint, bigint[], bytea[], text[], integer[], bigint[], smallint[], bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_save(of_boot bigint, of_node text, of_number bigint, of_times bigint[], of_stanzas bytea[], of_all text[], of_places integer[], of_owners bigint[], of_roles smallint[], of_peers bigint[], OUT first bigint, OUT complete boolean) RETURNS record
    LANGUAGE plpgsql
    AS $$
DECLARE
    expected integer;
    archived integer;
    entries integer;
BEGIN
    PERFORM pg_advisory_xact_lock(19819, 1);
    SELECT greatest(last_value + 1, (extract(epoch FROM clock_timestamp()) * 1000)::bigint << 20)
    INTO first FROM message_id;
    PERFORM setval('message_id', first + cardinality(of_times) - 1);
    PERFORM meerkat_note(of_boot, 0, of_node, of_number, first);

    INSERT INTO message (id, time, owners, stanza)
    SELECT first + m.place - 1, 'epoch'::timestamptz + m.millis * interval '1 millisecond',
        m.everyone::bigint[], m.bytes
    FROM unnest(of_times, of_stanzas, of_all) WITH ORDINALITY AS m (millis, bytes, everyone, place);

    SELECT count(*) FILTER (WHERE e.role & 1 <> 0), count(*) FILTER (WHERE e.role & 2 <> 0)
    INTO expected, archived FROM unnest(of_roles) AS e (role);
    INSERT INTO waiting (owner, id, bond)
    SELECT e.account, first + e.place - 1,
        CASE WHEN e.role & 8 <> 0 THEN 0 WHEN e.role & 2 <> 0 THEN 2 ELSE 1 END
    FROM unnest(of_places, of_owners, of_roles) AS e (place, account, role)
    WHERE e.role & 1 <> 0 AND EXISTS (SELECT FROM account WHERE account.number = e.account);
    GET DIAGNOSTICS entries = ROW_COUNT;
    IF archived > 0 THEN
        expected := expected + archived;
        INSERT INTO archive (owner, id, peer, sent)
        SELECT e.account, first + e.place - 1, e.peer, e.role & 4 <> 0
        FROM unnest(of_places, of_owners, of_roles, of_peers) AS e (place, account, role, peer)
        WHERE e.role & 2 <> 0 AND EXISTS (SELECT FROM account WHERE account.number = e.account);
        GET DIAGNOSTICS archived = ROW_COUNT;
        entries := entries + archived;
    END IF;
    complete := entries = expected;
    IF NOT complete THEN
        DELETE FROM message WHERE id IN (
            SELECT first + e.place - 1 FROM unnest(of_places, of_owners) AS e (place, account)
            GROUP BY e.place
            HAVING NOT bool_or(EXISTS (SELECT FROM account WHERE account.number = e.account))
        );
    END IF;
END
$$;


--
-- Name: meerkat_save_batch(bigint, text, bigint, bigint[], bytea[], text[], integer[], bigint[], smallint[], bigint[], bigint[], bigint[], bigint, bigint, bigint[], boolean); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_save_batch(of_boot bigint, of_node text, of_number bigint, of_times bigint[], of_stanzas bytea[], of_all text[], of_places integer[], of_owners bigint[], of_roles smallint[], of_peers bigint[], of_rooms bigint[], of_epochs bigint[], deadline bigint, last_id bigint, of_locked bigint[], is_barrier boolean, OUT first bigint, OUT complete boolean) RETURNS record
    LANGUAGE plpgsql
    AS $$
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


--
-- Name: meerkat_settle(bigint, integer, text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_settle(of_boot bigint, of_slot integer, of_node text, of_number bigint, OUT done boolean, OUT first bigint) RETURNS record
    LANGUAGE plpgsql
    AS $$
BEGIN
    -- It waits here for a commit that is still under way.
    IF of_slot = 0 THEN
        PERFORM pg_advisory_xact_lock(19819, 1);
    END IF;
    INSERT INTO committed (boot, slot, node, number, void)
    VALUES (of_boot, of_slot, of_node, of_number, true)
    ON CONFLICT (boot, slot) DO UPDATE SET number = of_number, void = true, first_id = NULL, time = now()
    WHERE committed.number < of_number;
    SELECT NOT void, first_id INTO done, first FROM committed
    WHERE boot = of_boot AND slot = of_slot AND number = of_number;
    done := coalesce(done, false);
END
$$;


--
-- Name: meerkat_split_partition(bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_split_partition(of_days bigint) RETURNS text[]
    LANGUAGE plpgsql
    AS $$
DECLARE
    one_day constant bigint := 86400000::bigint << 20;
    present constant bigint := meerkat_now();
    split part;
    days numeric;
    middle bigint;
    names text[];
    is_empty boolean;
BEGIN
    PERFORM pg_advisory_xact_lock(19819, 3);
    SELECT * INTO split FROM part
    WHERE name <> 'rest' AND first BETWEEN present + one_day / 24 AND present + 3 * one_day
        AND (behind - first) / one_day > of_days AND (SELECT version FROM meerkat_schema) >= 17
    ORDER BY first LIMIT 1;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    PERFORM set_config('lock_timeout', '500ms', true);
    LOCK TABLE ONLY message, ONLY archive, ONLY message_text IN ACCESS EXCLUSIVE MODE;
    -- The clock may have jumped meanwhile.
    EXECUTE format('SELECT NOT EXISTS (SELECT FROM %I)', 'message_' || split.name) INTO is_empty;
    IF NOT is_empty THEN
        RETURN NULL;
    END IF;
    EXECUTE format('DROP TABLE %I, %I, %I',
        'message_' || split.name, 'archive_' || split.name, 'message_text_' || split.name);
    DELETE FROM part WHERE name = split.name;
    days := (split.behind - split.first) / one_day;
    middle := split.first + ceil(days / ceil(days / of_days))::bigint * one_day;
    names := ARRAY(SELECT to_char(to_timestamp((id >> 20) / 1000) AT TIME ZONE 'UTC', 'YYYY_MM_DD')
        FROM unnest(ARRAY[split.first, middle]) AS id ORDER BY id);
    PERFORM meerkat_make_part(names[1], split.first, middle);
    PERFORM meerkat_make_part(names[2], middle, split.behind);
    RETURN names;
END
$$;


--
-- Name: meerkat_store_keys(bigint, bigint[], bigint[], bytea[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_store_keys(passed_on bigint, of_hashes bigint[], of_expiries bigint[], of_values bytea[]) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    used text;
BEGIN
    WITH inserted AS (
        INSERT INTO idempotency_key (hash, expires, value)
        SELECT * FROM unnest(of_hashes, of_expiries, of_values) ORDER BY 1
        ON CONFLICT DO NOTHING RETURNING hash
    )
    SELECT string_agg(u.hash::text, ',') INTO used
    FROM (SELECT unnest(of_hashes) EXCEPT ALL SELECT hash FROM inserted) AS u (hash);
    IF used IS NOT NULL THEN
        RAISE EXCEPTION 'a retried request has a stored idempotency key' USING ERRCODE = 'MK006', DETAIL = used;
    END IF;
    RETURN passed_on;
END
$$;


--
-- Name: meerkat_sweep(bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_sweep(of_ids bigint[]) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
    gone bigint[];
BEGIN
    WITH deleted AS (
        DELETE FROM message USING unnest(of_ids) AS old (id)
        WHERE message.id = old.id AND message.owners IS NOT NULL
            AND NOT EXISTS (SELECT FROM waiting, unnest(message.owners) AS o (account)
                WHERE waiting.owner = o.account AND waiting.id = message.id)
            AND NOT EXISTS (SELECT FROM archive, unnest(message.owners) AS o (account)
                WHERE archive.owner = o.account AND archive.id = message.id)
        RETURNING message.id
    ) SELECT array_agg(id) INTO gone FROM deleted;
    IF gone IS NOT NULL AND EXISTS (SELECT FROM text_progress) THEN
        DELETE FROM message_text WHERE id = ANY (gone);
    END IF;
END
$$;


--
-- Name: meerkat_take(bigint[], bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_take(of_owners bigint[], of_ids bigint[]) RETURNS void
    LANGUAGE plpgsql
    AS $$
DECLARE
    several bigint[];
BEGIN
    -- Two who take the last two entries of a message must not both leave it to the other.
    SELECT array_agg(locked.id) INTO several FROM (
        SELECT message.id FROM unnest(of_owners, of_ids) AS t (account, id)
        JOIN waiting ON waiting.owner = t.account AND waiting.id = t.id AND waiting.bond = 1
        JOIN message ON message.id = t.id
        ORDER BY message.id FOR UPDATE OF message
    ) AS locked;
    WITH gone AS (
        DELETE FROM waiting USING unnest(of_owners, of_ids) AS t (account, id)
        WHERE waiting.owner = t.account AND waiting.id = t.id
        RETURNING waiting.id, waiting.bond
    )
    DELETE FROM message USING gone WHERE message.id = gone.id AND gone.bond = 0;
    IF several IS NOT NULL THEN
        PERFORM meerkat_sweep(several);
    END IF;
END
$$;


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: account; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.account (
    number bigint NOT NULL,
    jid text NOT NULL COLLATE pg_catalog."C",
    domain text NOT NULL COLLATE pg_catalog."C",
    created timestamp with time zone NOT NULL,
    banned text,
    last_logout timestamp with time zone,
    last_status text DEFAULT ''::text NOT NULL,
    roster_epoch bigint NOT NULL,
    roster_counter bigint DEFAULT 0 NOT NULL,
    roster_forgotten bigint DEFAULT 0 NOT NULL,
    epoch bigint DEFAULT 0 NOT NULL
);


--
-- Name: account_number_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.account ALTER COLUMN number ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.account_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: account_removed; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.account_removed (
    number bigint NOT NULL,
    removed timestamp with time zone DEFAULT now() NOT NULL
);


--
-- Name: archive; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive (
    owner bigint NOT NULL,
    id bigint NOT NULL,
    peer bigint NOT NULL,
    sent boolean NOT NULL
)
PARTITION BY RANGE (id);


--
-- Name: archive_2027_02; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive_2027_02 (
    owner bigint NOT NULL,
    id bigint NOT NULL,
    peer bigint NOT NULL,
    sent boolean NOT NULL
);


--
-- Name: archive_2027_03; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive_2027_03 (
    owner bigint NOT NULL,
    id bigint NOT NULL,
    peer bigint NOT NULL,
    sent boolean NOT NULL
);


--
-- Name: archive_2027_04; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive_2027_04 (
    owner bigint NOT NULL,
    id bigint NOT NULL,
    peer bigint NOT NULL,
    sent boolean NOT NULL
);


--
-- Name: archive_rest; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive_rest (
    owner bigint NOT NULL,
    id bigint NOT NULL,
    peer bigint NOT NULL,
    sent boolean NOT NULL
);


--
-- Name: blocked; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.blocked (
    owner bigint NOT NULL,
    jid text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: cluster; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.cluster (
    one boolean NOT NULL,
    identity text NOT NULL,
    begun_by integer NOT NULL,
    begun timestamp with time zone NOT NULL,
    CONSTRAINT cluster_one_check CHECK (one)
);


--
-- Name: cluster_node; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.cluster_node (
    id integer NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    address text NOT NULL,
    state text NOT NULL,
    changed timestamp with time zone NOT NULL,
    CONSTRAINT cluster_node_state_check CHECK ((state = ANY (ARRAY['joining'::text, 'member'::text, 'removed'::text])))
);


--
-- Name: cluster_node_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.cluster_node ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.cluster_node_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: cold_file; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.cold_file (
    number bigint NOT NULL,
    place text NOT NULL COLLATE pg_catalog."C",
    first bigint NOT NULL,
    last bigint NOT NULL,
    oldest bigint NOT NULL,
    newest bigint NOT NULL,
    messages bigint NOT NULL,
    entries bigint NOT NULL,
    bytes bigint NOT NULL,
    index_at bigint NOT NULL,
    sum text NOT NULL,
    stale bigint DEFAULT 0 NOT NULL
);


--
-- Name: cold_file_number_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.cold_file ALTER COLUMN number ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.cold_file_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: cold_note; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.cold_note (
    place text NOT NULL COLLATE pg_catalog."C",
    due bigint NOT NULL
);


--
-- Name: cold_part; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.cold_part (
    owner bigint NOT NULL,
    file bigint NOT NULL,
    first bigint NOT NULL,
    last bigint NOT NULL,
    entries bigint NOT NULL
);


--
-- Name: committed; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.committed (
    boot bigint NOT NULL,
    slot integer NOT NULL,
    node text NOT NULL,
    number bigint NOT NULL,
    void boolean NOT NULL,
    first_id bigint,
    "time" timestamp with time zone DEFAULT now() NOT NULL
)
WITH (fillfactor='50');


--
-- Name: file; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.file (
    name text NOT NULL COLLATE pg_catalog."C",
    owner bigint,
    title text NOT NULL,
    media_type text,
    size bigint NOT NULL,
    created timestamp with time zone NOT NULL,
    awaited_until timestamp with time zone NOT NULL,
    expires timestamp with time zone,
    stored boolean NOT NULL,
    blob text
);


--
-- Name: former_id; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.former_id (
    owner bigint NOT NULL,
    id bigint NOT NULL,
    hash bigint NOT NULL
);


--
-- Name: idempotency_key; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.idempotency_key (
    hash bigint NOT NULL,
    expires bigint NOT NULL,
    value bytea NOT NULL
);


--
-- Name: item; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.item (
    owner bigint NOT NULL,
    collection text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    value bytea NOT NULL
);


--
-- Name: lease; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.lease (
    job text NOT NULL COLLATE pg_catalog."C",
    holder text NOT NULL,
    epoch bigint NOT NULL,
    since timestamp with time zone NOT NULL,
    until timestamp with time zone NOT NULL
);


--
-- Name: lineage; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.lineage (
    one boolean NOT NULL,
    instance text,
    generation bigint DEFAULT 0 NOT NULL,
    accepted bigint DEFAULT 0 NOT NULL,
    CONSTRAINT lineage_one_check CHECK (one)
);


--
-- Name: meerkat_schema; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.meerkat_schema (
    one boolean NOT NULL,
    version integer NOT NULL,
    changed timestamp with time zone NOT NULL,
    prepared integer DEFAULT 10 NOT NULL,
    since timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT meerkat_schema_one_check CHECK (one)
);


--
-- Name: message; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message (
    id bigint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    owners bigint[],
    stanza bytea NOT NULL
)
PARTITION BY RANGE (id);


--
-- Name: message_2027_02; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_2027_02 (
    id bigint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    owners bigint[],
    stanza bytea NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.05');


--
-- Name: message_2027_03; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_2027_03 (
    id bigint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    owners bigint[],
    stanza bytea NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.05');


--
-- Name: message_2027_04; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_2027_04 (
    id bigint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    owners bigint[],
    stanza bytea NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.05');


--
-- Name: message_id; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.message_id
    START WITH 0
    INCREMENT BY 4096
    MINVALUE 0
    NO MAXVALUE
    CACHE 1;


--
-- Name: message_kept; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_kept (
    id bigint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    owners bigint[],
    stanza bytea NOT NULL
);


--
-- Name: message_rest; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_rest (
    id bigint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    owners bigint[],
    stanza bytea NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.05');


--
-- Name: message_text; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_text (
    id bigint NOT NULL,
    words tsvector NOT NULL
)
PARTITION BY RANGE (id);


--
-- Name: message_text_2027_02; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_text_2027_02 (
    id bigint NOT NULL,
    words tsvector NOT NULL
);


--
-- Name: message_text_2027_03; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_text_2027_03 (
    id bigint NOT NULL,
    words tsvector NOT NULL
);


--
-- Name: message_text_2027_04; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_text_2027_04 (
    id bigint NOT NULL,
    words tsvector NOT NULL
);


--
-- Name: message_text_rest; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_text_rest (
    id bigint NOT NULL,
    words tsvector NOT NULL
);


--
-- Name: outbox; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.outbox (
    place bigint NOT NULL,
    first bigint NOT NULL,
    written timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    events integer NOT NULL,
    content bytea NOT NULL,
    published integer DEFAULT 0 NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.01', autovacuum_vacuum_threshold='1000');
ALTER TABLE ONLY public.outbox ALTER COLUMN content SET STORAGE EXTERNAL;


--
-- Name: outbox_place_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.outbox ALTER COLUMN place ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.outbox_place_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: part; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.part (
    name text NOT NULL COLLATE pg_catalog."C",
    first bigint NOT NULL,
    behind bigint NOT NULL
);


--
-- Name: pubsub_entity; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.pubsub_entity (
    node bigint NOT NULL,
    relation bigint NOT NULL,
    jid text NOT NULL COLLATE pg_catalog."C",
    bare text NOT NULL COLLATE pg_catalog."C",
    state text NOT NULL
);


--
-- Name: pubsub_item; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.pubsub_item (
    node bigint NOT NULL,
    id text NOT NULL COLLATE pg_catalog."C",
    sequence bigint NOT NULL,
    published bigint NOT NULL,
    publisher text NOT NULL,
    bytes bigint NOT NULL,
    payload bytea NOT NULL
);


--
-- Name: pubsub_node; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.pubsub_node (
    number bigint NOT NULL,
    service text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    account bigint,
    version bigint DEFAULT 0 NOT NULL,
    sequence bigint DEFAULT 0 NOT NULL,
    audience bigint DEFAULT 0 NOT NULL,
    items bigint DEFAULT 0 NOT NULL,
    subscribers bigint DEFAULT 0 NOT NULL,
    bytes bigint DEFAULT 0 NOT NULL,
    sends_last bigint DEFAULT 0 NOT NULL,
    expires bigint DEFAULT 0 NOT NULL,
    config text DEFAULT '{}'::text NOT NULL
)
WITH (fillfactor='70');


--
-- Name: pubsub_node_number_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.pubsub_node ALTER COLUMN number ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.pubsub_node_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: pubsub_usage; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.pubsub_usage (
    account bigint NOT NULL,
    nodes bigint NOT NULL,
    bytes bigint NOT NULL
);


--
-- Name: roster; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.roster (
    owner bigint NOT NULL,
    contact text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL,
    groups text[] NOT NULL,
    subscription text NOT NULL,
    ask boolean NOT NULL,
    approved boolean NOT NULL,
    request bytea,
    listed boolean NOT NULL,
    changed bigint NOT NULL,
    CONSTRAINT roster_subscription_check CHECK ((subscription = ANY (ARRAY['none'::text, 'to'::text, 'from'::text, 'both'::text])))
);


--
-- Name: roster_removed; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.roster_removed (
    owner bigint NOT NULL,
    changed bigint NOT NULL,
    contact text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: secret; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.secret (
    owner bigint NOT NULL,
    hash text NOT NULL,
    salt bytea NOT NULL,
    iterations integer NOT NULL,
    stored_key bytea NOT NULL,
    server_key bytea NOT NULL,
    saslprep_stored_key bytea,
    saslprep_server_key bytea
);


--
-- Name: server_start; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.server_start (
    boot bigint NOT NULL,
    knows integer NOT NULL,
    started timestamp with time zone DEFAULT now() NOT NULL
);


--
-- Name: shared_item; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.shared_item (
    place bigint NOT NULL,
    collection text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    value bytea NOT NULL
);


--
-- Name: shared_item_place_seq; Type: SEQUENCE; Schema: public; Owner: -
--

ALTER TABLE public.shared_item ALTER COLUMN place ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.shared_item_place_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);


--
-- Name: shared_secret; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.shared_secret (
    name text NOT NULL COLLATE pg_catalog."C",
    value bytea NOT NULL
);


--
-- Name: text_progress; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.text_progress (
    one boolean NOT NULL,
    indexed bigint NOT NULL,
    CONSTRAINT text_progress_one_check CHECK (one)
);


--
-- Name: waiting; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.waiting (
    owner bigint NOT NULL,
    id bigint NOT NULL,
    bond smallint NOT NULL,
    CONSTRAINT waiting_bond_check CHECK (((bond >= 0) AND (bond <= 2)))
)
WITH (autovacuum_vacuum_scale_factor='0.05');


--
-- Name: archive_2027_02; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_2027_02 FOR VALUES FROM ('1888946749440000000') TO ('1891483464499200000');


--
-- Name: archive_2027_03; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_2027_03 FOR VALUES FROM ('1891483464499200000') TO ('1894291970457600000');


--
-- Name: archive_2027_04; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_2027_04 FOR VALUES FROM ('1894291970457600000') TO ('1897009879449600000');


--
-- Name: archive_rest; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_rest FOR VALUES FROM ('1897009879449600000') TO ('9223372036854775807');


--
-- Name: message_2027_02; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_2027_02 FOR VALUES FROM ('1888946749440000000') TO ('1891483464499200000');


--
-- Name: message_2027_03; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_2027_03 FOR VALUES FROM ('1891483464499200000') TO ('1894291970457600000');


--
-- Name: message_2027_04; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_2027_04 FOR VALUES FROM ('1894291970457600000') TO ('1897009879449600000');


--
-- Name: message_kept; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_kept FOR VALUES FROM ('0') TO ('1888946749440000000');


--
-- Name: message_rest; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_rest FOR VALUES FROM ('1897009879449600000') TO ('9223372036854775807');


--
-- Name: message_text_2027_02; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_2027_02 FOR VALUES FROM ('1888946749440000000') TO ('1891483464499200000');


--
-- Name: message_text_2027_03; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_2027_03 FOR VALUES FROM ('1891483464499200000') TO ('1894291970457600000');


--
-- Name: message_text_2027_04; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_2027_04 FOR VALUES FROM ('1894291970457600000') TO ('1897009879449600000');


--
-- Name: message_text_rest; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_rest FOR VALUES FROM ('1897009879449600000') TO ('9223372036854775807');


--
-- Data for Name: account; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.account (number, jid, domain, created, banned, last_logout, last_status, roster_epoch, roster_counter, roster_forgotten, epoch) FROM stdin;
1	apothecary@localhost	localhost	2027-01-04 14:32:59.146+00	\N	\N		-6174297376668779976	0	0	0
2	spam@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:00.318+00	\N	\N		0	0	0	0
3	sha1@localhost	localhost	2027-01-04 14:33:00.551+00	\N	\N		-6242101276636892653	0	0	0
4	sha256@localhost	localhost	2027-01-04 14:33:01.316+00	\N	\N		-4688573110222746517	0	0	0
5	sha512@localhost	localhost	2027-01-04 14:33:02.109+00	\N	\N		7551228372822433702	0	0	0
10	paris@localhost	localhost	2027-01-04 14:33:03.017+00	\N	\N		7107209588676351549	0	0	0
12	rosaline@localhost	localhost	2027-01-04 14:33:03.065+00	\N	\N		8794761310631953350	0	0	0
11	tybalt@localhost	localhost	2027-01-04 14:33:03.04+00	He fights in the street	\N		-8560670010311903673	0	0	0
25	balthasar@localhost	localhost	2027-01-04 14:33:04.755+00	\N	2027-01-04 14:33:07.074+00	anon	-2182606363064957765	1	0	0
31	admin-tokens@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:07.197+00	\N	\N		0	0	0	0
32	prince@padua.example	padua.example	2027-01-04 14:33:07.224+00	\N	\N		-8173810446957831508	0	0	0
33	bianca@padua.example	padua.example	2027-01-04 14:33:07.249+00	\N	\N		-2832104330205309919	0	0	0
34	broadcasts@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:07.27+00	\N	\N		0	0	0	0
35	domain-uploads-49960de5880e8c687434170f6476605b8fe4aeb9a28632c7995cf3ba831d9763@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:07.316+00	\N	\N		0	0	0	0
37	delivered@conference.localhost	conference.localhost	2027-01-04 14:33:09.172+00	\N	\N		0	0	0	0
39	pending@conference.localhost	conference.localhost	2027-01-04 14:33:09.299+00	\N	\N		0	0	0	0
16	ball@conference.localhost	conference.localhost	2027-01-04 14:33:03.986+00	\N	\N		0	0	0	1
8	mercutio@localhost	localhost	2027-01-04 14:33:02.971+00	\N	2027-01-04 14:33:03.265+00	a plague o' both your houses	1929102215515424863	1	0	0
19	feast@conference.localhost	conference.localhost	2027-01-04 14:33:04.339+00	\N	\N		0	0	0	1
6	juliet@localhost	localhost	2027-01-04 14:33:02.919+00	\N	2027-01-04 14:33:03.719+00	in the chapel	6050502809361825612	6	0	0
7	romeo@localhost	localhost	2027-01-04 14:33:02.946+00	\N	2027-01-04 14:33:03.859+00	banished	2795586158343485145	4	0	0
17	invites@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:04.118+00	\N	\N		0	0	0	0
18	domains@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:04.15+00	\N	\N		0	0	0	0
20	uploads,gate.localhost@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:04.424+00	\N	\N		0	0	0	0
15	herald@localhost	localhost	2027-01-04 14:33:03.446+00	\N	2027-01-04 14:33:04.533+00	anon	2638911133815518690	0	0	0
14	peter@localhost	localhost	2027-01-04 14:33:03.423+00	\N	2027-01-04 14:33:04.613+00	anon	-4346033203412799739	0	0	0
13	capulet@localhost	localhost	2027-01-04 14:33:03.395+00	\N	2027-01-04 14:33:04.614+00	to bed	-6762647598390121474	1	0	0
22	occupant-ids@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:04.692+00	\N	\N		0	0	0	0
23	names@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:04.694+00	\N	\N		0	0	0	0
27	bans@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:04.796+00	\N	\N		0	0	0	0
26	potpan@localhost	localhost	2027-01-04 14:33:04.777+00	He shifts no trencher	\N		-7859102266971148054	0	0	0
9	nurse@localhost	localhost	2027-01-04 14:33:02.993+00	\N	2027-01-04 14:33:06.702+00	anon	2996837595700461081	0	0	0
28	street@muclight.localhost	muclight.localhost	2027-01-04 14:33:06.721+00	\N	\N		0	0	0	0
29	servants@conference.localhost	conference.localhost	2027-01-04 14:33:06.835+00	\N	\N		0	0	0	0
30	groups@meerkat.invalid	meerkat.invalid	2027-01-04 14:33:06.841+00	\N	\N		0	0	0	0
24	abram@localhost	localhost	2027-01-04 14:33:04.732+00	\N	\N		3528758566057699505	1	0	0
\.


--
-- Data for Name: account_removed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.account_removed (number, removed) FROM stdin;
21	2027-01-04 14:33:04.703019+00
36	2027-01-04 14:33:09.161612+00
38	2027-01-04 14:33:09.295882+00
\.


--
-- Data for Name: archive_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.archive_2027_02 (owner, id, peer, sent) FROM stdin;
7	1888947378585600001	-5700455201014522771	t
6	1888947378585600001	2131106466418351322	f
7	1888947378585604097	-5700455201014522771	t
6	1888947378585604097	2131106466418351322	f
7	1888947378585608193	-5700455201014522771	t
6	1888947378585608193	2131106466418351322	f
7	1888947378585608194	-5700455201014522771	t
6	1888947378585608194	2131106466418351322	f
16	1888947378585612289	1517317386412546854	f
14	1888947378585616385	9052087301741296856	t
13	1888947378585616385	4239025646773106716	f
14	1888947378585620481	9052087301741296856	t
13	1888947378585620481	4239025646773106716	f
14	1888947378585620482	9052087301741296856	t
13	1888947378585620482	4239025646773106716	f
19	1888947378585624577	9052087301741296856	f
15	1888947378585628673	4239025646773106716	t
14	1888947378585628673	8559711233151048071	f
28	1888947378585636865	5532999193831414244	f
28	1888947378585640961	5532999193831414244	f
29	1888947378585645057	5532999193831414244	f
33	1888947378585649153	5282489041802576727	f
32	1888947378585653249	5282489041802576727	f
\.


--
-- Data for Name: archive_2027_03; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.archive_2027_03 (owner, id, peer, sent) FROM stdin;
\.


--
-- Data for Name: archive_2027_04; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.archive_2027_04 (owner, id, peer, sent) FROM stdin;
\.


--
-- Data for Name: archive_rest; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.archive_rest (owner, id, peer, sent) FROM stdin;
\.


--
-- Data for Name: blocked; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.blocked (owner, jid) FROM stdin;
6	paris@localhost
6	montague.example
13	anna♥@montague.example
\.


--
-- Data for Name: cluster; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cluster (one, identity, begun_by, begun) FROM stdin;
t	ef3aa2805228323f984cd6f1cc2fa0ba	1	2027-01-04 14:33:00.210922+00
\.


--
-- Data for Name: cluster_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cluster_node (id, name, address, state, changed) FROM stdin;
1	meerkat@meerkat-0	127.9.99.1:4369	member	2027-01-04 14:33:00.427705+00
\.


--
-- Data for Name: cold_file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cold_file (number, place, first, last, oldest, newest, messages, entries, bytes, index_at, sum, stale) FROM stdin;
1	disk:802910250a33f4aa622e63335867dc7e0eec083c.887b3b0842776b73	1	1888946749439999999	1793527200000	1799073183482	9	14	745	684	c123e79f703c141e0413637dafe02a02ed239e7a868aab9917051449d4d95dd9	0
\.


--
-- Data for Name: cold_note; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cold_note (place, due) FROM stdin;
\.


--
-- Data for Name: cold_part; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cold_part (owner, file, first, last, entries) FROM stdin;
1	1	1880649574851280897	1880649763829841924	4
6	1	1886464962263515137	1886464962348449793	4
7	1	1886464962263515137	1886464962348449793	4
13	1	1886464962469036033	1886464962469036033	1
14	1	1886464962469036033	1886464962469036033	1
\.


--
-- Data for Name: committed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.committed (boot, slot, node, number, void, first_id, "time") FROM stdin;
7012133163789546754	10	vm	3	f	\N	2027-01-04 14:32:59.673202+00
137458319570448920	0	vm	1	f	1886464959098912769	2027-01-04 14:33:00.270549+00
137458319570448920	9	vm	2	f	\N	2027-01-04 14:33:00.322635+00
137458319570448920	10	vm	8	f	\N	2027-01-04 14:33:00.626118+00
1000212254085751101	0	vm	1	f	1886464960064651265	2027-01-04 14:33:01.191342+00
7440257521557829118	10	vm	99	f	\N	2027-01-04 14:33:05.981243+00
1000212254085751101	10	vm	9	f	\N	2027-01-04 14:33:01.398978+00
4525053350643168266	10	vm	2	f	\N	2027-01-04 14:33:01.979213+00
4525053350643168266	0	vm	1	f	1886464960905609217	2027-01-04 14:33:01.986505+00
7440257521557829118	9	vm	13	f	\N	2027-01-04 14:33:03.603972+00
4525053350643168266	9	vm	7	f	\N	2027-01-04 14:33:02.179037+00
2513868716714242874	0	vm	2	f	1888947378585661441	2027-01-04 14:33:13.99421+00
2513868716714242874	9	vm	30	f	\N	2027-01-04 14:33:14.35564+00
7440257521557829118	0	vm	14	f	1888947378585628673	2027-01-04 14:33:04.484367+00
3640941604389516457	0	vm	6	f	1888947378585653249	2027-01-04 14:33:07.292596+00
3640941604389516457	10	vm	60	f	\N	2027-01-04 14:33:08.379852+00
3640941604389516457	9	vm	3	f	\N	2027-01-04 14:33:06.899432+00
2513868716714242874	10	vm	2	f	\N	2027-01-04 14:33:08.98985+00
\.


--
-- Data for Name: file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.file (name, owner, title, media_type, size, created, awaited_until, expires, stored, blob) FROM stdin;
42a72be273a54acba197cfaea7faf200da24eaa7	7	sonnet.txt	text/plain	10	2027-01-04 14:33:03.686+00	2027-01-04 15:38:03+00	\N	t	disk:42a72be273a54acba197cfaea7faf200da24eaa7.610d4345680a5821
6bdc7056bcf68053ea3e61ddd70cee58fd8d89db	13	avatar.txt	text/plain	10	2027-01-04 14:33:04.376+00	2027-01-04 15:38:04+00	\N	t	disk:6bdc7056bcf68053ea3e61ddd70cee58fd8d89db.f20b17fa6a727079
a824defd785da5721ea4486540f15e793a81d0ab	20	login.txt	text/plain	9	2027-01-04 14:33:04.426+00	2027-01-04 15:38:04+00	\N	t	disk:a824defd785da5721ea4486540f15e793a81d0ab.730ff8ee5d45e31b
bccd9758db492b692184a9e746acb9cccf585e1c	35	decree.txt	text/plain	10	2027-01-04 14:33:07.317+00	2027-01-04 15:38:07+00	\N	t	disk:bccd9758db492b692184a9e746acb9cccf585e1c.51922b9ec40a0694
\.


--
-- Data for Name: former_id; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.former_id (owner, id, hash) FROM stdin;
1	1880649574851280897	1112717929479275353
1	1880649763829841924	1919630240974513229
\.


--
-- Data for Name: idempotency_key; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.idempotency_key (hash, expires, value) FROM stdin;
\.


--
-- Data for Name: item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.item (owner, collection, key, value) FROM stdin;
13	privacy	lists	\\x7b226c69737473223a7b2266657564223a5b7b226f72646572223a312c22616c6c6f77223a66616c73652c227375626a656374223a7b2267726f7570223a22466f6573227d2c2274726166666963223a5b226d657373616765225d7d2c7b226f72646572223a322c22616c6c6f77223a66616c73652c227375626a656374223a7b22737562736372697074696f6e223a224e6f6e65227d2c2274726166666963223a5b2270726573656e63652d696e222c226971225d7d2c7b226f72646572223a332c22616c6c6f77223a747275652c227375626a656374223a226576657279626f6479222c2274726166666963223a5b5d7d5d7d2c2264656661756c74223a2266657564222c22616374697665223a7b7d7d
6	vcard	vCard	\\x3c764361726420786d6c6e733d2776636172642d74656d70273e3c464e3e4a756c69657420436170756c65743c2f464e3e3c4e49434b4e414d453ee382b8e383a5e383aae382a8e38383e383883c2f4e49434b4e414d453e3c2f76436172643e
6	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
6	private	notes urn:example:notes	\\x3c6e6f74657320786d6c6e733d2775726e3a6578616d706c653a6e6f746573273e5377656172206e6f7420627920746865206d6f6f6e3c2f6e6f7465733e
7	archive	preferences	\\x3c707265667320786d6c6e733d2775726e3a786d70703a6d616d3a32272064656661756c743d27616c77617973273e3c616c776179733e3c6a69643e6a756c696574406c6f63616c686f73743c2f6a69643e3c2f616c776179733e3c6e657665723e3c6a69643e6e75727365406c6f63616c686f73743c2f6a69643e3c2f6e657665723e3c2f70726566733e
9	device	fffb59c0601b	\\x7b22736f667477617265223a22417070222c226e616d65223a2250686f6e65222c2266697273745365656e223a313739393037333138333933382c226c6173745365656e223a313739393037333138333933382c2270617373776f7264223a7b2273616c74223a226631316638313733633864323866646137613034336437316162313530333266222c22756e74696c223a6e756c6c7d2c2263757272656e74223a6e756c6c2c226e657874223a7b226e6f6e6365223a223733333165663233326431633532366135616363643831316365353530376637222c226d656368616e69736d223a2248542d5348412d3235362d4e4f4e45222c22697373756564223a313739393037333138333933382c2265787069726573223a323131343433333138333933382c226772616e74223a7b2273616c74223a226631316638313733633864323866646137613034336437316162313530333266222c22756e74696c223a6e756c6c7d7d7d
9	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a31343932383130383633363533333430303632322c227265736f75726365223a226b69746368656e2f666666623539633036303162227d2c2273657276696365223a22707573682e6578616d706c65222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
13	spam reports	reports	\\x5b7b2274696d65223a313739393037333138343331382c226a6964223a22616e6e61e299a5406d6f6e74616775652e6578616d706c65222c22726561736f6e223a227370616d222c2274657874223a22536572656e61646573222c227374616e7a61496473223a5b2231225d7d5d
16	affiliation	nurse@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22416e67656c696361222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
19	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c22707562737562223a22786d70703a7075627375622e6c6f63616c686f73743f3b6e6f64653d6e657773222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a312c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
19	listing		\\x7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
16	affiliation	montague.example	\\x7b22616666696c696174696f6e223a226f757463617374222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a322c2273696e6365223a307d
16	room		\\x7b22636f6e666967223a7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a322c22666f72676f7474656e223a322c226c6f636b6564556e74696c223a302c227375626a656374223a223c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720747970653d2767726f757063686174273e3c7375626a6563743e4d61736b733c2f7375626a6563743e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d275a3237384e575777524a4e2d6d79314b625831346a316467272f3e3c64656c617920786d6c6e733d2775726e3a786d70703a64656c6179272066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f737427207374616d703d27323032372d30312d30345431343a33333a30342e3037325a272f3e3c2f6d6573736167653e222c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
16	listing		\\x7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
17	invite	4775e9dc9e9db6073a1256a158237522	\\x7b22646f6d61696e223a226c6f63616c686f7374222c22696e7669746572223a6e756c6c2c22757365726e616d65223a2262656e766f6c696f222c22726567697374657273223a747275652c2273756273637269626573223a66616c73652c2265787069726573223a323131343433333138343131362c2275736573223a317d
18	domain	mantua.example	\\x7b227374617465223a22656e61626c6564222c226365727469666963617465223a6e756c6c2c226368616e676564223a313739393037333138343134397d
14	retracted	1886464962469036033	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032372d30312d30345431343a33333a30342e3234385a272f3e3c2f6d6573736167653e
13	retracted	1886464962469036033	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032372d30312d30345431343a33333a30342e3234385a272f3e3c2f6d6573736167653e
13	inbox		\\x7b227468726f756768223a313838383934373337383538353632303438322c227065657273223a7b227065746572406c6f63616c686f7374223a7b226c617374223a313838383934373337383538353632303438312c2274696d65223a313739393037333138343239302c227265636569766564223a322c22756e72656164223a312c227365656e223a302c22636f7272656374696f6e223a313838383934373337383538353632303438327d7d7d
19	affiliation	capulet@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22486f7374222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
23	deleted name	ade5473e8d5fdb781dcfdabcea58f1cb	\\x31373939303733313834363934
27	timed ban	potpan@localhost	\\x7b22726561736f6e223a22486520736869667473206e6f207472656e63686572222c22756e74696c223a343935323637333138343739357d
19	affiliation	peter@localhost	\\x7b22616666696c696174696f6e223a226e6f6e65222c226e69636b223a225065746572222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a313838383934373337383538353632343537372c226f66666c696e65223a747275657d
13	profile uploads		\\x5b2236626463373035366263663638303533656133653631646464373063656535386664386438396462225d
13	push-extensions	17225899086290216837	\\x7b22656e6372797074696f6e223a7b226b6579223a22414141414141414141414141414141414141414141413d3d222c226d61784279746573223a6e756c6c7d2c2268617343616c6c73223a747275652c226861735072696f72697479223a66616c73652c2269676e6f726573556e6b6e6f776e223a66616c73652c226d75746564223a5b226e75727365406c6f63616c686f7374225d2c22726f6f6d73223a6e756c6c7d
13	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a31373232353839393038363239303231363833372c227265736f75726365223a2270686f6e65227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f70757368222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
14	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a31353536333430383135383536373039363135332c227265736f75726365223a226b69746368656e227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f6f6c64222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a302c2272656a65637465645f73696e6365223a313739393037333138343438377d5d2c22656e64706f696e7473223a5b5d7d
18	domain	rome.example	\\x7b227374617465223a2264697361626c6564222c226365727469666963617465223a6e756c6c2c226368616e676564223a313739393037333138343837327d
2	own spam entry	spam.example	\\x7b22616c6c6f77223a66616c73652c2274696d65223a313739393037333138343839367d
2	own spam entry	friar@spam.example	\\x7b22616c6c6f77223a747275652c2274696d65223a313739393037333138343931377d
2	spam list head	own	\\x7b2276657273696f6e223a333237323432353338342c2266657463686564223a6e756c6c2c226572726f72223a6e756c6c2c2264656c65746564223a66616c73657d
2	spam list	8a163da557b32201edf6801c30ead292 15	\\x224a6f45734e4f33543432756a442b7a78566449744c773d3d22
28	affiliation	abram@localhost	\\x7b22616666696c696174696f6e223a226d656d626572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a307d
28	affiliation	balthasar@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a307d
18	domain admin	padua.example	\\x7b2268617368223a22536861323536222c2273616c74223a5b31382c38342c34372c32372c3231372c3130322c3136372c33372c3132302c36382c3132352c36332c36312c3137372c3135302c3232305d2c22697465726174696f6e73223a343039362c2273746f7265645f6b6579223a5b39352c34322c34312c35392c3235332c31322c3234312c3232352c3139312c39392c33312c3234322c31322c3135352c3230352c34332c3232352c34362c332c37362c36332c36332c35312c3135302c34392c36322c3139372c34332c3232392c32362c37322c37315d2c227365727665725f6b6579223a5b37322c3232352c3233382c3130372c3131332c3230312c3135312c3130342c3137322c37332c35312c38372c3133392c3139392c3133302c39362c3137322c3230362c32352c3230332c3235332c3233362c3138352c3233332c3135312c3130372c3131312c3131382c36302c36382c36302c3135365d2c227361736c70726570223a6e756c6c7d
25	groups	grants	\\x7b227265766973696f6e223a313739393037333138363839392c22636f6e7461637473223a7b22616272616d406c6f63616c686f7374223a7b226163636f756e74223a32342c226c6162656c73223a5b2253657276616e7473225d7d7d2c22726f6f6d73223a7b2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374223a7b22726f6f6d223a32392c22616666696c696174696f6e223a747275652c22626f6f6b6d61726b223a747275652c22646f6e65223a747275657d7d7d
28	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a747275652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a747275652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a312c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b22726f6f6d6e616d65223a22556e7469746c6564222c227375626a656374223a22227d2c2266726f7a656e223a747275652c226d75746564223a7b22616272616d406c6f63616c686f7374223a7b22756e74696c223a343935323637333138363737332c22726561736f6e223a225175617272656c73227d7d2c2262616e6e6564223a7b22706f7470616e406c6f63616c686f7374223a7b22726561736f6e223a2249646c65227d7d2c2264657374726f796564223a6e756c6c7d
25	groups	ready	\\x6e756c6c
30	applied groups	localhost	\\x7b227265766973696f6e223a313739393037333138363839392c22636f6e7461637473223a3530307d
17	invite	24bbeee2b3bc4b394c2cc6cda71d5c19	\\x7b22646f6d61696e223a226c6f63616c686f7374222c22696e7669746572223a6e756c6c2c22757365726e616d65223a6e756c6c2c22726567697374657273223a747275652c2273756273637269626573223a66616c73652c2267726f757073223a7b2253657276616e7473223a313739393037333138363834337d2c2265787069726573223a323131343433333138373032312c2275736573223a337d
29	affiliation	abram@localhost	\\x7b22616666696c696174696f6e223a226d656d626572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
24	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
24	inbox	rooms	\\x7b2266696c74657273223a363231323239373439303935393336393538322c22726f6f6d73223a7b223238223a5b313838383934373337383538353634303936312c31373430393436333631363837393331393937312c322c66616c73652c5b313838383934373337383538353634303936312c313739393037333138363735312c322c6e756c6c5d5d2c223239223a5b313838383934373337383538353634353035372c31343235373438373733343830323935303939382c312c66616c73652c5b313838383934373337383538353634353035372c313739393037333138373037312c312c6e756c6c5d5d7d7d
30	domain groups	localhost	\\x7b227265766973696f6e223a313739393037333138363839392c2267726f757073223a7b2253657276616e7473223a7b226964223a313739393037333138363834332c2265766572796f6e65223a66616c73652c226d656d62657273223a7b22616272616d406c6f63616c686f7374223a32342c2262616c746861736172406c6f63616c686f7374223a32357d2c2273686f776e546f223a5b2253657276616e7473225d2c22726f6f6d223a7b226a6964223a2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374222c226e756d626572223a32392c2264657374726f796564223a66616c73657d2c227265616368223a22636f6e7461637473227d7d7d
24	groups	ready	\\x6e756c6c
24	groups	grants	\\x7b227265766973696f6e223a313739393037333138363839392c22636f6e7461637473223a7b2262616c746861736172406c6f63616c686f7374223a7b226163636f756e74223a32352c226c6162656c73223a5b2253657276616e7473225d7d7d2c22726f6f6d73223a7b2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374223a7b22726f6f6d223a32392c22616666696c696174696f6e223a747275652c22626f6f6b6d61726b223a747275652c22646f6e65223a747275657d7d7d
29	room		\\x7b22636f6e666967223a7b226e616d65223a2253657276616e7473222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a747275652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a747275652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a322c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
29	affiliation	balthasar@localhost	\\x7b22616666696c696174696f6e223a226d656d626572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a322c2273696e6365223a307d
25	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
18	domain	padua.example	\\x7b227374617465223a22656e61626c6564222c226365727469666963617465223a6e756c6c2c226368616e676564223a313739393037333138373134302c22686f737454797065223a22756e6976657273697479227d
31	admin tokens	billing	\\x7b2268617368223a2234323539363461376439643366663266316464343065643362636663313330383836666335336135323436656237396538396463313431343334613933643465222c22726f6c65223a226d6f6e69746f72222c22646f6d61696e73223a5b2270616475612e6578616d706c65225d2c2263726561746564223a313739393037333138373139362c2265787069726573223a343935323637333138373139367d
34	broadcast ids		\\x31
39	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830313636353138393239392c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
34	broadcasts padua.example	1	\\x7b226964223a312c226e616d65223a22646563726565222c226d657373616765223a7b2273656e646572223a227072696e63654070616475612e6578616d706c65222c227375626a656374223a225065616365222c22626f6479223a22416c6c206d656e20646570617274227d2c2272617465223a3130302c2263726561746564223a313739393037333138373237332c22726563697069656e7473223a322c2270726f6772657373223a7b227374617465223a2246494e4953484544222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c227265766973696f6e223a322c2273746172746564223a313739393037333138373237362c2273746f70706564223a313739393037333138373239342c22726561736f6e223a6e756c6c2c226166746572223a227072696e63654070616475612e6578616d706c65222c2270726f636573736564223a322c2272656a6563746564223a307d7d
2	spam list head	8a163da557b32201edf6801c30ead292	\\x7b2276657273696f6e223a333431323335353632312c2266657463686564223a313739393037333138363539322c226572726f72223a226661696c656420746f20666574636820746865206974656d733a206974656d2d6e6f742d666f756e6420287468657265206973206e6f2073756368206e6f646529222c2264656c65746564223a66616c73657d
37	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830313636353138393137312c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
\.


--
-- Data for Name: lease; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lease (job, holder, epoch, since, until) FROM stdin;
expiry	vm process 1694 7b8d2a4a	6	2027-01-04 14:33:08.987378+00	2027-01-04 14:33:14.32349+00
cold	vm process 1694 7b8d2a4a	2	2027-01-04 14:33:09.983544+00	2027-01-04 14:33:14.325143+00
outbox	vm process 1694 8d2dc3fc	6	2027-01-04 14:33:08.988137+00	2027-01-04 14:33:14.344057+00
\.


--
-- Data for Name: lineage; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lineage (one, instance, generation, accepted) FROM stdin;
t	7726960463964796025/1/1799073179034759/5/16790	0	0
\.


--
-- Data for Name: meerkat_schema; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.meerkat_schema (one, version, changed, prepared, since) FROM stdin;
t	22	2027-01-04 14:32:59.275853+00	22	2027-01-04 14:32:59.275853+00
\.


--
-- Data for Name: message_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_2027_02 (id, "time", owners, stanza) FROM stdin;
1888947378585600001	2027-01-04 14:33:03.644+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e
1888947378585604097	2027-01-04 14:33:03.734+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e
1888947378585608193	2027-01-04 14:33:03.778+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e
1888947378585608194	2027-01-04 14:33:03.779+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e
1888947378585612289	2027-01-04 14:33:04.078+00	{16}	\\x3c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d275a3237384e575777524a4e2d6d79314b625831346a316467272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f666666623539633036303162272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313832363536303834272f3e3c2f6d6573736167653e
1888947378585616385	2027-01-04 14:33:04.248+00	{14,13}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e
1888947378585620481	2027-01-04 14:33:04.29+00	{14,13}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e
1888947378585620482	2027-01-04 14:33:04.29+00	{14,13}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e
1888947378585624577	2027-01-04 14:33:04.372+00	{19}	\\x3c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d277531377154395f456251644c476a4f634a2d707834675637272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313832363536303936272f3e3c2f6d6573736167653e
1888947378585628673	2027-01-04 14:33:04.482+00	{15,14}	\\x3c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e
1888947378585636865	2027-01-04 14:33:06.716+00	{28}	\\x3c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f73742720747970653d2767726f757063686174273e3c7820786d6c6e733d2775726e3a786d70703a6d75636c696768743a3023616666696c696174696f6e73273e3c76657273696f6e3e32382d313c2f76657273696f6e3e3c7573657220616666696c696174696f6e3d276d656d626572273e616272616d406c6f63616c686f73743c2f757365723e3c7573657220616666696c696174696f6e3d276f776e6572273e62616c746861736172406c6f63616c686f73743c2f757365723e3c2f783e3c626f64792f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313836333936353533272f3e3c2f6d6573736167653e
1888947378585640961	2027-01-04 14:33:06.751+00	{28}	\\x3c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742f62616c746861736172406c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f7374272069643d2730316132653131652d343362662d376265612d393839352d3335316436613530343738662720747970653d2767726f757063686174273e3c626f64793e506172742c20666f6f6c733c2f626f64793e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313836333936353535272f3e3c2f6d6573736167653e
1888947378585645057	2027-01-04 14:33:07.071+00	{29}	\\x3c6d6573736167652066726f6d3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742f42616c7468617361722720746f3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e446f20796f75206269746520796f7572207468756d622061742075733c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d2732374779414f5531706a75306c314733394c76616b457352272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276d656d6265722720726f6c653d277061727469636970616e7427206a69643d2762616c746861736172406c6f63616c686f73742f737472656574272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313836333936353636272f3e3c2f6d6573736167653e
1888947378585649153	2027-01-04 14:33:07.28+00	{33}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d32366432343032346138316461323437643766636532663830373464646235362720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3236643234303234613831646132343764376663653266383037346464623536272f3e3c2f6d6573736167653e
1888947378585653249	2027-01-04 14:33:07.289+00	{32}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d30383037383563666637333063363837306665303937656562343566336364392720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3038303738356366663733306336383730666530393765656234356633636439272f3e3c2f6d6573736167653e
\.


--
-- Data for Name: message_2027_03; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_2027_03 (id, "time", owners, stanza) FROM stdin;
\.


--
-- Data for Name: message_2027_04; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_2027_04 (id, "time", owners, stanza) FROM stdin;
\.


--
-- Data for Name: message_kept; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_kept (id, "time", owners, stanza) FROM stdin;
\.


--
-- Data for Name: message_rest; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_rest (id, "time", owners, stanza) FROM stdin;
\.


--
-- Data for Name: message_text_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_2027_02 (id, words) FROM stdin;
1888947378585600001	'@6' '@7' 'is' 'it' 'lady' 'love' 'my' 'o'
1888947378585604097	'1' '@6' '@7' 'he' 'waits'
1888947378585608193	'2' '@6' '@7' 'he' 'waits'
1888947378585608194	'3' '@6' '@7' 'he' 'waits'
1888947378585612289	'@16' 'a' 'craves' 'mother' 'with' 'word' 'you' 'your'
1888947378585620481	'@13' '@14' 'wednesday'
1888947378585620482	'@13' '@14' 'thursday'
1888947378585624577	'@19' 'gentlemen' 'welcome'
1888947378585628673	'@14' '@15' 'about' 'go' 'trudge'
1888947378585640961	'@28' 'fools' 'part'
1888947378585645057	'@29' 'at' 'bite' 'do' 'thumb' 'us' 'you' 'your'
1888947378585649153	'@33' 'all' 'depart' 'men'
1888947378585653249	'@32' 'all' 'depart' 'men'
\.


--
-- Data for Name: message_text_2027_03; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_2027_03 (id, words) FROM stdin;
\.


--
-- Data for Name: message_text_2027_04; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_2027_04 (id, words) FROM stdin;
\.


--
-- Data for Name: message_text_rest; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_rest (id, words) FROM stdin;
\.


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox (place, first, written, events, content, published) FROM stdin;
1	0	2027-01-04 14:33:00.562844+00	1	\\x01020089d7f888ae340e73686131406c6f63616c686f737400	0
2	0	2027-01-04 14:33:01.326136+00	1	\\x01020088ddf888ae3410736861323536406c6f63616c686f737400	0
3	0	2027-01-04 14:33:02.120968+00	1	\\x010200a6e3f888ae3410736861353132406c6f63616c686f737400	0
4	0	2027-01-04 14:33:02.924738+00	1	\\x010200c9e9f888ae34106a756c696574406c6f63616c686f737400	0
5	0	2027-01-04 14:33:02.948131+00	1	\\x010200e3e9f888ae340f726f6d656f406c6f63616c686f737400	0
6	0	2027-01-04 14:33:02.973213+00	1	\\x010200fce9f888ae34126d6572637574696f406c6f63616c686f737400	0
7	0	2027-01-04 14:33:02.995388+00	1	\\x01020092eaf888ae340f6e75727365406c6f63616c686f737400	0
8	0	2027-01-04 14:33:03.018919+00	1	\\x010200a9eaf888ae340f7061726973406c6f63616c686f737400	0
9	0	2027-01-04 14:33:03.041867+00	1	\\x010200c0eaf888ae3410747962616c74406c6f63616c686f737400	0
10	0	2027-01-04 14:33:03.067105+00	1	\\x010200d9eaf888ae3412726f73616c696e65406c6f63616c686f737400	0
11	0	2027-01-04 14:33:03.090169+00	1	\\x010201f0eaf888ae340f7061726973406c6f63616c686f737400	0
12	0	2027-01-04 14:33:03.110049+00	1	\\x01020285ebf888ae3410747962616c74406c6f63616c686f73741848652066696768747320696e2074686520737472656574	0
13	1886464962263515137	2027-01-04 14:33:03.291755+00	1	\\x010100b5ecf888ae343e33009a013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e42757420736f66742c2077686174206c69676874207468726f75676820796f6e6465722077696e646f7720627265616b733f3c2f626f64793e3c2f6d6573736167653e	0
14	1886464962302312449	2027-01-04 14:33:03.328306+00	1	\\x010100deecf888ae343e33008f013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e49742069732074686520656173742026616d703b204a756c696574206973207468652073756e2e3c2f626f64793e3c2f6d6573736167653e	0
15	1886464962302316545	2027-01-04 14:33:03.33013+00	1	\\x010100e1ecf888ae34363b0091013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4f20526f6d656f2c20526f6d656f2c207768657265666f7265206172742074686f7520526f6d656f3f3c2f626f64793e3c2f6d6573736167653e	0
16	1886464962348449793	2027-01-04 14:33:03.372316+00	1	\\x0101008aedf888ae34363b0084013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793ee2809e576173206973742065696e204e616d653fe2809c20f09f8cb93c2f626f64793e3c2f6d6573736167653e	0
17	0	2027-01-04 14:33:03.399403+00	1	\\x010200a4edf888ae3411636170756c6574406c6f63616c686f737400	0
18	0	2027-01-04 14:33:03.425481+00	1	\\x010200c0edf888ae340f7065746572406c6f63616c686f737400	0
19	0	2027-01-04 14:33:03.447854+00	1	\\x010200d6edf888ae3410686572616c64406c6f63616c686f737400	0
20	1886464962469036033	2027-01-04 14:33:03.48759+00	1	\\x010100faedf888ae34766b007e3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c626f64793e4f75742c20796f7520626167676167653c2f626f64793e3c2f6d6573736167653e	0
21	1888947378585600001	2027-01-04 14:33:03.646608+00	1	\\x0101009ceff888ae343e330088013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e	0
22	1888947378585604097	2027-01-04 14:33:03.738806+00	1	\\x010100f6eff888ae343e33006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e	0
23	1888947378585608193	2027-01-04 14:33:03.780282+00	2	\\x010100a2f0f888ae343e33006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e0101a3f0f888ae343e33006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e	0
24	1888947378585612289	2027-01-04 14:33:04.083415+00	1	\\x010100cef2f888ae34820100ac033c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d275a3237384e575777524a4e2d6d79314b625831346a316467272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f666666623539633036303162272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313832363536303834272f3e3c2f6d6573736167653e	0
25	1888947378585616385	2027-01-04 14:33:04.259084+00	1	\\x010100f8f3f888ae34766b009e013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e	0
26	1888947378585620481	2027-01-04 14:33:04.298107+00	2	\\x010100a2f4f888ae34766b00743c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e0101a2f4f888ae34766b00a9013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e	0
27	1888947378585624577	2027-01-04 14:33:04.373283+00	1	\\x010100f4f4f888ae349a010092033c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d277531377154395f456251644c476a4f634a2d707834675637272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313832363536303936272f3e3c2f6d6573736167653e	0
28	1888947378585628673	2027-01-04 14:33:04.484818+00	1	\\x010100e2f5f888ae347e7300793c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e	0
29	0	2027-01-04 14:33:04.659677+00	1	\\x0102008ef7f888ae341173616d70736f6e406c6f63616c686f737400	0
30	0	2027-01-04 14:33:04.708666+00	1	\\x010204bff7f888ae341173616d70736f6e406c6f63616c686f737400	0
31	0	2027-01-04 14:33:04.73413+00	1	\\x010200ddf7f888ae340f616272616d406c6f63616c686f737400	0
32	0	2027-01-04 14:33:04.756698+00	1	\\x010200f3f7f888ae341362616c746861736172406c6f63616c686f737400	0
33	0	2027-01-04 14:33:04.779419+00	1	\\x0102008af8f888ae3410706f7470616e406c6f63616c686f737400	0
34	0	2027-01-04 14:33:04.8018+00	1	\\x010202a0f8f888ae3410706f7470616e406c6f63616c686f737416486520736869667473206e6f207472656e63686572	0
35	1888947378585636865	2027-01-04 14:33:06.728411+00	1	\\x0101009c87f988ae34e20100cb033c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f73742720747970653d2767726f757063686174273e3c7820786d6c6e733d2775726e3a786d70703a6d75636c696768743a3023616666696c696174696f6e73273e3c76657273696f6e3e32382d313c2f76657273696f6e3e3c7573657220616666696c696174696f6e3d276d656d626572273e616272616d406c6f63616c686f73743c2f757365723e3c7573657220616666696c696174696f6e3d276f776e6572273e62616c746861736172406c6f63616c686f73743c2f757365723e3c2f783e3c626f64792f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313836333936353533272f3e3c2f6d6573736167653e	0
36	1888947378585640961	2027-01-04 14:33:06.753376+00	1	\\x010100bf87f988ae34e20100ee023c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742f62616c746861736172406c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f7374272069643d2730316132653131652d343362662d376265612d393839352d3335316436613530343738662720747970653d2767726f757063686174273e3c626f64793e506172742c20666f6f6c733c2f626f64793e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313836333936353535272f3e3c2f6d6573736167653e	0
37	1888947378585645057	2027-01-04 14:33:07.072197+00	1	\\x010100ff89f988ae34ea0100a8033c6d6573736167652066726f6d3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742f42616c7468617361722720746f3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e446f20796f75206269746520796f7572207468756d622061742075733c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d2732374779414f5531706a75306c314733394c76616b457352272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276d656d6265722720726f6c653d277061727469636970616e7427206a69643d2762616c746861736172406c6f63616c686f73742f737472656574272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939303733313836333936353636272f3e3c2f6d6573736167653e	0
38	0	2027-01-04 14:33:07.227759+00	1	\\x010200998bf988ae34147072696e63654070616475612e6578616d706c6500	0
39	0	2027-01-04 14:33:07.251445+00	1	\\x010200b28bf988ae34146269616e63614070616475612e6578616d706c6500	0
40	1888947378585649153	2027-01-04 14:33:07.28339+00	1	\\x010100d08bf988ae348b02008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d32366432343032346138316461323437643766636532663830373464646235362720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3236643234303234613831646132343764376663653266383037346464623536272f3e3c2f6d6573736167653e	0
41	1888947378585653249	2027-01-04 14:33:07.293055+00	1	\\x010100d98bf988ae348302008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d30383037383563666637333063363837306665303937656562343566336364392720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3038303738356366663733306336383730666530393765656234356633636439272f3e3c2f6d6573736167653e	0
42	0	2027-01-04 14:33:09.104906+00	2	\\x0103eb99f988ae341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d03eb99f988ae341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
43	0	2027-01-04 14:33:09.139982+00	1	\\x01038b9af988ae341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
44	0	2027-01-04 14:33:09.17135+00	1	\\x0103a99af988ae341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
45	0	2027-01-04 14:33:09.248452+00	2	\\x0103fe9af988ae341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d03fe9af988ae341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
46	0	2027-01-04 14:33:09.276425+00	1	\\x0103989bf988ae341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
47	0	2027-01-04 14:33:09.299445+00	1	\\x0103af9bf988ae341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
\.


--
-- Data for Name: part; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.part (name, first, behind) FROM stdin;
2027_02	1888946749440000000	1891483464499200000
2027_03	1891483464499200000	1894291970457600000
kept	0	1888946749440000000
2027_04	1894291970457600000	1897009879449600000
rest	1897009879449600000	9223372036854775807
\.


--
-- Data for Name: pubsub_entity; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_entity (node, relation, jid, bare, state) FROM stdin;
5	0	nurse@localhost	nurse@localhost	owner
\.


--
-- Data for Name: pubsub_item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_item (node, id, sequence, published, publisher, bytes, payload) FROM stdin;
1	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1799073183261	juliet@localhost	174	\\x3c6461746120786d6c6e733d2775726e3a786d70703a6176617461723a64617461273e6956424f5277304b47676f3d3c2f646174613e
2	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1799073183261	juliet@localhost	254	\\x3c6d6574616461746120786d6c6e733d2775726e3a786d70703a6176617461723a6d65746164617461273e3c696e666f2069643d27346361656365353339623033396231366531363230366561323437386638633566666232636130352720747970653d27696d6167652f706e67272062797465733d2738272f3e3c2f6d657461646174613e
3	ball@rooms.example.com	2	1799073183272	juliet@localhost	176	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d275468652062616c6c27206175746f6a6f696e3d2774727565272f3e
4	lammas	2	1799073184087	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
5	lammas	2	1799073184090	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
7	servants@conference.localhost	2	1799073186886	abram@localhost	182	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d2753657276616e747327206175746f6a6f696e3d2774727565272f3e
8	servants@conference.localhost	2	1799073186923	balthasar@localhost	186	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d2753657276616e747327206175746f6a6f696e3d2774727565272f3e
\.


--
-- Data for Name: pubsub_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_node (number, service, name, account, version, sequence, audience, items, subscribers, bytes, sends_last, expires, config) FROM stdin;
1	juliet@localhost	urn:xmpp:avatar:data	6	1	2	0	1	0	174	0	0	{"fields":{"access_model":"open","send_last_published_item":"never"},"creator":"juliet@localhost","created":1799073183261,"moved":null}
2	juliet@localhost	urn:xmpp:avatar:metadata	6	1	2	0	1	0	254	1	0	{"fields":{"access_model":"open"},"creator":"juliet@localhost","created":1799073183261,"moved":null}
3	juliet@localhost	urn:xmpp:bookmarks:1	6	1	2	0	1	0	176	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"juliet@localhost","created":1799073183272,"moved":null}
4	nurse@localhost	news	9	1	2	0	1	0	159	1	0	{"fields":{},"creator":"nurse@localhost","created":1799073184087,"moved":null}
5	pubsub.localhost	news	9	1	2	0	1	0	238	0	0	{"fields":{"access_model":"open","itemreply":"publisher","max_items":"max","notify_retract":"1","send_last_published_item":"on_sub"},"creator":"nurse@localhost","created":1799073184090,"moved":null}
7	abram@localhost	urn:xmpp:bookmarks:1	24	1	2	0	1	0	182	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"abram@localhost","created":1799073186886,"moved":null}
8	balthasar@localhost	urn:xmpp:bookmarks:1	25	1	2	0	1	0	186	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"balthasar@localhost","created":1799073186923,"moved":null}
\.


--
-- Data for Name: pubsub_usage; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_usage (account, nodes, bytes) FROM stdin;
6	3	604
9	2	397
24	1	182
25	1	186
\.


--
-- Data for Name: roster; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.roster (owner, contact, name, groups, subscription, ask, approved, request, listed, changed) FROM stdin;
7	juliet@localhost	Juliet & ♥	{Capulets,"Die Schönen"}	both	f	f	\N	t	4
6	romeo@localhost		{}	both	f	f	\N	t	3
8	juliet@localhost		{}	none	t	f	\N	t	1
6	mercutio@localhost		{}	none	f	f	\\x3c70726573656e63652066726f6d3d276d6572637574696f406c6f63616c686f73742720746f3d276a756c696574406c6f63616c686f73742720747970653d27737562736372696265273e3c7374617475733e4120667269656e64206f6620526f6d656f3c2f7374617475733e3c2f70726573656e63653e	f	0
6	nurse@localhost		{}	none	f	t	\N	t	4
6	rosaline@localhost		{}	none	t	f	\N	t	5
12	juliet@localhost		{}	none	f	f	\\x3c70726573656e63652066726f6d3d276a756c696574406c6f63616c686f73742720746f3d27726f73616c696e65406c6f63616c686f73742720747970653d27737562736372696265272f3e	f	0
6	tybalt@localhost	Tybalt	{}	none	f	f	\N	t	6
13	mercutio@localhost		{Foes}	none	f	f	\N	t	1
24	balthasar@localhost		{Servants}	both	f	f	\N	t	1
25	abram@localhost		{Servants}	both	f	f	\N	t	1
\.


--
-- Data for Name: roster_removed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.roster_removed (owner, changed, contact) FROM stdin;
\.


--
-- Data for Name: secret; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.secret (owner, hash, salt, iterations, stored_key, server_key, saslprep_stored_key, saslprep_server_key) FROM stdin;
1	SHA-512	\\xd5eba452c1daebbe80b12e1532067012	4096	\\x0c2f9217f588234c403710dfd754f4de431ae836839da13c39ed75f452e300f6a1b81102475be9bb5d2efbf590e3d46af79ac9c99858a09a9537acda4d2abd1f	\\x7154e9d469dfa57c84ff6e039650155e14864455cdb82abdd2209c1fa13ba2aba1b59da1dadc36ebe3142ccc5bcc970af8be1902839a52f079a57d1816001683	\N	\N
1	SHA-256	\\x506de190ca120a13205b75b9d00ef789	4096	\\x02aa5a2a7f19f6665c314f4c23b6e14eab2105c892ea05254e47e8d17bd18cff	\\x531383e908fcf7bd71aecaca94662c6838f9e64ff831f9e3c91b0e25ee54df9c	\N	\N
1	SHA-1	\\x41757d7d6663b939ab80b43f4f9c16c1	4096	\\xdd46cd5c4efe602a1ab26429b7b89de7a6444e21	\\xfc9d375b767174d5f11af0f957609079f5a6df55	\N	\N
3	SHA-1	\\x19978125f5377f3548bc90468dea0bc0	4096	\\x59eb41f95e0939d30e3085226dc3c697198f74d0	\\xf4e1cd0234690c4645b225c6bc37c1f02566e428	\N	\N
4	SHA-256	\\x47cfb25148b2a2e6a155327b0e62dfe0	4096	\\x5f9a63ad23ff89fdd6731cf7302a34db815483e7a2f3361efadc38bd0ea20642	\\xd010c108f075b4fdfcf796bbb197ddf1862c43c7cd50964425a063be01479d7b	\N	\N
5	SHA-512	\\x26ccec59947d1a68e55934afe17d0fa0	4096	\\x04f5991cf49ae234e2ef5337480820eecaa6df1525cfe82ae54ae300e20dc0786d213a6d7fa7ad658fc79879465b4327e00855991cb70acb1f0d9ba5ab315a82	\\xc944d1c76e5a263b280bae14966de27d2a747c010f4c90f369e8a1b0a35725ab93ae5f2a78f2e2b902015b08a0765099fe7d899f04894409e27f04e25713897a	\N	\N
6	SHA-512	\\xca0763f3be2657e4111e17773464fb86	4096	\\xb6a4ad3daf53bce7e7b8a37ffde305aa96503c0906ad60e3b36249e67231f931127f60727d22bcdbefc7dd021ac81d3fc576a9d4f10796b9b3242f4ab1348f7d	\\xae0faca5b4e6bb7340a19df801856881d2b999444c7645c2b4d3e55f30bf4f461f10ce64afce6a22737692afeb417fc63cd8965e033df3f8f43afcac88d64c33	\N	\N
6	SHA-256	\\x57a02b57efabab653a7ad06520d2560a	4096	\\x2e558490e3e59d0d27453afbe1906db2748d94138ecdf9aa8650ca38b954dcad	\\x880282760bc640930c90f524412c338b131db26403031af8a66028f3c98f9e40	\N	\N
6	SHA-1	\\xead287b833c915600b05f4a248866981	4096	\\x986b62d6618562692ab1c2ed8c4bc4eb1ca85caa	\\x748359bab9b4589eeddb2269fe9d7224de5c4522	\N	\N
7	SHA-512	\\x5b4510f0f923fc62aa5834040ef574c1	4096	\\xecf6654e7067087e5654670fad0d88bf0452c15a966948ee6b8663fd5708a42dadefe2612342407d54d303e88df734f12adba882d31804a60cf617ac2a8aa1db	\\xe523474441240d3aa93687f53fb5959c446eb14b55a0ea29c06f6fcc9acc02b60c0eab14f1455b7fd285b6893d0bc58d666d0794276094f0d94fe960a0294653	\N	\N
7	SHA-256	\\x0ec7b5082ad70896a6f0188db8bc7d6a	4096	\\x7b50c1d0286f873d5f09700d0b2eec9b412543049b6b106d0efba04ca6df9633	\\x5499ae0b0031779cd79767c4f88a0bc84a368ba8fbad31716f8ba3c602a4ee2f	\N	\N
7	SHA-1	\\x655a239dd4c921b7b04481d657d0fbd7	4096	\\xecb43e9793fe95babc151245ae20a891c7a6b8c2	\\x3653b3d1c52f795e4858830bf842a65090f909db	\N	\N
8	SHA-512	\\x8ad5034f0b538ddc76daa1cd74f00162	4096	\\x250832a2595d6171cedc3db58d631332da439353e106d08bd7e7eb5b6df70bda9d1e81bc8a7dde2f91ac66f11485b18ccac0b63008abe0c6bc335234bf100140	\\x1b681326462152eaa1fc9bbf7c430bbb83487d09444534fe9f0d24168dfbb06e9da9d11e5574ed671dd212183a615b48e0c6270baa685cd245150fc1fd5ef395	\N	\N
8	SHA-256	\\x1a901edfeece76b611636b71305682e5	4096	\\x844e2336d11e20f025b775644e4ca9885f36f881075aa0a287ed85924ffe0de8	\\xf2d7ebb57de70de0e77c3bebbc42d569d5f011c98487b17ec31e292c4cc74b72	\N	\N
8	SHA-1	\\x06b427ec5ca1c53d9fc547d120168b6e	4096	\\x8d5beed962790e4a9ff46f37ee628e00ff9ab616	\\xe613d2da7f91915a485d74279f40eabdad853ef1	\N	\N
9	SHA-512	\\x38d61a75dd94e23cdaa3dba09cd3be63	4096	\\x01d234faba65020f356409f528273785d0004d307fd686772ee859750aa81c8e0721e5aa169892acedc65522859e1110c0a8654e19b93d4c35bff46ea4ab41c4	\\x45f5a1f65ce85abf18e46e4f96c22f97fcaee8964fecfc5b4d098a8e414dc448a75a72a97c97a330d86f5dfe709a64c693d97a776ff2fd20e5a0b0cb1cb1fe2b	\N	\N
9	SHA-256	\\xf11f8173c8d28fda7a043d71ab15032f	4096	\\x1990b4ad125f4242b03c2f67dd61e7d4eeb7b0c0acd885e15ca8d5a7634694d1	\\xc7c3dadfa2410b4f2c768cb30ed6e59e4149c29b4b6199a65dc3655e3f6702fa	\N	\N
9	SHA-1	\\xd462b030a3ee6cacd823e99a8d7e1e16	4096	\\x5ace1a47e99946c31c600814dff872a6efc6db8d	\\xd1855e5576ea946203512315013b2103fe0bff90	\N	\N
11	SHA-512	\\x5d927699202a09411e1b020cf984426a	4096	\\x94684dcfd7e21566ce24a41e740416a1ffb2936a4a2fded2f5b98a5c2f3adb1a7527cc2cfcc0602f65dbce758ebec8318898d3954412f74fcbe19190a299e824	\\x524ae3ec65cfa41206d4aeb7953d26366cf5c96bc74399ab85fd2fc79be8a0138d8b255bbfffbcd476cbfb521d2db36350b18366391e66e2a795a8fe4cdcecba	\N	\N
11	SHA-256	\\x0264b48695290828e36367ec0300f4aa	4096	\\x0428eb9f2fe890ca456b6c90c39a1aa9c0f9dd0ed935246ef7b18e48ec087d3b	\\xc89be969380dd477f49c170fc51793b3d24f630f75cc5a647404d3ba97958c07	\N	\N
11	SHA-1	\\x6d44d20f031040d401d06a219fb04a82	4096	\\x941ec767e23ea851f908825b0448042edf2ffeea	\\xaf96b79a6d79769970516e9e2bcd721801841d19	\N	\N
12	SHA-512	\\x177a6b93de88b45c3ebfb0a49fbcec09	4096	\\x177546d66195f3ed567a604b81e4f67375107f6990a9ce14e863aab20af6f49208f8dabbfc3e7f73cb6727099a214c0be24adcc02e3d204f59433bb284efb800	\\x474903d791b8e253b5c7ff22a33dcefb62b7428cd8aeebe0047bbd72c2a943d507653a8c5c5a65e3ab8e9422a7861eafc26ef6776c4cb77c88c8beab8fdfc2b2	\N	\N
12	SHA-256	\\x545551f2f1314486b345c2f6f06bb747	4096	\\x3a870c2dcb8c0af27dd59ed2dceaa79c62d66bee32a79026542aac691bbe013b	\\x7f11ac3657bf274933a4b3b0888933d8b358b6c5cc7d347dc767fe4500d85c5c	\N	\N
12	SHA-1	\\x9161a79417f217232cdda620278e34c3	4096	\\x1ff26b137cb2d54509c2f3807fcaa4efb1c95561	\\xbf59b5948ad3560e799ce6b034cb8b6ef30adc21	\N	\N
10	SHA-512	\\xe90ea967b01c496df08967f141c66cab	4096	\\x503df6d5f4b42bb2aa03de9fee847888f234024617f6a6d012d9fbb31aa8444f5654f1c506e7ffb12f3c2bbf0581ddbd4b45e56ec2b7f76c9d00960cfb26d130	\\x5db491a6602f6e575f67abe54798635e47c726e6cb5e89abc5be9fd7f68c07681fc1f3a0e6707441b93bc68212e36c1e4efa86f1a757025694c852b38f4333c5	\N	\N
10	SHA-256	\\x4b77f333dd175d5fda0093c1fbfe5b65	4096	\\xd51f05c9d0cff28f0ff288244723d3b74f1720c4fac247e054432aafc04d6ac7	\\x90fc5f383f25081c8b115a62b9396547213fa4e4f4d69265f88c637ded7e5355	\N	\N
10	SHA-1	\\x453afeaf4ba96f8320f4f919779ea3b3	4096	\\x8fe7ecffb29da48810016d39779a4dc8b8602277	\\x508afbe4f94914b20b84f8795785ecac0c8d424d	\N	\N
13	SHA-512	\\x606d303e0fe2632bff325b43ad644922	4096	\\x52e4497b188bee9ad183f7c0ffa456a5e479b813be71b26499c737ea628de56196f489688fd87acfc7d6783d03d2fafecf0c773cf524330ec3e00621f2033ad8	\\x2ed7e24c44cff014ccdfbd128e7dd654f74245055ad01cc98fcba3485e7c2f2c4b249968a65762c773d5329ad1f64c30b540534762298900c26272e2490ea921	\N	\N
13	SHA-256	\\x6e511731a6ec05748518d73174e15b86	4096	\\xbed1b529bb0012269c05228e0f17196a7092e21a17ccc1df03323754b15f5da3	\\x66af547182ad1b2f717e533b89b562b789b8a284d1cd8bb0a8b8cda3ea8ac63a	\N	\N
13	SHA-1	\\x0bb75bad151463b45bd496c8269bb971	4096	\\x586a4dc9ca7bf5314dcceedc36df810c0beadf78	\\x8d233dd214adf41dbb3d2a5640ad4b9ce8daa4ad	\N	\N
14	SHA-512	\\x9066780fd04de31f3ee1325e12d6389f	4096	\\x2ababca7ed47e97d2e039fcadf701e099badd20a78fc5979bb59fb0fd15d0ad5b768f4ac2c712281feb69aaf1307299c61f648a0ee04be662c1881f7e1746c14	\\xd196245a755a98b9a2abd047a1aa534a4f2ec4c7e7628274838c97786cb60cdb79c93b5aa6a61b5e37c18950ad2f8b7893def1279f5c7b7b1d36e03158497ab2	\N	\N
14	SHA-256	\\x4c803630eca36fff905a9f99a5e3d0e4	4096	\\xc780c4c8e01bac8a097ba0c8fccdc6836b1042df03449f3335498fd116fcb322	\\xdd8cad21948400b33643760c73399580f9b9a1b456880d25611c268590985d91	\N	\N
14	SHA-1	\\x811c758222572d3a5aab56792d042e2e	4096	\\x2498f47931536bfc8cf73d0060bc37133eec72bf	\\x59d21c6484ece506478b4be797030acf7819e3d7	\N	\N
15	SHA-512	\\xff32cbd83465c17e98d31ef95c502903	4096	\\x43fe870b9a29c1c1909e73cb63b4848f72e29f53e92f859e37752fd358f6fca74b036bcb94df63a62cb83d250ccc70e1acde59e1ab8f169d91227c1e3bea4d75	\\xb2e00413d1060bc6412fbb820b8095a860c5e6e6d1ed24074f754c27e69486eccfd6285b1ead9a793bc0836fd11f809f87e3345e48e7314f5088d8d47697ef49	\N	\N
15	SHA-256	\\xdfcab9f803ff9cf57ec84a48103fbb0d	4096	\\xa439a30371abb98b0ecf38c875a1ee515774e426508a8d3b25ac46c5251d4cf5	\\x3d553b6292f4a461f89d28f8f58c4b6daaaaa986690ab74aacd65c692a268b0d	\N	\N
15	SHA-1	\\xc952adbdb1c1c01f046db32b4e08ee9f	4096	\\x2cf9f4842780ec20bdf35f2ed028d49518282d85	\\xc4f48712c540ebad542a5fee0bd98d563dc34e0a	\N	\N
24	SHA-512	\\x02bac06964a4389ff65a5564220f12e9	4096	\\x34d6e0bdb8f177540735676cdf9969d48acc978c851d73d728ff7ba3dc4a74e789237a3dc5f92eb7c0114bb5bf00789fd1fb9ccb22d5457938e9b94fda68a2ee	\\x53c17f1a273ce6e455cb16fa2e251127a1036e9c53753b6d5ffee87b05b7ef713edcb54d3b05096b7594bc3d20be2545c5b6ec5ce452585d6be46410025bd8d5	\N	\N
24	SHA-256	\\x9bf8bf483df49598c68e669b8c983cba	4096	\\x7893fe7bb5b8bc2d5fce3dc127e66d972ab4fbd78d26f191309f30af3c0b267d	\\xfd5f02247350b2274392b433e3a0c31e3b72951d6f024d936914aad580c986f5	\N	\N
24	SHA-1	\\x3b761312f974e75138a9afac32fa9fbb	4096	\\x9173d029624c5a8b6310af7441abfcec780c2170	\\xeda019b84e1ceeb3e50aa6d3e7b2eac9b9f0adfd	\N	\N
25	SHA-512	\\xcb66b014f94fcbd1ff3e1fe93d6bec83	4096	\\xb255747eb4a1da967cdc22c0c34c0aab657ba9c849c559f06523ace9b0b8dcdbc3934c39e4a850c4af19ccbf200e31bf52986134ed3fe69a1bff4d48b70a9333	\\x54e24a292de49bf55c870ed7aee23b2ae56f14ae294e7e03e00f0b66ed1b98d6a97cdbada4ecfd706dd05325f484c14c96ed91a569ec1069c4584f00f2715615	\N	\N
25	SHA-256	\\xe4284d16cdfbd0568ed55d9203a5f30b	4096	\\x7cd54ee25c2749dc8ecc53abc63cb83fa16d5070f25e49d74fef99e294c3d05e	\\x59bcfe4b292a46174cc14d7c62b68f12286ef0ffbf055b5b3f0b4d36d24a40cd	\N	\N
25	SHA-1	\\x95c91d088deca6db94016efac61bc3f1	4096	\\x90910b76324e7f95b1d765e471e3dbaa05149cc4	\\x0a698adc455eae6b166d68ba3b81273d0dacf094	\N	\N
26	SHA-512	\\x9f8a637f9243232325d30b3bbec27363	4096	\\xc5aa13fb70db3822029e6703303c2cc00513bc3d8a0cc5220f96b3f08179216356110d3b2a46587801108d72a63483fb72091c99fee2bbfa39e7df8783a8336a	\\x45a080c401164139199e8d37738d8625f7b17ddf4379862ea36613bf86c05786709bed64b98a917514d20ca8e68fe8f4600b2f56a03840576d6938bfa884d6a8	\N	\N
26	SHA-256	\\xc84dfc6f5b58141c9fad7c4225a6011d	4096	\\x7c3118298ac93956c4495cbef2f0265021426e8a9fb8437aba691ba6e67cc6bb	\\xa66186a731e8840d7fd641ef346d3c6913e6613279293c56277320a8cb370ce9	\N	\N
26	SHA-1	\\x125f735666cfe5693e441f0ef658abbe	4096	\\xd24367691f35145fcc87f6e4e0dc36f27e798fc5	\\xbca55133aa0bc4636fb4dd59c0b07e9a780409da	\N	\N
32	SHA-512	\\xbb463bec1040dd56eb94a8ced776f342	4096	\\xf77c06c0935910d32a6c452720eb41bf2f2618ffd1608897abf00c405221b6b7c205f93d8559dbcef8fe44f2685fb486c7222425be1348dc917ef4d4d9143dfb	\\xf74948157193f79e7026ad94343a1a0b550fe4f0e7ccf11d16aa0cd30a8bbd8a17ae4c3051ee13a724faf85af1704f71c16ba67f654791c8ec560fa4e69daef9	\N	\N
32	SHA-256	\\xb60ce72e205baddbed2b68d520ba0dc4	4096	\\x3d1113ae5b35b1ccfed8b0cf79e4c17060dd4a42083a2404f08571514b48874f	\\x968079ffbd1eb74d93865c6571adcaa980c7a8b63a264b43bed6f5a63806945b	\N	\N
32	SHA-1	\\xf248374a614b768d65824f4007283b44	4096	\\xdcc5d8b65ebee890cd13b6b57ecf831c7a4f196d	\\x52b109f5b5c4aa6d8329cb734bd447c885727652	\N	\N
33	SHA-512	\\x3d55a52062edb2657c7238bb8a9d6801	4096	\\xd30ebfdc76641aede1d4cb01ecca783e9927bbc975362673b113b4ae4a759eea432d0c35ebd743ee06f82b8b442404f31f7bc082365e82c4a45d5abd0dc086ac	\\xaa0cad27db8f158ede5d918cfc4487b60dfc9913d0383c46485f2cbdf1d171df0fb37a5387fb3d3c857a524a4413264dd6c189c0806bdf52b9df059bfc55b8da	\N	\N
33	SHA-256	\\x60df262e7f30f29f925f91e00bbf44e9	4096	\\x2df6dca46ffd4fecd94e7e5cc9cf6c086711165becbb35d12ef9367caab1cbb0	\\x2c229d3a0fdd32931e44e2d49a8e90799d9977a4d11e71040c0895ca7de5ae27	\N	\N
33	SHA-1	\\x0c8e86fc8ebe45d2270b8e4defba41cf	4096	\\x88e8d94ae53cccdc5d1fdf9acbaa0a6459c7818b	\\x89a13f870d0ae72d138efa8b7ab8e5908fd95685	\N	\N
\.


--
-- Data for Name: server_start; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.server_start (boot, knows, started) FROM stdin;
7012133163789546754	22	2027-01-04 14:32:59.503983+00
137458319570448920	22	2027-01-04 14:32:59.964922+00
1000212254085751101	22	2027-01-04 14:33:00.934744+00
4525053350643168266	22	2027-01-04 14:33:01.616692+00
7440257521557829118	22	2027-01-04 14:33:02.491069+00
3640941604389516457	22	2027-01-04 14:33:06.328926+00
2513868716714242874	22	2027-01-04 14:33:08.719838+00
\.


--
-- Data for Name: shared_item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_item (place, collection, key, value) FROM stdin;
1	import	border	\\x31383836343634393536323735303937353939
2	import passes	sources	\\x7b22736f757263655f636f756e74223a312c22736f7572636573223a5b225845502d30323237206578706f727420696e202f746d702f746d70326874613568755f2f6578706f72742e786d6c225d2c22646f6d61696e73223a5b5d7d
3	import passes	table sizes	\\x7b2274656d706f72617279206d65737361676573223a307d
36	cluster log	1	\\x3736
29	audit pages	0	\\x7b226e756d626572223a302c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30302e3536335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30345431343a33333a30302e3539305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30312e3332385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30345431343a33333a30312e3335355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30322e3132315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30345431343a33333a30322e3134325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30322e3932355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30322e3934385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30322e3937335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30322e3939355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3031395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3034325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3036375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6368616e67655573657250617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3039325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f62616e55736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3131315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3339395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3432365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3434385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3531325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22636c75737465722f736e617073686f74222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3534325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d616d2f636f6c642f6d6f7665222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3634315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3737305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3834385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30332e3939335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3032375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f73657455736572416666696c696174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226d6f6e74616775652e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3036375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e766974652f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262656e766f6c696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3132345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d616e7475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3135385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374222c22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3334335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3336385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3530385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3630345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273616d70736f6e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3636305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f72656d6f766555736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273616d70736f6e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3731315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3733345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c746861736172406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3735375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3737395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f62616e55736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3830375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d652e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3835355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f64697361626c65222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d652e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3837395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227370616d2f626c6f636b222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227370616d2e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3930315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227370616d2f616c6c6f77222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226672696172407370616d2e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3932335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30345431343a33333a30342e3936395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f637265617465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d75636c696768742e6c6f63616c686f7374222c2262616c746861736172406c6f63616c686f7374222c22737472656574222c22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30362e3733315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f6d7574654d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22737472656574406d75636c696768742e6c6f63616c686f7374222c22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30362e3737365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f62616e4d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22737472656574406d75636c696768742e6c6f63616c686f7374222c22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30362e3739355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f667265657a65526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22737472656574406d75636c696768742e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30362e3831355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2267726f75702f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473222c2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30362e3834365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2267726f75702f6164644d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473222c22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30362e3837315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2267726f75702f6164644d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473222c2262616c746861736172406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30362e3930315a227d5d7d
32	clock	expiry	\\x31373939303733313838393831
34	directory markers	1 uploads	\\x38316434396665616139656132333137
35	directory markers	1 cold	\\x38316434396665616139656132333137
33	outbox	cursors	\\x7b226b61666b61223a7b22706f736974696f6e223a302c226c6173745f73756363657373223a6e756c6c2c226c6173745f6572726f72223a7b2274696d65223a313739393037333139323030382c226d657373616765223a224b61666b61206174203132372e302e302e313a31202873746f726167652e6b61666b612e62726f6b657273292063616e6e6f7420626520726561636865643a203132372e302e302e313a312f626f6f7473747261703a20436f6e6e65637420746f2069707634233132372e302e302e313a31206661696c65643a20436f6e6e656374696f6e2072656675736564227d2c2269735f756e636c61696d6564223a66616c73657d2c22726f6f6d73223a7b22706f736974696f6e223a34342c226c6173745f73756363657373223a313739393037333138393139392c226c6173745f6572726f72223a7b2274696d65223a313739393037333139323238302c226d657373616765223a22485454502073746174757320353033205365727669636520556e617661696c61626c65227d2c2269735f756e636c61696d6564223a66616c73657d7d
8	audit head	head	\\x7b226e756d626572223a312c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e766974652f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3032345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e626f782f6c697374436f6e766572736174696f6e73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3130365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464446f6d61696e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3135385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f736574446f6d61696e50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3137385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22746f6b656e2f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262696c6c696e67222c226d6f6e69746f72222c2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3230335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3232385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226269616e63614070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3235315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f737461727442726f616463617374222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65222c227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3237355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3239395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226874747055706c6f61642f67657455726c222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3332305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30345431343a33333a30372e3336315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30392e3130395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30392e3134315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30392e3137345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30392e3235315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30392e3237375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a30392e3330325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3431305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3433395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3436395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3439355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3531365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3533365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3535385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3537385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3632335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2261706f74686563617279406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3636315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c746861736172406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3730325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3733395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3736325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3739355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3832325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3835395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3838385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3931365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3935305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31322e3937395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31332e3030365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31332e3034355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31332e3037355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31332e3131315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31332e3135325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227075627375622e6c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032372d30312d30345431343a33333a31332e3731345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032372d30312d30345431343a33333a31332e3733385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30345431343a33333a31332e3939385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e626f782f6c697374436f6e766572736174696f6e73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30345431343a33333a31342e3239305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30345431343a33333a31342e3332305a227d5d7d
\.


--
-- Data for Name: shared_secret; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_secret (name, value) FROM stdin;
muc.occupant_ids	\\x144b42b049bb4dc48693016e80d1fd74d4510198438d6c7e4f784201f491d05d
tls.tickets	\\x1719b42909a2ce5e78852a95f4f84424c6f31d262c96c17fe04513cc4681ca8e
auth.fake_salts	\\xfb53993ffa14f76787fc1011482dd74132ded0951423d8ea2a3c07bed3db4bd8
router.stanza_ids	\\x107f2bcad7c7a9f58b3fcd74a91b77ea
uploads.slots	\\xe01857db48e60bbcf22c4715857fc6678898e3d62d9d1211e81f40998bb10de1
auth.devices	\\x6db843d49faa4ef8c1762a16f9d7e802468f77bcfc96fb75875410907f5b0599
push.vapid	\\x308187020100301306072a8648ce3d020106082a8648ce3d030107046d306b0201010420a52985e522006c401c3e428dc8bf7e4aae6aa1c549c150975fdc47a6a3c99eb2a1440342000412b69ab6603463ea6d13b0088f9f6a384433b2b44be93ffd6c243ddd66c3169a3e9b1ec6f14affd440876a2756b0e30a5778aab0f1540a37abdc5dbc4f453095
s2s.dialback	\\x57eb0e73740ce9b819c2f5a09e8fef4920cdbd8d573e6568bf9cc889d85fcec6
\.


--
-- Data for Name: text_progress; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.text_progress (one, indexed) FROM stdin;
t	1888947378585653249
\.


--
-- Data for Name: waiting; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.waiting (owner, id, bond) FROM stdin;
6	1888947378585604097	2
6	1888947378585608193	2
6	1888947378585608194	2
33	1888947378585649153	2
32	1888947378585653249	2
\.


--
-- Name: account_number_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.account_number_seq', 39, true);


--
-- Name: cluster_node_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.cluster_node_id_seq', 1, true);


--
-- Name: cold_file_number_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.cold_file_number_seq', 1, true);


--
-- Name: message_id; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.message_id', 1888947378585665536, true);


--
-- Name: outbox_place_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_place_seq', 47, true);


--
-- Name: pubsub_node_number_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.pubsub_node_number_seq', 8, true);


--
-- Name: shared_item_place_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.shared_item_place_seq', 36, true);


--
-- Name: account account_jid_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.account
    ADD CONSTRAINT account_jid_key UNIQUE (jid);


--
-- Name: account account_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.account
    ADD CONSTRAINT account_pkey PRIMARY KEY (number);


--
-- Name: account_removed account_removed_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.account_removed
    ADD CONSTRAINT account_removed_pkey PRIMARY KEY (number);


--
-- Name: archive archive_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive
    ADD CONSTRAINT archive_pkey PRIMARY KEY (owner, id);


--
-- Name: archive_2027_02 archive_2027_02_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive_2027_02
    ADD CONSTRAINT archive_2027_02_pkey PRIMARY KEY (owner, id);


--
-- Name: archive_2027_03 archive_2027_03_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive_2027_03
    ADD CONSTRAINT archive_2027_03_pkey PRIMARY KEY (owner, id);


--
-- Name: archive_2027_04 archive_2027_04_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive_2027_04
    ADD CONSTRAINT archive_2027_04_pkey PRIMARY KEY (owner, id);


--
-- Name: archive_rest archive_rest_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive_rest
    ADD CONSTRAINT archive_rest_pkey PRIMARY KEY (owner, id);


--
-- Name: blocked blocked_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.blocked
    ADD CONSTRAINT blocked_pkey PRIMARY KEY (owner, jid);


--
-- Name: cluster_node cluster_node_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cluster_node
    ADD CONSTRAINT cluster_node_pkey PRIMARY KEY (id);


--
-- Name: cluster cluster_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cluster
    ADD CONSTRAINT cluster_pkey PRIMARY KEY (one);


--
-- Name: cold_file cold_file_last_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cold_file
    ADD CONSTRAINT cold_file_last_key UNIQUE (last);


--
-- Name: cold_file cold_file_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cold_file
    ADD CONSTRAINT cold_file_pkey PRIMARY KEY (number);


--
-- Name: cold_file cold_file_place_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cold_file
    ADD CONSTRAINT cold_file_place_key UNIQUE (place);


--
-- Name: cold_note cold_note_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cold_note
    ADD CONSTRAINT cold_note_pkey PRIMARY KEY (place);


--
-- Name: cold_part cold_part_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cold_part
    ADD CONSTRAINT cold_part_pkey PRIMARY KEY (owner, last);


--
-- Name: committed committed_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.committed
    ADD CONSTRAINT committed_pkey PRIMARY KEY (boot, slot);


--
-- Name: file file_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.file
    ADD CONSTRAINT file_pkey PRIMARY KEY (name);


--
-- Name: former_id former_id_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.former_id
    ADD CONSTRAINT former_id_pkey PRIMARY KEY (owner, id);


--
-- Name: idempotency_key idempotency_key_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.idempotency_key
    ADD CONSTRAINT idempotency_key_pkey PRIMARY KEY (hash);


--
-- Name: item item_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.item
    ADD CONSTRAINT item_pkey PRIMARY KEY (owner, collection, key);


--
-- Name: lease lease_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.lease
    ADD CONSTRAINT lease_pkey PRIMARY KEY (job);


--
-- Name: lineage lineage_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.lineage
    ADD CONSTRAINT lineage_pkey PRIMARY KEY (one);


--
-- Name: meerkat_schema meerkat_schema_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.meerkat_schema
    ADD CONSTRAINT meerkat_schema_pkey PRIMARY KEY (one);


--
-- Name: message message_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message
    ADD CONSTRAINT message_pkey PRIMARY KEY (id);


--
-- Name: message_2027_02 message_2027_02_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_2027_02
    ADD CONSTRAINT message_2027_02_pkey PRIMARY KEY (id);


--
-- Name: message_2027_03 message_2027_03_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_2027_03
    ADD CONSTRAINT message_2027_03_pkey PRIMARY KEY (id);


--
-- Name: message_2027_04 message_2027_04_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_2027_04
    ADD CONSTRAINT message_2027_04_pkey PRIMARY KEY (id);


--
-- Name: message_kept message_kept_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_kept
    ADD CONSTRAINT message_kept_pkey PRIMARY KEY (id);


--
-- Name: message_rest message_rest_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_rest
    ADD CONSTRAINT message_rest_pkey PRIMARY KEY (id);


--
-- Name: message_text message_text_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text
    ADD CONSTRAINT message_text_pkey PRIMARY KEY (id);


--
-- Name: message_text_2027_02 message_text_2027_02_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text_2027_02
    ADD CONSTRAINT message_text_2027_02_pkey PRIMARY KEY (id);


--
-- Name: message_text_2027_03 message_text_2027_03_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text_2027_03
    ADD CONSTRAINT message_text_2027_03_pkey PRIMARY KEY (id);


--
-- Name: message_text_2027_04 message_text_2027_04_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text_2027_04
    ADD CONSTRAINT message_text_2027_04_pkey PRIMARY KEY (id);


--
-- Name: message_text_rest message_text_rest_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text_rest
    ADD CONSTRAINT message_text_rest_pkey PRIMARY KEY (id);


--
-- Name: outbox outbox_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (place);


--
-- Name: part part_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.part
    ADD CONSTRAINT part_pkey PRIMARY KEY (name);


--
-- Name: pubsub_entity pubsub_entity_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_entity
    ADD CONSTRAINT pubsub_entity_pkey PRIMARY KEY (node, relation, jid);


--
-- Name: pubsub_item pubsub_item_node_sequence_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_item
    ADD CONSTRAINT pubsub_item_node_sequence_key UNIQUE (node, sequence);


--
-- Name: pubsub_item pubsub_item_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_item
    ADD CONSTRAINT pubsub_item_pkey PRIMARY KEY (node, id);


--
-- Name: pubsub_node pubsub_node_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_node
    ADD CONSTRAINT pubsub_node_pkey PRIMARY KEY (number);


--
-- Name: pubsub_node pubsub_node_service_name_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_node
    ADD CONSTRAINT pubsub_node_service_name_key UNIQUE (service, name);


--
-- Name: pubsub_usage pubsub_usage_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_usage
    ADD CONSTRAINT pubsub_usage_pkey PRIMARY KEY (account);


--
-- Name: roster roster_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.roster
    ADD CONSTRAINT roster_pkey PRIMARY KEY (owner, contact);


--
-- Name: roster_removed roster_removed_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.roster_removed
    ADD CONSTRAINT roster_removed_pkey PRIMARY KEY (owner, changed);


--
-- Name: secret secret_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.secret
    ADD CONSTRAINT secret_pkey PRIMARY KEY (owner, hash);


--
-- Name: server_start server_start_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.server_start
    ADD CONSTRAINT server_start_pkey PRIMARY KEY (boot);


--
-- Name: shared_item shared_item_collection_key_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.shared_item
    ADD CONSTRAINT shared_item_collection_key_key UNIQUE (collection, key);


--
-- Name: shared_item shared_item_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.shared_item
    ADD CONSTRAINT shared_item_pkey PRIMARY KEY (place);


--
-- Name: shared_secret shared_secret_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.shared_secret
    ADD CONSTRAINT shared_secret_pkey PRIMARY KEY (name);


--
-- Name: text_progress text_progress_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.text_progress
    ADD CONSTRAINT text_progress_pkey PRIMARY KEY (one);


--
-- Name: waiting waiting_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.waiting
    ADD CONSTRAINT waiting_pkey PRIMARY KEY (owner, id);


--
-- Name: account_of_domain; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX account_of_domain ON public.account USING btree (domain, jid);


--
-- Name: archive_by_peer; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_by_peer ON ONLY public.archive USING btree (owner, peer, id);


--
-- Name: archive_2027_02_owner_peer_id_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_2027_02_owner_peer_id_idx ON public.archive_2027_02 USING btree (owner, peer, id);


--
-- Name: archive_2027_03_owner_peer_id_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_2027_03_owner_peer_id_idx ON public.archive_2027_03 USING btree (owner, peer, id);


--
-- Name: archive_2027_04_owner_peer_id_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_2027_04_owner_peer_id_idx ON public.archive_2027_04 USING btree (owner, peer, id);


--
-- Name: archive_rest_owner_peer_id_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_rest_owner_peer_id_idx ON public.archive_rest USING btree (owner, peer, id);


--
-- Name: cluster_node_name; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX cluster_node_name ON public.cluster_node USING btree (name) WHERE (state <> 'removed'::text);


--
-- Name: cold_file_stale; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX cold_file_stale ON public.cold_file USING btree (number) WHERE (stale > 0);


--
-- Name: cold_part_of_file; Type: INDEX; Schema: public; Owner: -
--

CREATE UNIQUE INDEX cold_part_of_file ON public.cold_part USING btree (file, owner);


--
-- Name: file_awaited; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX file_awaited ON public.file USING btree (awaited_until) WHERE (NOT stored);


--
-- Name: file_expiring; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX file_expiring ON public.file USING btree (expires) WHERE (expires IS NOT NULL);


--
-- Name: file_of_owner; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX file_of_owner ON public.file USING btree (owner, created);


--
-- Name: former_id_by_hash; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX former_id_by_hash ON public.former_id USING btree (owner, hash, id);


--
-- Name: idempotency_key_by_expiry; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX idempotency_key_by_expiry ON public.idempotency_key USING btree (expires);


--
-- Name: item_of_affiliate; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX item_of_affiliate ON public.item USING btree (key, owner) WHERE (collection = 'affiliation'::text);


--
-- Name: message_text_words; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_words ON ONLY public.message_text USING gin (words);


--
-- Name: message_text_2027_02_words_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_2027_02_words_idx ON public.message_text_2027_02 USING gin (words);


--
-- Name: message_text_2027_03_words_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_2027_03_words_idx ON public.message_text_2027_03 USING gin (words);


--
-- Name: message_text_2027_04_words_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_2027_04_words_idx ON public.message_text_2027_04 USING gin (words);


--
-- Name: message_text_rest_words_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_rest_words_idx ON public.message_text_rest USING gin (words);


--
-- Name: pubsub_entity_by_address; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_entity_by_address ON public.pubsub_entity USING btree (bare, node);


--
-- Name: pubsub_item_by_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_item_by_time ON public.pubsub_item USING btree (published);


--
-- Name: pubsub_node_expiring; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_node_expiring ON public.pubsub_node USING btree (number) WHERE (expires = 1);


--
-- Name: pubsub_node_of_account; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX pubsub_node_of_account ON public.pubsub_node USING btree (account, number);


--
-- Name: roster_by_approved_contact; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX roster_by_approved_contact ON public.roster USING btree (contact, owner) WHERE (approved OR (subscription = ANY (ARRAY['from'::text, 'both'::text])));


--
-- Name: shared_item_by_age; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX shared_item_by_age ON public.shared_item USING btree (collection, place);


--
-- Name: waiting_by_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX waiting_by_id ON public.waiting USING btree (((id + 0)));


--
-- Name: archive_2027_02_owner_peer_id_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_by_peer ATTACH PARTITION public.archive_2027_02_owner_peer_id_idx;


--
-- Name: archive_2027_02_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_pkey ATTACH PARTITION public.archive_2027_02_pkey;


--
-- Name: archive_2027_03_owner_peer_id_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_by_peer ATTACH PARTITION public.archive_2027_03_owner_peer_id_idx;


--
-- Name: archive_2027_03_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_pkey ATTACH PARTITION public.archive_2027_03_pkey;


--
-- Name: archive_2027_04_owner_peer_id_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_by_peer ATTACH PARTITION public.archive_2027_04_owner_peer_id_idx;


--
-- Name: archive_2027_04_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_pkey ATTACH PARTITION public.archive_2027_04_pkey;


--
-- Name: archive_rest_owner_peer_id_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_by_peer ATTACH PARTITION public.archive_rest_owner_peer_id_idx;


--
-- Name: archive_rest_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_pkey ATTACH PARTITION public.archive_rest_pkey;


--
-- Name: message_2027_02_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_2027_02_pkey;


--
-- Name: message_2027_03_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_2027_03_pkey;


--
-- Name: message_2027_04_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_2027_04_pkey;


--
-- Name: message_kept_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_kept_pkey;


--
-- Name: message_rest_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_rest_pkey;


--
-- Name: message_text_2027_02_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_pkey ATTACH PARTITION public.message_text_2027_02_pkey;


--
-- Name: message_text_2027_02_words_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_words ATTACH PARTITION public.message_text_2027_02_words_idx;


--
-- Name: message_text_2027_03_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_pkey ATTACH PARTITION public.message_text_2027_03_pkey;


--
-- Name: message_text_2027_03_words_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_words ATTACH PARTITION public.message_text_2027_03_words_idx;


--
-- Name: message_text_2027_04_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_pkey ATTACH PARTITION public.message_text_2027_04_pkey;


--
-- Name: message_text_2027_04_words_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_words ATTACH PARTITION public.message_text_2027_04_words_idx;


--
-- Name: message_text_rest_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_pkey ATTACH PARTITION public.message_text_rest_pkey;


--
-- Name: message_text_rest_words_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_words ATTACH PARTITION public.message_text_rest_words_idx;


--
-- Name: blocked blocked_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.blocked
    ADD CONSTRAINT blocked_owner_fkey FOREIGN KEY (owner) REFERENCES public.account(number) ON DELETE CASCADE;


--
-- Name: cold_part cold_part_file_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cold_part
    ADD CONSTRAINT cold_part_file_fkey FOREIGN KEY (file) REFERENCES public.cold_file(number) ON DELETE CASCADE;


--
-- Name: file file_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.file
    ADD CONSTRAINT file_owner_fkey FOREIGN KEY (owner) REFERENCES public.account(number) ON DELETE SET NULL;


--
-- Name: former_id former_id_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.former_id
    ADD CONSTRAINT former_id_owner_fkey FOREIGN KEY (owner) REFERENCES public.account(number) ON DELETE CASCADE;


--
-- Name: item item_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.item
    ADD CONSTRAINT item_owner_fkey FOREIGN KEY (owner) REFERENCES public.account(number) ON DELETE CASCADE;


--
-- Name: pubsub_entity pubsub_entity_node_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_entity
    ADD CONSTRAINT pubsub_entity_node_fkey FOREIGN KEY (node) REFERENCES public.pubsub_node(number) ON DELETE CASCADE;


--
-- Name: pubsub_item pubsub_item_node_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_item
    ADD CONSTRAINT pubsub_item_node_fkey FOREIGN KEY (node) REFERENCES public.pubsub_node(number) ON DELETE CASCADE;


--
-- Name: pubsub_node pubsub_node_account_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_node
    ADD CONSTRAINT pubsub_node_account_fkey FOREIGN KEY (account) REFERENCES public.account(number) ON DELETE CASCADE;


--
-- Name: pubsub_usage pubsub_usage_account_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.pubsub_usage
    ADD CONSTRAINT pubsub_usage_account_fkey FOREIGN KEY (account) REFERENCES public.account(number) ON DELETE CASCADE;


--
-- Name: roster roster_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.roster
    ADD CONSTRAINT roster_owner_fkey FOREIGN KEY (owner) REFERENCES public.account(number) ON DELETE CASCADE;


--
-- Name: roster_removed roster_removed_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.roster_removed
    ADD CONSTRAINT roster_removed_owner_fkey FOREIGN KEY (owner) REFERENCES public.account(number) ON DELETE CASCADE;


--
-- Name: secret secret_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.secret
    ADD CONSTRAINT secret_owner_fkey FOREIGN KEY (owner) REFERENCES public.account(number) ON DELETE CASCADE;


--
-- Name: TABLE lineage; Type: ACL; Schema: public; Owner: -
--

GRANT SELECT ON TABLE public.lineage TO PUBLIC;


--
-- PostgreSQL database dump complete
--


