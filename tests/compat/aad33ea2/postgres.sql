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
1	apothecary@localhost	localhost	2027-01-03 17:37:53.289+00	\N	\N		-3473269588218207190	0	0	0
2	spam@meerkat.invalid	meerkat.invalid	2027-01-03 17:37:54.769+00	\N	\N		0	0	0	0
3	sha1@localhost	localhost	2027-01-03 17:37:55.001+00	\N	\N		7574878582050550626	0	0	0
4	sha256@localhost	localhost	2027-01-03 17:37:55.938+00	\N	\N		-7630797177217972233	0	0	0
5	sha512@localhost	localhost	2027-01-03 17:37:57.126+00	\N	\N		6469547382111880316	0	0	0
10	paris@localhost	localhost	2027-01-03 17:37:58.241+00	\N	\N		-3650894049032178507	0	0	0
12	rosaline@localhost	localhost	2027-01-03 17:37:58.347+00	\N	\N		-6730643355284335668	0	0	0
11	tybalt@localhost	localhost	2027-01-03 17:37:58.294+00	He fights in the street	\N		3066397205454426441	0	0	0
25	balthasar@localhost	localhost	2027-01-03 17:38:00.749+00	\N	2027-01-03 17:38:04.179+00	anon	310557696160774979	1	0	0
31	admin-tokens@meerkat.invalid	meerkat.invalid	2027-01-03 17:38:04.424+00	\N	\N		0	0	0	0
32	prince@padua.example	padua.example	2027-01-03 17:38:04.501+00	\N	\N		-1969639227805489838	0	0	0
33	bianca@padua.example	padua.example	2027-01-03 17:38:04.553+00	\N	\N		3927704497860941866	0	0	0
34	broadcasts@meerkat.invalid	meerkat.invalid	2027-01-03 17:38:04.598+00	\N	\N		0	0	0	0
35	domain-uploads-49960de5880e8c687434170f6476605b8fe4aeb9a28632c7995cf3ba831d9763@meerkat.invalid	meerkat.invalid	2027-01-03 17:38:04.688+00	\N	\N		0	0	0	0
37	delivered@conference.localhost	conference.localhost	2027-01-03 17:38:06.914+00	\N	\N		0	0	0	0
8	mercutio@localhost	localhost	2027-01-03 17:37:58.135+00	\N	2027-01-03 17:37:58.66+00	a plague o' both your houses	-790799971676211904	1	0	0
39	pending@conference.localhost	conference.localhost	2027-01-03 17:38:07.062+00	\N	\N		0	0	0	0
16	ball@conference.localhost	conference.localhost	2027-01-03 17:37:59.723+00	\N	\N		0	0	0	1
19	feast@conference.localhost	conference.localhost	2027-01-03 17:38:00.135+00	\N	\N		0	0	0	1
6	juliet@localhost	localhost	2027-01-03 17:37:58.02+00	\N	2027-01-03 17:37:59.338+00	in the chapel	7179156622622955658	6	0	0
7	romeo@localhost	localhost	2027-01-03 17:37:58.081+00	\N	2027-01-03 17:37:59.509+00	banished	-3854016887327951768	4	0	0
17	invites@meerkat.invalid	meerkat.invalid	2027-01-03 17:37:59.846+00	\N	\N		0	0	0	0
18	domains@meerkat.invalid	meerkat.invalid	2027-01-03 17:37:59.882+00	\N	\N		0	0	0	0
20	uploads,gate.localhost@meerkat.invalid	meerkat.invalid	2027-01-03 17:38:00.262+00	\N	\N		0	0	0	0
15	herald@localhost	localhost	2027-01-03 17:37:58.961+00	\N	2027-01-03 17:38:00.426+00	anon	-1639877075116868909	0	0	0
14	peter@localhost	localhost	2027-01-03 17:37:58.907+00	\N	2027-01-03 17:38:00.522+00	anon	-1060347959522155485	0	0	0
13	capulet@localhost	localhost	2027-01-03 17:37:58.851+00	\N	2027-01-03 17:38:00.524+00	to bed	-1530460661201861913	1	0	0
22	occupant-ids@meerkat.invalid	meerkat.invalid	2027-01-03 17:38:00.628+00	\N	\N		0	0	0	0
23	names@meerkat.invalid	meerkat.invalid	2027-01-03 17:38:00.632+00	\N	\N		0	0	0	0
27	bans@meerkat.invalid	meerkat.invalid	2027-01-03 17:38:00.836+00	\N	\N		0	0	0	0
26	potpan@localhost	localhost	2027-01-03 17:38:00.802+00	He shifts no trencher	\N		6407657394016850117	0	0	0
9	nurse@localhost	localhost	2027-01-03 17:37:58.187+00	\N	2027-01-03 17:38:03.506+00	anon	-770387217617888667	0	0	0
28	street@muclight.localhost	muclight.localhost	2027-01-03 17:38:03.548+00	\N	\N		0	0	0	0
29	servants@conference.localhost	conference.localhost	2027-01-03 17:38:03.801+00	\N	\N		0	0	0	0
30	groups@meerkat.invalid	meerkat.invalid	2027-01-03 17:38:03.816+00	\N	\N		0	0	0	0
24	abram@localhost	localhost	2027-01-03 17:38:00.696+00	\N	\N		-4791564042396228806	1	0	0
\.


--
-- Data for Name: account_removed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.account_removed (number, removed) FROM stdin;
21	2027-01-03 17:38:00.637144+00
36	2027-01-03 17:38:06.905061+00
38	2027-01-03 17:38:07.060082+00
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
14	1888947378585624577	9052087301741296856	t
13	1888947378585624577	4239025646773106716	f
19	1888947378585628673	9052087301741296856	f
15	1888947378585632769	4239025646773106716	t
14	1888947378585632769	8559711233151048071	f
28	1888947378585640961	5532999193831414244	f
28	1888947378585645057	5532999193831414244	f
29	1888947378585649153	5532999193831414244	f
33	1888947378585653249	5282489041802576727	f
32	1888947378585657345	5282489041802576727	f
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
t	2048d3fed72227b269c1a5c954121410	1	2027-01-03 17:37:54.705313+00
\.


--
-- Data for Name: cluster_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cluster_node (id, name, address, state, changed) FROM stdin;
1	meerkat@meerkat-0	127.9.99.1:4369	member	2027-01-03 17:37:54.921868+00
\.


--
-- Data for Name: cold_file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cold_file (number, place, first, last, oldest, newest, messages, entries, bytes, index_at, sum, stale) FROM stdin;
1	disk:0f877b91ab653fa19b17e8aca425f25f0f7b5aec.f2d095a74fc8120c	1	1888946749439999999	1793527200000	1798997879011	9	14	746	685	181c0aa249a10faecdcda1d4145aed5861e305a5098fb67051819c9f59cb5e41	0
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
6	1	1886385999696625665	1886385999785754625	4
7	1	1886385999696625665	1886385999785754625	4
13	1	1886386000008052737	1886386000008052737	1
14	1	1886386000008052737	1886386000008052737	1
\.


--
-- Data for Name: committed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.committed (boot, slot, node, number, void, first_id, "time") FROM stdin;
1840632224109974055	10	vm	3	f	\N	2027-01-03 17:38:06.645539+00
4096169649575954700	10	vm	3	f	\N	2027-01-03 17:37:53.920072+00
4000741092719885527	0	vm	1	f	1886385995549507585	2027-01-03 17:37:54.753008+00
4000741092719885527	10	vm	3	f	\N	2027-01-03 17:37:54.796303+00
4000741092719885527	9	vm	7	f	\N	2027-01-03 17:37:55.067608+00
6727730613034947491	0	vm	1	f	1886385996632686593	2027-01-03 17:37:55.790031+00
6117184718020687661	9	vm	11	f	\N	2027-01-03 17:38:03.995037+00
6727730613034947491	10	vm	3	f	\N	2027-01-03 17:37:55.835974+00
719903857149464723	9	vm	10	f	\N	2027-01-03 17:38:00.085711+00
6727730613034947491	9	vm	6	f	\N	2027-01-03 17:37:56.003989+00
8174783924794130103	0	vm	1	f	1886385997775634433	2027-01-03 17:37:56.869907+00
8174783924794130103	10	vm	3	f	\N	2027-01-03 17:37:56.936087+00
719903857149464723	10	vm	107	f	\N	2027-01-03 17:38:02.100643+00
8174783924794130103	9	vm	6	f	\N	2027-01-03 17:37:57.188117+00
719903857149464723	0	vm	15	f	1888947378585632769	2027-01-03 17:38:00.378327+00
6117184718020687661	0	vm	6	f	1888947378585657345	2027-01-03 17:38:04.629696+00
6117184718020687661	10	vm	54	f	\N	2027-01-03 17:38:05.79823+00
1840632224109974055	0	vm	2	f	1888947378585665537	2027-01-03 17:38:11.65314+00
1840632224109974055	9	vm	31	f	\N	2027-01-03 17:38:12.535779+00
\.


