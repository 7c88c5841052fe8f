"""The data of a small MongooseIM installation, in SQL tables and in a Mnesia dump.

Debian has no MongooseIM package, so the fixtures follow its published schema. A real Erlang runtime writes the binary
terms and the dump.
"""
