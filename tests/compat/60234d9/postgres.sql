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
1	apothecary@localhost	localhost	2027-01-02 00:33:12.568+00	\N	\N		5916507289491533907	0	0	0
2	sha1@localhost	localhost	2027-01-02 00:33:15.59+00	\N	\N		-1458538475529185588	0	0	0
3	sha256@localhost	localhost	2027-01-02 00:33:17.23+00	\N	\N		-4938631748402453867	0	0	0
4	sha512@localhost	localhost	2027-01-02 00:33:18.881+00	\N	\N		-1415539655463310194	0	0	0
9	paris@localhost	localhost	2027-01-02 00:33:21.005+00	\N	\N		5733326789001431167	0	0	0
11	rosaline@localhost	localhost	2027-01-02 00:33:21.195+00	\N	\N		-353052483426001581	0	0	0
10	tybalt@localhost	localhost	2027-01-02 00:33:21.067+00	He fights in the street	\N		4748707303471520112	0	0	0
7	mercutio@localhost	localhost	2027-01-02 00:33:20.822+00	\N	2027-01-02 00:33:21.788+00	a plague o' both your houses	5642815199670127303	1	0	0
5	juliet@localhost	localhost	2027-01-02 00:33:20.66+00	\N	2027-01-02 00:33:23.117+00	in the chapel	-8516979582658806108	6	0	0
6	romeo@localhost	localhost	2027-01-02 00:33:20.766+00	\N	2027-01-02 00:33:23.287+00	banished	7297109376098373671	4	0	0
16	invites@meerkat.invalid	meerkat.invalid	2027-01-02 00:33:23.918+00	\N	\N		0	0	0	0
17	domains@meerkat.invalid	meerkat.invalid	2027-01-02 00:33:23.967+00	\N	\N		0	0	0	0
8	nurse@localhost	localhost	2027-01-02 00:33:20.892+00	\N	2027-01-02 00:33:24.022+00	anon	6838111128801314429	0	0	0
19	uploads,gate.localhost@meerkat.invalid	meerkat.invalid	2027-01-02 00:33:24.641+00	\N	\N		0	0	0	0
14	herald@localhost	localhost	2027-01-02 00:33:22.238+00	\N	2027-01-02 00:33:24.899+00	anon	5929244820505435562	0	0	0
13	peter@localhost	localhost	2027-01-02 00:33:22.15+00	\N	2027-01-02 00:33:25.079+00	anon	6018232045031145887	0	0	0
12	capulet@localhost	localhost	2027-01-02 00:33:22.056+00	\N	2027-01-02 00:33:25.092+00	to bed	-7905767684495706926	1	0	0
20	admin-tokens@meerkat.invalid	meerkat.invalid	2027-01-02 00:33:25.34+00	\N	\N		0	0	0	0
21	prince@padua.example	padua.example	2027-01-02 00:33:25.467+00	\N	\N		6102152358598181735	0	0	0
22	bianca@padua.example	padua.example	2027-01-02 00:33:25.596+00	\N	\N		4603131405742127405	0	0	0
23	broadcasts@meerkat.invalid	meerkat.invalid	2027-01-02 00:33:25.669+00	\N	\N		0	0	0	0
24	domain-uploads-49960de5880e8c687434170f6476605b8fe4aeb9a28632c7995cf3ba831d9763@meerkat.invalid	meerkat.invalid	2027-01-02 00:33:25.825+00	\N	\N		0	0	0	0
26	delivered@conference.localhost	conference.localhost	2027-01-02 00:33:29.227+00	\N	\N		0	0	0	0
28	pending@conference.localhost	conference.localhost	2027-01-02 00:33:29.587+00	\N	\N		0	0	0	0
15	ball@conference.localhost	conference.localhost	2027-01-02 00:33:23.734+00	\N	\N		0	0	0	1
18	feast@conference.localhost	conference.localhost	2027-01-02 00:33:24.39+00	\N	\N		0	0	0	1
\.


--
-- Data for Name: account_removed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.account_removed (number, removed) FROM stdin;
25	2027-01-02 00:33:29.182796+00
27	2027-01-02 00:33:29.567165+00
\.


--
-- Data for Name: archive_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.archive_2027_02 (owner, id, peer, sent) FROM stdin;
6	1888947378585600001	-5700455201014522771	t
5	1888947378585600001	2131106466418351322	f
6	1888947378585604097	-5700455201014522771	t
5	1888947378585604097	2131106466418351322	f
6	1888947378585608193	-5700455201014522771	t
5	1888947378585608193	2131106466418351322	f
6	1888947378585608194	-5700455201014522771	t
5	1888947378585608194	2131106466418351322	f
15	1888947378585612289	1517317386412546854	f
13	1888947378585616385	9052087301741296856	t
12	1888947378585616385	4239025646773106716	f
13	1888947378585620481	9052087301741296856	t
12	1888947378585620481	4239025646773106716	f
13	1888947378585620482	9052087301741296856	t
12	1888947378585620482	4239025646773106716	f
18	1888947378585624577	9052087301741296856	f
14	1888947378585628673	4239025646773106716	t
13	1888947378585628673	8559711233151048071	f
22	1888947378585636865	5282489041802576727	f
21	1888947378585640961	5282489041802576727	f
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
5	paris@localhost
5	montague.example
12	anna♥@montague.example
\.


--
-- Data for Name: cluster; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cluster (one, identity, begun_by, begun) FROM stdin;
t	677cffbe6e55c71747303b889bf88abc	1	2027-01-02 00:33:15.150394+00
\.


--
-- Data for Name: cluster_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cluster_node (id, name, address, state, changed) FROM stdin;
1	meerkat@meerkat-0	127.9.99.1:4369	member	2027-01-02 00:33:15.37395+00
\.


--
-- Data for Name: cold_file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cold_file (number, place, first, last, oldest, newest, messages, entries, bytes, index_at, sum, stale) FROM stdin;
1	disk:311d93502319d168d63de2df2cb8cdb8c32d294d.67a549f012e34fa3	1	1888946749439999999	1793527200000	1798850002344	9	14	748	687	36d6bc8c8c26adf65162da1b5ab44076b98e58ade9f2dbb8beeb787d4874097b	0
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
5	1	1886230939599634433	1886230939694006273	4
6	1	1886230939599634433	1886230939694006273	4
12	1	1886230940089319425	1886230940089319425	1
13	1	1886230940089319425	1886230940089319425	1
\.


