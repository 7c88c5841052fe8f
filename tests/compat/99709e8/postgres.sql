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
-- Name: archive_2027_01; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive_2027_01 (
    owner bigint NOT NULL,
    id bigint NOT NULL,
    peer bigint NOT NULL,
    sent boolean NOT NULL
);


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
-- Name: message_2027_01; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_2027_01 (
    id bigint NOT NULL,
    "time" timestamp with time zone NOT NULL,
    owners bigint[],
    stanza bytea NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.05');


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
-- Name: message_text_2027_01; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_text_2027_01 (
    id bigint NOT NULL,
    words tsvector NOT NULL
);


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
-- Name: archive_2027_01; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_2027_01 FOR VALUES FROM ('1886138243481600000') TO ('1888946749440000000');


--
-- Name: archive_2027_02; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_2027_02 FOR VALUES FROM ('1888946749440000000') TO ('1891483464499200000');


--
-- Name: archive_2027_03; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_2027_03 FOR VALUES FROM ('1891483464499200000') TO ('1894291970457600000');


--
-- Name: archive_rest; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_rest FOR VALUES FROM ('1894291970457600000') TO ('9223372036854775807');


--
-- Name: message_2027_01; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_2027_01 FOR VALUES FROM ('1886138243481600000') TO ('1888946749440000000');


--
-- Name: message_2027_02; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_2027_02 FOR VALUES FROM ('1888946749440000000') TO ('1891483464499200000');


--
-- Name: message_2027_03; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_2027_03 FOR VALUES FROM ('1891483464499200000') TO ('1894291970457600000');


--
-- Name: message_kept; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_kept FOR VALUES FROM ('0') TO ('1886138243481600000');


--
-- Name: message_rest; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_rest FOR VALUES FROM ('1894291970457600000') TO ('9223372036854775807');


--
-- Name: message_text_2027_01; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_2027_01 FOR VALUES FROM ('1886138243481600000') TO ('1888946749440000000');


--
-- Name: message_text_2027_02; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_2027_02 FOR VALUES FROM ('1888946749440000000') TO ('1891483464499200000');


--
-- Name: message_text_2027_03; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_2027_03 FOR VALUES FROM ('1891483464499200000') TO ('1894291970457600000');


--
-- Name: message_text_rest; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_rest FOR VALUES FROM ('1894291970457600000') TO ('9223372036854775807');


--
-- Data for Name: account; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.account (number, jid, domain, created, banned, last_logout, last_status, roster_epoch, roster_counter, roster_forgotten, epoch) FROM stdin;
1	apothecary@localhost	localhost	2026-12-31 17:49:44.37+00	\N	\N		1945210187770269049	0	0	0
2	sha1@localhost	localhost	2026-12-31 17:49:45.887+00	\N	\N		4148462016759858792	0	0	0
3	sha256@localhost	localhost	2026-12-31 17:49:47.105+00	\N	\N		5941669037140470363	0	0	0
4	sha512@localhost	localhost	2026-12-31 17:49:47.998+00	\N	\N		-4352873091468950246	0	0	0
9	paris@localhost	localhost	2026-12-31 17:49:49.396+00	\N	\N		5475024862034964055	0	0	0
11	rosaline@localhost	localhost	2026-12-31 17:49:49.49+00	\N	\N		8594011206268493578	0	0	0
10	tybalt@localhost	localhost	2026-12-31 17:49:49.443+00	He fights in the street	\N		3011468518906579353	0	0	0
7	mercutio@localhost	localhost	2026-12-31 17:49:49.304+00	\N	2026-12-31 17:49:49.789+00	a plague o' both your houses	-4933430073785145531	1	0	0
5	juliet@localhost	localhost	2026-12-31 17:49:49.217+00	\N	2026-12-31 17:49:50.415+00	in the chapel	-3512311856636210407	6	0	0
6	romeo@localhost	localhost	2026-12-31 17:49:49.269+00	\N	2026-12-31 17:49:50.59+00	banished	-4097171310863786643	4	0	0
16	invites@meerkat.invalid	meerkat.invalid	2026-12-31 17:49:50.929+00	\N	\N		0	0	0	0
17	domains@meerkat.invalid	meerkat.invalid	2026-12-31 17:49:50.961+00	\N	\N		0	0	0	0
8	nurse@localhost	localhost	2026-12-31 17:49:49.35+00	\N	2026-12-31 17:49:50.982+00	anon	5242926782223969770	0	0	0
19	uploads,gate.localhost@meerkat.invalid	meerkat.invalid	2026-12-31 17:49:51.316+00	\N	\N		0	0	0	0
14	herald@localhost	localhost	2026-12-31 17:49:50.07+00	\N	2026-12-31 17:49:51.462+00	anon	-1779118285895334916	0	0	0
13	peter@localhost	localhost	2026-12-31 17:49:50.009+00	\N	2026-12-31 17:49:51.549+00	anon	2880849271351859615	0	0	0
12	capulet@localhost	localhost	2026-12-31 17:49:49.961+00	\N	2026-12-31 17:49:51.552+00	to bed	253667672493643079	1	0	0
20	admin-tokens@meerkat.invalid	meerkat.invalid	2026-12-31 17:49:51.739+00	\N	\N		0	0	0	0
21	prince@padua.example	padua.example	2026-12-31 17:49:51.783+00	\N	\N		7079938083702348955	0	0	0
22	bianca@padua.example	padua.example	2026-12-31 17:49:51.826+00	\N	\N		-5757184084608501679	0	0	0
23	broadcasts@meerkat.invalid	meerkat.invalid	2026-12-31 17:49:51.854+00	\N	\N		0	0	0	0
24	domain-uploads-49960de5880e8c687434170f6476605b8fe4aeb9a28632c7995cf3ba831d9763@meerkat.invalid	meerkat.invalid	2026-12-31 17:49:51.91+00	\N	\N		0	0	0	0
26	delivered@conference.localhost	conference.localhost	2026-12-31 17:49:54.049+00	\N	\N		0	0	0	0
28	pending@conference.localhost	conference.localhost	2026-12-31 17:49:54.266+00	\N	\N		0	0	0	0
15	ball@conference.localhost	conference.localhost	2026-12-31 17:49:50.811+00	\N	\N		0	0	0	1
18	feast@conference.localhost	conference.localhost	2026-12-31 17:49:51.199+00	\N	\N		0	0	0	1
\.


--
-- Data for Name: account_removed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.account_removed (number, removed) FROM stdin;
25	2026-12-31 17:49:54.037338+00
27	2026-12-31 17:49:54.2567+00
\.


--
-- Data for Name: archive_2027_01; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.archive_2027_01 (owner, id, peer, sent) FROM stdin;
6	1886138872627200001	-5700455201014522771	t
5	1886138872627200001	2131106466418351322	f
6	1886138872627204097	-5700455201014522771	t
5	1886138872627204097	2131106466418351322	f
6	1886138872627208193	-5700455201014522771	t
5	1886138872627208193	2131106466418351322	f
6	1886138872627208194	-5700455201014522771	t
5	1886138872627208194	2131106466418351322	f
15	1886138872627212289	1517317386412546854	f
13	1886138872627216385	9052087301741296856	t
12	1886138872627216385	4239025646773106716	f
13	1886138872627220481	9052087301741296856	t
12	1886138872627220481	4239025646773106716	f
13	1886138872627224577	9052087301741296856	t
12	1886138872627224577	4239025646773106716	f
18	1886138872627228673	9052087301741296856	f
14	1886138872627232769	4239025646773106716	t
13	1886138872627232769	8559711233151048071	f
22	1886138872627236865	5282489041802576727	f
21	1886138872627240961	5282489041802576727	f
\.


--
-- Data for Name: archive_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.archive_2027_02 (owner, id, peer, sent) FROM stdin;
\.


--
-- Data for Name: archive_2027_03; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.archive_2027_03 (owner, id, peer, sent) FROM stdin;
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
t	63a38b1cb8dde980397b5299df56fc77	1	2026-12-31 17:49:45.605499+00
\.


--
-- Data for Name: cluster_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cluster_node (id, name, address, state, changed) FROM stdin;
1	meerkat@meerkat-0	127.9.99.1:4369	member	2026-12-31 17:49:45.814174+00
\.


--
-- Data for Name: cold_file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cold_file (number, place, first, last, oldest, newest, messages, entries, bytes, index_at, sum, stale) FROM stdin;
1	disk:74331caebfe5dcece88ba840c7ed1743c02d20a3.2cf492d592807430	1	1886138243481599999	1793527200000	1798739390117	9	14	745	684	ba46a4b1207bf44a7996e4dc1cb084313b041f89735e79b2bee26df91853b547	0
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
5	1	1886114954458693633	1886114954546774017	4
6	1	1886114954458693633	1886114954546774017	4
12	1	1886114954757537793	1886114954757537793	1
13	1	1886114954757537793	1886114954757537793	1
\.


--
-- Data for Name: committed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.committed (boot, slot, node, number, void, first_id, "time") FROM stdin;
5402362149055687526	10	vm	3	f	\N	2026-12-31 17:49:44.960583+00
2429941995260762535	0	vm	1	f	1886114950073548801	2026-12-31 17:49:45.644709+00
5170821022193411008	10	vm	74	f	\N	2026-12-31 17:49:52.976697+00
2429941995260762535	10	vm	8	f	\N	2026-12-31 17:49:45.930987+00
980012303138355960	10	vm	1	f	\N	2026-12-31 17:49:46.955388+00
980012303138355960	0	vm	1	f	1886114951456620545	2026-12-31 17:49:46.960828+00
980012303138355960	9	vm	7	f	\N	2026-12-31 17:49:47.144716+00
3468630869802829850	10	vm	1	f	\N	2026-12-31 17:49:47.828927+00
3468630869802829850	0	vm	1	f	1886114952364687361	2026-12-31 17:49:47.824082+00
3468630869802829850	9	vm	7	f	\N	2026-12-31 17:49:48.043825+00
5170821022193411008	9	vm	38	f	\N	2026-12-31 17:49:50.372506+00
4107055874974703096	10	vm	5	f	\N	2026-12-31 17:49:54.188232+00
4107055874974703096	0	vm	2	f	1886138872627249153	2026-12-31 17:49:58.854181+00
4107055874974703096	9	vm	27	f	\N	2026-12-31 17:49:59.030063+00
5170821022193411008	0	vm	17	f	1886138872627240961	2026-12-31 17:49:51.876602+00
\.


--
-- Data for Name: file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.file (name, owner, title, media_type, size, created, awaited_until, expires, stored, blob) FROM stdin;
e2f61e9f7e1700dbc59cd5617de80e915ec79351	6	sonnet.txt	text/plain	10	2026-12-31 17:49:50.372+00	2026-12-31 18:54:50+00	\N	t	disk:e2f61e9f7e1700dbc59cd5617de80e915ec79351.6423ab95b43d85bc
2138777a9b22e2073b1a1704e54af6753e5bf988	12	avatar.txt	text/plain	10	2026-12-31 17:49:51.252+00	2026-12-31 18:54:51+00	\N	t	disk:2138777a9b22e2073b1a1704e54af6753e5bf988.dae1b7c97951d5a3
89d7b5a7db9e0c608f421c7cabe164daee4306ed	19	login.txt	text/plain	9	2026-12-31 17:49:51.319+00	2026-12-31 18:54:51+00	\N	t	disk:89d7b5a7db9e0c608f421c7cabe164daee4306ed.b4c91c9031c67c6a
33180cf9086915a739759889589565819155eb1a	24	decree.txt	text/plain	10	2026-12-31 17:49:51.912+00	2026-12-31 18:54:51+00	\N	t	disk:33180cf9086915a739759889589565819155eb1a.742c439fc190fcf0
\.


--
-- Data for Name: former_id; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.former_id (owner, id, hash) FROM stdin;
1	1880649574851280897	1112717929479275353
1	1880649763829841924	1919630240974513229
\.


--
-- Data for Name: item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.item (owner, collection, key, value) FROM stdin;
5	vcard	vCard	\\x3c764361726420786d6c6e733d2776636172642d74656d70273e3c464e3e4a756c69657420436170756c65743c2f464e3e3c4e49434b4e414d453ee382b8e383a5e383aae382a8e38383e383883c2f4e49434b4e414d453e3c2f76436172643e
5	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
5	private	notes urn:example:notes	\\x3c6e6f74657320786d6c6e733d2775726e3a6578616d706c653a6e6f746573273e5377656172206e6f7420627920746865206d6f6f6e3c2f6e6f7465733e
6	archive	preferences	\\x3c707265667320786d6c6e733d2775726e3a786d70703a6d616d3a32272064656661756c743d27616c77617973273e3c616c776179733e3c6a69643e6a756c696574406c6f63616c686f73743c2f6a69643e3c2f616c776179733e3c6e657665723e3c6a69643e6e75727365406c6f63616c686f73743c2f6a69643e3c2f6e657665723e3c2f70726566733e
8	device	b92102bc476c	\\x7b22736f667477617265223a22417070222c226e616d65223a2250686f6e65222c2266697273745365656e223a313739383733393339303736342c226c6173745365656e223a313739383733393339303736342c2270617373776f7264223a7b2273616c74223a226639303939383439353664353635616332613236353662343638663739613434222c22756e74696c223a6e756c6c7d2c2263757272656e74223a6e756c6c2c226e657874223a7b226e6f6e6365223a223330316430353364346662626238386438376634623866326239373930613366222c226d656368616e69736d223a2248542d5348412d3235362d4e4f4e45222c22697373756564223a313739383733393339303736342c2265787069726573223a323131343039393339303736342c226772616e74223a7b2273616c74223a226639303939383439353664353635616332613236353662343638663739613434222c22756e74696c223a6e756c6c7d7d7d
8	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a31303039303930313439383432313133353735392c227265736f75726365223a226b69746368656e2f623932313032626334373663227d2c2273657276696365223a22707573682e6578616d706c65222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
12	spam reports	reports	\\x5b7b2274696d65223a313739383733393339313136392c226a6964223a22616e6e61e299a5406d6f6e74616775652e6578616d706c65222c22726561736f6e223a227370616d222c2274657874223a22536572656e61646573222c227374616e7a61496473223a5b2231225d7d5d
15	affiliation	nurse@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22416e67656c696361222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
12	push-extensions	6788610631946092739	\\x7b22656e6372797074696f6e223a7b226b6579223a22414141414141414141414141414141414141414141413d3d222c226d61784279746573223a6e756c6c7d2c2268617343616c6c73223a747275652c226861735072696f72697479223a66616c73652c2269676e6f726573556e6b6e6f776e223a66616c73652c226d75746564223a5b226e75727365406c6f63616c686f7374225d2c22726f6f6d73223a6e756c6c7d
12	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a363738383631303633313934363039323733392c227265736f75726365223a2270686f6e65227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f70757368222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
15	affiliation	montague.example	\\x7b22616666696c696174696f6e223a226f757463617374222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a322c2273696e6365223a307d
15	room		\\x7b22636f6e666967223a7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a322c22666f72676f7474656e223a322c226c6f636b6564556e74696c223a302c227375626a656374223a223c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720747970653d2767726f757063686174273e3c7375626a6563743e4d61736b733c2f7375626a6563743e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d277672376c795955463331616736396e7353736f3643464e4b272f3e3c64656c617920786d6c6e733d2775726e3a786d70703a64656c6179272066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f737427207374616d703d27323032362d31322d33315431373a34393a35302e3838355a272f3e3c2f6d6573736167653e222c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
15	listing		\\x7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
16	invite	86d5e65cb5166382c2f42ab76965dd5d	\\x7b22646f6d61696e223a226c6f63616c686f7374222c22696e7669746572223a6e756c6c2c22757365726e616d65223a2262656e766f6c696f222c22726567697374657273223a747275652c2273756273637269626573223a66616c73652c2265787069726573223a323131343039393339303932382c2275736573223a317d
17	domain	mantua.example	\\x7b226365727469666963617465223a6e756c6c2c226368616e676564223a313739383733393339303936342c227374617465223a22656e61626c6564227d
13	retracted	1886114954757537793	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032362d31322d33315431373a34393a35312e3038385a272f3e3c2f6d6573736167653e
12	retracted	1886114954757537793	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032362d31322d33315431373a34393a35312e3038385a272f3e3c2f6d6573736167653e
12	inbox		\\x7b227468726f756768223a313838363133383837323632373232343537372c227065657273223a7b227065746572406c6f63616c686f7374223a7b226c617374223a313838363133383837323632373232303438312c2274696d65223a313739383733393339313133312c227265636569766564223a322c22756e72656164223a312c227365656e223a302c22636f7272656374696f6e223a313838363133383837323632373232343537377d7d7d
12	privacy	lists	\\x7b226c69737473223a7b2266657564223a5b7b226f72646572223a312c22616c6c6f77223a66616c73652c227375626a656374223a7b2267726f7570223a22466f6573227d2c2274726166666963223a5b226d657373616765225d7d2c7b226f72646572223a322c22616c6c6f77223a66616c73652c227375626a656374223a7b22737562736372697074696f6e223a224e6f6e65227d2c2274726166666963223a5b2270726573656e63652d696e222c226971225d7d2c7b226f72646572223a332c22616c6c6f77223a747275652c227375626a656374223a226576657279626f6479222c2274726166666963223a5b5d7d5d7d2c2264656661756c74223a2266657564222c22616374697665223a7b7d7d
18	affiliation	capulet@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22486f7374222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
13	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a343233363436363132333634373639363838312c227265736f75726365223a226b69746368656e227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f6f6c64222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a302c2272656a65637465645f73696e6365223a313739383733393339313431387d5d2c22656e64706f696e7473223a5b5d7d
18	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c22707562737562223a22786d70703a7075627375622e6c6f63616c686f73743f3b6e6f64653d6e657773222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a312c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
18	listing		\\x7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
18	affiliation	peter@localhost	\\x7b22616666696c696174696f6e223a226e6f6e65222c226e69636b223a225065746572222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a313838363133383837323632373232383637332c226f66666c696e65223a747275657d
12	profile uploads		\\x5b2232313338373737613962323265323037336231613137303465353461663637353365356266393838225d
17	domain	padua.example	\\x7b226365727469666963617465223a6e756c6c2c226368616e676564223a313739383733393339313637352c22686f737454797065223a22756e6976657273697479222c227374617465223a22656e61626c6564227d
17	domain admin	padua.example	\\x7b2268617368223a22536861323536222c2273616c74223a5b3138322c3231302c3234372c322c35332c3131342c32302c36332c3132312c3230312c35372c39352c3233342c3232332c3136362c3139345d2c22697465726174696f6e73223a343039362c2273746f7265645f6b6579223a5b35342c37392c35372c38352c3138362c3137302c3134352c3132302c31302c38332c33392c3231322c3234302c3134392c3138332c3130322c3232332c3138352c33332c3136372c3136312c3233312c3135372c3234332c3137372c3235342c39382c392c3233312c3137302c3139362c31395d2c227365727665725f6b6579223a5b3133312c3135352c3135322c3135312c3130322c3139322c32322c372c3134332c332c39302c3233342c33382c33382c38392c3234312c3235312c3134322c36332c302c3132382c32352c3232332c3230342c36362c32312c33382c38312c3134302c36302c3132312c3231395d2c227361736c70726570223a6e756c6c7d
20	admin tokens	billing	\\x7b2268617368223a2232353334643332313638343831653433666439306531323032386264343334386434616231343135366636336533353264393934626639666632653961653235222c22726f6c65223a226d6f6e69746f72222c22646f6d61696e73223a5b2270616475612e6578616d706c65225d2c2263726561746564223a313739383733393339313733382c2265787069726573223a343935323333393339313733387d
23	broadcast ids		\\x31
23	broadcasts padua.example	1	\\x7b226964223a312c226e616d65223a22646563726565222c226d657373616765223a7b2273656e646572223a227072696e63654070616475612e6578616d706c65222c227375626a656374223a225065616365222c22626f6479223a22416c6c206d656e20646570617274227d2c2272617465223a3130302c2263726561746564223a313739383733393339313835372c22726563697069656e7473223a322c2270726f6772657373223a7b227374617465223a2246494e4953484544222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c227265766973696f6e223a322c2273746172746564223a313739383733393339313836302c2273746f70706564223a313739383733393339313837372c22726561736f6e223a6e756c6c2c226166746572223a227072696e63654070616475612e6578616d706c65222c2270726f636573736564223a322c2272656a6563746564223a307d7d
26	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830313333313339343034392c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
28	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830313333313339343236362c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
\.


--
-- Data for Name: lease; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lease (job, holder, epoch, since, until) FROM stdin;
expiry	vm process 23686 9e8c8430	1	2026-12-31 17:49:45.649019+00	2026-12-31 17:51:15.649019+00
cold	vm process 23860 08a2cd96	2	2026-12-31 17:49:55.052886+00	2026-12-31 17:49:59.018724+00
outbox	vm process 23860 f069de1b	5	2026-12-31 17:49:54.096175+00	2026-12-31 17:49:59.027391+00
\.


--
-- Data for Name: lineage; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lineage (one, instance, generation, accepted) FROM stdin;
t	7725526822795078763/1/1798739384280759/5/16790	0	0
\.


--
-- Data for Name: meerkat_schema; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.meerkat_schema (one, version, changed, prepared, since) FROM stdin;
t	19	2026-12-31 17:49:44.439496+00	19	2026-12-31 17:49:44.439496+00
\.


--
-- Data for Name: message_2027_01; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_2027_01 (id, "time", owners, stanza) FROM stdin;
1886138872627200001	2026-12-31 17:49:50.331+00	{6,5}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e
1886138872627204097	2026-12-31 17:49:50.436+00	{6,5}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e
1886138872627208193	2026-12-31 17:49:50.479+00	{6,5}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e
1886138872627208194	2026-12-31 17:49:50.48+00	{6,5}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e
1886138872627212289	2026-12-31 17:49:50.888+00	{15}	\\x3c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d277672376c795955463331616736396e7353736f3643464e4b272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f623932313032626334373663272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938373339333838343333323731272f3e3c2f6d6573736167653e
1886138872627216385	2026-12-31 17:49:51.088+00	{13,12}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e
1886138872627220481	2026-12-31 17:49:51.131+00	{13,12}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e
1886138872627224577	2026-12-31 17:49:51.132+00	{13,12}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e
1886138872627228673	2026-12-31 17:49:51.247+00	{18}	\\x3c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d2753466a5156395377436646727a624c566d594966366c4d68272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938373339333838343333323832272f3e3c2f6d6573736167653e
1886138872627232769	2026-12-31 17:49:51.413+00	{14,13}	\\x3c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e
1886138872627236865	2026-12-31 17:49:51.865+00	{22}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d33306133343366313939363066633536656361656164336335363936383038632720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3330613334336631393936306663353665636165616433633536393638303863272f3e3c2f6d6573736167653e
1886138872627240961	2026-12-31 17:49:51.874+00	{21}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d38326230656530343339376333623337653637663538313264633132383835382720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3832623065653034333937633362333765363766353831326463313238383538272f3e3c2f6d6573736167653e
\.


--
-- Data for Name: message_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_2027_02 (id, "time", owners, stanza) FROM stdin;
\.


--
-- Data for Name: message_2027_03; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_2027_03 (id, "time", owners, stanza) FROM stdin;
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
-- Data for Name: message_text_2027_01; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_2027_01 (id, words) FROM stdin;
1886138872627200001	'@5' '@6' 'is' 'it' 'lady' 'love' 'my' 'o'
1886138872627204097	'1' '@5' '@6' 'he' 'waits'
1886138872627208193	'2' '@5' '@6' 'he' 'waits'
1886138872627208194	'3' '@5' '@6' 'he' 'waits'
1886138872627212289	'@15' 'a' 'craves' 'mother' 'with' 'word' 'you' 'your'
1886138872627220481	'@12' '@13' 'wednesday'
1886138872627224577	'@12' '@13' 'thursday'
1886138872627228673	'@18' 'gentlemen' 'welcome'
1886138872627232769	'@13' '@14' 'about' 'go' 'trudge'
1886138872627236865	'@22' 'all' 'depart' 'men'
1886138872627240961	'@21' 'all' 'depart' 'men'
\.


--
-- Data for Name: message_text_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_2027_02 (id, words) FROM stdin;
\.


--
-- Data for Name: message_text_2027_03; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_2027_03 (id, words) FROM stdin;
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
1	0	2026-12-31 17:49:45.892495+00	1	\\x010200a0bce3e9ac340e73686131406c6f63616c686f737400	0
2	0	2026-12-31 17:49:47.113842+00	1	\\x010200e5c5e3e9ac3410736861323536406c6f63616c686f737400	0
3	0	2026-12-31 17:49:48.003693+00	1	\\x010200dfcce3e9ac3410736861353132406c6f63616c686f737400	0
4	0	2026-12-31 17:49:49.222912+00	1	\\x010200a2d6e3e9ac34106a756c696574406c6f63616c686f737400	0
5	0	2026-12-31 17:49:49.272541+00	1	\\x010200d6d6e3e9ac340f726f6d656f406c6f63616c686f737400	0
6	0	2026-12-31 17:49:49.306768+00	1	\\x010200f9d6e3e9ac34126d6572637574696f406c6f63616c686f737400	0
7	0	2026-12-31 17:49:49.353069+00	1	\\x010200a7d7e3e9ac340f6e75727365406c6f63616c686f737400	0
8	0	2026-12-31 17:49:49.399167+00	1	\\x010200d5d7e3e9ac340f7061726973406c6f63616c686f737400	0
9	0	2026-12-31 17:49:49.445787+00	1	\\x01020084d8e3e9ac3410747962616c74406c6f63616c686f737400	0
10	0	2026-12-31 17:49:49.493101+00	1	\\x010200b3d8e3e9ac3412726f73616c696e65406c6f63616c686f737400	0
11	0	2026-12-31 17:49:49.541926+00	1	\\x010201e4d8e3e9ac340f7061726973406c6f63616c686f737400	0
12	0	2026-12-31 17:49:49.577709+00	1	\\x01020287d9e3e9ac3410747962616c74406c6f63616c686f73741848652066696768747320696e2074686520737472656574	0
13	1886114954458693633	2026-12-31 17:49:49.838426+00	1	\\x0101008adbe3e9ac34362b009a013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e42757420736f66742c2077686174206c69676874207468726f75676820796f6e6465722077696e646f7720627265616b733f3c2f626f64793e3c2f6d6573736167653e	0
14	1886114954500636673	2026-12-31 17:49:49.877755+00	1	\\x010100b3dbe3e9ac34362b008f013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e49742069732074686520656173742026616d703b204a756c696574206973207468652073756e2e3c2f626f64793e3c2f6d6573736167653e	0
15	1886114954500640769	2026-12-31 17:49:49.88003+00	1	\\x010100b6dbe3e9ac342e330091013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4f20526f6d656f2c20526f6d656f2c207768657265666f7265206172742074686f7520526f6d656f3f3c2f626f64793e3c2f6d6573736167653e	0
16	1886114954546774017	2026-12-31 17:49:49.921606+00	1	\\x010100dfdbe3e9ac342e330084013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793ee2809e576173206973742065696e204e616d653fe2809c20f09f8cb93c2f626f64793e3c2f6d6573736167653e	0
17	0	2026-12-31 17:49:49.966315+00	1	\\x0102008adce3e9ac3411636170756c6574406c6f63616c686f737400	0
18	0	2026-12-31 17:49:50.012104+00	1	\\x010200badce3e9ac340f7065746572406c6f63616c686f737400	0
19	0	2026-12-31 17:49:50.073146+00	1	\\x010200f7dce3e9ac3410686572616c64406c6f63616c686f737400	0
20	1886114954757537793	2026-12-31 17:49:50.122394+00	1	\\x010100a5dde3e9ac346e63007e3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c626f64793e4f75742c20796f7520626167676167653c2f626f64793e3c2f6d6573736167653e	0
21	1886138872627200001	2026-12-31 17:49:50.335351+00	1	\\x010100fbdee3e9ac34362b0088013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e	0
22	1886138872627204097	2026-12-31 17:49:50.445987+00	1	\\x010100e4dfe3e9ac34362b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e	0
23	1886138872627208193	2026-12-31 17:49:50.481508+00	2	\\x0101008fe0e3e9ac34362b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e010190e0e3e9ac34362b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e	0
24	1886138872627212289	2026-12-31 17:49:50.890441+00	1	\\x010100a8e3e3e9ac347a00ac033c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d277672376c795955463331616736396e7353736f3643464e4b272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f623932313032626334373663272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938373339333838343333323731272f3e3c2f6d6573736167653e	0
25	1886138872627216385	2026-12-31 17:49:51.107574+00	1	\\x010100f0e4e3e9ac346e63009e013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e	0
26	1886138872627220481	2026-12-31 17:49:51.133806+00	1	\\x0101009be5e3e9ac346e6300743c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e	0
27	1886138872627224577	2026-12-31 17:49:51.141702+00	1	\\x0101009ce5e3e9ac346e6300a9013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e	0
28	1886138872627228673	2026-12-31 17:49:51.248725+00	1	\\x0101008fe6e3e9ac3492010092033c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d2753466a5156395377436646727a624c566d594966366c4d68272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938373339333838343333323832272f3e3c2f6d6573736167653e	0
29	1886138872627232769	2026-12-31 17:49:51.415388+00	1	\\x010100b5e7e3e9ac34766b00793c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e	0
30	0	2026-12-31 17:49:51.785969+00	1	\\x010200a8eae3e9ac34147072696e63654070616475612e6578616d706c6500	0
31	0	2026-12-31 17:49:51.828627+00	1	\\x010200d3eae3e9ac34146269616e63614070616475612e6578616d706c6500	0
32	1886138872627236865	2026-12-31 17:49:51.869441+00	1	\\x010100f9eae3e9ac34b301008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d33306133343366313939363066633536656361656164336335363936383038632720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3330613334336631393936306663353665636165616433633536393638303863272f3e3c2f6d6573736167653e	0
33	1886138872627240961	2026-12-31 17:49:51.877275+00	1	\\x01010082ebe3e9ac34ab01008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d38326230656530343339376333623337653637663538313264633132383835382720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3832623065653034333937633362333765363766353831326463313238383538272f3e3c2f6d6573736167653e	0
34	0	2026-12-31 17:49:53.97159+00	2	\\x0103abfbe3e9ac341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d03abfbe3e9ac341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
35	0	2026-12-31 17:49:54.008124+00	1	\\x0103d5fbe3e9ac341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
36	0	2026-12-31 17:49:54.048629+00	1	\\x0103f4fbe3e9ac341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
37	0	2026-12-31 17:49:54.1959+00	2	\\x010389fde3e9ac341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d0389fde3e9ac341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
38	0	2026-12-31 17:49:54.229338+00	1	\\x0103b3fde3e9ac341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
39	0	2026-12-31 17:49:54.266024+00	1	\\x0103d0fde3e9ac341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
\.


--
-- Data for Name: part; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.part (name, first, behind) FROM stdin;
2027_01	1886138243481600000	1888946749440000000
2027_02	1888946749440000000	1891483464499200000
kept	0	1886138243481600000
2027_03	1891483464499200000	1894291970457600000
rest	1894291970457600000	9223372036854775807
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
1	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1798739389805	juliet@localhost	174	\\x3c6461746120786d6c6e733d2775726e3a786d70703a6176617461723a64617461273e6956424f5277304b47676f3d3c2f646174613e
2	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1798739389805	juliet@localhost	254	\\x3c6d6574616461746120786d6c6e733d2775726e3a786d70703a6176617461723a6d65746164617461273e3c696e666f2069643d27346361656365353339623033396231366531363230366561323437386638633566666232636130352720747970653d27696d6167652f706e67272062797465733d2738272f3e3c2f6d657461646174613e
3	ball@rooms.example.com	2	1798739389822	juliet@localhost	176	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d275468652062616c6c27206175746f6a6f696e3d2774727565272f3e
4	lammas	2	1798739390891	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
5	lammas	2	1798739390901	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
\.


--
-- Data for Name: pubsub_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_node (number, service, name, account, version, sequence, audience, items, subscribers, bytes, sends_last, expires, config) FROM stdin;
1	juliet@localhost	urn:xmpp:avatar:data	5	1	2	0	1	0	174	0	0	{"fields":{"access_model":"open","send_last_published_item":"never"},"creator":"juliet@localhost","created":1798739389805,"moved":null}
2	juliet@localhost	urn:xmpp:avatar:metadata	5	1	2	0	1	0	254	1	0	{"fields":{"access_model":"open"},"creator":"juliet@localhost","created":1798739389805,"moved":null}
3	juliet@localhost	urn:xmpp:bookmarks:1	5	1	2	0	1	0	176	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"juliet@localhost","created":1798739389822,"moved":null}
4	nurse@localhost	news	8	1	2	0	1	0	159	1	0	{"fields":{},"creator":"nurse@localhost","created":1798739390891,"moved":null}
5	pubsub.localhost	news	8	1	2	0	1	0	238	0	0	{"fields":{"access_model":"open","itemreply":"publisher","max_items":"max","notify_retract":"1","send_last_published_item":"on_sub"},"creator":"nurse@localhost","created":1798739390901,"moved":null}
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
1	SHA-512	\\x4c850b4e786b051f60a0296b8ae469da	4096	\\xcf38c6104599716abd762ecfa3f5b36e8e86bbfcba8e067ce083117ce39ec4b949eb9446bfd739844cdcc3eee98ed8933649dd09dc272b196d386f919e250d0a	\\x9c1e8eb081cfb5e23f3924406e29ae790cf76972379ea3520e8f2c705bb25d7fb942fccef475e99ed5593727643a347d0672361be9ce2a958a1da95d82d80756	\N	\N
1	SHA-256	\\x2f5927ce5278a02c746f97146f925aaf	4096	\\x0444a51f63b6903d3f16d4f2956c5b8472cce478ce89a731e3da6850435bfe33	\\x8e898421c6836d26d9ab2fce1c5e902a0ade8c21ad2c321075e6225f668f2662	\N	\N
1	SHA-1	\\x2ea60f67a186a4a1993320ae8334e1a1	4096	\\x91088045e3fd2c5e830cf44446f256a9b43ecc8f	\\x62a7a63513b19fc3a7d257e9d40f8875add2ad1d	\N	\N
2	SHA-1	\\x09e91ff5de84742081d24f603ad39f88	4096	\\x4acbcf9193cb8e7de129551db0588e3e275ad149	\\xc9501c9dc2b4b916d84c9305790b715aa9fd6c52	\N	\N
3	SHA-256	\\x4d56f76182139d11ca286f3b187d0c65	4096	\\x7b52fee10833a9b63119f282856c2df0e0b6a4a94b6648790e674cb725663d0f	\\xbcd46c523e2ba7c82ec6ca9d973421436a87d698b9368efabf449f8f82404cb5	\N	\N
4	SHA-512	\\x4d0d9085474313401e489a75e74daf0c	4096	\\x5103dea8bdaaaa7900a6d367ddbe28a1e073b58be596b0010a7106fe3dbea4508d3b0b17da7edbac5cbb798847695a0a2c9cdbe6630cbbd95182bf67c42361bb	\\x4b0fdb61182629d84bd808b2ee6df0f670476a2dd73762dd148c12b06a15b6a87edaa706fadda436b3a5af5a703d6969e45b5cf3ee4b2eadad7360fb04885bb8	\N	\N
5	SHA-512	\\x275b59d1be3133d72eb182dbda9221a3	4096	\\x948903ba9e59bf4dbde5f3398aae0152ec4a66c226b7a70955b058e7f936ac5a5c59558e0b9fb59df3277034ac48afc015493679d479e5b042c489bfdc7af349	\\xdbbed8da411de79c1d36e4d8f5a5a00ca15f0eaa614a4a3fdb95c6d73366803ad9cc4cba31432612bbe67e38bfbb9ea3526478b668dd73389272574f63a9785e	\N	\N
5	SHA-256	\\xbba3a1e09fc95198764ea36605d586d4	4096	\\x554f43623fc0c471ce90df7a6f4e690e85f731cd6cf9bca10608184faab52efd	\\xbd6d86bf5ac78035c0d22c7145eb92ecc08933e2c5e7a614808cca03fd38d09d	\N	\N
5	SHA-1	\\x03702cc655346643eb4d52c0b37cd815	4096	\\x10aeff5288aea89633a5936f6db8665f689ad661	\\x2c263652913e73e3c7d7d59b1798e6b3880db3cf	\N	\N
6	SHA-512	\\xea323fe4dee0cfffdc7a7860a53e8e84	4096	\\xec3c2d663436a1684e0496b831f401ced089649a996e3188496cb023dca46fd24684445185ff7929e861656fd60c6fbb9ea1dda72665d61a7d2a399977418dec	\\x1992224fcc89a45a28c859b6038485c8a42711d73f17e7358f7c2c2ee2669b6134f51304d814fb1bc0f5b57eb38577048a9a1e5ea8b2f1e7fc2dc12dc77cf30c	\N	\N
6	SHA-256	\\x4b4306b9c54c3f287106bb59bda66877	4096	\\x3422db32a53216092c57936f07393ac9cc3a79d77ee0e4f545306dc2e7924cf1	\\x459793aaa41d3d02f5a07944561b8afb4b58bcca99b44935952fa19ecd19fd88	\N	\N
6	SHA-1	\\x861eea20b6ca0a1c62407648af056000	4096	\\x301746c58217d0561ceb34f17860ea6b8627bc56	\\x2a34e6a0475c171508e4dea6b1009cd5c077b41a	\N	\N
7	SHA-512	\\x6eaa64014dddcd2ade0a34cefd82cf16	4096	\\x63c5b9110620eebbfbe0eaf994793db526a306fc44dd449b00335e4dcfbb89b2697225a4f883ca11a9e30d2897fad6aef4b8a3bcec877419fc00389223f7f64f	\\xf576adc6c3edd444fe8b9ceeb24cfae48421dfd8111148a1329e35795c647da47f46eaaa3c35946af2c9a8a6c15aa372b23e7c1b00ffa53fa35ac308b52f49f6	\N	\N
7	SHA-256	\\xddfcaf7f798fc4aac5eec05f2e483104	4096	\\x376162184b1fe8aaa3e002039d1ce728052a5bb12b4e9882dbea7576c8257f4e	\\xb288a09a6ca96400f86da60e6ce7319f0ca0a8a3ae50ee5e74a2c4d1600c40aa	\N	\N
7	SHA-1	\\x323b96cbc86e31751adbfbe311bce95a	4096	\\x3642b438e6cc5106a015c1dd06303772d0839b30	\\x8aaf17ea4d7367d82817cfd6fe876616dbb2426e	\N	\N
8	SHA-512	\\xb992971d54e6c2ea81a8844fece9a39c	4096	\\xca502dc95b684716aac78a4239225f93570523a446f56ecc7947090399e1bf5681809f84c94f22fe3b17f1256d7b474a2db60e6125a2ec364907b21eaa8c8d8b	\\xb27787026629672fe753bbd3f11f7ae7e85de23be0da93cced424b1907a3b8ed522b2359d13fd780779844acc6d16e92ee0f18fe093d37578cef60feeedd5f4a	\N	\N
8	SHA-256	\\xf909984956d565ac2a2656b468f79a44	4096	\\x3140fbddebab775ca2589fd2aa7690f56763805c8ffda6f931fc64d665a50e1f	\\x34495a59908bae1350f763407aed8d8c69f9a8279e8ffeffb372c791cd246649	\N	\N
8	SHA-1	\\x1a82abdbaa918c855a8d244ba5b34c2e	4096	\\x8cf3a6d29c1a0e3b79327f676cbb710894b793e7	\\xf202c2e0d6912d90019940203b0809e709e15b0a	\N	\N
10	SHA-512	\\xb547661e42425d566936811a23c4af18	4096	\\x9264d84b553ce0a40202b38ff9a7c61b3ea3c088334d8fc2b706e1ffdc082742103c2054be99f0bc36926b932ab0d40a4c86c272d548ea6d3b3b6ae1ce1c939b	\\x88161699ad90c129180e4e3caa34005e6de41c06f153465389555b4fa96b99a3de4915af640570b08e43a8e05d592b9b1e43261c0b8263a3f6cd78b444c711ba	\N	\N
10	SHA-256	\\xeaad9605c1a801f8ea51b36a7c49c447	4096	\\x4aafcdf9e9f2a98c74f635f110f5a2ddb216c6de20050419dc3156bae6904ffd	\\xa36d1c8b2f752d79b567b69d7af57d1e3a94e7816cc71316e4b09b20a86f35ac	\N	\N
10	SHA-1	\\x7ee53ec77dbc193be4af4ea5c00145b7	4096	\\xc3575e28de7f261ce052d909b06d2c83ebdd365a	\\xfd4c7b84294c874e62984d8dbbc9ad60472c69cd	\N	\N
11	SHA-512	\\x3791a5ef7acc9616d0129485787a38df	4096	\\xa54f40ef95e5259ef39aa3497fb1d42c22b21e380d8475a641876e76fd0ac060e032478e85e2b863d543210c2a4fa48490530fc3bb34905770e4e74b502133d5	\\x502b15506eda9dbdfb86e35d88541cf6bef78e68beea3f0df1e8288affcc04e6c92a7370ab9909601b8ab651e836c0acc5e5218d171dfd8959f22def0715fcfd	\N	\N
11	SHA-256	\\x8f936da3bcbadcb774061e782f5cbcff	4096	\\x82e1b9ea8c2048b0e3432684a362dc84dae76afd1d24eafa058bb460d82fc5cf	\\xdbd81d129bb354e3922036775c6b05b42a0a40cd176dfced3f238cb075d44df0	\N	\N
11	SHA-1	\\x4fc01d0c0d53f9622983f3b6e41e8b03	4096	\\xbc5d0e96bcf92dcd7bd8acccbfde1b259655b8b8	\\xb5212a324607f18e34c4fced6e81318f77255710	\N	\N
9	SHA-512	\\x1850f6ac5f5b2d64048b075c4710db84	4096	\\x950bba4a22fb675d511815efb906d9d7bdcac8803f5bd6067eda2f3c36b433505c0bded64731b942e87e1e49347789decdef9f07291617ab751286cb2bf330b8	\\x42561f00ad9dc787664b28dcb49d733a6adaaa31f43090e17a216e684edeb7858c71483a54521529d97041661751e5b00892664e18475f256b031eb61700f3c4	\N	\N
9	SHA-256	\\x7460e09534124bcda05090fe3ff9b6d6	4096	\\xe6340e1d422783f6940fb9ddad017075ae520c86f2345a52a149d2184e673591	\\x86a7e114fa25793e1383988f9b6fe59c4ed372fa6438747aedbb473fb790bbf6	\N	\N
9	SHA-1	\\x84d2ce586c0b5362f883a7e5b8456ce0	4096	\\xbff4398a05341333bfbe528c7bacb52878ae1a76	\\x39ba025c2ba1f9a8760fc5cf485a1ef44d895fdd	\N	\N
12	SHA-512	\\x76ba7c500881c39587bbdeec6564152b	4096	\\x0b225cb0e5aeec23fcc1c6ec2e1d9ec9564d27e989d9ce2a7f6526a89afc81b19ea3640af112e9f162a0745ec9073efa6cf65aad0fb4256be24ce03932053724	\\xcbffbaddd4399ffc2f457cd119cc1396b8f19527d7768ec89e2daf399b57def97c2db95ac68cbd5e237513a209e13ae528e24935089e0ece89bc7c7dbb275e55	\N	\N
12	SHA-256	\\x33b6cce14b09b17c1fd80a2effd2ecbe	4096	\\x180be73c297f5e1161092a95c41c5d25627a4ed4eeaa5008068c699926740b46	\\xa75a7b999cc2df8924814b9f5f751aa2cd3a7cd1c4c9473a78da1e6e0b6a3392	\N	\N
12	SHA-1	\\xb17007582a8421d750153cd07e956ddf	4096	\\x9a801032e231116e19dca1cce62e6aa0de57d0ca	\\x292bd0fba742c4b76f9ca0668b69b90943fbb956	\N	\N
13	SHA-512	\\x45615f46903cc81c577544cc6deb42d7	4096	\\xdd546f43159420ffbcef54d28015b8cf4a266aba911781fb96423b58fdf0b1a1da505e6e5153eaa4fc32f01635211e79b3fc42f27cfe53720d9c50f847fce80b	\\xbf6b5310901995784b42ce60c1bbd2e00a6291dc37c820abb9979a106d21931bb4f9a09cd72c113c305777049b3474177dc7c3c9f4cc03fb9a29365494400470	\N	\N
13	SHA-256	\\x7a609132972badfeff83038919345567	4096	\\xa98082a2ddd641c5d99b8f1e8ccbebc246e227fb2b51cc34cee456070fe6059e	\\x57791a549001f5bc46f183e479cb43020acb8917176d8efd5238ca7876175f2a	\N	\N
13	SHA-1	\\x4296c29c3a97909ccbbe326c9f4fc6e6	4096	\\x5131a986d89e37cab24b74f60dcd73ac6a89b50c	\\xc161238fa2b9245e31c110ffdb7ca5be5e0d9336	\N	\N
14	SHA-512	\\x309f2b62630bd4563f1971d15c7a2277	4096	\\xc3ec2108ce62d6ab2e5ee650b84ce03e8d0839c003c362c73557d83b6f535d73a41eafd40ce511cf87648659ec4e17a63b50fd54447c66c0a9aff8a43c7b307b	\\x2da3dacd9ed319ca2f624814ab9ff4b375c4a924c156d3bcf0a1cfdac6249ea2f33fedcdd7e037ba89bda228a023aea8d0629478058cf3d708013f2ef59b1026	\N	\N
14	SHA-256	\\x847c0ae53faf8b672ab8172861900b5d	4096	\\x78ddcceb6c98a4e8c3af44183ead75548f53543e382d4e08a9f39a3b17f2ca39	\\x7149b6ac6adc9b8be90c643c56af7cf312df07cb0ed81f9f4440e0a19616a3ca	\N	\N
14	SHA-1	\\x5de05d6e5548e4930ec3d038730466fe	4096	\\xdf28c9ec29c00f6497684c42abe0952d865cf362	\\xbbfa5213a1b37a17eee5e9f73bf1787e8e6d1d94	\N	\N
21	SHA-512	\\x99a8caa9534ee2dbbb962c115b87bcec	4096	\\x08cd313889b020a2c7bc36338b160d7a2010e3727afd6c91488453d28cf664d8c88404323e02ebfd003c2fc6f8763abdb202ed2ac643c8939fc8c8ba957a1ee8	\\xf0cd57b959b2b7c98f4d236e4b1beab746fb82b72c8508a63b8ed604df717caf47db93c0179fc873ced39ede324195566933c2772412e06c50e0d3d8f6a3163e	\N	\N
21	SHA-256	\\x73c84d859ab8504e42c19e55383f2982	4096	\\xb0f638682e74f7dbe4841ff0e4a008689fead2151ea2bc06f095d6c03737069d	\\xd06982a976ad3ec332365fc583ee7fcd049c10dc0e84f2b938131d7c2ed57b52	\N	\N
21	SHA-1	\\x9ea7e37efa7f50382ce30628c92b11eb	4096	\\x65fc4eb0a5c35858ad3d28e0d93724d5319e0704	\\x8385794b1de733a557f764644e2f5c19ed13bc9a	\N	\N
22	SHA-512	\\x191ff0a0f4c5534ebbaaede56754f2cf	4096	\\x53566129aae9f702370faf25cc09c9f1f6b1e6f2df96872a5e1f10aff10ba3c44175914434516b294a9780877f64eaa089e1d7cfe4c738b521c36cb269878e1c	\\x2bb985674a6ef796de083e3cb82743f484bf430febff70d343069c3187a0be37631b6838ea1e197b294d9eee38b655bd9c6359d8b7682dbfb8caded19d5441a1	\N	\N
22	SHA-256	\\xbe8c0b8176e6da1ff085a8c2cf800a52	4096	\\x049f5f57fc636be0812d0fd80f1579901e8b2fc5e0e14c475629e945c1e2e3e4	\\x47176c5593a9802472e840c6ac472554f3c3d83b84811345ad94fecb7c81fd41	\N	\N
22	SHA-1	\\x6d5650bf3e991015746dd0eeb5b3e56f	4096	\\x07518cbaa639b513fd7d1851cd9bbdd4c00c816d	\\xe176947728171c27e538baa9cb7c1c4013dfc0c2	\N	\N
\.


