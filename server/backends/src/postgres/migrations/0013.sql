-- A room is an account with an item in the collection 'room'. This finds the rooms in which an address has an affiliation.
CREATE INDEX item_of_affiliate ON item (key, owner) WHERE collection = 'affiliation';

-- Rises when a node claims the room. Nothing is written for a room under an earlier one.
ALTER TABLE account ADD COLUMN epoch bigint NOT NULL DEFAULT 0;

-- Raises the epochs of rooms. The lock over ids puts each save before or behind the claim. It is taken last, so that no
-- save waits while this waits for a row.
CREATE FUNCTION meerkat_claim_rooms(of_jids text[]) RETURNS TABLE (room bigint, address text, claimed bigint)
LANGUAGE plpgsql AS $$
BEGIN
    RETURN QUERY UPDATE account SET epoch = epoch + 1
        WHERE number = ANY (ARRAY(SELECT number FROM account WHERE jid = ANY (of_jids) ORDER BY number FOR NO KEY UPDATE))
        RETURNING number, jid, epoch;
    IF FOUND THEN
        PERFORM pg_advisory_xact_lock(19819, 1);
    END IF;
END $$;

-- Refuses a save, and names the rooms that have another epoch by now. It gives its first argument back, and so runs
-- before meerkat_save in the same statement.
CREATE FUNCTION meerkat_fence(passed_on bigint, of_rooms bigint[], of_epochs bigint[]) RETURNS bigint
LANGUAGE plpgsql AS $$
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