--
-- Data for Name: committed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.committed (boot, slot, node, number, void, first_id, "time") FROM stdin;
7811557761970641539	10	vm	3	f	\N	2027-01-02 00:33:13.636848+00
8709420067510968866	10	vm	1	f	\N	2027-01-02 00:33:15.25077+00
8709420067510968866	0	vm	1	f	1886230932650721281	2027-01-02 00:33:15.242545+00
8709420067510968866	9	vm	7	f	\N	2027-01-02 00:33:15.697924+00
4079134821640946350	0	vm	1	f	1886230934396600321	2027-01-02 00:33:16.914111+00
4079134821640946350	10	vm	1	f	\N	2027-01-02 00:33:16.933344+00
4079134821640946350	9	vm	1	f	\N	2027-01-02 00:33:16.959773+00
2562858166658784736	0	vm	2	f	1888947378585649153	2027-01-02 00:33:33.6236+00
4079134821640946350	8	vm	6	f	\N	2027-01-02 00:33:17.340663+00
3621346449827419963	0	vm	1	f	1886230936122556417	2027-01-02 00:33:18.555795+00
3621346449827419963	10	vm	1	f	\N	2027-01-02 00:33:18.567244+00
4458284760261959305	0	vm	17	f	1888947378585640961	2027-01-02 00:33:25.752231+00
3621346449827419963	9	vm	7	f	\N	2027-01-02 00:33:18.978132+00
2562858166658784736	9	vm	35	f	\N	2027-01-02 00:33:36.863249+00
4458284760261959305	9	vm	61	f	\N	2027-01-02 00:33:27.026531+00
2562858166658784736	8	vm	1	f	\N	2027-01-02 00:33:28.640517+00
2562858166658784736	10	vm	4	f	\N	2027-01-02 00:33:29.196845+00
4458284760261959305	10	vm	60	f	\N	2027-01-02 00:33:23.964789+00
\.


--
-- Data for Name: file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.file (name, owner, title, media_type, size, created, awaited_until, expires, stored, blob) FROM stdin;
2ce4fb2cab06427260cc427bcc6ccf2b731d429b	6	sonnet.txt	text/plain	10	2027-01-02 00:33:23.026+00	2027-01-02 01:38:23+00	\N	t	disk:2ce4fb2cab06427260cc427bcc6ccf2b731d429b.f8ed56ab039c0eea
4c0f9d76aec133bdb227133a4a9cc1cfa20fc132	12	avatar.txt	text/plain	10	2027-01-02 00:33:24.502+00	2027-01-02 01:38:24+00	\N	t	disk:4c0f9d76aec133bdb227133a4a9cc1cfa20fc132.3d4a4715a99f36e3
334ee87e6b11bcdca610a9243c54701986f785f7	19	login.txt	text/plain	9	2027-01-02 00:33:24.644+00	2027-01-02 01:38:24+00	\N	t	disk:334ee87e6b11bcdca610a9243c54701986f785f7.1b7bbde7fa7f17cc
e1c0442b5d75de4d4d423288ddd981fa83e6f904	24	decree.txt	text/plain	10	2027-01-02 00:33:25.828+00	2027-01-02 01:38:25+00	\N	t	disk:e1c0442b5d75de4d4d423288ddd981fa83e6f904.5c372bbe042d27d3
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
5	vcard	vCard	\\x3c764361726420786d6c6e733d2776636172642d74656d70273e3c464e3e4a756c69657420436170756c65743c2f464e3e3c4e49434b4e414d453ee382b8e383a5e383aae382a8e38383e383883c2f4e49434b4e414d453e3c2f76436172643e
5	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
5	private	notes urn:example:notes	\\x3c6e6f74657320786d6c6e733d2775726e3a6578616d706c653a6e6f746573273e5377656172206e6f7420627920746865206d6f6f6e3c2f6e6f7465733e
6	archive	preferences	\\x3c707265667320786d6c6e733d2775726e3a786d70703a6d616d3a32272064656661756c743d27616c77617973273e3c616c776179733e3c6a69643e6a756c696574406c6f63616c686f73743c2f6a69643e3c2f616c776179733e3c6e657665723e3c6a69643e6e75727365406c6f63616c686f73743c2f6a69643e3c2f6e657665723e3c2f70726566733e
8	device	fa7451b91335	\\x7b22736f667477617265223a22417070222c226e616d65223a2250686f6e65222c2266697273745365656e223a313739383835303030333633342c226c6173745365656e223a313739383835303030333633342c2270617373776f7264223a7b2273616c74223a223638323132623337326537373566316463663130346262306263303738393039222c22756e74696c223a6e756c6c7d2c2263757272656e74223a6e756c6c2c226e657874223a7b226e6f6e6365223a223032303664653661636334396236616132363532393635303538663439356332222c226d656368616e69736d223a2248542d5348412d3235362d4e4f4e45222c22697373756564223a313739383835303030333633342c2265787069726573223a323131343231303030333633342c226772616e74223a7b2273616c74223a223638323132623337326537373566316463663130346262306263303738393039222c22756e74696c223a6e756c6c7d7d7d
8	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a383038313031393235303730323730393332362c227265736f75726365223a226b69746368656e2f666137343531623931333335227d2c2273657276696365223a22707573682e6578616d706c65222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
12	spam reports	reports	\\x5b7b2274696d65223a313739383835303030343331352c226a6964223a22616e6e61e299a5406d6f6e74616775652e6578616d706c65222c22726561736f6e223a227370616d222c2274657874223a22536572656e61646573222c227374616e7a61496473223a5b2231225d7d5d
15	affiliation	nurse@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22416e67656c696361222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
12	push-extensions	15934002569742003624	\\x7b22656e6372797074696f6e223a7b226b6579223a22414141414141414141414141414141414141414141413d3d222c226d61784279746573223a6e756c6c7d2c2268617343616c6c73223a747275652c226861735072696f72697479223a66616c73652c2269676e6f726573556e6b6e6f776e223a66616c73652c226d75746564223a5b226e75727365406c6f63616c686f7374225d2c22726f6f6d73223a6e756c6c7d
12	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a31353933343030323536393734323030333632342c227265736f75726365223a2270686f6e65227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f70757368222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
15	affiliation	montague.example	\\x7b22616666696c696174696f6e223a226f757463617374222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a322c2273696e6365223a307d
15	room		\\x7b22636f6e666967223a7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a322c22666f72676f7474656e223a322c226c6f636b6564556e74696c223a302c227375626a656374223a223c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720747970653d2767726f757063686174273e3c7375626a6563743e4d61736b733c2f7375626a6563743e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d276951564f5a39623263625f6f5f74564f4a41645f38637370272f3e3c64656c617920786d6c6e733d2775726e3a786d70703a64656c6179272066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f737427207374616d703d27323032372d30312d30325430303a33333a32332e3836365a272f3e3c2f6d6573736167653e222c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
15	listing		\\x7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
16	invite	dac118ad1319e3e7f6a8a40c8f416c9f	\\x7b22646f6d61696e223a226c6f63616c686f7374222c22696e7669746572223a6e756c6c2c22757365726e616d65223a2262656e766f6c696f222c22726567697374657273223a747275652c2273756273637269626573223a66616c73652c2265787069726573223a323131343231303030333931372c2275736573223a317d
17	domain	mantua.example	\\x7b226365727469666963617465223a6e756c6c2c226368616e676564223a313739383835303030333937352c227374617465223a22656e61626c6564227d
13	retracted	1886230940089319425	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032372d30312d30325430303a33333a32342e3136345a272f3e3c2f6d6573736167653e
12	retracted	1886230940089319425	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032372d30312d30325430303a33333a32342e3136345a272f3e3c2f6d6573736167653e
12	inbox		\\x7b227468726f756768223a313838383934373337383538353632303438322c227065657273223a7b227065746572406c6f63616c686f7374223a7b226c617374223a313838383934373337383538353632303438312c2274696d65223a313739383835303030343230362c227265636569766564223a322c22756e72656164223a312c227365656e223a302c22636f7272656374696f6e223a313838383934373337383538353632303438327d7d7d
12	privacy	lists	\\x7b226c69737473223a7b2266657564223a5b7b226f72646572223a312c22616c6c6f77223a66616c73652c227375626a656374223a7b2267726f7570223a22466f6573227d2c2274726166666963223a5b226d657373616765225d7d2c7b226f72646572223a322c22616c6c6f77223a66616c73652c227375626a656374223a7b22737562736372697074696f6e223a224e6f6e65227d2c2274726166666963223a5b2270726573656e63652d696e222c226971225d7d2c7b226f72646572223a332c22616c6c6f77223a747275652c227375626a656374223a226576657279626f6479222c2274726166666963223a5b5d7d5d7d2c2264656661756c74223a2266657564222c22616374697665223a7b7d7d
18	affiliation	capulet@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22486f7374222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
13	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a363332333035393033383332313338363730372c227265736f75726365223a226b69746368656e227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f6f6c64222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a302c2272656a65637465645f73696e6365223a313739383835303030343833347d5d2c22656e64706f696e7473223a5b5d7d
18	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c22707562737562223a22786d70703a7075627375622e6c6f63616c686f73743f3b6e6f64653d6e657773222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a312c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
18	listing		\\x7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
18	affiliation	peter@localhost	\\x7b22616666696c696174696f6e223a226e6f6e65222c226e69636b223a225065746572222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a313838383934373337383538353632343537372c226f66666c696e65223a747275657d
12	profile uploads		\\x5b2234633066396437366165633133336264623232373133336134613963633163666132306663313332225d
17	domain	padua.example	\\x7b226365727469666963617465223a6e756c6c2c226368616e676564223a313739383835303030353139322c22686f737454797065223a22756e6976657273697479222c227374617465223a22656e61626c6564227d
17	domain admin	padua.example	\\x7b2268617368223a22536861323536222c2273616c74223a5b3130362c3235342c3134312c3131302c3133382c3131332c39302c38342c3139302c3136332c3234322c39352c31332c3137362c37342c395d2c22697465726174696f6e73223a343039362c2273746f7265645f6b6579223a5b3135342c37332c3235312c3233382c3135392c3139302c3235352c38332c3230342c3139322c3233312c35332c38362c3235312c3232372c31322c3136332c36392c34322c31392c34342c3130332c3134372c35322c3235322c3130322c35312c36332c3136322c3231312c3232332c37355d2c227365727665725f6b6579223a5b3136302c3133322c3133302c3137332c3133342c35372c3133372c3138312c33312c3234382c34302c3132332c3230382c37362c3235342c31382c3132302c36332c3131382c3232312c33322c3231372c3130392c3134322c3139302c3233332c3138332c34322c342c3232302c33392c32315d2c227361736c70726570223a6e756c6c7d
20	admin tokens	billing	\\x7b2268617368223a2238663762326131316435616536636638363063333735663064616364393738313432313962623939326263366635333164383838343238343835663037363263222c22726f6c65223a226d6f6e69746f72222c22646f6d61696e73223a5b2270616475612e6578616d706c65225d2c2263726561746564223a313739383835303030353333392c2265787069726573223a343935323435303030353333397d
23	broadcast ids		\\x31
23	broadcasts padua.example	1	\\x7b226964223a312c226e616d65223a22646563726565222c226d657373616765223a7b2273656e646572223a227072696e63654070616475612e6578616d706c65222c227375626a656374223a225065616365222c22626f6479223a22416c6c206d656e20646570617274227d2c2272617465223a3130302c2263726561746564223a313739383835303030353639302c22726563697069656e7473223a322c2270726f6772657373223a7b227374617465223a2246494e4953484544222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c227265766973696f6e223a322c2273746172746564223a313739383835303030353730312c2273746f70706564223a313739383835303030353735332c22726561736f6e223a6e756c6c2c226166746572223a227072696e63654070616475612e6578616d706c65222c2270726f636573736564223a322c2272656a6563746564223a307d7d
26	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830313434323030393232372c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
28	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830313434323030393538372c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
\.