--
-- Data for Name: server_start; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.server_start (boot, knows, started) FROM stdin;
5402362149055687526	19	2026-12-31 17:49:44.721805+00
2429941995260762535	19	2026-12-31 17:49:45.225582+00
980012303138355960	19	2026-12-31 17:49:46.240475+00
3468630869802829850	19	2026-12-31 17:49:47.464095+00
5170821022193411008	19	2026-12-31 17:49:48.288752+00
4107055874974703096	19	2026-12-31 17:49:53.371355+00
\.


--
-- Data for Name: shared_item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_item (place, collection, key, value) FROM stdin;
1	import	border	\\x31383836313134393436353035323434363731
2	import passes	sources	\\x7b22736f757263655f636f756e74223a312c22736f7572636573223a5b225845502d30323237206578706f727420696e202f746d702f746d7079667061333170622f6578706f72742e786d6c225d2c22646f6d61696e73223a5b5d7d
3	import passes	table sizes	\\x7b2274656d706f72617279206d65737361676573223a307d
30	audit pages	0	\\x7b226e756d626572223a302c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34352e3839335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032362d31322d33315431373a34393a34352e3932315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34372e3131345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032362d31322d33315431373a34393a34372e3133355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34382e3030345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032362d31322d33315431373a34393a34382e3033345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3232335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3237335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3330375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3335335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3339395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3434365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3439335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6368616e67655573657250617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3534365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f62616e55736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3537395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a34392e3936365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3031325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3037335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3135325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22636c75737465722f736e617073686f74222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3138325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d616d2f636f6c642f6d6f7665222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3332375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3438395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3537385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3832305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3835315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f73657455736572416666696c696174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226d6f6e74616775652e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3837395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e766974652f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262656e766f6c696f406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3933345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d616e7475612e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35302e3937345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374222c22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3230375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3234325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3435355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3534305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464446f6d61696e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3638355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f736574446f6d61696e50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3731385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22746f6b656e2f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262696c6c696e67222c226d6f6e69746f72222c2270616475612e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3734335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3738365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226269616e63614070616475612e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3832395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f737461727442726f616463617374222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65222c227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3835395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3838355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226874747055706c6f61642f67657455726c222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3931345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032362d31322d33315431373a34393a35312e3936345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35332e3937365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35342e3030395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35342e3035315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35342e3230315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35342e3233315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35342e3236395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3334325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3337365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3431325a227d5d7d
29	outbox	cursors	\\x7b226b61666b61223a7b22706f736974696f6e223a302c226c6173745f73756363657373223a6e756c6c2c226c6173745f6572726f72223a7b2274696d65223a313739383733393339373132352c226d657373616765223a224b61666b61206174203132372e302e302e313a31202873746f726167652e6b61666b612e62726f6b657273292063616e6e6f7420626520726561636865643a203132372e302e302e313a312f626f6f7473747261703a20436f6e6e65637420746f2069707634233132372e302e302e313a31206661696c65643a20436f6e6e656374696f6e2072656675736564227d2c2269735f756e636c61696d6564223a66616c73657d2c22726f6f6d73223a7b22706f736974696f6e223a33362c226c6173745f73756363657373223a313739383733393339343132382c226c6173745f6572726f72223a7b2274696d65223a313739383733393339373232382c226d657373616765223a22485454502073746174757320353033205365727669636520556e617661696c61626c65227d2c2269735f756e636c61696d6564223a66616c73657d7d
26	directory markers	1 uploads	\\x37343566623132386161653666316632
27	directory markers	1 cold	\\x37343566623132386161653666316632
28	clock	expiry	\\x31373938373339333933383237
31	cluster log	1	\\x3538
8	audit head	head	\\x7b226e756d626572223a312c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3434315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3437305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3439395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3532385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3535395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2261706f74686563617279406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3539385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3633335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3636345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3730335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3733355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3737305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3830315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3833385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3837335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3930385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3935325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35372e3938325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35382e3031335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032362d31322d33315431373a34393a35382e3034325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227075627375622e6c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032362d31322d33315431373a34393a35382e3731365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032362d31322d33315431373a34393a35382e3734315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032362d31322d33315431373a34393a35382e3939335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032362d31322d33315431373a34393a35392e3031375a227d5d7d
\.


