-- The idempotency keys of admin commands (server/storage/src/idempotency.rs).
CREATE TABLE idempotency_key (
    hash bigint PRIMARY KEY,
    expires bigint NOT NULL,
    value bytea NOT NULL
);

CREATE INDEX idempotency_key_by_expiry ON idempotency_key (expires);

-- Stores the keys of a save, or fails with those that exist. It waits for a concurrent transaction with the same key,
-- so it inserts in a fixed order.
CREATE FUNCTION meerkat_store_keys(passed_on bigint, of_hashes bigint[], of_expiries bigint[], of_values bytea[])
RETURNS bigint LANGUAGE plpgsql AS $$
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