--
-- Data for Name: file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.file (name, owner, title, media_type, size, created, awaited_until, expires, stored, blob) FROM stdin;
e2c95eb1d69f585e7388cc6ce4a6a54e186d9530	7	sonnet.txt	text/plain	10	2027-01-03 17:37:59.294+00	2027-01-03 18:42:59+00	\N	t	disk:e2c95eb1d69f585e7388cc6ce4a6a54e186d9530.b8e2adaec0c6317a
f59809e8766cf30154130213f761a7cd0b24ff81	13	avatar.txt	text/plain	10	2027-01-03 17:38:00.186+00	2027-01-03 18:43:00+00	\N	t	disk:f59809e8766cf30154130213f761a7cd0b24ff81.d1dc8db47a2c07d6
053138a1967ae3909081aac4446ca0c38b6a7a55	20	login.txt	text/plain	9	2027-01-03 17:38:00.266+00	2027-01-03 18:43:00+00	\N	t	disk:053138a1967ae3909081aac4446ca0c38b6a7a55.00495c979bf6c715
059ac8f832a20c6993f8ecabed7ec61fffd331b5	35	decree.txt	text/plain	10	2027-01-03 17:38:04.691+00	2027-01-03 18:43:04+00	\N	t	disk:059ac8f832a20c6993f8ecabed7ec61fffd331b5.4c29ec7e4d4a9dc5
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
13	inbox		\\x7b227468726f756768223a313838383934373337383538353632343537372c227065657273223a7b227065746572406c6f63616c686f7374223a7b226c617374223a313838383934373337383538353632303438312c2274696d65223a313739383939373838303035342c227265636569766564223a322c22756e72656164223a312c227365656e223a302c22636f7272656374696f6e223a313838383934373337383538353632343537377d7d7d
6	vcard	vCard	\\x3c764361726420786d6c6e733d2776636172642d74656d70273e3c464e3e4a756c69657420436170756c65743c2f464e3e3c4e49434b4e414d453ee382b8e383a5e383aae382a8e38383e383883c2f4e49434b4e414d453e3c2f76436172643e
6	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
6	private	notes urn:example:notes	\\x3c6e6f74657320786d6c6e733d2775726e3a6578616d706c653a6e6f746573273e5377656172206e6f7420627920746865206d6f6f6e3c2f6e6f7465733e
7	archive	preferences	\\x3c707265667320786d6c6e733d2775726e3a786d70703a6d616d3a32272064656661756c743d27616c77617973273e3c616c776179733e3c6a69643e6a756c696574406c6f63616c686f73743c2f6a69643e3c2f616c776179733e3c6e657665723e3c6a69643e6e75727365406c6f63616c686f73743c2f6a69643e3c2f6e657665723e3c2f70726566733e
9	device	54433ed6361b	\\x7b22736f667477617265223a22417070222c226e616d65223a2250686f6e65222c2266697273745365656e223a313739383939373837393638322c226c6173745365656e223a313739383939373837393638322c2270617373776f7264223a7b2273616c74223a226431343262366163313530333864353532373066653032363136316332333365222c22756e74696c223a6e756c6c7d2c2263757272656e74223a6e756c6c2c226e657874223a7b226e6f6e6365223a226432386431343936666633656130626231336165663766313439373838633566222c226d656368616e69736d223a2248542d5348412d3235362d4e4f4e45222c22697373756564223a313739383939373837393638322c2265787069726573223a323131343335373837393638322c226772616e74223a7b2273616c74223a226431343262366163313530333864353532373066653032363136316332333365222c22756e74696c223a6e756c6c7d7d7d
9	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a373738343636343634383735373037373231322c227265736f75726365223a226b69746368656e2f353434333365643633363162227d2c2273657276696365223a22707573682e6578616d706c65222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
13	privacy	lists	\\x7b226c69737473223a7b2266657564223a5b7b226f72646572223a312c22616c6c6f77223a66616c73652c227375626a656374223a7b2267726f7570223a22466f6573227d2c2274726166666963223a5b226d657373616765225d7d2c7b226f72646572223a322c22616c6c6f77223a66616c73652c227375626a656374223a7b22737562736372697074696f6e223a224e6f6e65227d2c2274726166666963223a5b2270726573656e63652d696e222c226971225d7d2c7b226f72646572223a332c22616c6c6f77223a747275652c227375626a656374223a226576657279626f6479222c2274726166666963223a5b5d7d5d7d2c2264656661756c74223a2266657564222c22616374697665223a7b7d7d
13	spam reports	reports	\\x5b7b2274696d65223a313739383939373838303130332c226a6964223a22616e6e61e299a5406d6f6e74616775652e6578616d706c65222c22726561736f6e223a227370616d222c2274657874223a22536572656e61646573222c227374616e7a61496473223a5b2231225d7d5d
16	affiliation	nurse@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22416e67656c696361222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
19	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c22707562737562223a22786d70703a7075627375622e6c6f63616c686f73743f3b6e6f64653d6e657773222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a312c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
16	affiliation	montague.example	\\x7b22616666696c696174696f6e223a226f757463617374222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a322c2273696e6365223a307d
16	room		\\x7b22636f6e666967223a7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a322c22666f72676f7474656e223a322c226c6f636b6564556e74696c223a302c227375626a656374223a223c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720747970653d2767726f757063686174273e3c7375626a6563743e4d61736b733c2f7375626a6563743e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d276d4e5a45564a34315868794336784d62545f556c336a7075272f3e3c64656c617920786d6c6e733d2775726e3a786d70703a64656c6179272066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f737427207374616d703d27323032372d30312d30335431373a33373a35392e3830345a272f3e3c2f6d6573736167653e222c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
16	listing		\\x7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
17	invite	b7c11632adcf99baed865c85bb7e06f5	\\x7b22646f6d61696e223a226c6f63616c686f7374222c22696e7669746572223a6e756c6c2c22757365726e616d65223a2262656e766f6c696f222c22726567697374657273223a747275652c2273756273637269626573223a66616c73652c2265787069726573223a323131343335373837393834362c2275736573223a317d
18	domain	mantua.example	\\x7b226365727469666963617465223a6e756c6c2c226368616e676564223a313739383939373837393838352c227374617465223a22656e61626c6564227d
14	retracted	1886386000008052737	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032372d30312d30335431373a33383a30302e3031335a272f3e3c2f6d6573736167653e
13	retracted	1886386000008052737	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032372d30312d30335431373a33383a30302e3031335a272f3e3c2f6d6573736167653e
19	listing		\\x7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
19	affiliation	capulet@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22486f7374222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
23	deleted name	ade5473e8d5fdb781dcfdabcea58f1cb	\\x31373938393937383830363334
27	timed ban	potpan@localhost	\\x7b22726561736f6e223a22486520736869667473206e6f207472656e63686572222c22756e74696c223a343935323539373838303833347d
19	affiliation	peter@localhost	\\x7b22616666696c696174696f6e223a226e6f6e65222c226e69636b223a225065746572222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a313838383934373337383538353632383637332c226f66666c696e65223a747275657d
13	profile uploads		\\x5b2266353938303965383736366366333031353431333032313366373631613763643062323466663831225d
13	push-extensions	6965486354598230917	\\x7b22656e6372797074696f6e223a7b226b6579223a22414141414141414141414141414141414141414141413d3d222c226d61784279746573223a6e756c6c7d2c2268617343616c6c73223a747275652c226861735072696f72697479223a66616c73652c2269676e6f726573556e6b6e6f776e223a66616c73652c226d75746564223a5b226e75727365406c6f63616c686f7374225d2c22726f6f6d73223a6e756c6c7d
13	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a363936353438363335343539383233303931372c227265736f75726365223a2270686f6e65227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f70757368222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
14	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a323530373231313939383538393638313930312c227265736f75726365223a226b69746368656e227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f6f6c64222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a302c2272656a65637465645f73696e6365223a313739383939373838303338327d5d2c22656e64706f696e7473223a5b5d7d
18	domain	rome.example	\\x7b226365727469666963617465223a6e756c6c2c226368616e676564223a313739383939373838303932302c227374617465223a2264697361626c6564227d
2	own spam entry	spam.example	\\x7b22616c6c6f77223a66616c73652c2274696d65223a313739383939373838303936357d
2	own spam entry	friar@spam.example	\\x7b22616c6c6f77223a747275652c2274696d65223a313739383939373838313030307d
2	spam list head	own	\\x7b2276657273696f6e223a343137393334383330312c2266657463686564223a6e756c6c2c226572726f72223a6e756c6c2c2264656c65746564223a66616c73657d
2	spam list	8a163da557b32201edf6801c30ead292 15	\\x224a6f45734e4f33543432756a442b7a78566449744c773d3d22
28	affiliation	abram@localhost	\\x7b22616666696c696174696f6e223a226d656d626572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a307d
28	affiliation	balthasar@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a307d
2	spam list head	8a163da557b32201edf6801c30ead292	\\x7b2276657273696f6e223a333137333538303731302c2266657463686564223a313739383939373838333239372c226572726f72223a226661696c656420746f20666574636820746865206974656d733a206974656d2d6e6f742d666f756e6420287468657265206973206e6f2073756368206e6f646529222c2264656c65746564223a66616c73657d
25	groups	grants	\\x7b227265766973696f6e223a313739383939373838333933312c22636f6e7461637473223a7b22616272616d406c6f63616c686f7374223a7b226163636f756e74223a32342c226c6162656c73223a5b2253657276616e7473225d7d7d2c22726f6f6d73223a7b2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374223a7b22726f6f6d223a32392c22616666696c696174696f6e223a747275652c22626f6f6b6d61726b223a747275652c22646f6e65223a747275657d7d7d
28	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a747275652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a747275652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a312c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b22726f6f6d6e616d65223a22556e7469746c6564222c227375626a656374223a22227d2c2266726f7a656e223a747275652c226d75746564223a7b22616272616d406c6f63616c686f7374223a7b22756e74696c223a343935323539373838333637342c22726561736f6e223a225175617272656c73227d7d2c2262616e6e6564223a7b22706f7470616e406c6f63616c686f7374223a7b22726561736f6e223a2249646c65227d7d2c2264657374726f796564223a6e756c6c7d
25	groups	ready	\\x6e756c6c
30	applied groups	localhost	\\x7b227265766973696f6e223a313739383939373838333933312c22636f6e7461637473223a3530307d
17	invite	90ab7223813356d495c3e7cd1e0fac9d	\\x7b22646f6d61696e223a226c6f63616c686f7374222c22696e7669746572223a6e756c6c2c22757365726e616d65223a6e756c6c2c22726567697374657273223a747275652c2273756273637269626573223a66616c73652c2267726f757073223a7b2253657276616e7473223a313739383939373838333832307d2c2265787069726573223a323131343335373838343130342c2275736573223a337d
29	affiliation	abram@localhost	\\x7b22616666696c696174696f6e223a226d656d626572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
24	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
30	domain groups	localhost	\\x7b227265766973696f6e223a313739383939373838333933312c2267726f757073223a7b2253657276616e7473223a7b226964223a313739383939373838333832302c2265766572796f6e65223a66616c73652c226d656d62657273223a7b22616272616d406c6f63616c686f7374223a32342c2262616c746861736172406c6f63616c686f7374223a32357d2c2273686f776e546f223a5b2253657276616e7473225d2c22726f6f6d223a7b226a6964223a2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374222c226e756d626572223a32392c2264657374726f796564223a66616c73657d2c227265616368223a22636f6e7461637473227d7d7d
24	inbox	rooms	\\x7b2266696c74657273223a363231323239373439303935393336393538322c22726f6f6d73223a7b223238223a5b313838383934373337383538353634353035372c31383132363636373039353030313630393137342c322c66616c73652c5b313838383934373337383538353634353035372c313739383939373838333632352c322c6e756c6c5d5d2c223239223a5b313838383934373337383538353634393135332c383539353839363331323137323933313437372c312c66616c73652c5b313838383934373337383538353634393135332c313739383939373838343137322c312c6e756c6c5d5d7d7d
24	groups	ready	\\x6e756c6c
24	groups	grants	\\x7b227265766973696f6e223a313739383939373838333933312c22636f6e7461637473223a7b2262616c746861736172406c6f63616c686f7374223a7b226163636f756e74223a32352c226c6162656c73223a5b2253657276616e7473225d7d7d2c22726f6f6d73223a7b2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374223a7b22726f6f6d223a32392c22616666696c696174696f6e223a747275652c22626f6f6b6d61726b223a747275652c22646f6e65223a747275657d7d7d
29	room		\\x7b22636f6e666967223a7b226e616d65223a2253657276616e7473222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a747275652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a747275652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a322c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
29	affiliation	balthasar@localhost	\\x7b22616666696c696174696f6e223a226d656d626572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a322c2273696e6365223a307d
25	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
18	domain	padua.example	\\x7b226365727469666963617465223a6e756c6c2c226368616e676564223a313739383939373838343332362c22686f737454797065223a22756e6976657273697479222c227374617465223a22656e61626c6564227d
18	domain admin	padua.example	\\x7b2268617368223a22536861323536222c2273616c74223a5b32372c31372c38342c3135382c3137332c3131372c3134382c35352c3136332c3134342c3135332c3138342c3232312c3133392c3136392c3230375d2c22697465726174696f6e73223a343039362c2273746f7265645f6b6579223a5b32342c3234382c39332c36372c3133342c3234372c32372c3231392c3138362c38362c3139372c38322c31302c31352c3232332c37312c3130332c3133332c39392c3137312c36352c342c3137342c35332c3231392c382c3233322c3135382c3133392c3132352c35372c33315d2c227365727665725f6b6579223a5b38302c37372c38342c33322c3136322c3139302c3137342c34342c3132312c39382c3131362c35392c3133342c34322c32312c37372c3139322c3139392c37312c3235302c3132372c3137312c3234342c3139332c3137332c38302c3231322c3235352c3135332c312c3133332c3232335d2c227361736c70726570223a6e756c6c7d
31	admin tokens	billing	\\x7b2268617368223a2234383532643933663133373061303031396365386435663062313761353139653137626639653732363834376366323965613365376334313965643337343337222c22726f6c65223a226d6f6e69746f72222c22646f6d61696e73223a5b2270616475612e6578616d706c65225d2c2263726561746564223a313739383939373838343432332c2265787069726573223a343935323539373838343432337d
34	broadcast ids		\\x31
34	broadcasts padua.example	1	\\x7b226964223a312c226e616d65223a22646563726565222c226d657373616765223a7b2273656e646572223a227072696e63654070616475612e6578616d706c65222c227375626a656374223a225065616365222c22626f6479223a22416c6c206d656e20646570617274227d2c2272617465223a3130302c2263726561746564223a313739383939373838343630332c22726563697069656e7473223a322c2270726f6772657373223a7b227374617465223a2246494e4953484544222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c227265766973696f6e223a322c2273746172746564223a313739383939373838343630382c2273746f70706564223a313739383939373838343633312c22726561736f6e223a6e756c6c2c226166746572223a227072696e63654070616475612e6578616d706c65222c2270726f636573736564223a322c2272656a6563746564223a307d7d
37	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830313538393838363931342c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
39	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830313538393838373036322c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
\.


