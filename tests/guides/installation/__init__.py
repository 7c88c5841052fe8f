"""The test of docs/install.md; tests/guides/install.py starts it."""
