"""Receivers for the tests of webhooks."""
import pytest
from support.webhook_receiver import Receiver


@pytest.fixture
def start_receiver():
    started = []

    def start(*arguments, **options):
        started.append(Receiver(*arguments, **options))
        return started[-1]

    yield start
    for receiver in started:
        receiver.close()