--
-- Data for Name: lease; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lease (job, holder, epoch, since, until) FROM stdin;
expiry	vm process 22269 95a41a34	1	2027-01-03 17:37:54.751453+00	2027-01-03 17:39:24.751453+00
cold	vm process 22619 f19d4d94	3	2027-01-03 17:38:07.918838+00	2027-01-03 17:38:12.521896+00
outbox	vm process 22619 b90c564d	6	2027-01-03 17:38:06.63791+00	2027-01-03 17:38:12.529935+00
\.


--
-- Data for Name: lineage; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lineage (one, instance, generation, accepted) FROM stdin;
t	7726637026826163934/1/1798997873203727/5/16790	0	0
\.


--
-- Data for Name: meerkat_schema; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.meerkat_schema (one, version, changed, prepared, since) FROM stdin;
t	21	2027-01-03 17:37:53.385443+00	21	2027-01-03 17:37:53.385443+00
\.


--
-- Data for Name: message_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_2027_02 (id, "time", owners, stanza) FROM stdin;
1888947378585600001	2027-01-03 17:37:59.252+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e
1888947378585604097	2027-01-03 17:37:59.364+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e
1888947378585608193	2027-01-03 17:37:59.41+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e
1888947378585608194	2027-01-03 17:37:59.41+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e
1888947378585612289	2027-01-03 17:37:59.807+00	{16}	\\x3c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d276d4e5a45564a34315868794336784d62545f556c336a7075272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f353434333365643633363162272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383737353736303531272f3e3c2f6d6573736167653e
1888947378585616385	2027-01-03 17:38:00.013+00	{14,13}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e
1888947378585620481	2027-01-03 17:38:00.054+00	{14,13}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e
1888947378585624577	2027-01-03 17:38:00.054+00	{14,13}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e
1888947378585628673	2027-01-03 17:38:00.18+00	{19}	\\x3c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d27436f5958437638756a2d36785a6b646e4a78394569543533272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383737353736303633272f3e3c2f6d6573736167653e
1888947378585632769	2027-01-03 17:38:00.375+00	{15,14}	\\x3c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e
1888947378585640961	2027-01-03 17:38:03.54+00	{28}	\\x3c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f73742720747970653d2767726f757063686174273e3c7820786d6c6e733d2775726e3a786d70703a6d75636c696768743a3023616666696c696174696f6e73273e3c76657273696f6e3e32382d313c2f76657273696f6e3e3c7573657220616666696c696174696f6e3d276d656d626572273e616272616d406c6f63616c686f73743c2f757365723e3c7573657220616666696c696174696f6e3d276f776e6572273e62616c746861736172406c6f63616c686f73743c2f757365723e3c2f783e3c626f64792f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383832383233323638272f3e3c2f6d6573736167653e
1888947378585645057	2027-01-03 17:38:03.625+00	{28}	\\x3c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742f62616c746861736172406c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f7374272069643d2730316132646361312d336165382d376635322d623434622d3338363330323563626130312720747970653d2767726f757063686174273e3c626f64793e506172742c20666f6f6c733c2f626f64793e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383832383233323730272f3e3c2f6d6573736167653e
1888947378585649153	2027-01-03 17:38:04.172+00	{29}	\\x3c6d6573736167652066726f6d3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742f42616c7468617361722720746f3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e446f20796f75206269746520796f7572207468756d622061742075733c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d274972783841685f4a32464f79386e66766454373752674a7a272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276d656d6265722720726f6c653d277061727469636970616e7427206a69643d2762616c746861736172406c6f63616c686f73742f737472656574272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383832383233323831272f3e3c2f6d6573736167653e
1888947378585653249	2027-01-03 17:38:04.612+00	{33}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d63653632366565363261383336396166306637613934663963643334366330322720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d6365363236656536326138333639616630663761393466396364333436633032272f3e3c2f6d6573736167653e
1888947378585657345	2027-01-03 17:38:04.623+00	{32}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d36313637633062383937353832643663363665626338363838616362393330322720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3631363763306238393735383264366336366562633836383861636239333032272f3e3c2f6d6573736167653e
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
1888947378585624577	'@13' '@14' 'thursday'
1888947378585628673	'@19' 'gentlemen' 'welcome'
1888947378585632769	'@14' '@15' 'about' 'go' 'trudge'
1888947378585645057	'@28' 'fools' 'part'
1888947378585649153	'@29' 'at' 'bite' 'do' 'thumb' 'us' 'you' 'your'
1888947378585653249	'@33' 'all' 'depart' 'men'
1888947378585657345	'@32' 'all' 'depart' 'men'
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
1	0	2027-01-03 17:37:55.010097+00	1	\\x010200bbb284e5ad340e73686131406c6f63616c686f737400	0
2	0	2027-01-03 17:37:55.949072+00	1	\\x010200e7b984e5ad3410736861323536406c6f63616c686f737400	0
3	0	2027-01-03 17:37:57.140168+00	1	\\x0102008dc384e5ad3410736861353132406c6f63616c686f737400	0
4	0	2027-01-03 17:37:58.030788+00	1	\\x01020088ca84e5ad34106a756c696574406c6f63616c686f737400	0
5	0	2027-01-03 17:37:58.084541+00	1	\\x010200c2ca84e5ad340f726f6d656f406c6f63616c686f737400	0
6	0	2027-01-03 17:37:58.138003+00	1	\\x010200f8ca84e5ad34126d6572637574696f406c6f63616c686f737400	0
7	0	2027-01-03 17:37:58.190677+00	1	\\x010200accb84e5ad340f6e75727365406c6f63616c686f737400	0
8	0	2027-01-03 17:37:58.244223+00	1	\\x010200e2cb84e5ad340f7061726973406c6f63616c686f737400	0
9	0	2027-01-03 17:37:58.296874+00	1	\\x01020097cc84e5ad3410747962616c74406c6f63616c686f737400	0
10	0	2027-01-03 17:37:58.349712+00	1	\\x010200cccc84e5ad3412726f73616c696e65406c6f63616c686f737400	0
11	0	2027-01-03 17:37:58.401811+00	1	\\x010201ffcc84e5ad340f7061726973406c6f63616c686f737400	0
12	0	2027-01-03 17:37:58.437656+00	1	\\x010202a4cd84e5ad3410747962616c74406c6f63616c686f73741848652066696768747320696e2074686520737472656574	0
13	1886385999696625665	2027-01-03 17:37:58.720061+00	1	\\x010100bbcf84e5ad343e33009a013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e42757420736f66742c2077686174206c69676874207468726f75676820796f6e6465722077696e646f7720627265616b733f3c2f626f64793e3c2f6d6573736167653e	0
14	1886385999739617281	2027-01-03 17:37:58.759922+00	1	\\x010100e6cf84e5ad343e33008f013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e49742069732074686520656173742026616d703b204a756c696574206973207468652073756e2e3c2f626f64793e3c2f6d6573736167653e	0
15	1886385999739621377	2027-01-03 17:37:58.762122+00	1	\\x010100e8cf84e5ad34363b0091013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4f20526f6d656f2c20526f6d656f2c207768657265666f7265206172742074686f7520526f6d656f3f3c2f626f64793e3c2f6d6573736167653e	0
16	1886385999785754625	2027-01-03 17:37:58.804215+00	1	\\x01010092d084e5ad34363b0084013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793ee2809e576173206973742065696e204e616d653fe2809c20f09f8cb93c2f626f64793e3c2f6d6573736167653e	0
17	0	2027-01-03 17:37:58.857273+00	1	\\x010200c4d084e5ad3411636170756c6574406c6f63616c686f737400	0
18	0	2027-01-03 17:37:58.910072+00	1	\\x010200fcd084e5ad340f7065746572406c6f63616c686f737400	0
19	0	2027-01-03 17:37:58.963737+00	1	\\x010200b2d184e5ad3410686572616c64406c6f63616c686f737400	0
20	1886386000008052737	2027-01-03 17:37:59.016631+00	1	\\x010100e3d184e5ad34766b007e3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c626f64793e4f75742c20796f7520626167676167653c2f626f64793e3c2f6d6573736167653e	0
21	1888947378585600001	2027-01-03 17:37:59.256083+00	1	\\x010100d4d384e5ad343e330088013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e	0
22	1888947378585604097	2027-01-03 17:37:59.367453+00	1	\\x010100c4d484e5ad343e33006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e	0
23	1888947378585608193	2027-01-03 17:37:59.41209+00	2	\\x010100f2d484e5ad343e33006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e0101f2d484e5ad343e33006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e	0
24	1888947378585612289	2027-01-03 17:37:59.809698+00	1	\\x010100ffd784e5ad34820100ac033c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d276d4e5a45564a34315868794336784d62545f556c336a7075272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f353434333365643633363162272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383737353736303531272f3e3c2f6d6573736167653e	0
25	1888947378585616385	2027-01-03 17:38:00.032338+00	1	\\x010100cdd984e5ad34766b009e013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e	0
26	1888947378585620481	2027-01-03 17:38:00.056924+00	1	\\x010100f6d984e5ad34766b00743c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e	0
27	1888947378585624577	2027-01-03 17:38:00.068482+00	1	\\x010100f6d984e5ad34766b00a9013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e	0
28	1888947378585628673	2027-01-03 17:38:00.182501+00	1	\\x010100f4da84e5ad349a010092033c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d27436f5958437638756a2d36785a6b646e4a78394569543533272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383737353736303633272f3e3c2f6d6573736167653e	0
29	1888947378585632769	2027-01-03 17:38:00.379127+00	1	\\x010100b7dc84e5ad347e7300793c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e	0
30	0	2027-01-03 17:38:00.600417+00	1	\\x01020096de84e5ad341173616d70736f6e406c6f63616c686f737400	0
31	0	2027-01-03 17:38:00.642971+00	1	\\x010204bdde84e5ad341173616d70736f6e406c6f63616c686f737400	0
32	0	2027-01-03 17:38:00.698986+00	1	\\x010200f9de84e5ad340f616272616d406c6f63616c686f737400	0
33	0	2027-01-03 17:38:00.75246+00	1	\\x010200aedf84e5ad341362616c746861736172406c6f63616c686f737400	0
34	0	2027-01-03 17:38:00.805402+00	1	\\x010200e3df84e5ad3410706f7470616e406c6f63616c686f737400	0
35	0	2027-01-03 17:38:00.842135+00	1	\\x01020289e084e5ad3410706f7470616e406c6f63616c686f737416486520736869667473206e6f207472656e63686572	0
36	1888947378585640961	2027-01-03 17:38:03.560448+00	1	\\x01010094f584e5ad34e20100cb033c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f73742720747970653d2767726f757063686174273e3c7820786d6c6e733d2775726e3a786d70703a6d75636c696768743a3023616666696c696174696f6e73273e3c76657273696f6e3e32382d313c2f76657273696f6e3e3c7573657220616666696c696174696f6e3d276d656d626572273e616272616d406c6f63616c686f73743c2f757365723e3c7573657220616666696c696174696f6e3d276f776e6572273e62616c746861736172406c6f63616c686f73743c2f757365723e3c2f783e3c626f64792f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383832383233323638272f3e3c2f6d6573736167653e	0
37	1888947378585645057	2027-01-03 17:38:03.628405+00	1	\\x010100e9f584e5ad34e20100ee023c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742f62616c746861736172406c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f7374272069643d2730316132646361312d336165382d376635322d623434622d3338363330323563626130312720747970653d2767726f757063686174273e3c626f64793e506172742c20666f6f6c733c2f626f64793e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383832383233323730272f3e3c2f6d6573736167653e	0
38	1888947378585649153	2027-01-03 17:38:04.174251+00	1	\\x0101008cfa84e5ad34ea0100a8033c6d6573736167652066726f6d3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742f42616c7468617361722720746f3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e446f20796f75206269746520796f7572207468756d622061742075733c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d274972783841685f4a32464f79386e66766454373752674a7a272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276d656d6265722720726f6c653d277061727469636970616e7427206a69643d2762616c746861736172406c6f63616c686f73742f737472656574272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373938393937383832383233323831272f3e3c2f6d6573736167653e	0
39	0	2027-01-03 17:38:04.506195+00	1	\\x010200d6fc84e5ad34147072696e63654070616475612e6578616d706c6500	0
40	0	2027-01-03 17:38:04.556596+00	1	\\x0102008afd84e5ad34146269616e63614070616475612e6578616d706c6500	0
41	1888947378585653249	2027-01-03 17:38:04.618707+00	1	\\x010100c4fd84e5ad348b02008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d63653632366565363261383336396166306637613934663963643334366330322720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d6365363236656536326138333639616630663761393466396364333436633032272f3e3c2f6d6573736167653e	0
42	1888947378585657345	2027-01-03 17:38:04.630508+00	1	\\x010100cffd84e5ad348302008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d36313637633062383937353832643663363665626338363838616362393330322720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d3631363763306238393735383264366336366562633836383861636239333032272f3e3c2f6d6573736167653e	0
43	0	2027-01-03 17:38:06.833361+00	2	\\x0103e98e85e5ad341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d03e98e85e5ad341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
44	0	2027-01-03 17:38:06.873926+00	1	\\x0103988f85e5ad341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
45	0	2027-01-03 17:38:06.91421+00	1	\\x0103b88f85e5ad341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
46	0	2027-01-03 17:38:07.000781+00	2	\\x0103969085e5ad341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d03969085e5ad341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
47	0	2027-01-03 17:38:07.035992+00	1	\\x0103ba9085e5ad341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
48	0	2027-01-03 17:38:07.062183+00	1	\\x0103d39085e5ad341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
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
1	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1798997878677	juliet@localhost	174	\\x3c6461746120786d6c6e733d2775726e3a786d70703a6176617461723a64617461273e6956424f5277304b47676f3d3c2f646174613e
2	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1798997878677	juliet@localhost	254	\\x3c6d6574616461746120786d6c6e733d2775726e3a786d70703a6176617461723a6d65746164617461273e3c696e666f2069643d27346361656365353339623033396231366531363230366561323437386638633566666232636130352720747970653d27696d6167652f706e67272062797465733d2738272f3e3c2f6d657461646174613e
3	ball@rooms.example.com	2	1798997878696	juliet@localhost	176	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d275468652062616c6c27206175746f6a6f696e3d2774727565272f3e
4	lammas	2	1798997879811	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
5	lammas	2	1798997879815	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
7	servants@conference.localhost	2	1798997883911	abram@localhost	182	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d2753657276616e747327206175746f6a6f696e3d2774727565272f3e
8	servants@conference.localhost	2	1798997883992	balthasar@localhost	186	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d2753657276616e747327206175746f6a6f696e3d2774727565272f3e
\.