--
-- Data for Name: shared_secret; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_secret (name, value) FROM stdin;
muc.occupant_ids	\\xb658872e4cefa49e8f95302bb620d088d5e96d33e6e3d51e67daa3acab0a9ec8
tls.tickets	\\x3a8665902661afb7eafcbec014707a9d91ec998b1b4ded8d3167ccc0455f8d56
auth.fake_salts	\\x48b1cf38a9fc00effadc78b505884c1cd0c8a819f211856f0b23ff92a509eca4
router.stanza_ids	\\x7266d341e7324caccbaed930db573786
uploads.slots	\\xc6bc2970e67cf9ae2ea8172b2595b38aae5e83c17866dde24e62dbd1696bc035
auth.devices	\\x070fcfee9fa7d9cd1050855e32a56ba74c3ed016a053a5d0790e7b6dc1714d86
push.vapid	\\x308187020100301306072a8648ce3d020106082a8648ce3d030107046d306b0201010420f427cfe984863c2e5f89907f29fdc51d0006298f79aec4b8850a2ef6d48af068a144034200042a8c0d1317db36445fc93d1209492cc0d39a0170473cbe2ff7e9f39e2349f8ee0e0d95ef6d9d19b27add9c34d1ea0507d4d24c88efb8dd55b2c543a7eb40fb21
s2s.dialback	\\xbc739c2f1116da77900c9ed9fb3f4d18745d547ebd5d314f7cf439a21f918eac
\.


