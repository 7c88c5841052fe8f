"""`size`: runs the phones workload with many accounts and a large archive."""