--
-- Data for Name: lease; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lease (job, holder, epoch, since, until) FROM stdin;
expiry	vm process 23979 56b5beb1	1	2027-01-02 00:33:15.228552+00	2027-01-02 00:34:45.228552+00
cold	vm process 24345 d2fedb10	2	2027-01-02 00:33:30.231506+00	2027-01-02 00:33:36.838329+00
outbox	vm process 24345 eb146e11	5	2027-01-02 00:33:28.595696+00	2027-01-02 00:33:36.850931+00
\.


--
-- Data for Name: lineage; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lineage (one, instance, generation, accepted) FROM stdin;
t	7726001881198304630/1/1798849992472390/5/16790	0	0
\.


--
-- Data for Name: meerkat_schema; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.meerkat_schema (one, version, changed, prepared, since) FROM stdin;
t	21	2027-01-02 00:33:12.761952+00	21	2027-01-02 00:33:12.761952+00
\.


--
-- Data for Name: message_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_2027_02 (id, "time", owners, stanza) FROM stdin;
1888947378585600001	2027-01-02 00:33:22.983+00	{6,5}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e
1888947378585604097	2027-01-02 00:33:23.175+00	{6,5}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e
1888947378585608193	2027-01-02 00:33:23.218+00	{6,5}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e
1888947378585608194	2027-01-02 00:33:23.218+00	{6,5}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e
1888947378585612289	2027-01-02 00:33:23.87+00	{15}	\\x3c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d276951564f5a39623263625f6f5f74564f4a41645f38637370272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f666137343531623931333335272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938383439393939373638343131272f3e3c2f6d6573736167653e
1888947378585616385	2027-01-02 00:33:24.164+00	{13,12}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e
1888947378585620481	2027-01-02 00:33:24.206+00	{13,12}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e
1888947378585620482	2027-01-02 00:33:24.206+00	{13,12}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e
1888947378585624577	2027-01-02 00:33:24.49+00	{18}	\\x3c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d276e624d585644624255684236324a612d51366a5f434a3669272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938383439393939373638343233272f3e3c2f6d6573736167653e
1888947378585628673	2027-01-02 00:33:24.819+00	{14,13}	\\x3c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e
1888947378585636865	2027-01-02 00:33:25.719+00	{22}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d30323339633735383938653330336436313365363962356162613532643636342720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3032333963373538393865333033643631336536396235616261353264363634272f3e3c2f6d6573736167653e
1888947378585640961	2027-01-02 00:33:25.731+00	{21}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d30636166383439326665316662323935366664343863343531313030323466632720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3063616638343932666531666232393536666434386334353131303032346663272f3e3c2f6d6573736167653e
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
1888947378585600001	'@5' '@6' 'is' 'it' 'lady' 'love' 'my' 'o'
1888947378585604097	'1' '@5' '@6' 'he' 'waits'
1888947378585608193	'2' '@5' '@6' 'he' 'waits'
1888947378585608194	'3' '@5' '@6' 'he' 'waits'
1888947378585612289	'@15' 'a' 'craves' 'mother' 'with' 'word' 'you' 'your'
1888947378585620481	'@12' '@13' 'wednesday'
1888947378585620482	'@12' '@13' 'thursday'
1888947378585624577	'@18' 'gentlemen' 'welcome'
1888947378585628673	'@13' '@14' 'about' 'go' 'trudge'
1888947378585636865	'@22' 'all' 'depart' 'men'
1888947378585640961	'@21' 'all' 'depart' 'men'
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
1	0	2027-01-02 00:33:15.604978+00	1	\\x010200cfc6c29ead340e73686131406c6f63616c686f737400	0
2	0	2027-01-02 00:33:17.246346+00	1	\\x010200b8d3c29ead3410736861323536406c6f63616c686f737400	0
3	0	2027-01-02 00:33:18.905794+00	1	\\x010200aae0c29ead3410736861353132406c6f63616c686f737400	0
4	0	2027-01-02 00:33:20.675379+00	1	\\x0102009aeec29ead34106a756c696574406c6f63616c686f737400	0
5	0	2027-01-02 00:33:20.768945+00	1	\\x010200ffeec29ead340f726f6d656f406c6f63616c686f737400	0
6	0	2027-01-02 00:33:20.824441+00	1	\\x010200b7efc29ead34126d6572637574696f406c6f63616c686f737400	0
7	0	2027-01-02 00:33:20.914094+00	1	\\x01020087f0c29ead340f6e75727365406c6f63616c686f737400	0
8	0	2027-01-02 00:33:21.008685+00	1	\\x010200eef0c29ead340f7061726973406c6f63616c686f737400	0
9	0	2027-01-02 00:33:21.076666+00	1	\\x010200b2f1c29ead3410747962616c74406c6f63616c686f737400	0
10	0	2027-01-02 00:33:21.202359+00	1	\\x010200acf2c29ead3412726f73616c696e65406c6f63616c686f737400	0
11	0	2027-01-02 00:33:21.315287+00	1	\\x0102019df3c29ead340f7061726973406c6f63616c686f737400	0
12	0	2027-01-02 00:33:21.392313+00	1	\\x010202eff3c29ead3410747962616c74406c6f63616c686f73741848652066696768747320696e2074686520737472656574	0
13	1886230939599634433	2027-01-02 00:33:21.888172+00	1	\\x010100d6f7c29ead34362b009a013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e42757420736f66742c2077686174206c69676874207468726f75676820796f6e6465722077696e646f7720627265616b733f3c2f626f64793e3c2f6d6573736167653e	0
14	1886230939640528897	2027-01-02 00:33:21.926573+00	1	\\x01010082f8c29ead34362b008f013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e49742069732074686520656173742026616d703b204a756c696574206973207468652073756e2e3c2f626f64793e3c2f6d6573736167653e	0
15	1886230939640532993	2027-01-02 00:33:21.929329+00	1	\\x01010087f8c29ead342e330091013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4f20526f6d656f2c20526f6d656f2c207768657265666f7265206172742074686f7520526f6d656f3f3c2f626f64793e3c2f6d6573736167653e	0
16	1886230939694006273	2027-01-02 00:33:21.977545+00	1	\\x010100b6f8c29ead342e330084013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793ee2809e576173206973742065696e204e616d653fe2809c20f09f8cb93c2f626f64793e3c2f6d6573736167653e	0
17	0	2027-01-02 00:33:22.063272+00	1	\\x01020089f9c29ead3411636170756c6574406c6f63616c686f737400	0
18	0	2027-01-02 00:33:22.153163+00	1	\\x010200e7f9c29ead340f7065746572406c6f63616c686f737400	0
19	0	2027-01-02 00:33:22.241931+00	1	\\x010200bffac29ead3410686572616c64406c6f63616c686f737400	0
20	1886230940089319425	2027-01-02 00:33:22.354971+00	1	\\x010100a8fbc29ead346e63007e3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c626f64793e4f75742c20796f7520626167676167653c2f626f64793e3c2f6d6573736167653e	0
21	1888947378585600001	2027-01-02 00:33:22.988733+00	1	\\x010100a780c39ead34362b0088013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e	0
22	1888947378585604097	2027-01-02 00:33:23.183188+00	1	\\x010100e781c39ead34362b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e	0
23	1888947378585608193	2027-01-02 00:33:23.219654+00	2	\\x0101009282c39ead34362b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e01019282c39ead34362b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e	0
24	1888947378585612289	2027-01-02 00:33:23.872336+00	1	\\x0101009e87c39ead347a00ac033c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d276951564f5a39623263625f6f5f74564f4a41645f38637370272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f666137343531623931333335272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938383439393939373638343131272f3e3c2f6d6573736167653e	0
25	1888947378585616385	2027-01-02 00:33:24.201155+00	1	\\x010100c489c39ead346e63009e013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e	0
26	1888947378585620481	2027-01-02 00:33:24.219204+00	2	\\x010100ee89c39ead346e6300743c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e0101ee89c39ead346e6300a9013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e	0
27	1888947378585624577	2027-01-02 00:33:24.492194+00	1	\\x0101008a8cc39ead3492010092033c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d276e624d585644624255684236324a612d51366a5f434a3669272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938383439393939373638343233272f3e3c2f6d6573736167653e	0
28	1888947378585628673	2027-01-02 00:33:24.823275+00	1	\\x010100d38ec39ead34766b00793c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e	0
29	0	2027-01-02 00:33:25.474796+00	1	\\x010200dc93c39ead34147072696e63654070616475612e6578616d706c6500	0
30	0	2027-01-02 00:33:25.604362+00	1	\\x010200e294c39ead34146269616e63614070616475612e6578616d706c6500	0
31	1888947378585636865	2027-01-02 00:33:25.732368+00	1	\\x010100d795c39ead34b301008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d30323339633735383938653330336436313365363962356162613532643636342720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3032333963373538393865333033643631336536396235616261353264363634272f3e3c2f6d6573736167653e	0
32	1888947378585640961	2027-01-02 00:33:25.753056+00	1	\\x010100e395c39ead34ab01008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d30636166383439326665316662323935366664343863343531313030323466632720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3063616638343932666531666232393536666434386334353131303032346663272f3e3c2f6d6573736167653e	0
33	0	2027-01-02 00:33:28.949282+00	2	\\x0103e6aec39ead341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d03e6aec39ead341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
34	0	2027-01-02 00:33:29.107188+00	1	\\x010385b0c39ead341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
35	0	2027-01-02 00:33:29.225474+00	1	\\x0103deb0c39ead341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
36	0	2027-01-02 00:33:29.382688+00	2	\\x010397b2c39ead341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d0397b2c39ead341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
37	0	2027-01-02 00:33:29.485395+00	1	\\x01038bb3c39ead341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
38	0	2027-01-02 00:33:29.586907+00	1	\\x0103deb3c39ead341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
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
1	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1798850001832	juliet@localhost	174	\\x3c6461746120786d6c6e733d2775726e3a786d70703a6176617461723a64617461273e6956424f5277304b47676f3d3c2f646174613e
2	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1798850001832	juliet@localhost	254	\\x3c6d6574616461746120786d6c6e733d2775726e3a786d70703a6176617461723a6d65746164617461273e3c696e666f2069643d27346361656365353339623033396231366531363230366561323437386638633566666232636130352720747970653d27696d6167652f706e67272062797465733d2738272f3e3c2f6d657461646174613e
3	ball@rooms.example.com	2	1798850001854	juliet@localhost	176	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d275468652062616c6c27206175746f6a6f696e3d2774727565272f3e
4	lammas	2	1798850003875	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
5	lammas	2	1798850003881	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
\.


