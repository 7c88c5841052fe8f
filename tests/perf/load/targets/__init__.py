"""`compare --targets`: measures Meerkat against its performance targets, which are relative to the peers."""
