"""The proof that users notice nothing: a client gets the same answers before and after a move.

`content` fills a real old server through XMPP, `questions` records its answers, and `afterwards` continues to use the data.
"""
from dataclasses import dataclass

from meerkat_tests.component import Component
from meerkat_tests.server import merge

from . import afterwards, content, questions
from .people import PASSWORDS, People


@dataclass
class Seen:
    """The old server's answers by question, and the URL of the uploaded file."""
    answers: dict
    upload_url: str


def fill_and_record(old):
    """Fills a running `OldServer`, and returns what clients see there."""
    for jid, password in PASSWORDS.items():
        old.register(jid.partition("@")[0], password)
    with People(old) as people:
        upload_url = content.fill(people, old)
        at_login = questions.at_login(people)
        # That login has consumed the offline messages.
        content.send_offline_messages(people)
        answers = questions.ask_all(people, old, upload_url)
        content.enable_push(people)
    return Seen({**answers, **at_login}, upload_url)


def target_settings(old):
    """Returns the settings that a move from `old` needs."""
    modules = {
        "muc": {"domain": old.muc},
        "pubsub": {"domain": old.pubsub},
        "upload": {"former_paths": [old.upload_path], "expire_after_days": "none"},
        "mam": {"cold": {"store": "disk"}},
    }
    return {"modules": modules, "auth": {"mechanisms": [old.scram_mechanism, "PLAIN"]}}


def move_and_compare(old, seen, new_target, store="sqlite"):
    """Imports a stopped `OldServer` without loss, and requires the same answers. Returns the target and the report."""
    push = Component()
    target = new_target(merge(target_settings(old), push.settings), store)
    report = target.import_from(old.kind, *old.sources(), "--finish")
    assert report["losses"] == []
    with People(target.start()) as people, push:
        _compare(seen, {**questions.ask_all(people, old, seen.upload_url), **questions.at_login(people)})
        afterwards.check_push(people, push)
        archives = afterwards.continue_conversations(people, old)
        moved = target.ctl("mam", "cold", "move", "--before", "2100-01-01")
        # PostgreSQL moves only past months.
        assert not moved.startswith("0 ") or (store == "postgres" and not old.days_behind), moved
        assert questions.archives(people, old) == archives
        afterwards.check_subscriptions(people, old)
    return target, report


def _compare(seen, answers):
    differences = [f"{question}\n  before: {answer}\n  after:  {answers.get(question)}"
                   for question, answer in seen.answers.items() if answers.get(question) != answer]
    assert not differences, "\n".join(differences)
