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
-- Name: meerkat_drop_part(text, text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_drop_part(of_name text, of_job text, of_epoch bigint) RETURNS bigint
    LANGUAGE plpgsql
    AS $_$
DECLARE
    whole text;
    least bigint;
    next bigint;
    owners bigint[];
    ids bigint[];
    kept bigint;
BEGIN
    PERFORM meerkat_check_lease(of_job, of_epoch);
    SELECT part.first, part.behind INTO least, next FROM part
    WHERE name = of_name AND name NOT IN ('kept', 'rest');
    IF NOT FOUND THEN
        RETURN 0;
    END IF;
    IF EXISTS (SELECT FROM part WHERE part.first < least AND name <> 'kept') THEN
        RAISE EXCEPTION 'the part % is not the oldest', of_name;
    END IF;
    -- No entry comes to a message that is old. This looks through all that waits, so it is done before others have
    -- to wait for us.
    SELECT coalesce(array_agg(w.owner), '{}'), coalesce(array_agg(w.id), '{}') INTO owners, ids
    FROM waiting AS w WHERE w.id >= least AND w.id < next;
    PERFORM set_config('lock_timeout', '500ms', true);
    LOCK TABLE ONLY message, ONLY archive, ONLY message_text IN ACCESS EXCLUSIVE MODE;
    FOREACH whole IN ARRAY ARRAY['message', 'archive', 'message_text'] LOOP
        EXECUTE format('ALTER TABLE %I DETACH PARTITION %I', whole, whole || '_' || of_name);
    END LOOP;
    IF EXISTS (SELECT FROM part WHERE name = 'kept') THEN
        ALTER TABLE message DETACH PARTITION message_kept;
        UPDATE part SET behind = next WHERE name = 'kept';
    ELSE
        CREATE TABLE message_kept (LIKE message INCLUDING ALL);
        INSERT INTO part (name, first, behind) VALUES ('kept', 0, next);
    END IF;
    EXECUTE format('INSERT INTO message_kept (id, time, owners, stanza)
        SELECT DISTINCT ON (m.id) m.id, m.time, m.owners, m.stanza
        FROM unnest($1, $2) AS w (owner, id) JOIN waiting USING (owner, id) JOIN %I AS m USING (id)',
        'message_' || of_name) USING owners, ids;
    GET DIAGNOSTICS kept = ROW_COUNT;
    EXECUTE format('ALTER TABLE message ATTACH PARTITION message_kept FOR VALUES FROM (0) TO (%s)', next);
    FOREACH whole IN ARRAY ARRAY['message', 'archive', 'message_text'] LOOP
        EXECUTE format('DROP TABLE %I', whole || '_' || of_name);
    END LOOP;
    DELETE FROM part WHERE name = of_name;
    RETURN kept;
END
$_$;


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
-- Name: meerkat_lease(text, text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_lease(of_job text, of_holder text, of_millis bigint) RETURNS bigint
    LANGUAGE sql
    AS $$
    INSERT INTO lease (job, holder, epoch, since, until)
    VALUES (of_job, of_holder, 1, clock_timestamp(), clock_timestamp() + of_millis * interval '1 millisecond')
    ON CONFLICT (job) DO UPDATE SET
        holder = of_holder,
        epoch = lease.epoch + CASE WHEN lease.until > clock_timestamp() THEN 0 ELSE 1 END,
        since = CASE WHEN lease.until > clock_timestamp() THEN lease.since ELSE clock_timestamp() END,
        until = clock_timestamp() + of_millis * interval '1 millisecond'
    WHERE lease.holder = of_holder OR lease.until <= clock_timestamp()
    RETURNING epoch
$$;


--
-- Name: meerkat_loosen_part(text, text, bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.meerkat_loosen_part(of_name text, of_job text, of_epoch bigint) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    loosened bigint;
BEGIN
    PERFORM meerkat_check_lease(of_job, of_epoch);
    UPDATE waiting SET bond = 1 FROM part
    WHERE part.name = of_name AND waiting.bond = 2 AND waiting.id >= part.first AND waiting.id < part.behind;
    GET DIAGNOSTICS loosened = ROW_COUNT;
    RETURN loosened;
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
    roster_forgotten bigint DEFAULT 0 NOT NULL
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
-- Name: archive_first; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.archive_first (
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
-- Name: meerkat_schema; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.meerkat_schema (
    one boolean NOT NULL,
    version integer NOT NULL,
    changed timestamp with time zone NOT NULL,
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
-- Name: message_first; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_first (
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
    INCREMENT BY 1
    MINVALUE 0
    NO MAXVALUE
    CACHE 1;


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
-- Name: message_text_first; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.message_text_first (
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
    content bytea NOT NULL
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
    server_key bytea NOT NULL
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
-- Name: archive_first; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_first FOR VALUES FROM ('0') TO ('1888946749440000000');


--
-- Name: archive_rest; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive ATTACH PARTITION public.archive_rest FOR VALUES FROM ('1894291970457600000') TO ('9223372036854775807');


--
-- Name: message_2027_02; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_2027_02 FOR VALUES FROM ('1888946749440000000') TO ('1891483464499200000');


--
-- Name: message_2027_03; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_2027_03 FOR VALUES FROM ('1891483464499200000') TO ('1894291970457600000');


--
-- Name: message_first; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_first FOR VALUES FROM ('0') TO ('1888946749440000000');


--
-- Name: message_rest; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message ATTACH PARTITION public.message_rest FOR VALUES FROM ('1894291970457600000') TO ('9223372036854775807');


--
-- Name: message_text_2027_02; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_2027_02 FOR VALUES FROM ('1888946749440000000') TO ('1891483464499200000');


--
-- Name: message_text_2027_03; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_2027_03 FOR VALUES FROM ('1891483464499200000') TO ('1894291970457600000');


--
-- Name: message_text_first; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_first FOR VALUES FROM ('0') TO ('1888946749440000000');


--
-- Name: message_text_rest; Type: TABLE ATTACH; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text ATTACH PARTITION public.message_text_rest FOR VALUES FROM ('1894291970457600000') TO ('9223372036854775807');


--
-- Data for Name: account; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.account (number, jid, domain, created, banned, last_logout, last_status, roster_epoch, roster_counter, roster_forgotten) FROM stdin;
4	nurse@localhost	localhost	2027-01-10 10:08:00.008+00	\N	\N		-1083795363097603225	0	0
5	paris@localhost	localhost	2027-01-10 10:08:00.961+00	\N	\N		8776395134042260853	0	0
7	rosaline@localhost	localhost	2027-01-10 10:08:02.13+00	\N	\N		-3733042824136405709	0	0
6	tybalt@localhost	localhost	2027-01-10 10:08:01.566+00	He fights in the street	\N		4713015058006731995	0	0
2	romeo@localhost	localhost	2027-01-10 10:07:58.133+00	\N	\N		-2234899002915181516	4	0
3	mercutio@localhost	localhost	2027-01-10 10:07:59.227+00	\N	2027-01-10 10:08:05.883+00	a plague o' both your houses	-5178854199963432840	1	0
1	juliet@localhost	localhost	2027-01-10 10:07:57.439+00	\N	2027-01-10 10:08:06.791+00	in the chapel	4104993361473103832	6	0
\.


--
-- Data for Name: account_removed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.account_removed (number, removed) FROM stdin;
8	2027-01-10 10:08:03.617112+00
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
-- Data for Name: archive_first; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.archive_first (owner, id, peer, sent) FROM stdin;
2	1886991875114532864	-5700455201014522771	t
1	1886991875114532864	2131106466418351322	f
2	1886991875141795840	-5700455201014522771	t
1	1886991875141795840	2131106466418351322	f
1	1886991875153330176	2131106466418351322	t
2	1886991875153330176	-5700455201014522771	f
1	1886991875176398848	2131106466418351322	t
2	1886991875176398848	-5700455201014522771	f
2	1886991875550740480	-5700455201014522771	t
1	1886991875550740480	2131106466418351322	f
2	1886991875550740481	-5700455201014522771	t
1	1886991875550740481	2131106466418351322	f
2	1886991875550740482	-5700455201014522771	t
1	1886991875550740482	2131106466418351322	f
2	1886991875550740483	-5700455201014522771	t
1	1886991875550740483	2131106466418351322	f
2	1886991875550740484	-5700455201014522771	t
1	1886991875550740484	2131106466418351322	f
2	1886991875550740485	-5700455201014522771	t
1	1886991875550740485	2131106466418351322	f
2	1886991875550740486	-5700455201014522771	t
1	1886991875550740486	2131106466418351322	f
2	1886991875550740487	-5700455201014522771	t
1	1886991875550740487	2131106466418351322	f
2	1886991875550740488	-5700455201014522771	t
1	1886991875550740488	2131106466418351322	f
2	1886991875550740489	-5700455201014522771	t
1	1886991875550740489	2131106466418351322	f
2	1886991875550740490	-5700455201014522771	t
1	1886991875550740490	2131106466418351322	f
2	1886991875550740491	-5700455201014522771	t
1	1886991875550740491	2131106466418351322	f
2	1886991875550740492	-5700455201014522771	t
1	1886991875550740492	2131106466418351322	f
2	1886991875550740493	-5700455201014522771	t
1	1886991875550740493	2131106466418351322	f
2	1886991875550740494	-5700455201014522771	t
1	1886991875550740494	2131106466418351322	f
2	1886991875550740495	-5700455201014522771	t
1	1886991875550740495	2131106466418351322	f
2	1886991875550740496	-5700455201014522771	t
1	1886991875550740496	2131106466418351322	f
2	1886991875550740497	-5700455201014522771	t
1	1886991875550740497	2131106466418351322	f
2	1886991875550740498	-5700455201014522771	t
1	1886991875550740498	2131106466418351322	f
2	1886991875550740499	-5700455201014522771	t
1	1886991875550740499	2131106466418351322	f
2	1886991875550740500	-5700455201014522771	t
1	1886991875550740500	2131106466418351322	f
2	1886991875550740501	-5700455201014522771	t
1	1886991875550740501	2131106466418351322	f
2	1886991875550740502	-5700455201014522771	t
1	1886991875550740502	2131106466418351322	f
2	1886991875550740503	-5700455201014522771	t
1	1886991875550740503	2131106466418351322	f
2	1886991875550740504	-5700455201014522771	t
1	1886991875550740504	2131106466418351322	f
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
1	paris@localhost
1	montague.example
\.


--
-- Data for Name: cluster; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cluster (one, identity, begun_by, begun) FROM stdin;
t	b43496e220f37396bae6c8f726da0780	1	2027-01-10 10:07:51.953484+00
\.


--
-- Data for Name: cluster_node; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cluster_node (id, name, address, state, changed) FROM stdin;
1	meerkat@chat1	127.9.98.1:4369	member	2027-01-10 10:07:52.00742+00
2	meerkat@chat2	127.9.98.2:4369	member	2027-01-10 10:07:54.163333+00
3	meerkat@chat3	127.9.98.3:4369	member	2027-01-10 10:07:56.170687+00
\.


--
-- Data for Name: cold_file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.cold_file (number, place, first, last, oldest, newest, messages, entries, bytes, index_at, sum, stale) FROM stdin;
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
\.


--
-- Data for Name: committed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.committed (boot, slot, node, number, void, first_id, "time") FROM stdin;
3979964638561890034	10	vm	3	f	\N	2027-01-10 10:08:04.924716+00
5072219305036119029	9	vm	1	f	\N	2027-01-10 10:08:05.883962+00
948329054288479945	10	vm	3	f	\N	2027-01-10 10:08:06.145034+00
5072219305036119029	0	vm	5	f	1886991875550740480	2027-01-10 10:08:06.980112+00
5072219305036119029	10	vm	30	f	\N	2027-01-10 10:08:07.822558+00
\.


--
-- Data for Name: file; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.file (name, owner, title, media_type, size, created, awaited_until, expires, stored, blob) FROM stdin;
\.


--
-- Data for Name: item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.item (owner, collection, key, value) FROM stdin;
1	vcard	vCard	\\x3c764361726420786d6c6e733d2776636172642d74656d70273e3c464e3e4a756c69657420436170756c65743c2f464e3e3c4e49434b4e414d453ee382b8e383a5e383aae382a8e38383e383883c2f4e49434b4e414d453e3c50484f544f3e3c545950453e696d6167652f706e673c2f545950453e3c42494e56414c3e6956424f5277304b47676f3d3c2f42494e56414c3e3c2f50484f544f3e3c2f76436172643e
1	private	storage storage:bookmarks	\\x3c73746f7261676520786d6c6e733d2773746f726167653a626f6f6b6d61726b73273e3c636f6e666572656e6365206a69643d2762616c6c40726f6f6d732e6578616d706c652e636f6d27206175746f6a6f696e3d277472756527206e616d653d275468652062616c6c272f3e3c2f73746f726167653e
1	private	notes urn:example:notes	\\x3c6e6f74657320786d6c6e733d2775726e3a6578616d706c653a6e6f746573273e5377656172206e6f7420627920746865206d6f6f6e3c2f6e6f7465733e
2	archive	preferences	\\x3c707265667320786d6c6e733d2775726e3a786d70703a6d616d3a32272064656661756c743d27616c77617973273e3c616c776179733e3c6a69643e6a756c696574406c6f63616c686f73743c2f6a69643e3c2f616c776179733e3c6e657665723e3c6a69643e6e75727365406c6f63616c686f73743c2f6a69643e3c2f6e657665723e3c2f70726566733e
\.


--
-- Data for Name: lease; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.lease (job, holder, epoch, since, until) FROM stdin;
expiry	vm process 891 f8a85c1d	1	2027-01-10 10:07:52.108305+00	2027-01-10 10:09:22.108305+00
cold	vm process 891 f8a85c1d	1	2027-01-10 10:07:53.124557+00	2027-01-10 10:09:23.124557+00
outbox	vm process 891 ab0cc513	1	2027-01-10 10:07:52.117928+00	2027-01-10 10:08:17.389553+00
\.


--
-- Data for Name: meerkat_schema; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.meerkat_schema (one, version, changed) FROM stdin;
t	9	2027-01-10 10:07:50.29101+00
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
-- Data for Name: message_first; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_first (id, "time", owners, stanza) FROM stdin;
1886991875114532864	2027-01-10 10:08:06.549+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e42757420736f66742c2077686174206c69676874207468726f75676820796f6e6465722077696e646f7720627265616b733f3c2f626f64793e3c2f6d6573736167653e
1886991875141795840	2027-01-10 10:08:06.587+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e49742069732074686520656173742026616d703b204a756c696574206973207468652073756e2e3c2f626f64793e3c2f6d6573736167653e
1886991875153330176	2027-01-10 10:08:06.596+00	{1,2}	\\x3c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4f20526f6d656f2c20526f6d656f2c207768657265666f7265206172742074686f7520526f6d656f3f3c2f626f64793e3c2f6d6573736167653e
1886991875176398848	2027-01-10 10:08:06.619+00	{1,2}	\\x3c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793ee2809e576173206973742065696e204e616d653fe2809c20f09f8cb93c2f626f64793e3c2f6d6573736167653e
1886991875550740480	2027-01-10 10:08:06.863+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220312e3c2f626f64793e3c2f6d6573736167653e
1886991875550740481	2027-01-10 10:08:06.884+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220322e3c2f626f64793e3c2f6d6573736167653e
1886991875550740482	2027-01-10 10:08:06.885+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220332e3c2f626f64793e3c2f6d6573736167653e
1886991875550740483	2027-01-10 10:08:06.885+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220342e3c2f626f64793e3c2f6d6573736167653e
1886991875550740484	2027-01-10 10:08:06.885+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220352e3c2f626f64793e3c2f6d6573736167653e
1886991875550740485	2027-01-10 10:08:06.886+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220362e3c2f626f64793e3c2f6d6573736167653e
1886991875550740486	2027-01-10 10:08:06.886+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220372e3c2f626f64793e3c2f6d6573736167653e
1886991875550740487	2027-01-10 10:08:06.886+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220382e3c2f626f64793e3c2f6d6573736167653e
1886991875550740488	2027-01-10 10:08:06.886+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220392e3c2f626f64793e3c2f6d6573736167653e
1886991875550740489	2027-01-10 10:08:06.923+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031302e3c2f626f64793e3c2f6d6573736167653e
1886991875550740490	2027-01-10 10:08:06.924+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031312e3c2f626f64793e3c2f6d6573736167653e
1886991875550740491	2027-01-10 10:08:06.924+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031322e3c2f626f64793e3c2f6d6573736167653e
1886991875550740492	2027-01-10 10:08:06.924+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031332e3c2f626f64793e3c2f6d6573736167653e
1886991875550740493	2027-01-10 10:08:06.924+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031342e3c2f626f64793e3c2f6d6573736167653e
1886991875550740494	2027-01-10 10:08:06.931+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031352e3c2f626f64793e3c2f6d6573736167653e
1886991875550740495	2027-01-10 10:08:06.931+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031362e3c2f626f64793e3c2f6d6573736167653e
1886991875550740496	2027-01-10 10:08:06.931+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031372e3c2f626f64793e3c2f6d6573736167653e
1886991875550740497	2027-01-10 10:08:06.932+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031382e3c2f626f64793e3c2f6d6573736167653e
1886991875550740498	2027-01-10 10:08:06.932+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031392e3c2f626f64793e3c2f6d6573736167653e
1886991875550740499	2027-01-10 10:08:06.932+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032302e3c2f626f64793e3c2f6d6573736167653e
1886991875550740500	2027-01-10 10:08:06.932+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032312e3c2f626f64793e3c2f6d6573736167653e
1886991875550740501	2027-01-10 10:08:06.932+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032322e3c2f626f64793e3c2f6d6573736167653e
1886991875550740502	2027-01-10 10:08:06.96+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032332e3c2f626f64793e3c2f6d6573736167653e
1886991875550740503	2027-01-10 10:08:06.963+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032342e3c2f626f64793e3c2f6d6573736167653e
1886991875550740504	2027-01-10 10:08:06.963+00	{2,1}	\\x3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032352e3c2f626f64793e3c2f6d6573736167653e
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
\.


--
-- Data for Name: message_text_2027_03; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_2027_03 (id, words) FROM stdin;
\.


--
-- Data for Name: message_text_first; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_first (id, words) FROM stdin;
1886991875114532864	'@1' '@2' 'breaks' 'but' 'light' 'soft' 'through' 'what' 'window' 'yonder'
1886991875141795840	'@1' '@2' 'east' 'is' 'it' 'juliet' 'sun' 'the'
1886991875153330176	'@1' '@2' 'art' 'o' 'romeo' 'thou' 'wherefore'
1886991875176398848	'@1' '@2' 'ein' 'ist' 'name' 'was'
1886991875550740480	'1' '@1' '@2' 'letter'
1886991875550740481	'2' '@1' '@2' 'letter'
1886991875550740482	'3' '@1' '@2' 'letter'
1886991875550740483	'4' '@1' '@2' 'letter'
1886991875550740484	'5' '@1' '@2' 'letter'
1886991875550740485	'6' '@1' '@2' 'letter'
1886991875550740486	'7' '@1' '@2' 'letter'
1886991875550740487	'8' '@1' '@2' 'letter'
1886991875550740488	'9' '@1' '@2' 'letter'
1886991875550740489	'10' '@1' '@2' 'letter'
1886991875550740490	'11' '@1' '@2' 'letter'
1886991875550740491	'12' '@1' '@2' 'letter'
1886991875550740492	'13' '@1' '@2' 'letter'
1886991875550740493	'14' '@1' '@2' 'letter'
1886991875550740494	'15' '@1' '@2' 'letter'
1886991875550740495	'16' '@1' '@2' 'letter'
1886991875550740496	'17' '@1' '@2' 'letter'
1886991875550740497	'18' '@1' '@2' 'letter'
1886991875550740498	'19' '@1' '@2' 'letter'
1886991875550740499	'20' '@1' '@2' 'letter'
1886991875550740500	'21' '@1' '@2' 'letter'
1886991875550740501	'22' '@1' '@2' 'letter'
1886991875550740502	'23' '@1' '@2' 'letter'
1886991875550740503	'24' '@1' '@2' 'letter'
1886991875550740504	'25' '@1' '@2' 'letter'
\.


--
-- Data for Name: message_text_rest; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.message_text_rest (id, words) FROM stdin;
\.


--
-- Data for Name: outbox; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.outbox (place, first, written, events, content) FROM stdin;
1	0	2027-01-10 10:07:57.491049+00	1	\\x0102008ad4c6f8af34106a756c696574406c6f63616c686f737400
2	0	2027-01-10 10:07:58.149836+00	1	\\x010200bfd9c6f8af340f726f6d656f406c6f63616c686f737400
3	0	2027-01-10 10:07:59.264113+00	1	\\x01020087e2c6f8af34126d6572637574696f406c6f63616c686f737400
4	0	2027-01-10 10:08:00.053295+00	1	\\x0102008ee8c6f8af340f6e75727365406c6f63616c686f737400
5	0	2027-01-10 10:08:00.985709+00	1	\\x010200ccefc6f8af340f7061726973406c6f63616c686f737400
6	0	2027-01-10 10:08:01.583632+00	1	\\x010200a6f4c6f8af3410747962616c74406c6f63616c686f737400
7	0	2027-01-10 10:08:02.144765+00	1	\\x010200d7f8c6f8af3412726f73616c696e65406c6f63616c686f737400
8	0	2027-01-10 10:08:02.671642+00	1	\\x010201eafcc6f8af340f7061726973406c6f63616c686f737400
9	0	2027-01-10 10:08:02.77664+00	1	\\x010202d0fdc6f8af3410747962616c74406c6f63616c686f73741848652066696768747320696e2074686520737472656574
10	0	2027-01-10 10:08:03.463794+00	1	\\x010200f682c7f8af341173616d70736f6e406c6f63616c686f737400
11	0	2027-01-10 10:08:03.679835+00	1	\\x010204a784c7f8af341173616d70736f6e406c6f63616c686f737400
12	1886991875114532864	2027-01-10 10:08:06.580427+00	1	\\x010100959bc7f8af34160b009a013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e42757420736f66742c2077686174206c69676874207468726f75676820796f6e6465722077696e646f7720627265616b733f3c2f626f64793e3c2f6d6573736167653e
13	1886991875141795840	2027-01-10 10:08:06.590304+00	1	\\x010100bb9bc7f8af34160b008f013c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e49742069732074686520656173742026616d703b204a756c696574206973207468652073756e2e3c2f626f64793e3c2f6d6573736167653e
14	1886991875153330176	2027-01-10 10:08:06.601435+00	1	\\x010100c49bc7f8af340e130091013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793e4f20526f6d656f2c20526f6d656f2c207768657265666f7265206172742074686f7520526f6d656f3f3c2f626f64793e3c2f6d6573736167653e
15	1886991875176398848	2027-01-10 10:08:06.623825+00	1	\\x010100db9bc7f8af340e130084013c6d6573736167652066726f6d3d276a756c696574406c6f63616c686f73742f62616c636f6e792720746f3d27726f6d656f406c6f63616c686f7374272069643d276d2720747970653d2763686174273e3c626f64793ee2809e576173206973742065696e204e616d653fe2809c20f09f8cb93c2f626f64793e3c2f6d6573736167653e
16	1886991875550740480	2027-01-10 10:08:06.985237+00	25	\\x010100cf9dc7f8af34160b006a3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220312e3c2f626f64793e3c2f6d6573736167653e0101e49dc7f8af34160b006a3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220322e3c2f626f64793e3c2f6d6573736167653e0102e59dc7f8af34160b006a3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220332e3c2f626f64793e3c2f6d6573736167653e0103e59dc7f8af34160b006a3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220342e3c2f626f64793e3c2f6d6573736167653e0104e59dc7f8af34160b006a3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220352e3c2f626f64793e3c2f6d6573736167653e0105e69dc7f8af34160b006a3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220362e3c2f626f64793e3c2f6d6573736167653e0106e69dc7f8af34160b006a3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220372e3c2f626f64793e3c2f6d6573736167653e0107e69dc7f8af34160b006a3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220382e3c2f626f64793e3c2f6d6573736167653e0108e69dc7f8af34160b006a3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c657474657220392e3c2f626f64793e3c2f6d6573736167653e01098b9ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031302e3c2f626f64793e3c2f6d6573736167653e010a8c9ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031312e3c2f626f64793e3c2f6d6573736167653e010b8c9ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031322e3c2f626f64793e3c2f6d6573736167653e010c8c9ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031332e3c2f626f64793e3c2f6d6573736167653e010d8c9ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031342e3c2f626f64793e3c2f6d6573736167653e010e939ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031352e3c2f626f64793e3c2f6d6573736167653e010f939ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031362e3c2f626f64793e3c2f6d6573736167653e0110939ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031372e3c2f626f64793e3c2f6d6573736167653e0111949ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031382e3c2f626f64793e3c2f6d6573736167653e0112949ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722031392e3c2f626f64793e3c2f6d6573736167653e0113949ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032302e3c2f626f64793e3c2f6d6573736167653e0114949ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032312e3c2f626f64793e3c2f6d6573736167653e0115949ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032322e3c2f626f64793e3c2f6d6573736167653e0116b09ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032332e3c2f626f64793e3c2f6d6573736167653e0117b39ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032342e3c2f626f64793e3c2f6d6573736167653e0118b39ec7f8af34160b006b3c6d6573736167652066726f6d3d27726f6d656f406c6f63616c686f73742f6f7263686172642720746f3d276a756c696574406c6f63616c686f73742720747970653d2763686174273e3c626f64793e4c65747465722032352e3c2f626f64793e3c2f6d6573736167653e
\.


--
-- Data for Name: part; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.part (name, first, behind) FROM stdin;
first	0	1888946749440000000
2027_02	1888946749440000000	1891483464499200000
2027_03	1891483464499200000	1894291970457600000
rest	1894291970457600000	9223372036854775807
\.


--
-- Data for Name: roster; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.roster (owner, contact, name, groups, subscription, ask, approved, request, listed, changed) FROM stdin;
2	juliet@localhost	Juliet & ♥	{Capulets,"Die Schönen"}	both	f	f	\N	t	4
1	romeo@localhost		{}	both	f	f	\N	t	3
3	juliet@localhost		{}	none	t	f	\N	t	1
1	mercutio@localhost		{}	none	f	f	\\x3c70726573656e63652066726f6d3d276d6572637574696f406c6f63616c686f73742720746f3d276a756c696574406c6f63616c686f73742720747970653d27737562736372696265273e3c7374617475733e4120667269656e64206f6620526f6d656f3c2f7374617475733e3c2f70726573656e63653e	f	0
1	nurse@localhost		{}	none	f	t	\N	t	4
1	rosaline@localhost		{}	none	t	f	\N	t	5
7	juliet@localhost		{}	none	f	f	\\x3c70726573656e63652066726f6d3d276a756c696574406c6f63616c686f73742720746f3d27726f73616c696e65406c6f63616c686f73742720747970653d27737562736372696265272f3e	f	0
1	tybalt@localhost	Tybalt	{}	none	f	f	\N	t	6
\.


--
-- Data for Name: roster_removed; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.roster_removed (owner, changed, contact) FROM stdin;
\.


--
-- Data for Name: secret; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.secret (owner, hash, salt, iterations, stored_key, server_key) FROM stdin;
1	SHA-512	\\x608d32e14ebb20c20030d485a1d190a6	4096	\\xb23f0ec7e9f0aa82688fbb6a92bf367fbcfde5d11eac8dd9801d702da5d7b5574fa87ac9e3de86a16d77e4add74985bbdb106599b4567f6c4048cb53543a344e	\\x1ec48fd045393b659d80f46d06350f59d4528972298acc2358f909176e6509047e620c8de29400465d3da7c4715d1460581b16f24dc19fb7861aadd974664457
1	SHA-256	\\x48822808b3a9462905a21441871df7a4	4096	\\xd5e4482d67add9ca30ab4629c106e60770d23f68a1bae617c47943a267c51557	\\x681dde14dba4309947681ccf901fc889dbdc4547e04af4b5523c6c294bc8929b
1	SHA-1	\\xa9f09a1b7d40cd97668bc6323c8cf4fa	4096	\\x173e67b10a2eb58a17bab63a5bdc5b3098721d0d	\\xf876d204082baae1e07c636abbe5d774de17a5a9
2	SHA-512	\\xd43bf5d3139c488c3c1529b579542685	4096	\\x34dfe201dff7a833696293fc0a71752945e2d998b096bd5130932f000b899f0683b93c1788df15d8f698556ad03955303679fb8830abadef3e7bb025c84a0e41	\\xdc5bde8c7025cfcfae47397bba6743cab7456dbb785b602d56a3bfe579b3051eaff4c285ae81557556b4d5008c1d4ba7940cfc10c0fd513964334380da80aaf5
2	SHA-256	\\xf2d426b198fb1f6a88e86d683d77d661	4096	\\x36f49137734462f62c1185f2a8b55e96a8dc3cc47068aad0ce914647a60c8b98	\\xa7a901115cfb7fa3343cfefae1d592ce6b9c04e1707c6d01aadef8fe356cdfaa
2	SHA-1	\\xe878f07bfa2de3c64ad7e84b19e517ff	4096	\\x3c3b368b1cfde5750e353d4d2c743d06be4586a1	\\x839d58e6485db1e05ea96bcd056114fb1ff1a981
3	SHA-512	\\xfca8742ad93412b4d6441035138bfb81	4096	\\x254391ce950d96aada10e6d7931d59299cda6807cbac2bdd8c8f2e76f65265b461f1c0aa69bd4024c3f77356e6859344089f21cf6486fdc97399efe7b458fa7b	\\xc0cc7ad15baf549b89d13777ad0518f2953a68be3ed7d3115fa71d13d8855c9e8c546fb8adb9aab8d68aa546bc3fca4d1ad5a2d0455b5071017e551181d366b2
3	SHA-256	\\x4dc5699b12d6d9e98ddb6e739286ceff	4096	\\x375b750d401275cf3e70e81393f83f96ebdd7093caae8addd1e4249efc88deba	\\xd298c055f80be7e6a87491e9d9c6567408458ada2927217ff843ae204bf38cf3
3	SHA-1	\\x0052934ebd156625492f41f693b185af	4096	\\xa19a0ea711fa4b18a242cebcf64c9b896586431f	\\x9e54c506302337b5aa947624f09acff962622af9
4	SHA-512	\\x332a050cc6a6ba912cf9fdc04d31a314	4096	\\xfa2cffeecad8e68b7735db0d1c607efeac10f7ab894d61431daaf6fbcb2cd2c6abdf5bd5fac025e0fb281c3090bb9a45344478d8ff78a8274db96d68f1693267	\\xacef4009707fe00859147dcabac4705fe55c648bb1115434644dc65b2867c0a40b4b9743dc6088db6aa3d0e1c6d729291ae932ae3e116886a7ebe01eb9a17188
4	SHA-256	\\x05803bfd0ac1b1431dcef034bf7f943f	4096	\\xc7605267ba3491369cb6deebe8b7d086465fab55709d3b717d4a818c21e864b7	\\x0404324fff6dd646ce1be2e87dfb5f62aeed8c332d3b8d76869b1771c93d2fd0
4	SHA-1	\\x847b7f390b196b4a76a92c1fc5988157	4096	\\xfeff23c85419efe3d9ae8dfae5ea3d27857f8d7c	\\x9e5467d862097e4a0b20a24523203c7a1af78f1b
6	SHA-512	\\x929f622bde20298de50aabf60080b1d8	4096	\\xef7f6976e11f1c5f9ee5384e6e348c60aeb9b88508f95952200921a960a4e5a50d018e585c492d2d40f54d072fd40c0413f0aeadfdfa6efec3b9bad83c07b1f9	\\xf3b63ca9da35441246a10e02f003da781d0d10325ddf566d8c81bd5749aaebdabfbc2a299884d9fa1fb394ec7501feb5dff28cada763b154d2c164ff649727c8
6	SHA-256	\\x7120ff2e29f39e6a0a1846445f4daa6d	4096	\\xfab54e30f9c173981276a9bc2de7cf5b825310f63f11c9ea8870c57cebde4094	\\x181cff735d17222636155e7d6fb0aeac218f4369c9a13dad8fd9b776286e48c9
6	SHA-1	\\xd386bfac2dc662a59c38bee2f1c39d9c	4096	\\xa22bc06715dddad5b506de1fe390f0d158c708f7	\\xacda441d596061cb302595eeac415424671c70c7
7	SHA-512	\\xeb6128759411d7668b39b920576d6f7d	4096	\\x54250736e5850e2dd165c199ab14e8859eb6a37d0db8a60e318fbec7b73a2631f978028445e430452e29f342dea6142ae78bac257cfbe27cc76b7a7c65269291	\\x027fec841f68971ebc58923deaf893e95b0b4b04ee45918b4039a53e3cc0fe2d6438f09620682cad267b5ad65c6adbbe229b6d5cc16c0b426482ca104a6af718
7	SHA-256	\\x514c8ee9314cd4405b9c857f55da8a89	4096	\\x20257ce3a1f2193468d6883331ae4279a56190400f4ef58bac836f4809f491b3	\\x29ba9cf2306d179b7fc6bacb36b9cddfd7ef9d90f3dd667fd56d567cd0447f1d
7	SHA-1	\\x22cb05808da0d1bde24556bae9293683	4096	\\xf07ea8d8b8beb7d82b46cd7025b6e52afec7b333	\\xddcaf1e02f035d28f2634a1b5f1c67894ce724df
5	SHA-512	\\xf4697c5e57b8407014120e08302ac859	4096	\\xc4cd6b6688b81c645e223e083c4ef7ce27d1ff92e81cc734544ba09be0a2d6c1f7fdea4f83d8081230637714685aa0df67b5f5d51bb3829d69cc66f0bd0656c4	\\x81b3e10f5f3230a0bba0685af129bfe4ed2468c7c804e0369b48ef769c45116f30d53a7df2d2a32362282969cdceb4e99aaad3f9f7b2f6a29e042e7a127526ce
5	SHA-256	\\x21a67232f93cdca794a535d0e8eb8c0f	4096	\\x50644b1ebaea511f08150bb7c28e1d04b11e6ab2753708dd3bec9658c50c8933	\\x89ae67f49b69c3d42a9028a2f456c86d32bd69fa30b826c1c54be254cb57aa95
5	SHA-1	\\xf9df16288102af2b65e704d683fb6465	4096	\\x53a6b04d56ed9e0260cc8011f07f7fc4ab5206ef	\\x16d7ce09b65f8603be42a0a4ba7d52c9e6021154
\.


--
-- Data for Name: shared_item; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_item (place, collection, key, value) FROM stdin;
\.


--
-- Data for Name: shared_secret; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.shared_secret (name, value) FROM stdin;
tls.tickets	\\xa0d8b527224633f45a4e366de2117a5c2e6f176010bfbbeee4e724fa35927cdc
auth.fake_salts	\\xf37156785ba68f2e096a512e5810e78694054d39c648fecf8d3c3140068cf850
router.stanza_ids	\\xf96b7819e075f00ac60663feed6689b1
uploads.slots	\\xbd8eccac85f9fc2ae6613bf1b397e75dd12082e12e2d4afb204eb5b98837147c
\.


--
-- Data for Name: text_progress; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.text_progress (one, indexed) FROM stdin;
t	1886991875550740504
\.


--
-- Data for Name: waiting; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.waiting (owner, id, bond) FROM stdin;
1	1886991875550740480	2
1	1886991875550740481	2
1	1886991875550740482	2
1	1886991875550740483	2
1	1886991875550740484	2
1	1886991875550740485	2
1	1886991875550740486	2
1	1886991875550740487	2
1	1886991875550740488	2
1	1886991875550740489	2
1	1886991875550740490	2
1	1886991875550740491	2
1	1886991875550740492	2
1	1886991875550740493	2
1	1886991875550740494	2
1	1886991875550740495	2
1	1886991875550740496	2
1	1886991875550740497	2
1	1886991875550740498	2
1	1886991875550740499	2
1	1886991875550740500	2
1	1886991875550740501	2
1	1886991875550740502	2
1	1886991875550740503	2
1	1886991875550740504	2
\.


--
-- Name: account_number_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.account_number_seq', 8, true);


--
-- Name: cluster_node_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.cluster_node_id_seq', 3, true);


--
-- Name: cold_file_number_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.cold_file_number_seq', 1, false);


--
-- Name: message_id; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.message_id', 1886991875550740504, true);


--
-- Name: outbox_place_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.outbox_place_seq', 16, true);


--
-- Name: shared_item_place_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.shared_item_place_seq', 1, false);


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
-- Name: archive_first archive_first_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.archive_first
    ADD CONSTRAINT archive_first_pkey PRIMARY KEY (owner, id);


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
-- Name: message_first message_first_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_first
    ADD CONSTRAINT message_first_pkey PRIMARY KEY (id);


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
-- Name: message_text_first message_text_first_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.message_text_first
    ADD CONSTRAINT message_text_first_pkey PRIMARY KEY (id);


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
-- Name: archive_first_by_peer; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX archive_first_by_peer ON public.archive_first USING btree (owner, peer, id);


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
-- Name: message_text_first_words_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_first_words_idx ON public.message_text_first USING gin (words);


--
-- Name: message_text_rest_words_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX message_text_rest_words_idx ON public.message_text_rest USING gin (words);


--
-- Name: shared_item_by_age; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX shared_item_by_age ON public.shared_item USING btree (collection, place);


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
-- Name: archive_first_by_peer; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_by_peer ATTACH PARTITION public.archive_first_by_peer;


--
-- Name: archive_first_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.archive_pkey ATTACH PARTITION public.archive_first_pkey;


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
-- Name: message_first_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_pkey ATTACH PARTITION public.message_first_pkey;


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
-- Name: message_text_first_pkey; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_pkey ATTACH PARTITION public.message_text_first_pkey;


--
-- Name: message_text_first_words_idx; Type: INDEX ATTACH; Schema: public; Owner: -
--

ALTER INDEX public.message_text_words ATTACH PARTITION public.message_text_first_words_idx;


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
-- Name: item item_owner_fkey; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.item
    ADD CONSTRAINT item_owner_fkey FOREIGN KEY (owner) REFERENCES public.account(number) ON DELETE CASCADE;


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
-- PostgreSQL database dump complete
--


