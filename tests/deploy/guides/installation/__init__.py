"""The test of docs/install/debian.md; tests/guides/install.py starts it."""
