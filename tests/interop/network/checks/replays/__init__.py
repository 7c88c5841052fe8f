"""A family's first day with each app: the requests that its source sends, and the answers that it requires.

Each replay signs up, logs in, creates a private group, invites, goes offline, is notified and catches up.
"""
import asyncio

from apps.app import App
from apps.components import PushService
from servers import Meerkat

INVITED_ONLY = "modules.register.open = false\n"


async def family(settings="", legacy=False):
    """Returns a server, a push service, two signed-up apps and the address of their group."""
    server, vendor = await asyncio.gather(Meerkat(INVITED_ONLY + settings).start(), PushService().start())
    ann, ben = [await App(server, name, legacy).sign_up() for name in ("ann", "ben")]
    return server, vendor, ann, ben, f"family@conference.{server.domain}"
