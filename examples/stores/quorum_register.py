"""A quorum register, after Attiya, Bar-Noy and Dolev (ABD). It has no leader and no cas.

Each value has a tag. An operation asks a majority for the newest tag, and then stores a value on a
majority: a write stores its own with a higher tag, and a read writes back what it found.

MISTAKE=no_write_back  A read answers without storing what it has found.
MISTAKE=not_durable    A replica confirms a value before it is durable.
"""

import os
import sys
from dataclasses import dataclass, field
from typing import Any

from snowflk_store import MS, Node, Request, serve

MISTAKE = os.environ.get("MISTAKE", "")
MISSING = [[0, 0], None]  # [tag, value]; a tag is [counter, id of the write]


@dataclass
class Operation:
    request: Request
    phase: str = "query"  # and then "store"
    tagged: Any = None
    answers: dict[int, Any] = field(default_factory=dict)  # replies in this phase, by node
    tries: int = 0


class Register(Node):
    messages = ["query", "query_reply", "store", "store_reply"]
    states = ["replicas differ", "a late value is ignored"]

    def on_start(self) -> None:
        self.tagged = self.stored  # key -> [tag, value]
        self.open: dict[int, Operation] = {}
        self.show_values()

    def show_values(self) -> None:
        first = sorted(self.tagged.items())[:3]
        self.show("replica", **{key: f"{value} (tag {tag[0]})" for key, (tag, value) in first})

    def on_request(self, request: Request) -> None:
        self.open[request.id] = Operation(request)
        self.ask(self.open[request.id])

    def ask(self, operation: Operation) -> None:
        request = operation.request
        body = {"id": request.id, "key": request.key}
        if operation.phase == "store":
            body["tagged"] = operation.tagged
        for node in self.nodes:
            if node not in operation.answers:
                self.send(node, operation.phase, body)
        self.set_timer(str(request.id), 100 * MS)

    def on_timer(self, name: str) -> None:
        operation = self.open[int(name)]
        operation.tries += 1
        if operation.tries < 5:
            self.ask(operation)
            return
        del self.open[int(name)]
        if operation.phase == "query":  # Past this phase, a write may still take effect.
            self.not_done(int(name))

    def on_message(self, sender: int, name: str, body: Any) -> None:
        if name == "query":
            tagged = self.tagged.get(body["key"], MISSING)
            self.send(sender, "query_reply", {"id": body["id"], "tagged": tagged})
        elif name == "store":
            self.store(body["key"], body["tagged"])
            if MISTAKE == "not_durable":
                self.send(sender, "store_reply", {"id": body["id"]})
            else:
                self.when_durable(self.send, sender, "store_reply", {"id": body["id"]})
        elif (operation := self.open.get(body["id"])) and name == operation.phase + "_reply":
            operation.answers[sender] = body.get("tagged")
            if len(operation.answers) == self.majority:
                self.end_phase(operation)

    def store(self, key: str, tagged: Any) -> None:
        own_tag = self.tagged.get(key, MISSING)[0]
        if tagged[0] < own_tag:
            self.reached("a late value is ignored")
        elif tagged[0] > own_tag:
            self.tagged[key] = tagged
            self.write(key, tagged)
            self.show_values()

    def end_phase(self, operation: Operation) -> None:
        request = operation.request
        reads = request.operation == "read"
        if operation.phase == "query":
            newest = max(operation.answers.values())
            if newest != min(operation.answers.values()):
                self.reached("replicas differ")
            operation.tagged = newest if reads else [[newest[0][0] + 1, request.id], request.value]
            if not (reads and MISTAKE == "no_write_back"):
                operation.phase, operation.answers = "store", {}
                self.ask(operation)
                return
        del self.open[request.id]
        self.cancel_timer(str(request.id))
        self.reply(request.id, operation.tagged[1] if reads else True)


if MISTAKE and f"MISTAKE={MISTAKE} " not in __doc__:
    sys.exit(f"There is no MISTAKE={MISTAKE}.")
serve(Register)
