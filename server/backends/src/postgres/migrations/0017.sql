-- Partitions shorter than a month, drops that do not scan `waiting`, and shards of the outbox.

-- Partitions up to this id have ended. The margin of five minutes is for saves that have drawn their ids and have not
-- committed yet.
CREATE FUNCTION meerkat_ended() RETURNS bigint LANGUAGE sql AS $$
    SELECT meerkat_now() - (300000::bigint << 20)
$$;

-- Splits the first partition that is longer than `of_days`, and begins between one hour and three days from now. Returns
-- the names of the two partitions, or NULL if there is none to split. They are named after their first days, and the
-- second has the remainder, so that few partitions exist in advance.
CREATE FUNCTION meerkat_split_partition(of_days bigint) RETURNS text[] LANGUAGE plpgsql AS $$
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

-- Prepares a batch of offline queue entries between two ids, both exclusive, for the drop of their partition: they no
-- longer leave their messages to the archive. Returns the last id, or NULL if there are no entries.
--
-- `id + 0` selects the index waiting_by_id, which the partition job builds (server/backends/src/postgres/partitions).
CREATE FUNCTION meerkat_prepare_drop(of_after bigint, of_before bigint, of_job text, of_epoch bigint)
RETURNS bigint LANGUAGE plpgsql AS $$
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

-- Drops the oldest partition, after meerkat_prepare_drop. Its messages that are still queued move to message_kept;
-- returns their number. The constraint meerkat_ends on message_kept, if it exists, proves the new bounds of that table,
-- which is otherwise scanned under the lock.
CREATE FUNCTION meerkat_drop_partition(of_name text, of_job text, of_epoch bigint) RETURNS bigint LANGUAGE plpgsql AS $$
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
$$;

-- One bit for each of the four shards whose events in this row are published (server/storage/src/outbox/shards.rs). It
-- stays 0 until this migration is finished.
ALTER TABLE outbox ADD COLUMN published integer NOT NULL DEFAULT 0;

-- Records that shards of outbox rows are published, and deletes the rows that are then complete.
CREATE FUNCTION meerkat_confirm_shards(
    of_places bigint[], of_shards integer[], of_job text, of_epoch bigint, OUT deleted bigint, OUT bytes bigint
) LANGUAGE plpgsql AS $$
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
