-- Finishing this migration permits the items that earlier releases would not honor
-- (server/storage/src/capability.rs).

-- Finds the accounts that share their presence with a name, when it is deleted or registered.
-- An operator with a large roster table can build it before the upgrade, with CONCURRENTLY.
CREATE INDEX IF NOT EXISTS roster_by_approved_contact ON roster (contact, owner)
    WHERE approved OR subscription IN ('from', 'both');
