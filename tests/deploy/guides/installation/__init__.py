"""The test of docs/install/debian.md; tests/deploy/guides/install.py starts it."""
