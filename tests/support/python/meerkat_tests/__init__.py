"""The harness of the Python suites. tests/README.md lists its modules.

This file imports none of them, because several suites run without the third-party packages that some modules need.
"""
