"""Scripted and real apps, and the services that their vendors run."""
