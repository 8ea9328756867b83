"""Connects a replicated store to `snowflk sim --node`. You need not change this file."""

import json
import sys
import traceback
from dataclasses import dataclass
from typing import Any, Callable

MS = 1000  # Times are whole microseconds.


@dataclass
class Request:
    id: int  # unique across all nodes within a run
    operation: str  # read, write or cas
    key: str
    value: str = ""  # the new value, for a write or a cas
    expected: str = ""  # A cas writes only if the key has this value.


class Node:
    """One node, from its start to its crash.

    Bodies and stored values are JSON: tuples come back as lists, the keys of a dict as sorted
    strings, and integers keep all their digits.
    """

    messages: list[str] = []  # names of all message types
    operations = ["read", "write"]  # add "cas" if compare-and-set is supported
    survives: dict[str, object] = {}  # fault model: restricts the faults that are injected
    states: list[str] = []  # coverage points, reported with reached()

    def __init__(self, start: dict[str, Any]) -> None:
        self.id: int = start["id"]
        self.nodes = list(range(1, start["nodes"] + 1))
        self.majority = len(self.nodes) // 2 + 1
        self.restarted: bool = start["restarted"]
        self.stored: dict[str, Any] = start["stored"]  # durable state at startup
        self.now = self.random = 0  # Set per input. Use no other clock or randomness.
        self._calls: list[str] = []
        self._waiting: list[list[Callable[[], object]]] = []  # callbacks per in-flight write

    def on_start(self) -> None: ...
    def on_request(self, request: Request) -> None: ...
    def on_message(self, sender: int, name: str, body: Any) -> None: ...
    def on_timer(self, name: str) -> None: ...

    def send(self, to: int, name: str, body: object) -> None:
        self._call("send", to, name, body)

    def broadcast(self, name: str, body: object) -> None:
        """The sender also receives the message, right after this step."""
        for node in self.nodes:
            self.send(node, name, body)

    def set_timer(self, name: str, after: int) -> None:
        self._call("set_timer", name, after)

    def cancel_timer(self, name: str) -> None:
        self._call("cancel_timer", name)

    def write(self, name: str, value: object) -> None:
        """Writes and removals become durable later, in order."""
        self._call("write", name, value)
        self._waiting.append([])

    def remove(self, name: str) -> None:
        self._call("remove", name)
        self._waiting.append([])

    def when_durable(self, then: Callable[..., object], *arguments: object) -> None:
        """Calls then(*arguments) once all writes so far are durable. Nothing is copied."""
        if self._waiting:
            self._waiting[-1].append(lambda: then(*arguments))
        else:
            then(*arguments)

    def reply(self, request_id: int, result: "str | bool | None") -> None:
        """The result is the value or None for a read, True for a write, and a bool for a cas."""
        self._call("reply", request_id, result)

    def not_done(self, request_id: int, other: int = 0) -> None:
        """The request will never take effect. Redirects the client to `other` or any node."""
        self._call("not_done", request_id, other)

    def agree(self, name: str, value: object) -> None:
        """Asserts that all nodes, at all times, report the same value for this name."""
        self._call("agree", name, value)

    def fail(self, text: str) -> None:
        self._call("fail", text)

    def reached(self, state: str) -> None:
        self._call("reached", state)

    def show(self, label: str, /, **fields: object) -> None:
        self._call("show", label, fields)

    def recovering(self, is_so: bool) -> None:
        """A recovering node counts toward the "down" limit, and must eventually clear this."""
        self._call("recovering", is_so)

    def _call(self, *call: object) -> None:
        self._calls.append(json.dumps(call))

    def _step(self, given: dict[str, Any]) -> str:
        self.now, self.random, self._calls = given["now"], given["random"], []
        if given["type"] == "written":
            for then in self._waiting.pop(0):
                then()
        elif given["type"] == "request":
            self.on_request(Request(**given["request"]))
        else:
            arguments = [given[key] for key in ("from", "name", "body") if key in given]
            getattr(self, "on_" + given["type"])(*arguments)
        return f'{{"step":{given["step"]},"do":[{",".join(self._calls)}]}}'


def serve(kind: type[Node]) -> None:
    out, sys.stdout = sys.stdout, sys.stderr  # Redirects print() to the story (the event log).
    greeting = {key: getattr(kind, key) for key in ("messages", "operations", "survives", "states")}
    print(json.dumps({"protocol": 1, "kind": "store", **greeting}), file=out, flush=True)
    nodes: dict[int, Node] = {}
    for line in sys.stdin:
        given = json.loads(line)
        if given["type"] == "stop":
            nodes.pop(given["node"], None)
            continue
        try:
            if given["type"] == "start":
                nodes[given["node"]] = kind(given)
            answer = nodes[given["node"]]._step(given)
        except Exception as error:
            traceback.print_exc()
            answer = json.dumps({"error": repr(error)})
        sys.stderr.flush()
        out.write(answer + "\n")
        out.flush()