--
-- Data for Name: text_progress; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.text_progress (one, indexed) FROM stdin;
t	1886138872627240961
\.


--
-- Data for Name: waiting; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.waiting (owner, id, bond) FROM stdin;
5	1886138872627204097	2
5	1886138872627208193	2
5	1886138872627208194	2
22	1886138872627236865	2
21	1886138872627240961	2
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

SELECT pg_catalog.setval('public.message_id', 1886138872627253248, true);


--
-- Name: outbox_place_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_place_seq', 39, true);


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
-- Name: archive_2027_01 archive_2027_01_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive_2027_01
    ADD CONSTRAINT archive_2027_01_pkey PRIMARY KEY (owner, id);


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
-- Name: message_2027_01 message_2027_01_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_2027_01
    ADD CONSTRAINT message_2027_01_pkey PRIMARY KEY (id);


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
-- Name: message_text_2027_01 message_text_2027_01_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text_2027_01
    ADD CONSTRAINT message_text_2027_01_pkey PRIMARY KEY (id);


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
-- Name: archive_2027_01_owner_peer_id_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_2027_01_owner_peer_id_idx ON public.archive_2027_01 USING btree (owner, peer, id);


--
-- Name: archive_2027_02_owner_peer_id_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_2027_02_owner_peer_id_idx ON public.archive_2027_02 USING btree (owner, peer, id);


