"""Bookmarks and avatars through nbxmpp, with the arguments of `nbxmpp_client.py`."""
import hashlib

from nbxmpp.modules.user_avatar import Avatar
from nbxmpp.modules.vcard_temp import VCard
from nbxmpp.protocol import JID
from nbxmpp.structs import BookmarkData

from nbxmpp_client import ask, client, domain

private, listed, native, cards, avatars = map(client.get_module, ("PrivateBookmarks", "PEPBookmarks", "NativeBookmarks", "VCardTemp", "UserAvatar"))
cell, tomb = (BookmarkData(JID.from_string(f"{name}@conference.{domain}"), name=name, nick="Romeo", autojoin=True) for name in ("cell", "tomb"))
ask(private.store_bookmarks, [cell])
assert ask(native.request_bookmarks) == [cell]
ask(native.store_bookmarks, [tomb])
assert ask(private.request_bookmarks) == ask(listed.request_bookmarks) == [cell, tomb]

card, avatar = VCard(), Avatar()
card.set_avatar(b"a mask", "image/png")
ask(cards.set_vcard, card)
assert ask(avatars.request_avatar_data, hashlib.sha1(b"a mask").hexdigest()).data == b"a mask"
avatar.add_image_source(b"a face", "image/png", 1, 1)
ask(avatars.set_avatar, avatar)
assert ask(cards.request_vcard).get_avatar()[0] == b"a face"
print("bookmarks:", *(bookmark.jid for bookmark in ask(native.request_bookmarks)))