--
-- Data for Name: pubsub_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_node (number, service, name, account, version, sequence, audience, items, subscribers, bytes, sends_last, expires, config) FROM stdin;
1	juliet@localhost	urn:xmpp:avatar:data	5	1	2	0	1	0	174	0	0	{"fields":{"access_model":"open","send_last_published_item":"never"},"creator":"juliet@localhost","created":1798850001832,"moved":null}
2	juliet@localhost	urn:xmpp:avatar:metadata	5	1	2	0	1	0	254	1	0	{"fields":{"access_model":"open"},"creator":"juliet@localhost","created":1798850001832,"moved":null}
3	juliet@localhost	urn:xmpp:bookmarks:1	5	1	2	0	1	0	176	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"juliet@localhost","created":1798850001854,"moved":null}
4	nurse@localhost	news	8	1	2	0	1	0	159	1	0	{"fields":{},"creator":"nurse@localhost","created":1798850003875,"moved":null}
5	pubsub.localhost	news	8	1	2	0	1	0	238	0	0	{"fields":{"access_model":"open","itemreply":"publisher","max_items":"max","notify_retract":"1","send_last_published_item":"on_sub"},"creator":"nurse@localhost","created":1798850003881,"moved":null}
\.


--
-- Data for Name: pubsub_usage; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_usage (account, nodes, bytes) FROM stdin;
5	3	604
8	2	397
\.


