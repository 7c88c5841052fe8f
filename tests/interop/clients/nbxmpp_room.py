"""The life of a room through nbxmpp, with the arguments of `nbxmpp_client.py`."""
from nbxmpp.const import StatusCode
from nbxmpp.namespaces import Namespace
from nbxmpp.protocol import JID, Message, Presence

from nbxmpp_client import ask, client, domain, sees

room = JID.from_string(f"cell@conference.{domain}")
muc, join = client.get_module("MUC"), Presence(f"{room}/Romeo")
join.setTag("x", namespace=Namespace.MUC)
client.send_stanza(join)
assert StatusCode.CREATED in sees("is_muc_self_presence").muc_status_codes
form = ask(muc.request_config, room).form
form["muc#roomconfig_roomname"].value, form["muc#roomconfig_membersonly"].value, form.type_ = "The cell", True, "submit"
ask(muc.set_config, room, form)
info = ask(muc.request_info, room).info
assert (info.muc_name, info.muc_is_members_only, info.has_mam_2, info.muc_users) == ("The cell", True, True, "1"), info
ask(muc.set_affiliation, room, {f"friar@{domain}": {"affiliation": "member"}})
assert list(map(str, ask(muc.get_affiliation, room, "member").users)) == [f"friar@{domain}"]

client.send_stanza(Message(room, "Good morrow", typ="groupchat"))
said = sees("body")
assert ask(client.get_module("MAM").make_query, room, "q").complete
assert sees("is_mam_message").body == said.body
ask(client.get_module("Moderation").send_retract_request, room, said.stanza_ids[0].id, "Too early")
assert sees("is_moderation").moderation.stanza_id == said.stanza_ids[0].id
ask(muc.destroy, room, "Day")
sees("is_muc_destroyed")
print(f"{info.muc_name}: {said.muc_nickname} said {said.body!r}")
