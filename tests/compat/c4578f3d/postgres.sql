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


--
-- Name: meerkat_try_log_out(bigint, bigint[], bigint[], text[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_try_log_out(saved bigint, of_owners bigint[], of_times bigint[], of_statuses text[]) RETURNS boolean[]
    LANGUAGE plpgsql STRICT
    AS $$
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


--
-- Name: meerkat_try_publish(bigint, bigint[], text[], text[], bytea[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_try_publish(saved bigint, of_numbers bigint[], of_ids text[], of_publishers text[], of_payloads bytea[]) RETURNS bigint[]
    LANGUAGE plpgsql STRICT
    AS $$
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


--
-- Name: meerkat_try_save(bigint, bigint, bigint, bigint, bigint[], bigint[], bigint[], bytea[], text[], integer[], bigint[], smallint[], bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_try_save(of_boot bigint, of_number bigint, deadline bigint, last_id bigint, of_locked bigint[], of_epochs bigint[], of_times bigint[], of_stanzas bytea[], of_all text[], of_places integer[], of_owners bigint[], of_roles smallint[], of_peers bigint[]) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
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


--
-- Name: meerkat_try_take(bigint, bigint[], bigint[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_try_take(saved bigint, of_owners bigint[], of_ids bigint[]) RETURNS boolean
    LANGUAGE plpgsql STRICT
    AS $$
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
1	apothecary@localhost	localhost	2027-01-10 03:21:46.275+00	\N	\N		4780460409689391932	0	0	0
2	spam@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:47.888+00	\N	\N		0	0	0	0
3	sha1@localhost	localhost	2027-01-10 03:21:48.049+00	\N	\N		2317840630570380590	0	0	0
4	sha256@localhost	localhost	2027-01-10 03:21:48.966+00	\N	\N		3607583979849393527	0	0	0
5	sha512@localhost	localhost	2027-01-10 03:21:49.872+00	\N	\N		-9067188053542759996	0	0	0
10	paris@localhost	localhost	2027-01-10 03:21:51.223+00	\N	\N		-3732823337271010797	0	0	0
12	rosaline@localhost	localhost	2027-01-10 03:21:51.359+00	\N	\N		-5287029494307968441	0	0	0
11	tybalt@localhost	localhost	2027-01-10 03:21:51.284+00	He fights in the street	\N		5393480288700488396	0	0	0
26	balthasar@localhost	localhost	2027-01-10 03:21:55.04+00	\N	2027-01-10 03:21:59.074+00	anon	-8639726684905524245	1	0	0
32	admin-tokens@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:59.392+00	\N	\N		0	0	0	0
33	prince@padua.example	padua.example	2027-01-10 03:21:59.459+00	\N	\N		-7358299209004298597	0	0	0
34	bianca@padua.example	padua.example	2027-01-10 03:21:59.523+00	\N	\N		-3443340676228220686	0	0	0
35	broadcasts@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:59.572+00	\N	\N		0	0	0	0
36	domain-uploads-49960de5880e8c687434170f6476605b8fe4aeb9a28632c7995cf3ba831d9763@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:59.677+00	\N	\N		0	0	0	0
38	delivered@conference.localhost	conference.localhost	2027-01-10 03:22:02.228+00	\N	\N		0	0	0	0
40	pending@conference.localhost	conference.localhost	2027-01-10 03:22:02.465+00	\N	\N		0	0	0	0
8	mercutio@localhost	localhost	2027-01-10 03:21:51.085+00	\N	2027-01-10 03:21:51.88+00	a plague o' both your houses	8853610211696811944	1	0	0
16	ball@conference.localhost	conference.localhost	2027-01-10 03:21:53.257+00	\N	\N		0	0	0	1
6	juliet@localhost	localhost	2027-01-10 03:21:50.95+00	\N	2027-01-10 03:21:52.764+00	in the chapel	-8779406869686847042	6	0	0
7	romeo@localhost	localhost	2027-01-10 03:21:51.024+00	\N	2027-01-10 03:21:52.996+00	banished	7228127129029041053	4	0	0
17	invites@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:53.478+00	\N	\N		0	0	0	0
18	domains@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:53.538+00	\N	\N		0	0	0	0
20	feast@conference.localhost	conference.localhost	2027-01-10 03:21:54.024+00	\N	\N		0	0	0	1
19	outbox@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:53.869+00	\N	\N		0	0	0	0
21	uploads,gate.localhost@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:54.246+00	\N	\N		0	0	0	0
15	herald@localhost	localhost	2027-01-10 03:21:52.188+00	\N	2027-01-10 03:21:54.544+00	anon	1960094214651816582	0	0	0
14	peter@localhost	localhost	2027-01-10 03:21:52.127+00	\N	2027-01-10 03:21:54.62+00	anon	-7631443166513844169	0	0	0
13	capulet@localhost	localhost	2027-01-10 03:21:52.075+00	\N	2027-01-10 03:21:54.672+00	to bed	-3560903848634110226	1	0	0
23	occupant-ids@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:54.858+00	\N	\N		0	0	0	0
24	names@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:54.872+00	\N	\N		0	0	0	0
28	bans@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:55.146+00	\N	\N		0	0	0	0
27	potpan@localhost	localhost	2027-01-10 03:21:55.094+00	He shifts no trencher	\N		8222095450458504878	0	0	0
9	nurse@localhost	localhost	2027-01-10 03:21:51.153+00	\N	2027-01-10 03:21:58.205+00	anon	2785158657547429139	0	0	0
29	street@muclight.localhost	muclight.localhost	2027-01-10 03:21:58.257+00	\N	\N		0	0	0	0
30	servants@conference.localhost	conference.localhost	2027-01-10 03:21:58.573+00	\N	\N		0	0	0	0
31	groups@meerkat.invalid	meerkat.invalid	2027-01-10 03:21:58.597+00	\N	\N		0	0	0	0
25	abram@localhost	localhost	2027-01-10 03:21:54.985+00	\N	\N		-2897362420959031769	1	0	0
\.


--
-- Data for Name: account_removed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.account_removed (number, removed) FROM stdin;
22	2027-01-10 03:21:54.895613+00
37	2027-01-10 03:22:02.209288+00
39	2027-01-10 03:22:02.448757+00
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
14	1888947378585616386	9052087301741296856	t
13	1888947378585616386	4239025646773106716	f
14	1888947378585620481	9052087301741296856	t
13	1888947378585620481	4239025646773106716	f
20	1888947378585624577	9052087301741296856	f
15	1888947378585628673	4239025646773106716	t
14	1888947378585628673	8559711233151048071	f
29	1888947378585636865	5532999193831414244	f
29	1888947378585640961	5532999193831414244	f
30	1888947378585645057	5532999193831414244	f
34	1888947378585649153	5282489041802576727	f
33	1888947378585653249	5282489041802576727	f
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
t	02aa0099c80b43ad6d4a969981fb0821	1	2027-01-10 03:21:47.737403+00
\.


--
-- Data for Name: cluster_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cluster_node (id, name, address, state, changed) FROM stdin;
1	meerkat@meerkat-0	127.9.99.1:4369	member	2027-01-10 03:21:47.961555+00
\.


--
-- Data for Name: cold_file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cold_file (number, place, first, last, oldest, newest, messages, entries, bytes, index_at, sum, stale) FROM stdin;
1	disk:f58908897c97965cfd472f38ec9957e37358f376.072bb21f6409fb88	1	1888946749439999999	1793527200000	1799551312258	9	14	746	685	e38459915051396b291ac5355b8e6061edf636affbc78e0433682aee259916a6	0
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
6	1	1886966316481380353	1886966316570509313	4
7	1	1886966316481380353	1886966316570509313	4
13	1	1886966316827410433	1886966316827410433	1
14	1	1886966316827410433	1886966316827410433	1
\.


--
-- Data for Name: committed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.committed (boot, slot, node, number, void, first_id, "time") FROM stdin;
3091169497806050381	10	vm	3	f	\N	2027-01-10 03:21:46.950335+00
6386072893328840702	0	vm	1	f	1886966312219967489	2027-01-10 03:21:47.859452+00
6386072893328840702	10	vm	2	f	\N	2027-01-10 03:21:47.884256+00
1345427737809495748	10	vm	4	f	\N	2027-01-10 03:21:54.907043+00
4047818614277759058	9	vm	26	f	\N	2027-01-10 03:22:09.573503+00
1720163606263259536	9	vm	22	f	\N	2027-01-10 03:22:00.840736+00
6386072893328840702	9	vm	8	f	\N	2027-01-10 03:21:48.12759+00
3384786420895069782	0	vm	1	f	1886966313205628929	2027-01-10 03:21:48.805522+00
3384786420895069782	10	vm	4	f	\N	2027-01-10 03:21:48.812366+00
3384786420895069782	9	vm	5	f	\N	2027-01-10 03:21:49.047555+00
5740616417681181108	0	vm	1	f	1886966314180804609	2027-01-10 03:21:49.72982+00
1345427737809495748	0	vm	24	f	1888947378585628674	2027-01-10 03:21:55.586691+00
5740616417681181108	10	vm	9	f	\N	2027-01-10 03:21:49.958725+00
1345427737809495748	9	vm	111	f	\N	2027-01-10 03:21:56.660118+00
1720163606263259536	10	vm	2	f	\N	2027-01-10 03:21:57.733382+00
4047818614277759058	10	vm	14	f	\N	2027-01-10 03:22:02.337004+00
1720163606263259536	8	vm	42	f	\N	2027-01-10 03:21:59.580347+00
4047818614277759058	0	vm	2	f	1888947378585661441	2027-01-10 03:22:06.879415+00
1720163606263259536	0	vm	8	f	1888947378585653249	2027-01-10 03:21:59.613037+00
\.


--
-- Data for Name: file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.file (name, owner, title, media_type, size, created, awaited_until, expires, stored, blob) FROM stdin;
eee0f822fca4311e3e95c216eacbb1f1e8455535	7	sonnet.txt	text/plain	10	2027-01-10 03:21:52.644+00	2027-01-10 04:26:52+00	\N	t	disk:eee0f822fca4311e3e95c216eacbb1f1e8455535.988d91936992e8a2
ce4193b2193622ce32c807a4db76642254fa9a15	13	avatar.txt	text/plain	10	2027-01-10 03:21:54.111+00	2027-01-10 04:26:54+00	\N	t	disk:ce4193b2193622ce32c807a4db76642254fa9a15.9267b8635413e98b
c3e5f8fdba240b0dccf7a34b516b50d4cbcb680e	21	login.txt	text/plain	9	2027-01-10 03:21:54.256+00	2027-01-10 04:26:54+00	\N	t	disk:c3e5f8fdba240b0dccf7a34b516b50d4cbcb680e.1a7982a69e156661
4f2877e9447c86b69bf5d435d1d08ac1f8a83e8c	36	decree.txt	text/plain	10	2027-01-10 03:21:59.682+00	2027-01-10 04:26:59+00	\N	t	disk:4f2877e9447c86b69bf5d435d1d08ac1f8a83e8c.c607e678fee95ead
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
13	inbox		\\x7b227468726f756768223a313838383934373337383538353632303438312c227065657273223a7b227065746572406c6f63616c686f7374223a7b226c617374223a313838383934373337383538353631363338362c2274696d65223a313739393535313331333837372c227265636569766564223a322c22756e72656164223a312c227365656e223a302c22636f7272656374696f6e223a313838383934373337383538353632303438312c2266697273745f756e72656164223a313838383934373337383538353631363338362c227265736f6c7665645f66726f6d223a313838363936363331363832373431303433337d7d7d
6	vcard	vCard	\\x3c764361726420786d6c6e733d2776636172642d74656d70273e3c464e3e4a756c69657420436170756c65743c2f464e3e3c4e49434b4e414d453ee382b8e383a5e383aae382a8e38383e383883c2f4e49434b4e414d453e3c2f76436172643e
6	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
6	private	notes urn:example:notes	\\x3c6e6f74657320786d6c6e733d2775726e3a6578616d706c653a6e6f746573273e5377656172206e6f7420627920746865206d6f6f6e3c2f6e6f7465733e
7	archive	preferences	\\x3c707265667320786d6c6e733d2775726e3a786d70703a6d616d3a32272064656661756c743d27616c77617973273e3c616c776179733e3c6a69643e6a756c696574406c6f63616c686f73743c2f6a69643e3c2f616c776179733e3c6e657665723e3c6a69643e6e75727365406c6f63616c686f73743c2f6a69643e3c2f6e657665723e3c2f70726566733e
9	device	0263eee7557a	\\x7b22736f667477617265223a22417070222c226e616d65223a2250686f6e65222c2266697273745365656e223a313739393535313331333138312c226c6173745365656e223a313739393535313331333138312c2270617373776f7264223a7b2273616c74223a223062656232393937633466326430366133626138323561303266376566613336222c22756e74696c223a6e756c6c7d2c2263757272656e74223a6e756c6c2c226e657874223a7b226e6f6e6365223a223765653438366235386332653361326463376337316534366633363831323631222c226d656368616e69736d223a2248542d5348412d3235362d4e4f4e45222c22697373756564223a313739393535313331333138312c2265787069726573223a323131343931313331333138312c226772616e74223a7b2273616c74223a223062656232393937633466326430366133626138323561303266376566613336222c22756e74696c223a6e756c6c7d7d7d
9	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a31333033363334373235323337393035343936352c227265736f75726365223a226b69746368656e2f303236336565653735353761227d2c2273657276696365223a22707573682e6578616d706c65222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
13	privacy	lists	\\x7b226c69737473223a7b2266657564223a5b7b226f72646572223a312c22616c6c6f77223a66616c73652c227375626a656374223a7b2267726f7570223a22466f6573227d2c2274726166666963223a5b226d657373616765225d7d2c7b226f72646572223a322c22616c6c6f77223a66616c73652c227375626a656374223a7b22737562736372697074696f6e223a224e6f6e65227d2c2274726166666963223a5b2270726573656e63652d696e222c226971225d7d2c7b226f72646572223a332c22616c6c6f77223a747275652c227375626a656374223a226576657279626f6479222c2274726166666963223a5b5d7d5d7d2c2264656661756c74223a2266657564222c22616374697665223a7b7d7d
13	spam reports	reports	\\x5b7b2274696d65223a313739393535313331333936342c226a6964223a22616e6e61e299a5406d6f6e74616775652e6578616d706c65222c22726561736f6e223a227370616d222c2274657874223a22536572656e61646573222c227374616e7a61496473223a5b2231225d7d5d
16	affiliation	nurse@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22416e67656c696361222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
20	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c22707562737562223a22786d70703a7075627375622e6c6f63616c686f73743f3b6e6f64653d6e657773222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a312c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
16	affiliation	montague.example	\\x7b22616666696c696174696f6e223a226f757463617374222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a322c2273696e6365223a307d
16	room		\\x7b22636f6e666967223a7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a747275652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a322c22666f72676f7474656e223a322c226c6f636b6564556e74696c223a302c227375626a656374223a223c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720747970653d2767726f757063686174273e3c7375626a6563743e4d61736b733c2f7375626a6563743e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d277966575731625f43454b4b52636251416e34495747696e4d272f3e3c64656c617920786d6c6e733d2775726e3a786d70703a64656c6179272066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f737427207374616d703d27323032372d30312d31305430333a32313a35332e3339325a272f3e3c2f6d6573736167653e222c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
16	listing		\\x7b226e616d65223a225468652062616c6c222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
17	invite	64a9dc0f4813e9f4dc4baae214613f44	\\x7b22646f6d61696e223a226c6f63616c686f7374222c22696e7669746572223a6e756c6c2c22757365726e616d65223a2262656e766f6c696f222c22726567697374657273223a747275652c2273756273637269626573223a66616c73652c2265787069726573223a323131343931313331333437372c2275736573223a312c22746f74616c5f75736573223a312c2263726561746564223a313739393535313331333437377d
18	domain	mantua.example	\\x7b227374617465223a22656e61626c6564222c226365727469666963617465223a6e756c6c2c226368616e676564223a313739393535313331333533377d
14	retracted	1886966316827410433	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032372d30312d31305430333a32313a35332e3832345a272f3e3c2f6d6573736167653e
13	retracted	1886966316827410433	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c72657472616374656420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d2772657472616374696f6e27207374616d703d27323032372d30312d31305430333a32313a35332e3832345a272f3e3c2f6d6573736167653e
19	removed	0	\\x5b5b313838363936363331363832373431303433332c32345d5d
20	listing		\\x7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2269734f70656e223a747275652c2269734e6f6e416e6f6e796d6f7573223a66616c73657d
20	affiliation	capulet@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a22486f7374222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
14	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a393035333832393939303034373534353932342c227265736f75726365223a226b69746368656e227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f6f6c64222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a302c2272656a65637465645f73696e6365223a313739393535313331343431357d5d2c22656e64706f696e7473223a5b5d7d
24	deleted name	ade5473e8d5fdb781dcfdabcea58f1cb	\\x31373939353531333134383732
20	affiliation	peter@localhost	\\x7b22616666696c696174696f6e223a226e6f6e65222c226e69636b223a225065746572222c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a313838383934373337383538353632343537372c226f66666c696e65223a747275657d
13	profile uploads		\\x5b2263653431393362323139333632326365333263383037613464623736363432323534666139613135225d
13	push-extensions	9919459389697260305	\\x7b22656e6372797074696f6e223a7b226b6579223a22414141414141414141414141414141414141414141413d3d222c226d61784279746573223a6e756c6c7d2c2268617343616c6c73223a747275652c226861735072696f72697479223a66616c73652c2269676e6f726573556e6b6e6f776e223a66616c73652c226d75746564223a5b226e75727365406c6f63616c686f7374225d2c22726f6f6d73223a6e756c6c7d
13	push	registrations	\\x7b22726567697374726174696f6e73223a5b7b22646576696365223a7b22726567697374726174696f6e223a393931393435393338393639373236303330352c227265736f75726365223a2270686f6e65227d2c2273657276696365223a22686572616c64406c6f63616c686f73742f70757368222c226e6f6465223a2270686f6e65222c226f7074696f6e73223a6e756c6c2c22776f6b656e223a307d5d2c22656e64706f696e7473223a5b5d7d
28	timed ban	potpan@localhost	\\x7b22726561736f6e223a22486520736869667473206e6f207472656e63686572222c22756e74696c223a343935333135313331353134347d
18	domain	rome.example	\\x7b227374617465223a2264697361626c6564222c226365727469666963617465223a6e756c6c2c226368616e676564223a313739393535313331353237337d
2	own spam entry	spam.example	\\x7b22616c6c6f77223a66616c73652c2274696d65223a313739393535313331353334367d
2	own spam entry	friar@spam.example	\\x7b22616c6c6f77223a747275652c2274696d65223a313739393535313331353430387d
2	spam list head	own	\\x7b2276657273696f6e223a3730363935333538342c2266657463686564223a6e756c6c2c226572726f72223a6e756c6c2c2264656c65746564223a66616c73657d
2	spam list	8a163da557b32201edf6801c30ead292 15	\\x224a6f45734e4f33543432756a442b7a78566449744c773d3d22
29	affiliation	abram@localhost	\\x7b22616666696c696174696f6e223a226d656d626572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a307d
18	domain	padua.example	\\x7b227374617465223a22656e61626c6564222c226365727469666963617465223a6e756c6c2c226368616e676564223a313739393535313331393237342c22686f737454797065223a22756e6976657273697479227d
18	domain admin	padua.example	\\x7b2268617368223a22536861323536222c2273616c74223a5b3130342c3135302c3230372c36392c3132382c3136312c3136392c3234302c3233312c34312c3133342c3139382c39352c3133342c3131322c31355d2c22697465726174696f6e73223a343039362c2273746f7265645f6b6579223a5b3136302c31312c34302c35372c3235332c3134312c3235342c3136312c31342c3135362c3136382c372c3136322c3234322c36352c3138342c3234352c36322c3232332c36372c3130332c33382c32342c3131382c3134372c3131392c32312c3234362c33392c3130392c37312c3138355d2c227365727665725f6b6579223a5b3134312c3135362c37352c3139322c3130322c3137372c35302c37332c3232342c36302c3234372c39302c36382c3139302c3131322c3133342c38362c31312c3136372c3136322c3235312c3133332c31332c3232382c322c3130312c3137362c36362c36322c33342c36382c32355d2c227361736c70726570223a6e756c6c7d
29	affiliation	balthasar@localhost	\\x7b22616666696c696174696f6e223a226f776e6572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a302c2273696e6365223a307d
26	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
29	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a747275652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a747275652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a312c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b22726f6f6d6e616d65223a22556e7469746c6564222c227375626a656374223a22227d2c2266726f7a656e223a747275652c226d75746564223a7b22616272616d406c6f63616c686f7374223a7b22756e74696c223a343935333135313331383432342c22726561736f6e223a225175617272656c73227d7d2c2262616e6e6564223a7b22706f7470616e406c6f63616c686f7374223a7b22726561736f6e223a2249646c65227d7d2c2264657374726f796564223a6e756c6c7d
26	groups	grants	\\x7b227265766973696f6e223a313739393535313331383733342c22636f6e7461637473223a7b22616272616d406c6f63616c686f7374223a7b226163636f756e74223a32352c226c6162656c73223a5b2253657276616e7473225d7d7d2c22726f6f6d73223a7b2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374223a7b22726f6f6d223a33302c22616666696c696174696f6e223a747275652c22626f6f6b6d61726b223a747275652c22646f6e65223a747275657d7d7d
26	groups	ready	\\x6e756c6c
31	applied groups	localhost	\\x7b227265766973696f6e223a313739393535313331383733342c22636f6e7461637473223a3530307d
30	affiliation	abram@localhost	\\x7b22616666696c696174696f6e223a226d656d626572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a312c2273696e6365223a307d
25	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73272f3e
31	domain groups	localhost	\\x7b227265766973696f6e223a313739393535313331383733342c2267726f757073223a7b2253657276616e7473223a7b226964223a313739393535313331383630322c2265766572796f6e65223a66616c73652c226d656d62657273223a7b22616272616d406c6f63616c686f7374223a32352c2262616c746861736172406c6f63616c686f7374223a32367d2c2273686f776e546f223a5b2253657276616e7473225d2c22726f6f6d223a7b226a6964223a2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374222c226e756d626572223a33302c2264657374726f796564223a66616c73657d2c227265616368223a22636f6e7461637473227d7d7d
17	invite	930c7d801ef9d79f94ec2fe898d63b5f	\\x7b22646f6d61696e223a226c6f63616c686f7374222c22696e7669746572223a6e756c6c2c22757365726e616d65223a6e756c6c2c22726567697374657273223a747275652c2273756273637269626573223a66616c73652c2267726f757073223a7b2253657276616e7473223a313739393535313331383630327d2c2265787069726573223a323131343931313331383938312c2275736573223a332c22746f74616c5f75736573223a332c2263726561746564223a313739393535313331383938317d
25	groups	ready	\\x6e756c6c
25	inbox	rooms	\\x7b2266696c74657273223a363231323239373439303935393336393538322c22726f6f6d73223a7b223239223a5b313838383934373337383538353634303936312c31373430393436333631363837393331393937312c66616c73652c5b313838383934373337383538353634303936312c313739393535313331383337342c322c6e756c6c5d5d2c223330223a5b313838383934373337383538353634353035372c31343235373438373733343830323935303939382c66616c73652c5b313838383934373337383538353634353035372c313739393535313331393036362c312c6e756c6c5d5d7d7d
25	groups	grants	\\x7b227265766973696f6e223a313739393535313331383733342c22636f6e7461637473223a7b2262616c746861736172406c6f63616c686f7374223a7b226163636f756e74223a32362c226c6162656c73223a5b2253657276616e7473225d7d7d2c22726f6f6d73223a7b2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374223a7b22726f6f6d223a33302c22616666696c696174696f6e223a747275652c22626f6f6b6d61726b223a747275652c22646f6e65223a747275657d7d7d
30	room		\\x7b22636f6e666967223a7b226e616d65223a2253657276616e7473222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a747275652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a747275652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a747275652c226172636869766564223a747275652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a2276697369746f72222c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a32302c2262726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a312c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a322c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a6e756c6c7d
30	affiliation	balthasar@localhost	\\x7b22616666696c696174696f6e223a226d656d626572222c226e69636b223a6e756c6c2c22726561736f6e223a6e756c6c2c2268617473223a5b5d2c226368616e676564223a322c2273696e6365223a307d
35	broadcasts padua.example	1	\\x7b226964223a312c226e616d65223a22646563726565222c226d657373616765223a7b2273656e646572223a227072696e63654070616475612e6578616d706c65222c227375626a656374223a225065616365222c22626f6479223a22416c6c206d656e20646570617274227d2c2272617465223a3130302c2263726561746564223a313739393535313331393537382c22726563697069656e7473223a322c2270726f6772657373223a7b227374617465223a2246494e4953484544222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c227265766973696f6e223a322c2273746172746564223a313739393535313331393539312c2273746f70706564223a313739393535313331393631362c22726561736f6e223a6e756c6c2c226166746572223a227072696e63654070616475612e6578616d706c65222c2270726f636573736564223a322c2272656a6563746564223a307d7d
32	admin tokens	billing	\\x7b2268617368223a2231616164626137636366323262646130343731383030373662643165376565613231393635303166396231366132303966353466393363643035303936356235222c22726f6c65223a226d6f6e69746f72222c22646f6d61696e73223a5b2270616475612e6578616d706c65225d2c2263726561746564223a313739393535313331393338382c2265787069726573223a343935333135313331393338387d
35	broadcast ids		\\x31
2	spam list head	8a163da557b32201edf6801c30ead292	\\x7b2276657273696f6e223a3432303930383135362c2266657463686564223a313739393535313331373932392c226572726f72223a226661696c656420746f20666574636820746865206974656d733a206974656d2d6e6f742d666f756e6420287468657265206973206e6f2073756368206e6f646529222c2264656c65746564223a66616c73657d
38	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830323134333332323232372c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
40	room		\\x7b22636f6e666967223a7b226e616d65223a22222c226465736372697074696f6e223a22222c226c616e6775616765223a22222c2270657273697374656e74223a66616c73652c227075626c6963223a66616c73652c226d656d626572734f6e6c79223a66616c73652c226d6f64657261746564223a66616c73652c226e6f6e416e6f6e796d6f7573223a66616c73652c226172636869766564223a66616c73652c2270617373776f7264223a22222c227061727469636970616e74734368616e67655375626a656374223a66616c73652c226d656d62657273496e76697465223a66616c73652c22666f7277617264734d656e74696f6e73223a66616c73652c22707269766174654d65737361676573223a6e756c6c2c226d61784f63637570616e7473223a6e756c6c2c22686973746f7279223a302c2262726f616463617374223a5b5d2c226d656d6265724c69737452656164657273223a5b5d7d2c22636f6e66696775726564223a302c2270617373776f726456657273696f6e223a302c226d656d626572734e65656450617373776f7264223a66616c73652c2276657273696f6e223a302c22666f72676f7474656e223a302c226c6f636b6564556e74696c223a302c227375626a656374223a6e756c6c2c22617661746172486173686573223a5b5d2c2268617473223a7b7d2c226669656c6473223a7b7d2c2264657374726f796564223a7b22756e74696c223a313830323134333332323436352c226f776e657273223a5b226e75727365406c6f63616c686f7374225d2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d7d
\.


--
-- Data for Name: lease; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lease (job, holder, epoch, since, until) FROM stdin;
expiry	vm process 14535 a0e7d07f	6	2027-01-10 03:22:01.839768+00	2027-01-10 03:22:09.558022+00
cold	vm process 14535 a0e7d07f	3	2027-01-10 03:22:02.825243+00	2027-01-10 03:22:09.558466+00
outbox	vm process 14535 34a736be	6	2027-01-10 03:22:01.844788+00	2027-01-10 03:22:09.569667+00
\.


--
-- Data for Name: lineage; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lineage (one, instance, generation, accepted) FROM stdin;
t	7729014002242570037/1/1799551306039143/5/16790	0	0
\.


--
-- Data for Name: meerkat_schema; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.meerkat_schema (one, version, changed, prepared, since) FROM stdin;
t	23	2027-01-10 03:21:46.395394+00	23	2027-01-10 03:21:46.395394+00
\.


--
-- Data for Name: message_2027_02; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_2027_02 (id, "time", owners, stanza) FROM stdin;
1888947378585600001	2027-01-10 03:21:52.601+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e
1888947378585604097	2027-01-10 03:21:52.852+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e
1888947378585608193	2027-01-10 03:21:52.896+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e
1888947378585608194	2027-01-10 03:21:52.897+00	{7,6}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e
1888947378585612289	2027-01-10 03:21:53.404+00	{16}	\\x3c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d277966575731625f43454b4b52636251416e34495747696e4d272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f303236336565653735353761272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333130343532313632272f3e3c2f6d6573736167653e
1888947378585616385	2027-01-10 03:21:53.824+00	{14,13}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e
1888947378585616386	2027-01-10 03:21:53.877+00	{14,13}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e
1888947378585620481	2027-01-10 03:21:53.877+00	{14,13}	\\x3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e
1888947378585624577	2027-01-10 03:21:54.095+00	{20}	\\x3c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d27324631672d6b656672326849416e6877762d4273396d444d272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333130343532313737272f3e3c2f6d6573736167653e
1888947378585628673	2027-01-10 03:21:54.406+00	{15,14}	\\x3c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e
1888947378585636865	2027-01-10 03:21:58.242+00	{29}	\\x3c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f73742720747970653d2767726f757063686174273e3c7820786d6c6e733d2775726e3a786d70703a6d75636c696768743a3023616666696c696174696f6e73273e3c76657273696f6e3e32392d313c2f76657273696f6e3e3c7573657220616666696c696174696f6e3d276d656d626572273e616272616d406c6f63616c686f73743c2f757365723e3c7573657220616666696c696174696f6e3d276f776e6572273e62616c746861736172406c6f63616c686f73743c2f757365723e3c2f783e3c626f64792f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333137323836373839272f3e3c2f6d6573736167653e
1888947378585640961	2027-01-10 03:21:58.374+00	{29}	\\x3c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742f62616c746861736172406c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f7374272069643d2730316132666439642d663936352d376537392d393163362d3730363937616132383539622720747970653d2767726f757063686174273e3c626f64793e506172742c20666f6f6c733c2f626f64793e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333137323836373932272f3e3c2f6d6573736167653e
1888947378585645057	2027-01-10 03:21:59.066+00	{30}	\\x3c6d6573736167652066726f6d3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742f42616c7468617361722720746f3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e446f20796f75206269746520796f7572207468756d622061742075733c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d274e65675662416c52314d445f30594d724f32463978776e72272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276d656d6265722720726f6c653d277061727469636970616e7427206a69643d2762616c746861736172406c6f63616c686f73742f737472656574272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333137323836383130272f3e3c2f6d6573736167653e
1888947378585649153	2027-01-10 03:21:59.598+00	{34}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d63393736356535643061636661353330373735383539623330636364613032652720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d6339373635653564306163666135333037373538353962333063636461303265272f3e3c2f6d6573736167653e
1888947378585653249	2027-01-10 03:21:59.608+00	{33}	\\x3c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d65636461353237633038396432633262343833653662646535343830623532302720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d6563646135323763303839643263326234383365366264653534383062353230272f3e3c2f6d6573736167653e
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
1888947378585616386	'@13' '@14' 'wednesday'
1888947378585620481	'@13' '@14' 'thursday'
1888947378585624577	'@20' 'gentlemen' 'welcome'
1888947378585628673	'@14' '@15' 'about' 'go' 'trudge'
1888947378585640961	'@29' 'fools' 'part'
1888947378585645057	'@30' 'at' 'bite' 'do' 'thumb' 'us' 'you' 'your'
1888947378585649153	'@34' 'all' 'depart' 'men'
1888947378585653249	'@33' 'all' 'depart' 'men'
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
1	0	2027-01-10 03:21:48.06174+00	1	\\x01020092a2f7ecaf340e73686131406c6f63616c686f737400	0
2	0	2027-01-10 03:21:48.976249+00	1	\\x010200a9a9f7ecaf3410736861323536406c6f63616c686f737400	0
3	0	2027-01-10 03:21:49.88018+00	1	\\x010200b3b0f7ecaf3410736861353132406c6f63616c686f737400	0
4	0	2027-01-10 03:21:50.965523+00	1	\\x010200eab8f7ecaf34106a756c696574406c6f63616c686f737400	0
5	0	2027-01-10 03:21:51.02744+00	1	\\x010200b1b9f7ecaf340f726f6d656f406c6f63616c686f737400	0
6	0	2027-01-10 03:21:51.09366+00	1	\\x010200efb9f7ecaf34126d6572637574696f406c6f63616c686f737400	0
7	0	2027-01-10 03:21:51.160262+00	1	\\x010200b4baf7ecaf340f6e75727365406c6f63616c686f737400	0
8	0	2027-01-10 03:21:51.227169+00	1	\\x010200f9baf7ecaf340f7061726973406c6f63616c686f737400	0
9	0	2027-01-10 03:21:51.289148+00	1	\\x010200b5bbf7ecaf3410747962616c74406c6f63616c686f737400	0
10	0	2027-01-10 03:21:51.369033+00	1	\\x01020084bcf7ecaf3412726f73616c696e65406c6f63616c686f737400	0
11	0	2027-01-10 03:21:51.433841+00	1	\\x010201c7bcf7ecaf340f7061726973406c6f63616c686f737400	0
12	0	2027-01-10 03:21:51.492959+00	1	\\x01020284bdf7ecaf3410747962616c74406c6f63616c686f73741848652066696768747320696e2074686520737472656574	0
13	1886966316481380353	2027-01-10 03:21:51.934124+00	1	\\x010100b6c0f7ecaf343e33009a013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e42757420736f66742c2077686174206c69676874207468726f75676820796f6e6465722077696e646f7720627265616b733f3c2f626f64793e3c2f6d6573736167653e	0
14	1886966316520177665	2027-01-10 03:21:51.970087+00	1	\\x010100dfc0f7ecaf343e33008f013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e49742069732074686520656173742026616d703b204a756c696574206973207468652073756e2e3c2f626f64793e3c2f6d6573736167653e	0
15	1886966316520181761	2027-01-10 03:21:51.975672+00	1	\\x010100e5c0f7ecaf34363b0091013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4f20526f6d656f2c20526f6d656f2c207768657265666f7265206172742074686f7520526f6d656f3f3c2f626f64793e3c2f6d6573736167653e	0
16	1886966316570509313	2027-01-10 03:21:52.017677+00	1	\\x0101008fc1f7ecaf34363b0084013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793ee2809e576173206973742065696e204e616d653fe2809c20f09f8cb93c2f626f64793e3c2f6d6573736167653e	0
17	0	2027-01-10 03:21:52.078307+00	1	\\x010200cdc1f7ecaf3411636170756c6574406c6f63616c686f737400	0
18	0	2027-01-10 03:21:52.133812+00	1	\\x01020084c2f7ecaf340f7065746572406c6f63616c686f737400	0
19	0	2027-01-10 03:21:52.190685+00	1	\\x010200bdc2f7ecaf3410686572616c64406c6f63616c686f737400	0
20	1886966316827410433	2027-01-10 03:21:52.262758+00	1	\\x01010082c3f7ecaf34766b007e3c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d277265677265742720747970653d2763686174273e3c626f64793e4f75742c20796f7520626167676167653c2f626f64793e3c2f6d6573736167653e	0
21	1888947378585600001	2027-01-10 03:21:52.603913+00	1	\\x010100d9c5f7ecaf343e330088013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4974206973206d79206c6164792c204f2c206974206973206d79206c6f7665213c2f626f64793e3c2f6d6573736167653e	0
22	1888947378585604097	2027-01-10 03:21:52.854904+00	1	\\x010100d4c7f7ecaf343e33006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320313c2f626f64793e3c2f6d6573736167653e	0
23	1888947378585608193	2027-01-10 03:21:52.898066+00	2	\\x01010080c8f7ecaf343e33006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320323c2f626f64793e3c2f6d6573736167653e010181c8f7ecaf343e33006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e486520776169747320333c2f626f64793e3c2f6d6573736167653e	0
24	1888947378585612289	2027-01-10 03:21:53.406297+00	1	\\x010100fccbf7ecaf34820100ac033c6d6573736167652066726f6d3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742f416e67656c6963612720746f3d2762616c6c40636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e596f7572206d6f7468657220637261766573206120776f7264207769746820796f753c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d277966575731625f43454b4b52636251416e34495747696e4d272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d276e75727365406c6f63616c686f73742f6b69746368656e2f303236336565653735353761272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333130343532313632272f3e3c2f6d6573736167653e	0
25	1888947378585616385	2027-01-10 03:21:53.884268+00	2	\\x010100a0cff7ecaf34766b009e013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d2772657472616374696f6e2720747970653d2763686174273e3c7265747261637420786d6c6e733d2775726e3a786d70703a6d6573736167652d726574726163743a31272069643d27726567726574272f3e3c2f6d6573736167653e0101d5cff7ecaf34766b00743c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276461792720747970653d2763686174273e3c626f64793e5765646e65736461793c2f626f64793e3c2f6d6573736167653e	0
26	1888947378585620481	2027-01-10 03:21:53.899162+00	1	\\x010100d5cff7ecaf34766b00a9013c6d6573736167652066726f6d3d277065746572406c6f63616c686f73742f6b69746368656e2720746f3d27636170756c6574406c6f63616c686f7374272069643d276669782720747970653d2763686174273e3c626f64793e54687572736461793c2f626f64793e3c7265706c61636520786d6c6e733d2775726e3a786d70703a6d6573736167652d636f72726563743a30272069643d27646179272f3e3c2f6d6573736167653e	0
27	1888947378585624577	2027-01-10 03:21:54.100076+00	1	\\x010100afd1f7ecaf34a2010092033c6d6573736167652066726f6d3d27666561737440636f6e666572656e63652e6c6f63616c686f73742f486f737420f09fa68a2720746f3d27666561737440636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e57656c636f6d652c2067656e746c656d656e3c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d27324631672d6b656672326849416e6877762d4273396d444d272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d27636170756c6574406c6f63616c686f73742f70686f6e65272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333130343532313737272f3e3c2f6d6573736167653e	0
28	1888947378585628673	2027-01-10 03:21:54.412416+00	1	\\x010100e6d3f7ecaf347e7300793c6d6573736167652066726f6d3d27686572616c64406c6f63616c686f73742f6f6c642720746f3d277065746572406c6f63616c686f7374272069643d27657272616e642720747970653d2763686174273e3c626f64793e476f2c207472756467652061626f75743c2f626f64793e3c2f6d6573736167653e	0
29	0	2027-01-10 03:21:54.809607+00	1	\\x010200f8d6f7ecaf341173616d70736f6e406c6f63616c686f737400	0
30	0	2027-01-10 03:21:54.913633+00	1	\\x010204d4d7f7ecaf341173616d70736f6e406c6f63616c686f737400	0
31	0	2027-01-10 03:21:54.989077+00	1	\\x010200aad8f7ecaf340f616272616d406c6f63616c686f737400	0
32	0	2027-01-10 03:21:55.045739+00	1	\\x010200e4d8f7ecaf341362616c746861736172406c6f63616c686f737400	0
33	0	2027-01-10 03:21:55.101666+00	1	\\x0102009cd9f7ecaf3410706f7470616e406c6f63616c686f737400	0
34	0	2027-01-10 03:21:55.156644+00	1	\\x010202d4d9f7ecaf3410706f7470616e406c6f63616c686f737416486520736869667473206e6f207472656e63686572	0
35	1888947378585636865	2027-01-10 03:21:58.276096+00	1	\\x010100e2f1f7ecaf34ea0100cb033c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f73742720747970653d2767726f757063686174273e3c7820786d6c6e733d2775726e3a786d70703a6d75636c696768743a3023616666696c696174696f6e73273e3c76657273696f6e3e32392d313c2f76657273696f6e3e3c7573657220616666696c696174696f6e3d276d656d626572273e616272616d406c6f63616c686f73743c2f757365723e3c7573657220616666696c696174696f6e3d276f776e6572273e62616c746861736172406c6f63616c686f73743c2f757365723e3c2f783e3c626f64792f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333137323836373839272f3e3c2f6d6573736167653e	0
36	1888947378585640961	2027-01-10 03:21:58.376159+00	1	\\x010100e6f2f7ecaf34ea0100ee023c6d6573736167652066726f6d3d27737472656574406d75636c696768742e6c6f63616c686f73742f62616c746861736172406c6f63616c686f73742720746f3d27737472656574406d75636c696768742e6c6f63616c686f7374272069643d2730316132666439642d663936352d376537392d393163362d3730363937616132383539622720747970653d2767726f757063686174273e3c626f64793e506172742c20666f6f6c733c2f626f64793e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276f776e65722720726f6c653d276d6f64657261746f7227206a69643d2762616c746861736172406c6f63616c686f7374272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333137323836373932272f3e3c2f6d6573736167653e	0
37	1888947378585645057	2027-01-10 03:21:59.068254+00	1	\\x0101009af8f7ecaf34f20100a8033c6d6573736167652066726f6d3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742f42616c7468617361722720746f3d2773657276616e747340636f6e666572656e63652e6c6f63616c686f73742720747970653d2767726f757063686174273e3c626f64793e446f20796f75206269746520796f7572207468756d622061742075733c2f626f64793e3c6f63637570616e742d696420786d6c6e733d2775726e3a786d70703a6f63637570616e742d69643a30272069643d274e65675662416c52314d445f30594d724f32463978776e72272f3e3c7820786d6c6e733d27687474703a2f2f6a61626265722e6f72672f70726f746f636f6c2f6d75632375736572273e3c6974656d20616666696c696174696f6e3d276d656d6265722720726f6c653d277061727469636970616e7427206a69643d2762616c746861736172406c6f63616c686f73742f737472656574272f3e3c2f783e3c7265717565737420786d6c6e733d2775726e3a6d6565726b61743a726f6f6d272069643d27312d31373939353531333137323836383130272f3e3c2f6d6573736167653e	0
38	0	2027-01-10 03:21:59.466967+00	1	\\x010200a5fbf7ecaf34147072696e63654070616475612e6578616d706c6500	0
39	0	2027-01-10 03:21:59.528857+00	1	\\x010200e4fbf7ecaf34146269616e63614070616475612e6578616d706c6500	0
40	1888947378585649153	2027-01-10 03:21:59.602165+00	1	\\x010100aefcf7ecaf349302008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d276269616e63614070616475612e6578616d706c65272069643d2762726f6164636173742d63393736356535643061636661353330373735383539623330636364613032652720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d6339373635653564306163666135333037373538353962333063636461303265272f3e3c2f6d6573736167653e	0
41	1888947378585653249	2027-01-10 03:21:59.613636+00	1	\\x010100b8fcf7ecaf348b02008b023c6d6573736167652066726f6d3d277072696e63654070616475612e6578616d706c652720746f3d277072696e63654070616475612e6578616d706c65272069643d2762726f6164636173742d65636461353237633038396432633262343833653662646535343830623532302720747970653d2763686174273e3c7375626a6563743e50656163653c2f7375626a6563743e3c626f64793e416c6c206d656e206465706172743c2f626f64793e3c6f726967696e2d696420786d6c6e733d2775726e3a786d70703a7369643a30272069643d2762726f6164636173742d6563646135323763303839643263326234383365366264653534383062353230272f3e3c2f6d6573736167653e	0
42	0	2027-01-10 03:22:02.087795+00	2	\\x0103df8ff8ecaf341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d03df8ff8ecaf341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
43	0	2027-01-10 03:22:02.152728+00	1	\\x0103a690f8ecaf341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
44	0	2027-01-10 03:22:02.224942+00	1	\\x0103e190f8ecaf341e64656c69766572656440636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
45	0	2027-01-10 03:22:02.342967+00	2	\\x0103e491f8ecaf341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740c726f6f6d2e63726561746564c8037b226163746f72223a6e756c6c2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22222c2277686f6973223a226d6f64657261746f7273227d7d03e491f8ecaf341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f737418726f6f6d2e616666696c696174696f6e2d6368616e676564607b226163636f756e74223a226e75727365406c6f63616c686f7374222c226163746f72223a6e756c6c2c22616666696c696174696f6e223a226f776e6572222c2270726576696f7573223a226e6f6e65222c22726561736f6e223a6e756c6c7d	0
46	0	2027-01-10 03:22:02.401136+00	1	\\x01039a92f8ecaf341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740f726f6f6d2e636f6e66696775726564e8037b226163746f72223a6e756c6c2c226368616e676564223a5b22726f6f6d6e616d65225d2c22636f6e666967223a7b22616c6c6f77696e7669746573223a66616c73652c22616c6c6f77706d223a22616e796f6e65222c226368616e67657375626a656374223a66616c73652c22656e61626c65617263686976696e67223a747275652c22656e61626c656c6f6767696e67223a747275652c22666f72776172646d656e74696f6e73223a66616c73652c226765746d656d6265726c697374223a5b5d2c226c616e67223a22222c226d6178686973746f72796665746368223a223230222c226d61787573657273223a226e6f6e65222c226d656d626572736f6e6c79223a66616c73652c226d6f64657261746564726f6f6d223a66616c73652c2270617373776f726470726f746563746564726f6f6d223a66616c73652c2270657273697374656e74726f6f6d223a747275652c2270726573656e636562726f616463617374223a5b226d6f64657261746f72222c227061727469636970616e74222c2276697369746f72225d2c227075626c6963726f6f6d223a747275652c22707562737562223a22222c22726f6f6d64657363223a22222c22726f6f6d6e616d65223a22546865207661756c74222c2277686f6973223a226d6f64657261746f7273227d7d	0
47	0	2027-01-10 03:22:02.464372+00	1	\\x0103d092f8ecaf341c70656e64696e6740636f6e666572656e63652e6c6f63616c686f73740e726f6f6d2e64657374726f796564317b226163746f72223a6e756c6c2c22616c7465726e617465223a6e756c6c2c22726561736f6e223a225365616c6564227d	0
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
1	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1799551311857	juliet@localhost	174	\\x3c6461746120786d6c6e733d2775726e3a786d70703a6176617461723a64617461273e6956424f5277304b47676f3d3c2f646174613e
2	4caece539b039b16e16206ea2478f8c5ffb2ca05	2	1799551311857	juliet@localhost	254	\\x3c6d6574616461746120786d6c6e733d2775726e3a786d70703a6176617461723a6d65746164617461273e3c696e666f2069643d27346361656365353339623033396231366531363230366561323437386638633566666232636130352720747970653d27696d6167652f706e67272062797465733d2738272f3e3c2f6d657461646174613e
3	ball@rooms.example.com	2	1799551311892	juliet@localhost	176	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d275468652062616c6c27206175746f6a6f696e3d2774727565272f3e
4	lammas	2	1799551313408	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
5	lammas	2	1799551313426	nurse@localhost	159	\\x3c656e74727920786d6c6e733d27687474703a2f2f7777772e77332e6f72672f323030352f41746f6d273e3c7469746c653e466f75727465656e3c2f7469746c653e3c2f656e7472793e
7	servants@conference.localhost	2	1799551318704	abram@localhost	182	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d2753657276616e747327206175746f6a6f696e3d2774727565272f3e
8	servants@conference.localhost	2	1799551318864	balthasar@localhost	186	\\x3c636f6e666572656e636520786d6c6e733d2775726e3a786d70703a626f6f6b6d61726b733a3127206e616d653d2753657276616e747327206175746f6a6f696e3d2774727565272f3e
\.


--
-- Data for Name: pubsub_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_node (number, service, name, account, version, sequence, audience, items, subscribers, bytes, sends_last, expires, config) FROM stdin;
1	juliet@localhost	urn:xmpp:avatar:data	6	1	2	0	1	0	174	0	0	{"fields":{"access_model":"open","send_last_published_item":"never"},"creator":"juliet@localhost","created":1799551311857,"moved":null}
2	juliet@localhost	urn:xmpp:avatar:metadata	6	1	2	0	1	0	254	1	0	{"fields":{"access_model":"open"},"creator":"juliet@localhost","created":1799551311857,"moved":null}
3	juliet@localhost	urn:xmpp:bookmarks:1	6	1	2	0	1	0	176	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"juliet@localhost","created":1799551311892,"moved":null}
4	nurse@localhost	news	9	1	2	0	1	0	159	1	0	{"fields":{},"creator":"nurse@localhost","created":1799551313408,"moved":null}
5	pubsub.localhost	news	9	1	2	0	1	0	238	0	0	{"fields":{"access_model":"open","itemreply":"publisher","max_items":"max","notify_retract":"1","send_last_published_item":"on_sub"},"creator":"nurse@localhost","created":1799551313426,"moved":null}
7	abram@localhost	urn:xmpp:bookmarks:1	25	1	2	0	1	0	182	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"abram@localhost","created":1799551318704,"moved":null}
8	balthasar@localhost	urn:xmpp:bookmarks:1	26	1	2	0	1	0	186	0	0	{"fields":{"access_model":"whitelist","max_items":"max","notify_retract":"1","send_last_published_item":"never"},"creator":"balthasar@localhost","created":1799551318864,"moved":null}
\.


--
-- Data for Name: pubsub_usage; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.pubsub_usage (account, nodes, bytes) FROM stdin;
6	3	604
9	2	397
25	1	182
26	1	186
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
25	balthasar@localhost		{Servants}	both	f	f	\N	t	1
26	abram@localhost		{Servants}	both	f	f	\N	t	1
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
1	SHA-512	\\x29479cf9c98fc0d0fe1606d1f167b914	4096	\\xa41d5d38c1c96f8aace0183263d0156646d4fb3e7165199334ff9c566effd0b7a1edda2b77d982d9c26b1298f235cde937d46d123806678cfdce7405d402589a	\\x39a0955e26938a20ea40ccd8272af3d7513b67cf2b5053222134724e428d02eb97277ea9c19f537e2721c1d0246dc95239b4d5903b6a5cacb880225b21ae116f	\N	\N
1	SHA-256	\\xb29cf2c549247aa5710c6727ca0facea	4096	\\x8b6c234a61ae5ce240220d137eb33eac7830011000c992c04fa6c680a06eaaec	\\x280ef4ee5753e23a6ba52df99a25f49ca1832ca7aa92e721c2d9441f7b464cc5	\N	\N
1	SHA-1	\\xe03315894af7a7eb88f184643561cd44	4096	\\x196363abe1fbfc8eaba1029c94f8732b4d2d9092	\\xbd049b35876e5db8d786441bbd49d77563f98fcf	\N	\N
3	SHA-1	\\x206b63657d828253b6055969ab353273	4096	\\x26a51e24eba7a9967b057de409ceba879803e642	\\x744971545e3e98bccc06f9fa81ff12bc079e6cc4	\N	\N
4	SHA-256	\\x350b14322ed61b12db2c709610b651d1	4096	\\xd195fc5a2fa0efcffc075e8eb2931b69b8248944fe6533b35a5022c8b6b5c136	\\x416dbb235b82b4a79e521fd150d65a9dad7386c46bb783eff9a943137d3267d0	\N	\N
5	SHA-512	\\x689e469a390d2f43042c5505755a4251	4096	\\x1a7aa3283b8b97f82ba6f0520407326a6bee6d2f41eb5a5073b7666d2c1a01e7e98edebe610928bc8d73b4d8fb0cfe4d381b00354c3b32c8ef928f8358d1c3ca	\\xf7e5656dc9e5e6dd11d799b9a9d6cb48172bde4c27413a4d8f2e98df527df50004919a7ddc132c13a47348506a2e5ae3bcc4672edd5aefa807a3647f31adf766	\N	\N
6	SHA-512	\\x2802afd175a01a2e1d15113ce3e3fb2b	4096	\\x0b12890ba8135c9110d2bd9de7b4b6b2f99324c3f6d2c753e6535ece4948f6ae4096529e2e3955c8d6941f6b40e8557e44f2d261a42905d8e47b04c83f9747e8	\\xbafd832f0743531d44e4383f24b4b98107df2f021ad3f83aa231b17390c54a42a1a18dbd6f95b508847aba3eeddf16078f2a753135b544bf315ec770b0c09f1c	\N	\N
6	SHA-256	\\xcfef571eefabb4b3ac38ea54aeb41b3f	4096	\\xc9d0dae8a6d2da42296e0325292537a2a154f35f40fc49ea58490d11f840ddaa	\\x29e8944df14d7facf52d10a0c07c8c560373387766e940be33232d2ad2c8909e	\N	\N
6	SHA-1	\\x4dedeb5c85fa8ca9e95f6ae386c8b471	4096	\\x99392561a2ef04f7e1ecd6152bc4cf2bb5f28044	\\x41055a77ee8962fc1d99b1f0a9aa2fb0d0ce1d88	\N	\N
7	SHA-512	\\x3e5b9e648438a2731038c6a1bf70caab	4096	\\xda711c4e43247bc7e681e1ce76099c0e325ebe9ed056607305e2d3d551510c7f976646fe6e82a27e6080c6ea3a1ac395194d2ce734febd25ac0754038a9ba9cd	\\xb4703b8345c14584ef2ccd03f7c0c8a8a040d64e79434996d6c404eab845825fc23a039ada2d8569560697bf3eca531a484c35849fdc04ce7723145124eedcc1	\N	\N
7	SHA-256	\\xabed42c6b7ef51dac4e8307a7436d0ba	4096	\\x8bd65638e099b0998eb7613a88973eac3845bde3d12b64aba1f59a961c191a2b	\\x73e4b21519c12aee7d28914896a4c22ba3c282baa3730988efae120d3313877b	\N	\N
7	SHA-1	\\xef8f925dee6be56440db1693fa05d0fb	4096	\\xe4f17d61083420a1ea2b9e9ba3c5b942b4e7337d	\\xc5b485c5b12bb0ade2895d225acecd469c89b9e1	\N	\N
8	SHA-512	\\x9f2d2ab748e4f836265ba7382510002d	4096	\\xff6bb29a33fbb313a8928e4dc3eeb372228671815584db8f08cfe4c74f3608ba9ed4f48fde075363474bd06f82a44a543ed2330c15de05a4fbb22fbd71a81e05	\\x88047ae6bf401010380b23e174f5b2fa7a2a8ab77e2e98e7c1a0611211360301689d4c7519c8011141e17d1f694f861d946472fac9907c7fbf061bc770ed83bf	\N	\N
8	SHA-256	\\x04291b6d76eecdacd8f3031168038f24	4096	\\xd8a53ef9ae215b490e03c748cadefc33a727f76e32e542fa54fcac4c1b13f733	\\xa30ca2f0bcf8315de6910f48584a483f54657972bf45aed9edaf4c546aae230d	\N	\N
8	SHA-1	\\x61162a8da1e4c257e4918dbcd22bcede	4096	\\x496d3617d340bd0bad47948a8ca2c778e06b4a4c	\\x31a2cbfe4457d2915e734b08f1c36e1b5ec7dfd7	\N	\N
9	SHA-512	\\xeadca1f2dcb6a5411bff7f515d81cccc	4096	\\xe4c318a2cf3b8b9aef130f456996509676cd06e0453220617bddc5360b804fad9b25f05fda2edebeec08a6f73fb7146e7541b338c764d794a89f77ca0cbe6190	\\x2528619a66e8f90002ebe0b941d228492549375df444afac4b658b2307caeabd89c46c438ea9d0cd6088f3c6bb09bb75527468d60552494556cbee61b8714ae8	\N	\N
9	SHA-256	\\x0beb2997c4f2d06a3ba825a02f7efa36	4096	\\x174d1857dbaf21b602d526ccce0cdd786369b214e4143a331c1ece441958e4a7	\\x70129f787b1f4cb624fd643325111d7b5272f59f11603be8d9e3814fa388b549	\N	\N
9	SHA-1	\\x25996b99d40365a86b8fed7792278513	4096	\\x03fba1cc58a9b433969afb005b0bac8d3e23ae85	\\x4bb3484836361c2beff624528bb41df826eae125	\N	\N
11	SHA-512	\\x550f29c6502aea7f4dea34f688b5b85f	4096	\\xa74c0cb578f13b01a1a834b60f4093ea6cb590327a3591bd9b11b85dd019880297685f3a06a0cb053bb0e72875acedbb60bf923ef32d9b4e6897759bced3b831	\\x2dab18c2878a2b73fbf887e3d84f740ef69718d3135ee4374ce913836a7b49a8fe6173bd5c04864e6203a47df904c5f429a6875aa6b5c318d3c6aebd7771670e	\N	\N
11	SHA-256	\\x0c57843ccf2e953fe6d0cb6838650678	4096	\\x89613bc91355ff0df2454d1d85bb575a86ebd8122312e29541cb5f109c24a720	\\xbdb4b7b23e73c995e40dc0c527a1deccf1192164fa0cc99c16b2b5038740d3f3	\N	\N
11	SHA-1	\\xfa1b72376546fff2e5ba757e6a7e70a5	4096	\\x44ceef5ca9281c147f1b22988a33b7241b75a9a7	\\x02f5e1ee44fba911aade562f08d51e067a08d91c	\N	\N
12	SHA-512	\\x76aed25b91a748a951bce490ab6c3a95	4096	\\xe7b5ab21cc86de3b79963986a33b1a3fab1706fc56abb21844a2a6d029f1acc0e8b2321eddb491e712ae2f2e4941d0c13f67e31b57d455c0834b1f8f43a5c30e	\\x48fabd545af013ef84da5e1489c63272646653e0eef23f08261f2490dd1eddce5eeb88cee33f5e340b1aac3212c670ec80a28f596e63e6b74828eb2675703e07	\N	\N
12	SHA-256	\\xad56a3f6c592d05618aa86151a2bcf28	4096	\\xc254fc10ecd1f3c9b2135570da022b0773221a8320e12303ef3ef5a3cf5bcffd	\\x5bfe7cda54d8c98401dee6efd1c1c7e38d4ea10f899316a015e04cc112f7c8bd	\N	\N
12	SHA-1	\\x83c19095a19631df6c0385f7bd97ef63	4096	\\x12598b2de05870685b5fccb4c01f50f176159937	\\x46e2dd2cf991f1268e9d6d90ef469c8c92a1e871	\N	\N
10	SHA-512	\\x0611e33c5ef1dbeb22773970860f3f8b	4096	\\x29ab10389d2bd56e0c4b73e0eb8843ae4ded833231fd1b42b9dc725c6b84f3bde8e4edf4acda9ba9aab53379c1027e7ae487925978dfab164a5566f5624f5560	\\xc0db358a4bccf3fd961a3366f81b83a5755f5742dbd62676ab87898ef87b633840780d45bb67c6eab080a5fcd70e136e68f2a517cb5aa9cb55a774be4433881b	\N	\N
10	SHA-256	\\xb24010693d5d2ee6a9ff7fd63a549583	4096	\\x5350a94aab81d4e47d93d5f8fd8ccec0b4041321e32e7405f79ff236a5dc102c	\\x1ce36eded56e82a2217847b68f9725d858e1278074d32747cd377e7d54b70320	\N	\N
10	SHA-1	\\x5a5a2f7fb331d85cbde618845ce5e5f0	4096	\\x2d2aef1d6e74ad9029e24a64ff28f220e05029dc	\\x4090bdfde09ef0388fff8c04fb04657d599872a5	\N	\N
13	SHA-512	\\xcd2eb10fb5c0c5d0dc2cf9ffffa09909	4096	\\x66a3dd1b97d81021183b9e62509ebe047981e7d8c05e63f284e24fc3984e979fd0e917387eb7c76bc7aabf7ecf079649f5cd10e36907ddd79e47ff9cfb394054	\\x4c59d5ff85de4db199aa02f9da6b5053db753ebb18d80aef126076741096fd96da46c358c4a305b0fbbff6d6253dfdd7eecfbd1e1dfeeb08e709cce410945239	\N	\N
13	SHA-256	\\x01f3961e2bd04924d44027d5ca352b56	4096	\\x10c0c9da2a497548636f3a69b18775d1afbbcab9f9618ac4865da93a02ab27f7	\\xb6244d99aa5e9c2aedd66a6fb11a2533ec8a4670cbddff2d9aa29169a78e9775	\N	\N
13	SHA-1	\\x0cc546528703e343a443e951ce989c48	4096	\\xd7436f1d2f7d8ab22a4e5972fa18b01455d50411	\\x1ab75616fe72665ab5a18cbae320111b2b2a82eb	\N	\N
14	SHA-512	\\x269baac948056c7b142765b070ba323c	4096	\\x381e32cb1d87547bc32681f5c214668d705a45c6408c2e07b8967b9dd9b578227187107a34666ed89ea54358bcee157175a19a504072dc018b79072aa2c6f096	\\x1287aab7cb59cfdd39618b7a49a84fffcd31a619826a78666b640f855f8dde7ff1e4d98b36f9ef471a32b9912cdae3a6a3869342b63352f943ae8eea70c6927f	\N	\N
14	SHA-256	\\x32f73d2ce719d9db1a7534f3a2cc00f6	4096	\\xbed9248b78cfe96d0d8eca9923d50587e9b1e68cb0c9d56e5eb4d729504b80d2	\\xa5e321d9b541262ecf0418489c23e0816720a1f1e3281837996e92e693002865	\N	\N
14	SHA-1	\\x532f684d569d572f17788bead9f545e4	4096	\\x7c636db9c358df79573e8987ff44937e59a1460f	\\x2b7a2620d96f12d8361ad10165cbee0bb1697403	\N	\N
15	SHA-512	\\x0753201188c8540bccc1d6bae4dc9b25	4096	\\xb1587f5b73be22473602732bf48e85c5695824c182b5c6156db69a33c0ca6a11288f911ca0a440c39d9ba9d353feb2f748105bce0a6a3f1da8d98550c73e709a	\\xf8465f1dcdf8f27f134a22da53cfe00fe7f5155a5491a123e8286d4ab51d097187218e0d55bd9e8860f755d9d8519a9d10bb8781c45740a191faa549ba0e1d5a	\N	\N
15	SHA-256	\\x85efc4daa163a1fea1d355ecdfaeed1c	4096	\\xb4edd54f6059a401450fa34012599c1fba87361c84a19618250fca51de89c619	\\x87198442f4527edbc591021b4ea3f8c0e13402222c4746c7c941e577b30e0690	\N	\N
15	SHA-1	\\xd5662e9d9ef76a24b4318f32e496ff36	4096	\\x26f829061899c673ece48c26bc6c9d2cb7d2929b	\\x24f29568ab51ac3bc455003690d723a135d2fff8	\N	\N
25	SHA-512	\\x63b87e4b9daf68e85e7f58171bf576d0	4096	\\xf38ba6adea1984902e282adc00b6918e7626dd1c524c44baf95241c3953c2b0133b8313b54f502e86e9ec5efd2db91ec29a4c5df831df6e826ff3299c58ee3ee	\\xf39c004e723123ed69f5dec8cfd4e34aab5a577c786bee10e0b279d2aa00e3a7cdfe2be6f0cd9cbd7e19b1a928efdd1c9bb410f0f3c62d183e6df2e2c85c6dee	\N	\N
25	SHA-256	\\x308881460b38cc6f289efa1a680d23c5	4096	\\x98cb773818e71aea82166b3a43005542665f687c61b1df674766a8f537a306a6	\\x5bd16bb04d06948ae85ee81015926d5f93940a4a3219dcc1b537bf90c42c470c	\N	\N
25	SHA-1	\\x92a33458b6e7f7ccd2cf7132aaef399d	4096	\\x14e22b6160ef63e87bd3a3f061bea04df91761e0	\\x28de5933631f0b35834e8f949203faf112836f7d	\N	\N
26	SHA-512	\\x2be99ddccef443f7f88a0df79ef437c4	4096	\\x42cdb802220f8fc73f7893fd09f3d2b21945d18734688004521c573fbc0d99b770133f3d28f9d08265046c0faa041c253682e5ffbbe99bb67ecc067e3fc1129b	\\x9cdd521c53e9eb709d2a95e9d8c5a90ed995b240db83b836cfde7fab9c9d3104ef8ddf7bbb83e746eb0681a0574c7d02315421301856c1e6e3044f0adcf530d7	\N	\N
26	SHA-256	\\x70786290f129d49953bca20368e087a5	4096	\\xf3c12a130d51ee3dd784c0b9fba7f50a817ad08a2f55a8c9e98a659b27186e7d	\\xc40601872fe0b22d2c44006924bb6eb95be3202095941835f1f59a3b10ffc0fd	\N	\N
26	SHA-1	\\x21025135f58e84528a38df5f234fe717	4096	\\x152838c47b04362bd72430deed57984a77ab7421	\\xe9b20cedccdaf0f12e62d60c5a3cb9cb2db01125	\N	\N
27	SHA-512	\\xd532cfbe3d41c314e8ebac1693abbed8	4096	\\x5e20682f014fa2e5563873b5f94433de5f0b07b1c27f80030704af573545b0a59289360301956c33d79e78a12739f46f5d3967d02e98290d16330d4240b62aa6	\\x075b556122d37e2a13ba73d33418f9f75b84975c1d63b34b29a755f9bbdf62812b28955aabd02e6ccb8c4da7f17a3c9cc959b4ddd6306146c62b4116349bf42e	\N	\N
27	SHA-256	\\x8662fa13b97fa43fddbfcc513785b3d5	4096	\\x89d6273133825a486e382bca38c0c9779e1855b9e6dd86cc5c716b6eb5853090	\\x9941555584be1c6834a9165fcafcec39d7e248cfbc89645c6d7d40f2685c2ee3	\N	\N
27	SHA-1	\\x5ca5567cce50f54c312035103fe9f038	4096	\\x146ad39eb395931dea996baab580a80326b37056	\\x3f73d0264200ae0cc942f736869a5d76a391fd2d	\N	\N
33	SHA-512	\\x90c9461006c37f77f38b3fa08937e2ac	4096	\\x02d4d5a19d1fab142728356ad8f5373f32665ab87797e102cd8f85e3e91a24f141e2a0fbd5d4c1b4a8cf05895003b069d1b10cee9d8b35f9a64655702c461474	\\xf803d598e2f38b059cda3fb2a856ee0d251093122c400314dda2977abf5497d5948f49c2c6b827ab5e5a8de9898d409002d0a488095110c168cc9bfa6054da75	\N	\N
33	SHA-256	\\xd7255bcb6e0008a13a4b5f5cacd3e8ad	4096	\\xcef871ca04cab28b37165172aa700fe4ae6d9810258012ba86df4e634f5df376	\\x275a2da650ee281a2633cc6c621089af964843d6600a8c3ae56ca7e40e1e0b85	\N	\N
33	SHA-1	\\xdedd8c4dc86af982ad7b33f8801a74e2	4096	\\xa3518e99d5421b49003023be8e0a84d1e3c7b9ff	\\xff3dabebdb337b5c1f4f7a7df75b99255c7302c6	\N	\N
34	SHA-512	\\x2c4fe6b49f67a1144cf121ed5e13814f	4096	\\x5482673f017f4a3ad5fafc16a0b04630d5125593c92f3e7261c58903c943de0b53ade9f5098410b9df47635bce1b3ae8c1d67b71516e50170a49e6b3b0bfd50b	\\xc9c11bdccf67cab5744d9e2a3641ba425c2ce1a13d091f155e9d6f47bc57e481c7db26e42f81016fef79b0663e7c5c6ff9a0b56b5d1c224bfe29cc9f573155cb	\N	\N
34	SHA-256	\\xccd2627927aaa872c9ec8965ec1d9d0e	4096	\\x2c180f6f755170fbfe8dafdfa30005a5466ef0204866e16745cdfbd0f84b0ecd	\\x5a56b81d8669cc52fba342d8a934e42c284857806d618b46cf1ab31023af2c0d	\N	\N
34	SHA-1	\\xc6a2e10941acce54920b6b5d9a504363	4096	\\xc4b479cbcd5e0bbed0c3ea116d69184c84bc6cd5	\\xf867e88a53a92dfe7fc0dd2eb41ff2d967f263a0	\N	\N
\.


--
-- Data for Name: server_start; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.server_start (boot, knows, started) FROM stdin;
3091169497806050381	23	2027-01-10 03:21:46.747875+00
6386072893328840702	23	2027-01-10 03:21:47.521179+00
3384786420895069782	23	2027-01-10 03:21:48.521646+00
5740616417681181108	23	2027-01-10 03:21:49.435454+00
1345427737809495748	23	2027-01-10 03:21:50.387012+00
1720163606263259536	23	2027-01-10 03:21:57.200521+00
4047818614277759058	23	2027-01-10 03:22:01.431331+00
\.


--
-- Data for Name: shared_item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_item (place, collection, key, value) FROM stdin;
1	import	border	\\x31383836393636333037383037353539363739
2	import passes	sources	\\x7b22736f757263655f636f756e74223a312c22736f7572636573223a5b225845502d30323237206578706f727420696e202f746d702f746d70386a646f6d3267332f6578706f72742e786d6c225d2c22646f6d61696e73223a5b5d7d
3	import passes	table sizes	\\x7b2274656d706f72617279206d65737361676573223a307d
32	clock	expiry	\\x31373939353531333231383231
34	directory markers	1 uploads	\\x62643835353166383730626565313238
35	directory markers	1 cold	\\x62643835353166383730626565313238
36	cluster log	1	\\x3736
33	outbox	cursors	\\x7b226b61666b61223a7b22706f736974696f6e223a302c226c6173745f73756363657373223a6e756c6c2c226c6173745f6572726f72223a7b2274696d65223a313739393535313332373837322c226d657373616765223a224b61666b61206174203132372e302e302e313a31202873746f726167652e6b61666b612e62726f6b657273292063616e6e6f7420626520726561636865643a203132372e302e302e313a312f626f6f7473747261703a20436f6e6e65637420746f2069707634233132372e302e302e313a31206661696c65643a20436f6e6e656374696f6e2072656675736564227d2c2269735f756e636c61696d6564223a66616c73657d2c22726f6f6d73223a7b22706f736974696f6e223a34342c226c6173745f73756363657373223a313739393535313332323235372c226c6173745f6572726f72223a7b2274696d65223a313739393535313332393338372c226d657373616765223a22485454502073746174757320353033205365727669636520556e617661696c61626c65227d2c2269735f756e636c61696d6564223a66616c73657d7d
29	audit pages	0	\\x7b226e756d626572223a302c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a34382e3036325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d31305430333a32313a34382e3131325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a34382e3937375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d31305430333a32313a34392e3032325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a34392e3838315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d31305430333a32313a34392e3934345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35302e3936365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35312e3032385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35312e3039345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35312e3136335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35312e3232385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35312e3239305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35312e3336395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6368616e67655573657250617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35312e3434325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f62616e55736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35312e3439375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35322e3037395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35322e3133345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35322e3139315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35322e3331355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22636c75737465722f736e617073686f74222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d31305430333a32313a35322e3335355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d616d2f636f6c642f6d6f7665222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d31305430333a32313a35322e3539335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35322e3932395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35332e3237365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35332e3331355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f73657455736572416666696c696174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c6c40636f6e666572656e63652e6c6f63616c686f7374222c226d6f6e74616775652e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35332e3337325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e766974652f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262656e766f6c696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35332e3439315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d616e7475612e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35332e3536355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374222c22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35342e3033335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22666561737440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35342e3038355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35342e3438305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35342e3631315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273616d70736f6e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35342e3831305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f72656d6f766555736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273616d70736f6e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35342e3932315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35342e3938395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c746861736172406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35352e3034365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35352e3130325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f62616e55736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35352e3136325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d652e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35352e3232325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f64697361626c65222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d652e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35352e3239365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227370616d2f626c6f636b222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227370616d2e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35352e3336325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227370616d2f616c6c6f77222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226672696172407370616d2e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35352e3431365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d31305430333a32313a35352e3631345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f637265617465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d75636c696768742e6c6f63616c686f7374222c2262616c746861736172406c6f63616c686f7374222c22737472656574222c22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35382e3238335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f6d7574654d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22737472656574406d75636c696768742e6c6f63616c686f7374222c22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35382e3432395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f62616e4d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22737472656574406d75636c696768742e6c6f63616c686f7374222c22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35382e3437355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75635f6c696768742f667265657a65526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22737472656574406d75636c696768742e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35382e3532315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2267726f75702f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473222c2273657276616e747340636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35382e3631335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2267726f75702f6164644d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473222c22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35382e3637365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2267726f75702f6164644d656d626572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473222c2262616c746861736172406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35382e3735305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e766974652f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374222c2253657276616e7473225d2c2274696d65223a22323032372d30312d31305430333a32313a35382e3939335a227d5d7d
8	audit head	head	\\x7b226e756d626572223a312c227265636f726473223a5b7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e626f782f6c697374436f6e766572736174696f6e73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3136355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f616464446f6d61696e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3239365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22646f6d61696e2f736574446f6d61696e50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3334385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22746f6b656e2f637265617465222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262696c6c696e67222c226d6f6e69746f72222c2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3430335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3436375a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f726567697374657255736572222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226269616e63614070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3532395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f737461727442726f616463617374222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65222c227072696e63654070616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3538355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3633335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226874747055706c6f61642f67657455726c222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3639305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d31305430333a32313a35392e3831315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30322e3039365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30322e3135345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2264656c69766572656440636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30322e3233305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f637265617465496e7374616e74526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374222c226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30322e3335315a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f6368616e6765526f6f6d436f6e66696775726174696f6e222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30322e3430335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226d75632f64656c657465526f6f6d222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270656e64696e6740636f6e666572656e63652e6c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30322e3436395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30352e3537335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30352e3632345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30352e3637345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30352e3731395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30352e3736385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30352e3830385a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30352e3835335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f636865636b50617373776f7264222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30352e3930355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30352e3938365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2261706f74686563617279406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3034345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2262616c746861736172406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3131365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22636170756c6574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3139365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22686572616c64406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3235325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226a756c696574406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3331355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226d6572637574696f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3337305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3432365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227061726973406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3438355a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227065746572406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3535345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22706f7470616e406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3630305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f6d656f406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3635345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22726f73616c696e65406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3730395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2273686131406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3736325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861323536406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3831365a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22736861353132406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3837395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a226163636f756e742f6578706f727444617461222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22747962616c74406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30362e3935335a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b227075627375622e6c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032372d30312d31305430333a32323a30382e3530325a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227075627375622f6974656d73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b226e75727365406c6f63616c686f7374222c226e657773225d2c2274696d65223a22323032372d30312d31305430333a32323a30382e3534395a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a2262726f6164636173742f67657442726f61646361737473222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b2270616475612e6578616d706c65225d2c2274696d65223a22323032372d30312d31305430333a32323a30392e3038345a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a22696e626f782f6c697374436f6e766572736174696f6e73222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b22616272616d406c6f63616c686f7374225d2c2274696d65223a22323032372d30312d31305430333a32323a30392e3531305a227d2c7b2261646472657373223a6e756c6c2c2263616c6c6572223a226d6565726b617463746c222c22636f6d6d616e64223a227365727665722f73746f70222c22696e74657266616365223a22736f636b6574222c226e6f6465223a226d6565726b6174406d6565726b61742d30222c226f7574636f6d65223a226f6b222c2274617267657473223a5b5d2c2274696d65223a22323032372d30312d31305430333a32323a30392e3535315a227d5d7d
\.


--
-- Data for Name: shared_secret; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_secret (name, value) FROM stdin;
muc.occupant_ids	\\xdb36809e8333166afb84525c85d2d99696dff836f4cf6b2469a03171c49232c7
tls.tickets	\\x47b44eea6ba34c1242b17c65dd4a85e85aac5698fae1fc14a4f76e04edd8b188
auth.fake_salts	\\x264c8b690d36397875f7d8f17906b62a6630331987cfdd2ad7b383870764cb55
router.stanza_ids	\\x35bb9d929a6ceac0b0783597bafa4a8e
uploads.slots	\\x4290c0873668f6e28ce27437e0283c8fd881f963e20e7d42c766c53b036cdc49
auth.devices	\\x21ad10b9b65d8a218885a41b68ed17291874c00d7c6a9395c4bb02abeb5ccca9
push.vapid	\\x308187020100301306072a8648ce3d020106082a8648ce3d030107046d306b0201010420c64c6c54952c6f38bb496aa35376671cfe8cd9b63d8e2d05e5581c0fd180e353a14403420004ba810ede0580386878f14f39f8bff9429b001f7e0eecbe92d7c4a2efaa3d495bb8718497aa33a0d7aa9446bf3f396865ab7457a89671ace2f4f3d6975fb87de3
s2s.dialback	\\x458ac8fed264b95c969970c1930da809567ee035cad2799d3a07fe8fed1a5450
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
34	1888947378585649153	2
33	1888947378585653249	2
\.


--
-- Name: account_number_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.account_number_seq', 40, true);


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