--
-- Data for Name: pubsub_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_node (number, service, name, account, version, sequence, audience, items, subscribers, bytes, sends_last, expires, config) FROM stdin;
1	juliet@localhost	urn:xmpp:avatar:data	6	1	2	0	1	0	174	0	0	{"fields":{"access_model":"open","send_last_published_item":"never"},"creator":"juliet@localhost","created":1798997878677,"moved":null}
2	juliet@localhost	urn:xmpp:avatar:metadata	6	1	2	0	1	0	254	1	0	{"fields":{"access_model":"open"},"creator":"juliet@localhost","created":1798997878677,"moved":null}
3	juliet@localhost	urn:xmpp:bookmarks:1	6	1	2	0	1	0	176	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"juliet@localhost","created":1798997878696,"moved":null}
4	nurse@localhost	news	9	1	2	0	1	0	159	1	0	{"fields":{},"creator":"nurse@localhost","created":1798997879811,"moved":null}
5	pubsub.localhost	news	9	1	2	0	1	0	238	0	0	{"fields":{"access_model":"open","itemreply":"publisher","max_items":"max","notify_retract":"1","send_last_published_item":"on_sub"},"creator":"nurse@localhost","created":1798997879815,"moved":null}
7	abram@localhost	urn:xmpp:bookmarks:1	24	1	2	0	1	0	182	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"abram@localhost","created":1798997883911,"moved":null}
8	balthasar@localhost	urn:xmpp:bookmarks:1	25	1	2	0	1	0	186	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"balthasar@localhost","created":1798997883992,"moved":null}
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
1	SHA-512	\\x389360ecf67e2c2d8afa1e22570b7444	4096	\\x83de9d06340a998d5fadd3b9320e0e0c13d3b8fa4f76f8bd0fd9030eece93790eca668c11058c49127c78699fdfa6600c13bd06814b57df647bfc9ac74151e76	\\x91d6c6436b2653198fa8d41365315a161a4d063dd47cde03275cc58959d323903b59a5cc75837ed69dbb41dace6d04ab0ad6c373d7b656790685cf29af25c635	\N	\N
1	SHA-256	\\xa5eebdce7a86462b3e6303d7402d482f	4096	\\x127046afb7dc8933d5a040c5ba88fe253512510f17e0e6599948fcc430ca521f	\\xaf12471d3823e4cc6de9d54d61ad534f5d766ea0a7694f99fa47363b37723d86	\N	\N
1	SHA-1	\\xd10edfd334225b47b2297b450d73a86a	4096	\\xc1f019126df5a05def04efc400bb652ce80c7b82	\\xca418b08dfb1c8b2452d2b4a947df982ccf4c4f2	\N	\N
3	SHA-1	\\x2ad2bd243a1a071ed23f3948aef70dea	4096	\\x32f156e67aae7c2c83d7133b2d3b8ed2aa580c05	\\xe9bc8164e97aec0b25044fcb963b230ab0281448	\N	\N
4	SHA-256	\\x42a832a6717757113cd49925b3028ccb	4096	\\x5e9f2ecd2b41a941e869e6f28b32c55596eff29200873920aaa87167aed393f9	\\xb53b8998dc40b83ae22a29bcf086ed94cbcf7c9fd6e34ae3ec81c0e6f3a63677	\N	\N
5	SHA-512	\\xe7cde09eefd86bf107936cae3ec77ec9	4096	\\x7d2bfda588b58ffe1d7d8eb74690bc5b520d5d55fa0072b65aa41764f52f3a53ae6828c64564e7cebd34cb0bfb5a415f8567e072eb8be3c0cfa33dea5e2e1d2b	\\x29da93ca196cae39b3280935b98fb4f8f2479a038222560ccdd5e313bc536b45b6a4025b45205937ad95befe78380e6085d6ddbfbf65b3869623dc6e80d8de8d	\N	\N
6	SHA-512	\\xa7acf692f5ebd43b477fc00d1d5b3b6a	4096	\\x005898d18c12624a72642a8030aa784c7c6a41005f1e3e1e6311688fa57d899f8f84a84fe90aa36591143e7449a7aeafce1c8b4d4f9cf3041f5636a58849d649	\\x71669f673e40461eb9c7e380e070804c08cf7999e41646c87e56245f215fa00ea842b6174257eb2237a75388dd84fc763d0c67a49abbc9ca4f777e4deb09605b	\N	\N
6	SHA-256	\\x6478cd9a9ebf6bb7640751fd7dbb921a	4096	\\x488ea8a9cd9ed94f65163a0d29ec72bf5e1b3538d335ccbdbe3aa16e1a0a95ac	\\x86baf354930877729ec26e77a9ec3ca9607df2f4622a3dcce8ea36fbf055ea98	\N	\N
6	SHA-1	\\x324daf2979ae63d4de18523ffdd1419b	4096	\\x0e52215b2987d1bd25a3cf8cf9307065faa31df1	\\x2d863088b30bb1312dd5e3cbc04537f3aa36da28	\N	\N
7	SHA-512	\\x32369486d2b66cf19a9e3c6607fa42df	4096	\\x52273fcb43c87c8dbdb635a0e0970fac5f5e39c77e8691dcd9e7cbd2c56b0367549ba8ce11246636304ec6c0ab96af9a37e56f2ad50161833eea9a69df291635	\\x1f1359f80a5c10653aa4cc9ff2ff9898e77d487111f9d6e221bf414c59cf3cdb3aa1a70448af2005a1b0829f6edf88adf0213ca1e17b2e9ec18248f5fb54b79f	\N	\N
7	SHA-256	\\x91ee539b4c7333c84fb3d22b9687aaee	4096	\\x70acc3a4fec449e89bbb5eb7d1a91dafbc53f16cab2751feea91d7709230d632	\\xe8de268559eeb71c8ad009e6b94f63302fcbf8a72490425bb93256831b86cfa4	\N	\N
7	SHA-1	\\xf6dfc39c653b264deede7978ff541cf0	4096	\\x213c68c7bea59f4bb0ec7f5df20fff2e782baca4	\\x6d41f667384893085c33736f7616f0c7d2025969	\N	\N
8	SHA-512	\\x02bcab74e16232253e6c7fd006587a76	4096	\\xedfc38fb8eaf5bad35d672f23159bccaa818b9bb67fe20f340ae21b410b0f5aec562aabd032a91a6108a4bae2a4806dee74cc474925c15091c746be65f1fb89f	\\x0ab41371a846f7457ad4d77c2494ad4f0a85871058dec774d6c2dbe1639da07cba93f7f302123680872fc48a263b6806cee24e8180320a05f9c037376218a41d	\N	\N
8	SHA-256	\\xa065b3c55a1fc1f7f139a6d13be65b61	4096	\\xd8f8e4125a065b3103b5b97bec3bddd5f96db72ac0e4d22d62ec5c3c9c0a9ba5	\\x7db0f3e7b814cdbc497050e307fadd92fc723e264e9883458f8cce7e60671dd4	\N	\N
8	SHA-1	\\xbf6b722354e32ce765016be3f1748329	4096	\\x8fd8ee18fe4b3dc5787675dad85fc0eb122df350	\\xd9964b4f6b43f2ae681ab23e536ee865b515da8e	\N	\N
9	SHA-512	\\xc3f62718e6d38e5486a2f517fa7753db	4096	\\x61173a7c62956f4dc8838f8416d3f52ba28bffc7aeab73f388540ab3d27ab1c74528bfc11670a617c6514097fff9814ff87126c7c9e128903b8cc8d876e1ebe5	\\xbf140efddd29284445e1434c4a5582c7d7a2919d014589ca66c27b6f429115745a557c352f6c1b0c07639003f1830a3b3d42e474991f161e4a26ce1c5ef36884	\N	\N
9	SHA-256	\\xd142b6ac15038d55270fe026161c233e	4096	\\xa25e2ca5c3408af45ea5134cc05af744b176ff6d010397af89506c9a2cfe4088	\\xe3fac8b439ea93fcf778fae9540e17dcf7575b7b53347da7b199db181ec9b7cc	\N	\N
9	SHA-1	\\x59fec431f5b3b8cfd5e460a2598978b7	4096	\\x3b96e938511fe6fbe635fbd05f62c15b6a602dfb	\\xc58020fccdfa59aba063024be693a5d3f51d1071	\N	\N
11	SHA-512	\\x19c16a98b477d2e0bff4f9b428a40c51	4096	\\x63d1607ad9b8d83d7a965ab710774705c8c7dd0283869d429355584fef484f619629bcfd51c658c84afcac274fde805ecf79df80a38e18c4f51562e9dd7beccd	\\x0060d720ecacc1536fb64c69829503773f23444bb7f0abace7bec4bb6a9dcbe2b3e3e917d9b6ae0d0ddceca95ec4e55915c25a67c1bf096c4c90c51f1f4de01a	\N	\N
11	SHA-256	\\xab6392ffb58421ba3a705877613334dd	4096	\\x4c5f982ab0f47c7521f5155d0aea3fec6f1f43b432e03058d5324ada2abb720e	\\x3d9ad2127c17a445dbd117366caf57ec686560341a432c77e8d8c408f6279944	\N	\N
11	SHA-1	\\xfe216e84567b17d88ee96f66774cf87a	4096	\\x4574b0bde7d2bdafee679e013b98b95ba1fad93a	\\xafd81741ebbdba7c455e7b435e3397de9fa94641	\N	\N
12	SHA-512	\\x23019ab62385176bd5b5625cfe26a693	4096	\\xb1195acd2a78bff68e432aa46660b02b221138eb09b015dc28595ad3741ce64443d0912d1b31b940de15931f95b2a114bed674f03f22dfdffa4ecd06003964cb	\\x0d5475778def0dd03f56cb169268b3027b7f8bcdb9b0ea90a46353ddc0181f40a23e52ffe7c44ebd07e3e0a2eebdc6426c780c17111408b2c7b28cfd0dc66ad1	\N	\N
12	SHA-256	\\x067f16d34c9ae2eec7a028da8f1096bf	4096	\\xfc6a1a413b282e9c16cf8ddcb6274e3934b4c32462a32c3655e0f9bba2eb9b72	\\xa707c619e78b75b837a3ee0b455453ec43f4dbb1b2bca63ca5572ba4c1322f7d	\N	\N
12	SHA-1	\\x976d0755da4e15a4878df27ca1b62c9a	4096	\\x7a5cfa3fce04bfc541842c3101df468a641da2a0	\\xdb993aa21418dd4349f6469b1d5bea36ce1f83a0	\N	\N
10	SHA-512	\\x92580d5893f0be232e9cafbe327ffc4b	4096	\\x1b3752f6aed30113b8028f1a21c37e00de8e8c5cc0001aee3967a608ca7e7a82758463c611f264f1c7d7cf44b6abe5c51df5597f66f5a856193735995910c571	\\xffd6be9284d00df6d68c01c94cac6ecfe5d572050b787a361fe9bb868c8a9f9049092ac777b3e49a85a9dd960e87319f8bf44aae4713edbf4d049f20b6045e1f	\N	\N
10	SHA-256	\\xadc4198fa2d728d0815f5c04032f519a	4096	\\x650ff8ad5e14477cb2083104233794f71c1371c0caf7fbeb35c9bbb2a2f58b51	\\xb179beabaeb46ea4d7d57aee2b7bc46004eb5fd9ede2d4adc030705b0a10cd64	\N	\N
10	SHA-1	\\x24815fa67554009d0d7f47237bb082f4	4096	\\x6eaa753072f1b1ca69d963212bb4470799546e87	\\xec212db2b70cab791bbeef9f537449fca0ba7055	\N	\N
13	SHA-512	\\xe1eedf3ae0c4bde1aa6fdc254e9b3485	4096	\\x23926972f695134f555d315a9cc7b2bfc72c8d3593b0e5d3a29243676ffd9f7267cd64b7698d35deb13141b9457b39ff4a8a13e621cf8b1391b9829990bcb469	\\xebf38c59b9fc20f5b0e74aed364690396034a972dcc047fb098d7446f3c135b18e9d1eed5108315b4cfc74cefa9f64fc59a3a2482158dc6355cf35d306da16f1	\N	\N
13	SHA-256	\\x9ddebd3c552a1e1ceb8b96a32be998ed	4096	\\x91fbf4ba1b494a033ffac2991bddec16fb1705e366053f7ae938ca61f6bdfa17	\\xeb23d3603864e86d42f4de5e368fbb2ead8e48cc75f2613b95a7bedf54cb1039	\N	\N
13	SHA-1	\\xcc6f26883e9ddcb19db5f6eb94168ff9	4096	\\x1b11a0eaefb587bf461fd13ca780db165d67829d	\\xd467d7d5ec479e69f2878a3c386c35e9f981e7ca	\N	\N
14	SHA-512	\\x7d825bff2a47c59fbd4f7d60353a0d86	4096	\\x11da3b22f1fad07a8497616b2f498f964230a28b310c508b68833f58254222144811a473e1e4ad7e8603c7b3dec3d1216a66a4523b958ed7c7ad9f1099e844a6	\\xc974df88131e06413eaafaef2236248e4c8a854eacb99657c020da297a7572d91166a17d6ead380da11a200c9dce1e9b69b9c53baf8176940573918b2a17a448	\N	\N
14	SHA-256	\\xb68c281d252c6507574b036230bdbc29	4096	\\x08bc1279583d4ba1837838b65f81cf43d06fe240a3f848127ff3b59f74fa987f	\\xa732d9f21e3777b192040a96e161d05e638cf747dc459184995b1412e00ea81a	\N	\N
14	SHA-1	\\x7998302c95f4624a9d25b5722820a3f3	4096	\\xdb75cc410b2f66a13a18c273cbbcd67d9467f880	\\x297f4cf30236c0b93b3efed90f4d901a43cc4f5d	\N	\N
15	SHA-512	\\x83f10addfa2b3700d6ede04197b352e4	4096	\\x43b9cbc98af66322a5925c834fbf9feb417a9edb351271a612c2230cb90a53508ea491e200d4998c55acef9eeceb595ad5d6a5bb3caf38dccd3cbee6fdb61c53	\\x1b238f6daa488dec8afb8a75a29a7114aed684a0f5294c1ce7a2c32cbc87ed199bc53ba965c5a1352d6e5483a280634e52ebf484329512e7f93012f248dbd9ea	\N	\N
15	SHA-256	\\xeba0daa437ecb6b331f8f939bcfc1376	4096	\\xeb80a1f4a955fa5f4fcf333dd77a4ef953be3f07382c6fc8302cb1364eca0cb5	\\xb29a45432582c6f16be6513e7df6c1494395f551d83426aa1a68b35a3c824d77	\N	\N
15	SHA-1	\\xe64bfa6fd91adb468f6d79fee3a3ac03	4096	\\x8887d244e9fe794272132980dfe9a74c77a166ce	\\xfd4877c49461d6d8d7b954c43e4cb696e8579918	\N	\N
24	SHA-512	\\xf7768c8328dc3351e0a67b7c6bec1cdf	4096	\\xf96ebda194def218fbc48cced4316c3bdc642ecd8d899c5d7f2a81f24371451680a95c2b675cf8a0fd659accc9c940602b5cad1508452b4764ebd81c5f4ca7a3	\\x59874dd073c4d67060f659e72b6d9cf08a0c745cc35a86cae2a40a9a29d3bd0b51ac56a1acb55114ddd3e4a2436f8dcc666dd34f0f5ab642246b4e0f73ee5dbe	\N	\N
24	SHA-256	\\x4afabea93d015a774eca2208b58abe4e	4096	\\x87de42a245be36a057080712c6a3082c5e6d424cccc7f7ae1096c41e71a651a3	\\x55d7fe206a8acb5b8c48fd345ea48790c7ab7171653b29051b327742fc963baa	\N	\N
24	SHA-1	\\x3e19a5d83a509dcf7f04db0ec1997d3e	4096	\\x7b441a17ce01a69772d6f5996fee9171add708df	\\x4c1cd3ada5b6f128d74db06bb3ca85b604cfaf91	\N	\N
25	SHA-512	\\x8e54917d6be915029c8243df60372026	4096	\\xa44874b1d8c059d31245605c42af75609763422431470832947fff19ad83aa0cbb72a24332e3e5f229138d28c3b9b1eb83184302f8d3647a51bc5bfbb5e478fa	\\x8fea67fcae6442f373a1d9afb0b398bfbf19552da8b676df4cc5d7fb840cf5be041346c43a31cc56affc940347906d3d07fe29e9237fb6e4221a77b749929370	\N	\N
25	SHA-256	\\xb0d39a011f03e2699cb8a3d45e55fffb	4096	\\xff04ad152d90f47ba2c83e327c28bc060a6a0a746ae54caed2b526e64cec51b7	\\x91775e2cf5236bf4784f47821d9c8eadf675f6afe202fdd530762d36df18a2af	\N	\N
25	SHA-1	\\xbbf42686cd6ef958c982a95f4408c572	4096	\\x2603ebef6f054278becd360c6433a9bc2327edda	\\x69e95d2c40c2455b541ac4284c1c8f41da4b8cf8	\N	\N
26	SHA-512	\\x182179d15fc3a3641e63be6eb23d434c	4096	\\x25eba41af67b22b3ed38fe3564d8e38f1a713d287cd83e47e43f711016904b74f44342e675fd7d283b91317efe43f8ad4260bf420aa2dafaae96656605a2b35c	\\xb6a10516230271e502ce8d243f228a8497b7fa6df5dd17587810ee5838e567e93aca29ba6592a7685c4b1cc713232babe6ca905b2f5ea6c01b3f4170aa1dfb50	\N	\N
26	SHA-256	\\x877cbd0ca2f6cb1a1037998984017406	4096	\\xfa6a0b033d69ddcfc868c0cc3358b1c8ca9eacf837d1107a017f03cba369ee66	\\xf40571dbfc36056328be272eaddda3f6eabebbb9332d1228cc976b43081ad340	\N	\N
26	SHA-1	\\xe85077bfd081564f284c93b7b5769e77	4096	\\xa8253a12f7fc6f8756cd06329dd066a7ea17a2d9	\\x993ca253d54b6e1c852654d00d7a438ed7917017	\N	\N
32	SHA-512	\\x69fc3f862534ed1408632308a348c958	4096	\\xff8dd1a736964644d60d303b5ef464211195edd72e55aba9a44f8bde5ab5a8f061c07d131db20ffbeceb9e7517268d9bcfd534802c711998b505524c3d65a0f6	\\xd08e9db432c3bb3601743f966fef0f957bad28395e7e9363759b0ab180c5e7f367675fc946554c4bcc367dfb9bbb7d4f4b44cf615cf4e6a003d31b4febcb2c72	\N	\N
32	SHA-256	\\xcec4a63bcb88e35e67bb07988d36f1ab	4096	\\x25ad295e4deaebfde88602a5ceb59b59e28138cca859ed5d3593f9f0f1e61339	\\x3c9c826338ac828e6c75aa6c78a29bdfcc832f3d48840c57344f0128e9ca437f	\N	\N
32	SHA-1	\\x0048ffcfe423c907d3432579d89b3673	4096	\\x3384c53fcff9edc7c6a8293e58aaac5d1a2d06b3	\\xa09eb45e4022b17bf37857a1039e38398ba8c189	\N	\N
33	SHA-512	\\x036ec99d94c19fba4a1bbd244aba9fc1	4096	\\x27a83d52e902c8a6c7ac8fa3661176ae2c96bff8e69323dceaf268aa5bf26c7745ecd72133b7138df0ed56dede74ef62cb95ce83cac414436a36516c05383f17	\\x684c56fb05f0648e734f6bc213bab5a9ce9f155155fee548a6f3de97713f52d9d80e8d5fa9dfa96f9fad580b48777309f8d1f8b57342eebf87e89038554eec29	\N	\N
33	SHA-256	\\x66be2b35c078a176ce2226e15712d883	4096	\\xa434421824334266cdf9b75949ae5e085687e86e8183644edf5f1aa6ffd367fb	\\x369f29f3b30c55f0798d00e32a2ab4aefedb7f8deda959f97a9f219a0b06c799	\N	\N
33	SHA-1	\\x7cf0b93a170a4d0f5c37460404adee7e	4096	\\xa09288f330a9912d350aae3c252c9113d5b280ba	\\x830e61018d1e5b1cd2cc5c8146a9845db7950ce9	\N	\N
\.


