"""Checks that imported data keeps working on Meerkat."""
from . import content, questions
from .people import JULIET, NURSE, ROMEO


def check_push(people, push):
    people.juliet.say(NURSE, "Wake up")
    notification = push.wait_for("<iq.*?</iq>")[0]
    assert content.PUSH_NODE in notification and content.PUSH_SECRET in notification


def continue_conversations(people, old):
    """Adds messages, and pages across the border between imported and new ones. Returns `questions.archives`."""
    for name, (reader, room) in questions.archive_readers(people, old).items():
        earlier, bodies = reader.mam(room).ids, [f"new {number} for {name}" for number in range(2)]
        if room:
            people.romeo.join(room, "Ромео")
        for body in bodies:
            content.send(people.romeo, room or JULIET, body, "groupchat" if room else "chat")
            (people.romeo if room else people.juliet).hears(body)
        new = reader.mam(room, after=earlier[-1])
        assert (new.bodies, new.is_complete) == (bodies, True)
        assert questions.page_backwards(reader, room) == earlier + new.ids
    return questions.archives(people, old)


def check_subscriptions(people, old):
    people.juliet.sees_presence(ROMEO)
    people.connect(NURSE).appear(to=ROMEO, type="subscribed")
    people.romeo.sees_presence(NURSE)
    content.publish(people.juliet, old.pubsub, content.NEWS, "new")
    people.stranger.sees(lambda stanza: stanza.xml.find("{*}event/*/*[@id='new']") is not None, "the new item")
