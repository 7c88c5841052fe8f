"""Runs the programs of docs/integrate/extending.md with its configuration. Only ports and secrets are replaced."""
import json
import os
import re
import sys
import tomllib
from pathlib import Path

import pika
import pytest
from meerkat_tests import http
from meerkat_tests.daemon import Daemon, is_listening, spawn
from meerkat_tests.server import DOMAIN
from meerkat_tests.waiting import eventually
from meerkat_tests.xmpp import StanzaError
from ports import free_port
from support.rooms import muc_room
from support.webhook_receiver import body_of, new_secret, wait_until_drained

pytestmark = pytest.mark.long

PAGE = Path(__file__).parents[4] / "docs/integrate/extending.md"
LOOPBACK = "127.0.0.1"


class Example(Daemon):
    """The program under a heading. `ports` maps the page's ports to free ones, and it listens on `listens`."""

    program = "the example"

    def __init__(self, folder, heading, ports, listens=None):
        super().__init__(folder / "example")
        text = PAGE.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0].replace("whsec_...", new_secret())
        text = re.sub(r"\b\d{4}\b", lambda number: str(ports.get(int(number[0]), number[0])), text)
        blocks = dict(re.findall(r"```(\w+)\n(.*?)```", text, re.DOTALL))
        self.settings, self.source, self.port = tomllib.loads(blocks["toml"]), blocks["python"], ports.get(listens)
        self.secret = re.search('secret = "(.*)"', blocks["toml"])[1]
        assert len(self.source.splitlines()) < 50

    def launch(self):
        return spawn([sys.executable, "-c", self.source], self.log, env=os.environ | {"SECRET": self.secret})

    def is_ready(self):
        return self.port is None or is_listening(LOOPBACK, self.port)


class PortMapper(Daemon):
    """Erlang's epmd. The one that RabbitMQ starts by itself would outlive the test."""

    def __init__(self, folder):
        super().__init__(folder)
        self.port = free_port()

    def launch(self):
        return spawn(["epmd", "-address", LOOPBACK, "-port", str(self.port)], self.log)

    def is_ready(self):
        return is_listening(LOOPBACK, self.port)


class RabbitMq(Daemon):
    program, start_timeout = "RabbitMQ", 180

    def __init__(self, folder, port, mapper):
        super().__init__(folder)
        settings = {
            "NODENAME": "rabbit@localhost", "NODE_IP_ADDRESS": LOOPBACK, "NODE_PORT": port, "DIST_PORT": free_port(),
            "MNESIA_BASE": folder, "LOG_BASE": folder, "ENABLED_PLUGINS_FILE": folder / "plugins",
            # With this, the script becomes the Erlang VM, so that signals reach the broker.
            "ALLOW_INPUT": "true",
            "SERVER_ADDITIONAL_ERL_ARGS": "-noinput -kernel inet_dist_use_interface {127,0,0,1}",
        }
        self.port, self.environment = port, {f"RABBITMQ_{name}": str(value) for name, value in settings.items()}
        self.environment |= {"HOME": str(folder), "ERL_EPMD_PORT": str(mapper.port), "ERL_EPMD_ADDRESS": LOOPBACK}

    def launch(self):
        return spawn(["/usr/lib/rabbitmq/bin/rabbitmq-server"], self.log, env=os.environ | self.environment, cwd=self.folder)

    def is_ready(self):
        return is_listening(LOOPBACK, self.port)

    def take_all(self, queue):
        """Returns the messages in order, without those whose `message_id` is repeated."""
        messages = {}
        with pika.BlockingConnection(pika.ConnectionParameters(LOOPBACK, self.port)) as connection:
            channel = connection.channel()
            while (message := channel.basic_get(queue, auto_ack=True))[0]:
                messages[message[1].message_id] = json.loads(message[2])
        return list(messages.values())


def test_only_paying_users_enter_the_room(tmp_path, start_server, log_in):
    with Example(tmp_path, "Admit only paying users to a room", {8081: free_port()}, listens=8081) as example:
        # A busy machine can exceed the default.
        example.settings["modules"]["filter"]["timeout_ms"] = 30_000
        server = start_server(example.settings)
        room = server.call("muc/createInstantRoom", room=f"premium@conference.{DOMAIN}")["jid"]
        juliet, romeo = (log_in(server.account(name, is_exact=True)) for name in ("juliet", "romeo"))
        juliet.join(room, "Juliet")
        for attempt in (lambda: romeo.join(room, "Romeo"), lambda: romeo.mam(room)):
            with pytest.raises(StanzaError, match="This room is for subscribers"):
                attempt()
        romeo.join(muc_room(server), "Romeo")
        assert http.request(example.port, "POST", "/", {"check": "room_join"}).status == 401


def test_the_component_lists_a_users_own_orders(tmp_path, start_server, log_in):
    example = Example(tmp_path, "Answer your app's IQs", {5347: (port := free_port())})
    server = start_server(example.settings | {"listen": {"component": [{"port": port}]}})
    query = "<orders xmlns='urn:example:orders'/>"
    with example:
        juliet, romeo = (log_in(server.account(name, is_exact=True)) for name in ("juliet", "romeo"))
        eventually(lambda: juliet.ask("get", query).type == "result", example.log_text)
        assert [order.attrib for order in juliet.get(query, DOMAIN)] == [{"number": "1042", "status": "shipped"}]
        assert list(romeo.get(query)) == []
        inner = f"<iq xmlns='jabber:client' type='get' id='1' from='{juliet.jid}'>{query}</iq>"
        forwarded = f"<forwarded xmlns='urn:xmpp:forward:0'>{inner}</forwarded>"
        with pytest.raises(StanzaError, match="forbidden"):
            romeo.set(f"<delegation xmlns='urn:xmpp:delegation:2'>{forwarded}</delegation>", f"orders.{DOMAIN}")


def test_events_reach_rabbitmq_across_a_crash_of_the_broker(tmp_path, start_server, log_in):
    ports = {8082: free_port(), 5672: free_port()}
    with (
        Example(tmp_path, "Publish events to RabbitMQ", ports, listens=8082) as example,
        PortMapper(tmp_path / "epmd") as mapper,
        RabbitMq(tmp_path / "rabbitmq", ports[5672], mapper) as broker,
    ):
        server = start_server(example.settings)
        romeo = log_in(server.account("romeo"))
        wait_until_drained(server)
        # RabbitMQ 3.10 can lose a durable queue if it is killed just after the declaration.
        broker.stop()
        broker.start()
        juliet = log_in(server.account("juliet"))
        romeo.say(juliet.account.jid, "before the crash")
        juliet.hears("before the crash")
        wait_until_drained(server)
        broker.kill()
        romeo.say(juliet.account.jid, "during the outage")
        eventually(lambda: '" 503 ' in example.log_text(), "a failed request")
        broker.start()
        wait_until_drained(server, broker.start_timeout)
        events = broker.take_all("meerkat")
        assert [event["account"] for event in events[:2]] == [romeo.account.jid, juliet.account.jid]
        assert [body_of(event) for event in events[2:]] == ["before the crash", "during the outage"]
        assert http.request(example.port, "POST", "/", {"events": []}).status == 401