--
-- Data for Name: server_start; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.server_start (boot, knows, started) FROM stdin;
4096169649575954700	21	2027-01-03 17:37:53.682411+00
4000741092719885527	21	2027-01-03 17:37:54.353814+00
6727730613034947491	21	2027-01-03 17:37:55.376154+00
8174783924794130103	21	2027-01-03 17:37:56.430516+00
719903857149464723	21	2027-01-03 17:37:57.46651+00
6117184718020687661	21	2027-01-03 17:38:02.645384+00
1840632224109974055	21	2027-01-03 17:38:06.193275+00
\.


--
-- Data for Name: shared_item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_item (place, collection, key, value) FROM stdin;
1	import	border	\\x31383836333835393933333031333630363339
2	import passes	sources	\\x7b22736f757263655f636f756e74223a312c22736f7572636573223a5b225845502d30323237206578706f727420696e202f746d702f746d7034627063796d376f2f6578706f72742e786d6c225d2c22646f6d61696e73223a5b5d7d
3	import passes	table sizes	\\x7b2274656d706f72617279206d65737361676573223a307d
36	cluster log	1	\\x3737
29	audit pages	0	\\x7b226e756d626572223a302c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35352e3031315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30335431373a33373a35352e3035325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35352e3935305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30335431373a33373a35352e3938345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35372e3134315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30335431373a33373a35372e3137345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3033315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3038355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3133385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3139315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3234345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3239375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3335305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6368616e67655573657250617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3430365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f62616e55736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3433395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3835385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3931305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35382e3936345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3034395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22636c75737465722f736e617073686f74222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3037395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d616d2f636f6c642f6d6f7665222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3234375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3430345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3530305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3733325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3736355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f73657455736572416666696c696174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226d6f6e74616775652e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3739375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e766974652f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262656e766f6c696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3835325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d616e7475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33373a35392e3839355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374222c22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3134315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3137345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3431365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3531335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273616d70736f6e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3630315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f72656d6f766555736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273616d70736f6e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3634365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3639395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c746861736172406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3735335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3830365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f62616e55736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3834355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d652e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3838375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f64697361626c65222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d652e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3933345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227370616d2f626c6f636b222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227370616d2e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30302e3937325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227370616d2f616c6c6f77222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226672696172407370616d2e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30312e3030365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30335431373a33383a30312e3038335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f637265617465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d75636c696768742e6c6f63616c686f7374222c2262616c746861736172406c6f63616c686f7374222c22737472656574222c22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30332e3537325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f6d7574654d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22737472656574406d75636c696768742e6c6f63616c686f7374222c22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30332e3637395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f62616e4d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22737472656574406d75636c696768742e6c6f63616c686f7374222c22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30332e3732335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f667265657a65526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22737472656574406d75636c696768742e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30332e3735385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2267726f75702f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473222c2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30332e3832375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2267726f75702f6164644d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473222c22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30332e3837365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2267726f75702f6164644d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473222c2262616c746861736172406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30332e3934335a227d5d7d
32	clock	expiry	\\x31373938393937383836363237
33	directory markers	1 uploads	\\x39623534646433383637386666663337
35	directory markers	1 cold	\\x39623534646433383637386666663337
34	outbox	cursors	\\x7b226b61666b61223a7b22706f736974696f6e223a302c226c6173745f73756363657373223a6e756c6c2c226c6173745f6572726f72223a7b2274696d65223a313739383939373838393637322c226d657373616765223a224b61666b61206174203132372e302e302e313a31202873746f726167652e6b61666b612e62726f6b657273292063616e6e6f7420626520726561636865643a203132372e302e302e313a312f626f6f7473747261703a20436f6e6e65637420746f2069707634233132372e302e302e313a31206661696c65643a20436f6e6e656374696f6e2072656675736564227d2c2269735f756e636c61696d6564223a66616c73657d2c22726f6f6d73223a7b22706f736974696f6e223a34352c226c6173745f73756363657373223a313739383939373838363933392c226c6173745f6572726f72223a7b2274696d65223a313739383939373839303033342c226d657373616765223a22485454502073746174757320353033205365727669636520556e617661696c61626c65227d2c2269735f756e636c61696d6564223a66616c73657d7d
8	audit head	head	\\x7b226e756d626572223a312c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e766974652f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3130395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e626f782f6c697374436f6e766572736174696f6e73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3236325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464446f6d61696e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3333395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f736574446f6d61696e50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3339325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22746f6b656e2f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262696c6c696e67222c226d6f6e69746f72222c2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3433325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3530375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226269616e63614070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3535375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f737461727442726f616463617374222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65222c227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3630365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3634375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226874747055706c6f61642f67657455726c222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3639355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30335431373a33383a30342e3738335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30362e3833395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30362e3837355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30362e3931375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30372e3030345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30372e3033375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a30372e3036355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3230345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3234315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3238315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3331345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3334385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3338345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3432305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3435355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3530345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2261706f74686563617279406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3534355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c746861736172406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3538355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3632395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3636385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3730365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3733365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3736385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3830305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3834315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3837315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3930325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3932395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3935355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31302e3938325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31312e3031305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31312e3033395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227075627375622e6c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032372d30312d30335431373a33383a31312e3833365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032372d30312d30335431373a33383a31312e3837305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d30335431373a33383a31322e3139315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e626f782f6c697374436f6e766572736174696f6e73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d30335431373a33383a31322e3439385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d30335431373a33383a31322e3532305a227d5d7d
\.


