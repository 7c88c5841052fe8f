"""The test of the installation guides; tests/deploy/guides/install.py starts it."""