--
-- Data for Name: roster; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.roster (owner, contact, name, groups, subscription, ask, approved, request, listed, changed) FROM stdin;
6	juliet@localhost	Juliet & ♥	{Capulets,"Die Schönen"}	both	f	f	\N	t	4
5	romeo@localhost		{}	both	f	f	\N	t	3
7	juliet@localhost		{}	none	t	f	\N	t	1
5	mercutio@localhost		{}	none	f	f	\\x3c70726573656e63652066726f6d3d276d6572637574696f406c6f63616c686f73742720746f3d276a756c696574406c6f63616c686f73742720747970653d27737562736372696265273e3c7374617475733e4120667269656e64206f6620526f6d656f3c2f7374617475733e3c2f70726573656e63653e	f	0
5	nurse@localhost		{}	none	f	t	\N	t	4
5	rosaline@localhost		{}	none	t	f	\N	t	5
11	juliet@localhost		{}	none	f	f	\\x3c70726573656e63652066726f6d3d276a756c696574406c6f63616c686f73742720746f3d27726f73616c696e65406c6f63616c686f73742720747970653d27737562736372696265272f3e	f	0
5	tybalt@localhost	Tybalt	{}	none	f	f	\N	t	6
12	mercutio@localhost		{Foes}	none	f	f	\N	t	1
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
1	SHA-512	\\x711831c1d9d72221ee466e83f3095916	4096	\\xe60dfeceb798113a310902fdd6c7da94626dcc73641cb38228f052ae3f5de9c101e79ad354a9909f6ead52b3617216d0fb7ad98047a568ae854d4470c315d362	\\xe2062a1cf16ca9b2831fe64760c3a41ade44cced175203e200ef06fd380f3d920d6e5e8caf8d4f69a251a3953344e2e7b8291db7ebd171fa51483c2877d66ae0	\N	\N
1	SHA-256	\\xe5eca668923b6d081cd88370a9e2f4de	4096	\\x06f9417884c75a9aa687e30d2b6704ed54fcb12ea261f35b8e8e32db0e053185	\\x7e6206028800489c5158d9b3ad3117a4c8a993f861f3a113b780b501f8cd3154	\N	\N
1	SHA-1	\\x63cd2a066e34234ba17bebc5f6c96ef8	4096	\\xaf751635df2571a44d017fdcdbb05670d7c18f74	\\xf72f553125de1aa92b5f61d385b219646e5a2812	\N	\N
2	SHA-1	\\x4052d174573bdc50309199a5c855fb9c	4096	\\x2c1f51ab451d8cc95f4d9e6800eaeea24f2ae5ea	\\xa6ed902334b588a7d91f15c8ec0096b243cc8286	\N	\N
3	SHA-256	\\xe7119fbe5e01fb29ccbe2875664be9fa	4096	\\x98299fea22c699db84228650f724fea11932d5fb07ac0f2ea979c5254a839d27	\\x5190e628c3915e7fdb27e3739476ecbf247b117bbb51f235542774649fb3c152	\N	\N
4	SHA-512	\\xa4dfc6664d5040672aca014f1cd83f3d	4096	\\x4b1f9f8ff9a3abd55a36d3ea233fa7b1b663b61df66776a4f5f8553295ddd16a934c58d31cd27b2ebb87910447b79705c4057d81b2c948c66f482e230b540b2d	\\x425b009babd897d9b8a4347b00753f6309d44a1cfa95ed47f64015b94962aeec6040781ae1d3828e3c9cb5df5cc2725597eefab361a9688fbf440bcfdea47e47	\N	\N
5	SHA-512	\\xeef4e42957839df5ffd41b0abddbd72d	4096	\\x57475b2fe8a8dbce259740d5314e7d05cdc309e7ebe08ab22b3e991f7bfccc31c280bb8de2e86312aeac7c4c7d265e0e2e33e168e1755e77cd85f70973dfb2f8	\\x0a06b26e26695e5988ccff276edc7f214debe37497bd82d09d69debef684e162ffa37fcfef6ad5758fd630d003338a412ffef6377c5fc0571d84e9adaa238b7c	\N	\N
5	SHA-256	\\xde664dfe0e46e8866eda447cb9c74ac7	4096	\\x052f95d4b780ad806f00938bb986a52ffbeab2e32b0c8c137d881303045421c8	\\x78fba1f3ab2aa12d916c082c9a02a369dd7eb4a65a2b58c2e14d8ceda273fc96	\N	\N
5	SHA-1	\\xa060665a7918f63f3fbd605d4a5cb498	4096	\\xf95beb7c75f693ee4c752b21e1e26e855bee9896	\\xdc7e19562542e0e744caac8ba6ed28973e9d5455	\N	\N
6	SHA-512	\\x19aba7b494e4df641a10dd6ecf5d1610	4096	\\xfdd2c7de4ca966a6bc1bba9715ec04467e28620fc381ded590ec8b0f947374f9a4f7253d6506529ab737f7cf6c99685d52663196ee3ca5997929bbfe6f49ec1d	\\x2d9748cb2251c7306f87db083a91ab9d381ed113a0e0c912d1be716f9241eff5a33c153e9af12bd04a0389a6a1ac6eed36fcae017c5a1b2568c7864393d91e64	\N	\N
6	SHA-256	\\x0fe7c74438c67003f4d4910220114813	4096	\\xc9873160af073bd4371402efec4ddd716da735182df3e6e3a9b2e1dceb1245ff	\\x4754c250e7e824a8050fc7f9c1b55dadb118b5eeb18d1f9c8f224a5e4d206214	\N	\N
6	SHA-1	\\x70292cd809f63a48c8144c9d8a80dd5f	4096	\\xb6a928ee7965da44ffb243f9fb4db2bd73bf362a	\\xf350470e4b6619e3e14e1b79577e42cedc01c1bf	\N	\N
7	SHA-512	\\x28b4c082220bb983b80844e333d0398c	4096	\\x8e0a30f90eb1ffe3ac0c8741d78058d3cf2e8075ce1fde9275b9bb402058ad6a1828e31d01fb1eb2e21088fe7cdac625f3939918c78a4363434001b5649ca51c	\\x30442e530a5d9109c062decd8b1cd802ffbae8a523b9ffcb73f535c5b7a32e57b98c16199ab713f4bcd742cd0963e03a2f8c4a0882078d95855be351303b9aeb	\N	\N
7	SHA-256	\\xb94157afa31f5a3d16e68aaf86d536ac	4096	\\x74a5e52b15518c81d41db4575df5da9c9fb8ac59fc76edde25bf0fe04d3dfa11	\\x0f002f0ea679c5ffa46da8753bf4c855b355a9fbde3ff7c92f3a6bce3926b5f2	\N	\N
7	SHA-1	\\x67ae000c401066d20d171a16e3bc1c9e	4096	\\xb85db22178bf6c819719dab639757e9c399d5add	\\x8f1f83ab7c060aa35616d2e28f06c1f882651117	\N	\N
8	SHA-512	\\x21fefe3fa2c25818704bf01c14968d40	4096	\\x8f69f778de13b73beecb0120f8b1ce0b3f24ecd97efe563dc5a65b8f215f2821cd97f4e6d76910800118f1f894f38f0e4321f5e0b14ac86c5574eb9e07636c31	\\x6da9a678ac36a360a734e405e396de024c8ea93d5e2452ef97c3a10c510f4576adbd30b6ff78daa2d55c5af4f96f0613a6aa44896d53a8073f95580913dbe914	\N	\N
8	SHA-256	\\x68212b372e775f1dcf104bb0bc078909	4096	\\xe6507fcf8c64455b1be554b3802b2eedbb7fe253728e7aeed7c6fd043ad17a1b	\\x4beba68aec57292bb3d285a544047b42dec6591d9c58f1d1f73f3087981211d6	\N	\N
8	SHA-1	\\x6b131652ebc3372b436bc2be0244a5d1	4096	\\x29d8480800dc80c254e132ad2950770a7c959186	\\xba7dcfaa3ab87710883b18b401aeb809ff660381	\N	\N
10	SHA-512	\\x62db0e665ba4213b8b1531c2d4c279ce	4096	\\x6ccab71879715afed959de32fdb3281ebcd5820bb2295e0aa5d55f3ac28751f33623f077441019a3946f6f6f3874394e08b45801ca1a016791b656bcf2888620	\\xa758ff8dc1f43511633ea53ae52c562c8d3cb5402ebc3c29eae59c98466cd6347b1517daea3eefe69b354fc81b7237c529cc5474b40b30072b45438e287705ca	\N	\N
10	SHA-256	\\x7b74b7063547fd24dabfdc81a3687010	4096	\\xab5bbd3373a51c2ee9e69b680246a9072861fb729e4732180679245597cac40d	\\xd45efdee714defa966df3f15ad626b0b51a690753a8ca9a860f1d630bfe6bc08	\N	\N
10	SHA-1	\\xe12a1febf4b3d8693dc5b9cf9b2e7d8f	4096	\\xb86ac1aeb5c6121dca9289d28dc8555f7c4bbae6	\\x5c6f640a3fa673f4662f2e011dbc5faa012fe575	\N	\N
11	SHA-512	\\xf7e530ca64c2eeef3cc7187c41509169	4096	\\xd5031e0c2855cb7aee37869a3019cbbc3f56d291e2bed2994534c0982b36f749f3c35da731ec1f03efb938bd48cbe84507c847d4adc6fead9ac1c8b88b1b002a	\\xf73ce49ecf635aecd8d44fca73bbc31a91576dce11d0eab348b7970e2475c07bbd743fb423bbe9d15976b47a978a98178c887d4df8139affec4d76ed2cc2fbeb	\N	\N
11	SHA-256	\\x77961a1e9a381286db78cf5cad3de3b4	4096	\\x200b3263d9a1751f6bbf5f0d1793a0738d06cf1a16c7058ca1d11fceed3f9e90	\\xb04fcc372a5b0e04901753b1ba8de5157c0271cc1f85a445f01fb72e55963809	\N	\N
11	SHA-1	\\x69a0af65c358d0ff7db964eabded6242	4096	\\xeff4e827cc3f15b5cc3aaf50570cbeaad3cdf797	\\xd9de140b30f8462076adafec3dc4963a01873942	\N	\N
9	SHA-512	\\xe3db26024871beed50af5d6742bfba11	4096	\\x790fac6208027b834df2bd956ad89dad9abf4efaf40b286cb88167e5dc03cd25eb55dbdd1ad216c025d078063ddce12bcc716f1a1985cc2fa557b641bda73762	\\x4ae9f446667ba6731c002861a9574bf1378a80435da7f5eabd65f6f2c78c6f5319a2fc251c67069d8ab4f8a7e728a61ba2bd36cb427dabd920afe1e1f0c4c53d	\N	\N
9	SHA-256	\\xa4c44aa67901720db9e12fa35569a591	4096	\\x872f76341466f9430113e98dca3fb6ccc02d722bcd74b7a44f78ac58e45b9d2b	\\xced1e9504c786586c06b72a7370f13fc4f89b007f9fd1961d3e40343211f779c	\N	\N
9	SHA-1	\\xf2d2a366933ce982b060462e8b9824d8	4096	\\x7588c4f41c21b5238c8d6c361e8e21ff0be66bb8	\\x6a0b19fcd803e00e797925bb4cb7195be4a135b0	\N	\N
12	SHA-512	\\xd09597973903e23aa06ae4a1f2ccaf7a	4096	\\x80425b9cc23a90c74afcc24a5a443ac90813d469384651bfec1bb7963f642142da06ed1267ebfa98529f33129602a51e55f09b7bd33ec282654d77da433514c5	\\x2ce5492ac42da01d862e43e68c8a1f8c63eebfb04536f937d326592c805788d458296a195f043757c1ec4e215ce978c58bd3209273713e763d11992a5bb1f515	\N	\N
12	SHA-256	\\xac72d84b975f96fd012747976cad0771	4096	\\x7ff902c62516141855ec14f25347fb6a88a2020a07e364404a44adb76d3f68a8	\\x83c6805fb54855295e8b8ab55df1392d5f3bec456d1ffdb61057489817fb77de	\N	\N
12	SHA-1	\\xd517455e8586ac903f11a99337ebb8f7	4096	\\x7da964f0ae8b0542221d36133cd7a4738e711f26	\\xb7f1e6a037531b5fbff79aa79994944860548cf6	\N	\N
13	SHA-512	\\x49aaf9d30e6547be4f189b468cd7ade6	4096	\\x8c0abd87d84d12185cb931b50cf15333778c75e3c347330f02916a8e6b43ac93bb3ceaf006f7237d85cec35084025524d608e40d7247fbf120d283a565848f5f	\\x619e8d3733a238b437fdb47776e411c3396dfeca3388f7afd3f5baba5edb350e00a57933eff07e5dec51520842446b0f847113ec2198e96c53a34700c0bfcb21	\N	\N
13	SHA-256	\\x14c3bd9ace87764b4780502ccbcfe883	4096	\\x19462aa74fb0d67f77e762535cef828bb928504056f0f9ed9e3c70460b89b803	\\x57128a37e29e80bb4c8b7105f14533266c2a35f5cb02d0255eda7439e0644850	\N	\N
13	SHA-1	\\xe09dbb6d165c34e3eef0bde41d925e0e	4096	\\x19ef8412f4907ddea45d91991cd70afa60f69b48	\\x56d45e1984dda8d67533062c28fe30a5bb085052	\N	\N
14	SHA-512	\\xdac6ce1cb469a250843a59f82c6df06c	4096	\\xd0fe4989af2c1c504d1395b54c0d4179ac35881df16f11902a6ab44cbc603f1ae5e06776af1d06a9d46e0ee62ed5a91f18fbb9d5def2d050dffa33b693885796	\\x7eb6c0568acaaedccacf37f711e95376148f194570fd8727c8a38c48afe558eb47ef870f81a377d44e22400f11c0571c7c10dc56add2837a6ba53e9a520f93aa	\N	\N
14	SHA-256	\\x43076eec0dc5c3e8cbc6b6f665b1feb4	4096	\\x2f465437e486c9cbac906fd21e02c4674dc54c2d57a47299fd1abcc62edf52eb	\\x685f8a46e28cc1a1016fad191e8752e40967e54dd5dffccd8aa52e4e147795c0	\N	\N
14	SHA-1	\\x52176fba105d689be09aa1052acc5691	4096	\\xe215ed256ebdf422c804701a0fa1e1171e6dfdc4	\\xca69213924d9db51e11ddcf79d6ccaa9aca7d8ae	\N	\N
21	SHA-512	\\x9502240c8c368ae51eb993483919286b	4096	\\xd9a8112cc3cb5126448711454ee5979abd5c9611b6ac316cbc4df8453cf55587f7a2750bb18fbd51925ff49e59ff3f700dca966b0f56e2f19954225355404440	\\x5666770905fda1d8aa4f4f36ff6eff73e1d0a960fd65d39484231d710a0e91c6b0cfa873c4a363b2e9f3db9712930919f9fc8d44965a27c0bbc8bd8568da14df	\N	\N
21	SHA-256	\\xc32eb0475dc11afc55fa79c07dc9c60b	4096	\\x5d88fcf067f7f1afe1cd8abf8f4144938c36ff094de981c7e518248485fd0289	\\xc594ffb374f17c21f78624945aa5a32a36d58254cef9d7dcab719e2ee9b50696	\N	\N
21	SHA-1	\\x10cc896c31c786d1b16d6811ae9623c1	4096	\\x0f559d6a4feb2eeb2c627171d3b441fe6205311f	\\x416b7e6a660e3dc9771dbc71bc326a08a3e0ca7e	\N	\N
22	SHA-512	\\xe3175c90c745378c30fe80697c7d8daa	4096	\\xbd3bdc430b8414306aaba5fcd9b34c7c8bcf8d157e7412fd7040a9c13e50878d475fcd4ad976511ea2a6ebd10954f3c3f263e6216a93a9089124e61579862a50	\\x3bf0868c7096f0196b6264905a6374f7a878158319e5b66dc3f43bcc39cae8ef4b3b3ba3b626afa5622ce84680b2849eda0ebeca61495b383bd7cd8bf784cbb6	\N	\N
22	SHA-256	\\xd8e7769babe3afd8995a60c87184ce44	4096	\\xb5d8bd7054e63e838e26f3c6698e27ea979b66e08607c2c2cfb5c2073755d6ae	\\x3e1fe1e0a0ece947b555a94ca1636c64cb1963196889e946e029fa6471814a9a	\N	\N
22	SHA-1	\\x081593db40a3f125a9e7df6e1f900a99	4096	\\x76b347289f9f8d550509a0e0586f1fb592cda456	\\x9d3a6be5dacf979ef3e16e28844c57402a5d322b	\N	\N
\.