--
-- Data for Name: shared_secret; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_secret (name, value) FROM stdin;
muc.occupant_ids	\\x2185916379a768cb60a5df3fad9a3810ab0d24dbc0a2127eaf89f28b70d9a2e8
tls.tickets	\\x82ab53aa99bcdc1aa8fb4443ce76e437cacd685dbcd044403fdf35cad84c8ce3
auth.fake_salts	\\x3c9f3216079380a4f6d79be601788724563157c749600db47507bf980432971e
router.stanza_ids	\\xe1a522aef37a26ba53e832a8a9f56d84
uploads.slots	\\x40e666699a456c7dda3abde1194ddc8ed7fbc49f7ceb68cf693a4bde36e8908f
auth.devices	\\xf67ae837e88afd2391b30deb7c3379c7b6f1edec8b314c081e3a8919cccf149a
push.vapid	\\x308187020100301306072a8648ce3d020106082a8648ce3d030107046d306b0201010420ff2d17ee9892b34071e8e55b278772e58c657ca68f72c7519e7dc3b93ce63c3fa1440342000408fedcf30654b3f3f6cb22fc2096ff7bf738eafb9913b7bf39f5d2b6388a6d62e987d810ce0a1ab513c730d19a7af116b6c6d9c10e0702a3a5f70c3a4e837e40
s2s.dialback	\\x2f55b709b86bc75e8c8651d07a69e6e304dc5aafbb5be5f85f929e8970789c6e
\.


--
-- Data for Name: text_progress; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.text_progress (one, indexed) FROM stdin;
t	1888947378585657345
\.


--
-- Data for Name: waiting; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.waiting (owner, id, bond) FROM stdin;
6	1888947378585604097	2
6	1888947378585608193	2
6	1888947378585608194	2
33	1888947378585653249	2
32	1888947378585657345	2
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

SELECT pg_catalog.setval('public.message_id', 1888947378585669632, true);


--
-- Name: outbox_place_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_place_seq', 48, true);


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


