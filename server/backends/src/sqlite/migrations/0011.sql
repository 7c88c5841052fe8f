-- Keys of the password as SASLprep writes it (RFC 4013), where that is another text than the one that stored_key and
-- server_key are made of; with the same salt and iterations. They stand in the same row so that they go with it: a server
-- that does not know them sets another password by deleting the account's rows and inserting new ones.
ALTER TABLE secret ADD COLUMN saslprep_stored_key BLOB;
ALTER TABLE secret ADD COLUMN saslprep_server_key BLOB;
