"""The backend of "Chat for your product": login, a group, a webhook and moderation."""
import os
import time
import uuid
from typing import Any

import httpx
import jwt
from flask import Flask, abort, request
from meerkat_admin_api_client import AuthenticatedClient, models
from meerkat_admin_api_client.api.account import account_provision_user
from meerkat_admin_api_client.api.message import message_get, message_remove
from meerkat_admin_api_client.api.muc_light import (
    muc_light_create_room,
    muc_light_mute_member,
    muc_light_send_system_message,
)
from standardwebhooks import Webhook, WebhookVerificationError

DOMAIN = "localhost"
GROUP = f"team@muclight.{DOMAIN}"
SECRET = os.environ["MEERKAT__AUTH__JWT__SECRET"]
WEBHOOK = Webhook(os.environ["MEERKAT__WEBHOOK__0__SECRET"])
# Replace these with your product's users and its password check.
PASSWORDS = {"ann": "ann-demo", "bob": "bob-demo", "sam": "sam-demo"}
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
    token = request.authorization.get("password", "") if request.authorization else ""
    try:
        return str(jwt.decode(token, SECRET, algorithms=["HS256"])["sub"])
    except jwt.InvalidTokenError:
        abort(401)


@app.cli.command("create-group")
def create_group() -> None:
    members = [f"{name}@{DOMAIN}" for name in PASSWORDS]
    for member in members:
        call(account_provision_user, models.AccountProvisionUserBody(user=member))
    name, service = GROUP.split("@")
    room = models.MucLightCreateRoomBody(id=name, muc_domain=service, name="Team", owner=MODERATOR, members=members)
    print(change(muc_light_create_room, room).jid)
    announce("Welcome to the team")


def announce(text: str) -> None:
    change(muc_light_send_system_message, models.MucLightSendSystemMessageBody(room=GROUP, body=text))


@app.post("/login")
def log_in() -> dict[str, Any]:
    name = request.get_json()["name"]
    if name not in PASSWORDS or PASSWORDS[name] != request.get_json()["password"]:
        abort(401)
    # The full JID ties the token to one tenant. With `iat`, `account recover` can end it.
    jid, now = f"{name}@{DOMAIN}", int(time.time())
    token = jwt.encode({"sub": jid, "iat": now, "exp": now + 3600}, SECRET)
    return {"jid": jid, "token": token, "group": GROUP, "isModerator": jid == MODERATOR}


@app.post("/hook")
def receive_events() -> dict[str, str]:
    try:
        events = WEBHOOK.verify(request.get_data(), dict(request.headers))["events"]
    except WebhookVerificationError:
        abort(401)  # After 400, the server would drop the events.
    # An event can arrive twice. Before you act on one, deduplicate by `event` and `id`.
    for event in events:
        if event["kind"] == "message":
            print(f"{event['sender']} wrote {event['body']!r}", flush=True)
    return {}


@app.post("/delete")
def delete_own_message() -> dict[str, str]:
    # With `sender`, another author's message gets 404.
    change(message_remove, models.MessageRemoveBody(archive=GROUP, id=request.get_json()["id"], sender=current_user()))
    return {}


@app.post("/remove")
def remove_and_mute() -> dict[str, str]:
    if current_user() != MODERATOR:
        abort(403)
    message = call(message_get, models.MessageGetBody(archive=GROUP, id=request.get_json()["id"]))
    change(message_remove, models.MessageRemoveBody(archive=GROUP, id=message.stanza_id))
    if message.sender not in (GROUP, MODERATOR):
        change(muc_light_mute_member, models.MucLightMuteMemberBody(room=GROUP, user=message.sender, seconds=600))
        announce(f"{message.sender} is muted for ten minutes")
    return {}
