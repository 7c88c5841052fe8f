"""The backend of "Chat for your product": login, a group, unread counts and moderation."""
import os
import time
import uuid
from typing import Any

import httpx
import jwt
from flask import Flask, abort, request
from meerkat_admin_api_client import AuthenticatedClient, models
from meerkat_admin_api_client.api.inbox import inbox_list_conversations, inbox_mark_as_read
from meerkat_admin_api_client.api.message import message_get, message_remove
from meerkat_admin_api_client.api.muc_light import (
    muc_light_create_room,
    muc_light_mute_member,
    muc_light_send_system_message,
)

DOMAIN = "localhost"
GROUP = f"team@muclight.{DOMAIN}"
SECRET = os.environ["MEERKAT__AUTH__JWT__SECRET"]
# Replace these with your product's users and its password check.
PASSWORDS = {"ann": "ann-demo", "bob": "bob-demo"}
MODERATOR = f"ann@{DOMAIN}"

app = Flask(__name__, static_url_path="")
meerkat = AuthenticatedClient("http://127.0.0.1:5551", os.environ["CHAT_API_TOKEN"], timeout=httpx.Timeout(15))


def call(operation: Any, body: Any, **options: str) -> Any:
    """Runs a command, and retries it while the server is unavailable."""
    for delay in (0, 1, 2, 4, 8):
        time.sleep(delay)
        try:
            response = operation.sync_detailed(client=meerkat, body=body, **options)
        except httpx.TransportError:
            continue
        if response.status_code == 200:
            return response.parsed
        if response.status_code != 503:
            abort(response.status_code, response.parsed.message)
    abort(503)


def change(operation: Any, body: Any) -> Any:
    """Runs a command whose retries must have no second effect."""
    return call(operation, body, idempotency_key=str(uuid.uuid4()))


def current_user() -> str:
    """Returns the caller's JID. The page sends the same JWT to this backend and to Meerkat."""
    token = request.headers.get("Authorization", "").removeprefix("Bearer ")
    try:
        return f"{jwt.decode(token, SECRET, algorithms=['HS256'])['sub']}@{DOMAIN}"
    except jwt.InvalidTokenError:
        abort(401)


@app.cli.command("create-group")
def create_group() -> None:
    members = [f"{name}@{DOMAIN}" for name in PASSWORDS]
    name, service = GROUP.split("@")
    room = models.MucLightCreateRoomBody(id=name, muc_domain=service, name="Team", owner=MODERATOR, members=members)
    print(change(muc_light_create_room, room).jid)
    announce("Welcome to the team")


def announce(text: str) -> None:
    change(muc_light_send_system_message, models.MucLightSendSystemMessageBody(room=GROUP, body=text))


@app.post("/login")
def log_in() -> dict[str, Any]:
    name = request.form["name"]
    if PASSWORDS.get(name) != request.form["password"]:
        abort(401)
    token = jwt.encode({"sub": name, "exp": int(time.time()) + 3600}, SECRET)
    return {"token": token, "domain": DOMAIN, "group": GROUP, "isModerator": f"{name}@{DOMAIN}" == MODERATOR}


@app.post("/unread")
def count_unread() -> dict[str, int]:
    page = call(inbox_list_conversations, models.InboxListConversationsBody(user=current_user(), limit=20))
    return {conversation.with_: conversation.unread for conversation in page.items}


@app.post("/read")
def mark_as_read() -> dict[str, int]:
    change(inbox_mark_as_read, models.InboxMarkAsReadBody(user=current_user(), with_=GROUP))
    return count_unread()


@app.post("/remove")
def remove_and_mute() -> dict[str, str]:
    if current_user() != MODERATOR:
        abort(403)
    message = call(message_get, models.MessageGetBody(archive=GROUP, id=request.form["id"]))
    change(message_remove, models.MessageRemoveBody(archive=GROUP, id=message.stanza_id))
    if message.sender not in (GROUP, MODERATOR):
        change(muc_light_mute_member, models.MucLightMuteMemberBody(room=GROUP, user=message.sender, seconds=600))
        announce(f"{message.sender} is muted for ten minutes")
    return {"sender": message.sender}
