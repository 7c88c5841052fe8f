"""The accounts of the proof."""
from meerkat_tests.server import DOMAIN

from ..client import Clients

ROMEO = f"romeo.m@{DOMAIN}"
JULIET = f"джульетта@{DOMAIN}"
# Has no subscriptions, and is a member of no room.
STRANGER = f"旅人@{DOMAIN}"
# Is offline, except in `questions.at_login`.
NURSE = f"nurse@{DOMAIN}"
PASSWORDS = {ROMEO: "wherefore \"art\" thou\\", JULIET: "пароль ✓", STRANGER: "合言葉です", NURSE: "anon, anon"}


class People(Clients):
    """Sessions of Romeo, Juliet and the stranger."""

    def __init__(self, server):
        self.server = server

    def __enter__(self):
        super().__enter__()
        self.romeo, self.juliet, self.stranger = map(self.connect, (ROMEO, JULIET, STRANGER))
        return self

    def connect(self, jid, **options):
        return self.log_in(self.server, jid, PASSWORDS[jid], **options)