--
-- Data for Name: server_start; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.server_start (boot, knows, started) FROM stdin;
7811557761970641539	21	2027-01-02 00:33:13.216959+00
8709420067510968866	21	2027-01-02 00:33:14.606418+00
4079134821640946350	21	2027-01-02 00:33:16.278869+00
3621346449827419963	21	2027-01-02 00:33:17.900933+00
4458284760261959305	21	2027-01-02 00:33:19.579377+00
2562858166658784736	21	2027-01-02 00:33:27.724143+00
\.


--
-- Data for Name: shared_item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_item (place, collection, key, value) FROM stdin;
1	import	border	\\x31383836323330393237383032313035383535
2	import passes	sources	\\x7b22736f757263655f636f756e74223a312c22736f7572636573223a5b225845502d30323237206578706f727420696e202f746d702f746d703172306665735f672f6578706f72742e786d6c225d2c22646f6d61696e73223a5b5d7d
3	import passes	table sizes	\\x7b2274656d706f72617279206d65737361676573223a307d
26	directory markers	1 uploads	\\x30336466373936343766383762386263
28	directory markers	1 cold	\\x30336466373936343766383762386263
29	clock	expiry	\\x31373938383530303038363031
27	outbox	cursors	\\x7b226b61666b61223a7b22706f736974696f6e223a302c226c6173745f73756363657373223a6e756c6c2c226c6173745f6572726f72223a7b2274696d65223a313739383835303031343637362c226d657373616765223a224b61666b61206174203132372e302e302e313a31202873746f726167652e6b61666b612e62726f6b657273292063616e6e6f7420626520726561636865643a203132372e302e302e313a312f626f6f7473747261703a20436f6e6e65637420746f2069707634233132372e302e302e313a31206661696c65643a20436f6e6e656374696f6e2072656675736564227d2c2269735f756e636c61696d6564223a66616c73657d2c22726f6f6d73223a7b22706f736974696f6e223a33352c226c6173745f73756363657373223a313739383835303030393236372c226c6173745f6572726f72223a7b2274696d65223a313739383835303031363433382c226d657373616765223a22485454502073746174757320353033205365727669636520556e617661696c61626c65227d2c2269735f756e636c61696d6564223a66616c73657d7d
30	audit pages	0	\\x7b226e756d626572223a302c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a31352e3631305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30325430303a33333a31352e3636355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a31372e3234375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30325430303a33333a31372e3331375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a31382e3930365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30325430303a33333a31382e3936315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32302e3637365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32302e3736395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32302e3832355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32302e3931355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32312e3030395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32312e3037375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32312e3230335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6368616e67655573657250617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32312e3332385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f62616e55736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32312e3339345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32322e3036345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32322e3135335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32322e3234325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32322e3432385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22636c75737465722f736e617073686f74222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30325430303a33333a32322e3530365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d616d2f636f6c642f6d6f7665222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30325430303a33333a32322e3937325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32332e3236365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32332e3734385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32332e3831385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f73657455736572416666696c696174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226d6f6e74616775652e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a32332e3835375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e766974652f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262656e766f6c696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32332e3932345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d616e7475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a32342e3030345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374222c22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32342e3430365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32342e3438335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32342e3838375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3036335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464446f6d61696e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3231325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f736574446f6d61696e50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3238365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22746f6b656e2f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262696c6c696e67222c226d6f6e69746f72222c2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3335385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3437355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226269616e63614070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3630355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f737461727442726f616463617374222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65222c227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3639355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3737375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226874747055706c6f61642f67657455726c222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3833315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30325430303a33333a32352e3939365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32382e3936365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32392e3131345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32392e3233375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32392e3339355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32392e3439315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a32392e3539305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33322e3733315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33322e3830355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33322e3838315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33322e3934325a227d5d7d
8	audit head	head	\\x7b226e756d626572223a312c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3030375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3037385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3133375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3139325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2261706f74686563617279406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3238365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3336305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3430375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3437325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3533365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3630305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3636345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3734335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3831365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3838315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33332e3935345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33342e3033325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33342e3039325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30325430303a33333a33342e3136325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227075627375622e6c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032372d30312d30325430303a33333a33352e3937325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032372d30312d30325430303a33333a33362e3033375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30325430303a33333a33362e3735375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30325430303a33333a33362e3833365a227d5d7d
31	cluster log	1	\\x3631
\.


