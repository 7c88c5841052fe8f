-- Only nodes of earlier releases call these.
DROP FUNCTION meerkat_loosen_part, meerkat_drop_part;