--
-- Name: archive_2027_03_owner_peer_id_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_2027_03_owner_peer_id_idx ON public.archive_2027_03 USING btree (owner, peer, id);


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
-- Name: item_of_affiliate; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX item_of_affiliate ON public.item USING btree (key, owner) WHERE (collection = 'affiliation'::text);


--
-- Name: message_text_words; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_words ON ONLY public.message_text USING gin (words);


--
-- Name: message_text_2027_01_words_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_2027_01_words_idx ON public.message_text_2027_01 USING gin (words);


--
-- Name: message_text_2027_02_words_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_2027_02_words_idx ON public.message_text_2027_02 USING gin (words);


--
-- Name: message_text_2027_03_words_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_2027_03_words_idx ON public.message_text_2027_03 USING gin (words);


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
-- Name: archive_2027_01_owner_peer_id_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_by_peer ATTACH PARTITION public.archive_2027_01_owner_peer_id_idx;


--
-- Name: archive_2027_01_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_pkey ATTACH PARTITION public.archive_2027_01_pkey;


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
-- Name: archive_rest_owner_peer_id_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_by_peer ATTACH PARTITION public.archive_rest_owner_peer_id_idx;


--
-- Name: archive_rest_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_pkey ATTACH PARTITION public.archive_rest_pkey;


--
-- Name: message_2027_01_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_2027_01_pkey;


--
-- Name: message_2027_02_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_2027_02_pkey;


--
-- Name: message_2027_03_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_2027_03_pkey;


--
-- Name: message_kept_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_kept_pkey;


--
-- Name: message_rest_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_rest_pkey;


--
-- Name: message_text_2027_01_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_pkey ATTACH PARTITION public.message_text_2027_01_pkey;


--
-- Name: message_text_2027_01_words_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_words ATTACH PARTITION public.message_text_2027_01_words_idx;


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