--
-- Data for Name: shared_secret; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_secret (name, value) FROM stdin;
muc.occupant_ids	\\xe36689a81acccf749affcc63960e7a8d7eeac3496bea365602ac578e016eeba0
tls.tickets	\\x36df7e9c67ca63602d2fc7868493d9cf302fcab88c26601dff0f0016ecaa9561
auth.fake_salts	\\x585086f0ecb7a322de1db57103ae606e7fdc9e0f00288922f34ca6a9e7c05f01
router.stanza_ids	\\xcc79361f0ab35129d0f2d1bfa3b3fd67
uploads.slots	\\x96d0db2c4e80c50dd0f2623224d8a385f0e3359fd5a4175c0e9227031181f9a7
auth.devices	\\xc46388682cdce2e3f88411c301bc9da2272671cfb11043dbd63ea0645a67ea02
push.vapid	\\x308187020100301306072a8648ce3d020106082a8648ce3d030107046d306b0201010420623c3e8906b04d72107a90c46c0fdd7f8cd1d39bc1d5561e171ee84266302cf0a1440342000404bf3c2becd8d0c0924ae367c6d7f23c687bfc5503121b8b5aebb01f064b6a11b14123401472e068957213b2a8efa0612458c669fbcfdd7e330f56c1d5f61d24
s2s.dialback	\\x1a2c52da80d53221214013b333186dbc555b9a00991ead077ca5fc4bf35c3a5a
\.


--
-- Data for Name: text_progress; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.text_progress (one, indexed) FROM stdin;
t	1888947378585640961
\.


--
-- Data for Name: waiting; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.waiting (owner, id, bond) FROM stdin;
5	1888947378585604097	2
5	1888947378585608193	2
5	1888947378585608194	2
22	1888947378585636865	2
21	1888947378585640961	2
\.


--
-- Name: account_number_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.account_number_seq', 28, true);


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

SELECT pg_catalog.setval('public.message_id', 1888947378585653248, true);


--
-- Name: outbox_place_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_place_seq', 38, true);


--
-- Name: pubsub_node_number_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.pubsub_node_number_seq', 5, true);


--
-- Name: shared_item_place_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.shared_item_place_seq', 31, true);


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


