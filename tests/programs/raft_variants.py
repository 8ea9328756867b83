"""Variants of the example Raft. usage: raft_variants.py CLASS [SURVIVES_AS_JSON]"""

import json
import os
import sys
import time
from typing import Any

from my_raft import Body, MyRaft
from snowflk_node import Node, serve


class Idle(Node):
    """Does nothing, so its runs are cheap."""


class Slow(MyRaft):
    """Ignores the timeouts that the simulator offers."""

    def on_start(self) -> None:
        self.heartbeat = 1_000_000
        super().on_start()

    def election_timeout(self) -> int:
        return 3_000_000 + self.random % 3_000_000


class Sluggish(MyRaft):
    """Takes real time for each message."""

    def on_message(self, sender: int, name: str, body: Body) -> None:
        time.sleep(0.01)
        super().on_message(sender, name, body)


class Fifo(MyRaft):
    """Asserts that the messages of each connection arrive in order, and at most once."""

    def on_start(self) -> None:
        self.connection, self.sent = self.random, 0
        self.received: dict[int, int] = {}
        super().on_start()

    def tell(self, to: int, name: str, **fields: Any) -> None:
        self.sent += 1
        super().tell(to, name, connection=self.connection, number=self.sent, **fields)

    def on_message(self, sender: int, name: str, body: Body) -> None:
        assert body["number"] > self.received.get(body["connection"], 0), "out of order"
        self.received[body["connection"]] = body["number"]
        super().on_message(sender, name, body)


class Reporting(MyRaft):
    def replication_progress(self) -> list[tuple[int, int, int]]:
        return [(peer, self.next[peer], self.match[peer]) for peer in self.peers]


class FallingCommit(MyRaft):
    """A follower forgets its commit index whenever it gets new entries."""

    def on_append_entries(self, sender: int, body: Body) -> None:
        super().on_append_entries(sender, body)
        if body["entries"]:
            self.commit = 0


class SendsFirst(MyRaft):
    """Stores last while it handles the input that $LATE names."""

    def store_last(self, name: str) -> None:
        if name == os.environ["LATE"]:
            self._calls.sort(key=lambda call: "store_" in str(call))

    def on_message(self, sender: int, name: str, body: Body) -> None:
        super().on_message(sender, name, body)
        self.store_last(name)

    def on_proposal(self, command: str) -> None:
        super().on_proposal(command)
        self.store_last("proposal")


class PingPong(MyRaft):
    """Answers each reply with another message."""

    def on_appended(self, sender: int, body: Body) -> None:
        super().on_appended(sender, body)
        self.send_entries(sender)


if len(sys.argv) > 2:
    Node.survives = json.loads(sys.argv[2])
serve(globals()[sys.argv[1]])
