"""Connects a Raft to `snowflk sim --node`. You need not change this file."""

import json
import sys
import traceback
from typing import Any

Entry = tuple[int, str]  # (term, command); a no-op has the command ""


class Node:
    """One server, from its start to its crash. Times are microseconds; indexes begin at 1."""

    messages = ["request_vote", "request_vote_reply", "append_entries", "append_entries_reply"]
    survives: dict[str, object] = {}  # the fault model, such as {"reordering": False}

    def __init__(self, start: dict[str, Any]) -> None:
        self.id: int = start["id"]
        self.peers = [peer for peer in range(1, start["nodes"] + 1) if peer != self.id]
        self.heartbeat: int = start["heartbeat"]
        self.now = self.random = 0  # Set per input. Use no other clock or randomness.
        # The simulator checks the next six fields. The first three are loaded from storage.
        self.term: int = start["term"]
        self.vote: int = start["vote"]  # 0 if it has not voted
        self.log: list[Entry] = [(term, command) for term, command in start["log"]]
        self.role = "follower"  # or pre_candidate, candidate, leader
        self.commit = self.leader = 0
        self._timeouts = range(start["election_min"], start["election_max"] + 1)
        self._shown = self.log.copy()
        self._calls: list[str] = []

    def on_start(self) -> None: ...
    def on_timeout(self) -> None: ...
    def on_message(self, sender: int, name: str, body: Any) -> None: ...
    def on_proposal(self, command: str) -> None: ...
    def on_written(self, number: int) -> None: ...

    def replication_progress(self) -> list[tuple[int, int, int]]:
        """Override this to have a leader's (follower, next index, match index) rows checked."""
        return []

    def call(self, *call: object) -> None:
        self._calls.append(json.dumps(call))

    def election_timeout(self) -> int:
        return self._timeouts[self.random % len(self._timeouts)]

    def wake_in(self, span: int) -> None:
        self.call("wake_at", self.now + span)  # Resets the node's single timer.

    def send(self, to: int, name: str, body: object) -> None:
        self.call("send", to, name, body)

    def store_vote(self) -> None:
        self.call("store_vote", self.term, self.vote)

    def store_log(self, first: int) -> None:
        self.call("store_entries", first, self.log[first - 1 :])

    def _step(self, given: dict[str, Any]) -> str:
        self.now, self.random, self._calls = given["now"], given["random"], []
        fields = ("from", "name", "body", "command", "number")
        getattr(self, "on_" + given["type"])(*[given[key] for key in fields if key in given])
        state = dict(step=given["step"], role=self.role, term=self.term, vote=self.vote)
        state.update(commit=self.commit, leader=self.leader)
        if self.role == "leader" and (progress := self.replication_progress()):
            state["progress"] = progress
        if self.log != self._shown:
            kept = len(self._shown) if self.log[: len(self._shown)] == self._shown else 0
            state["log"] = [kept + 1, self.log[kept:]]
            self._shown = self.log.copy()
        return '{"do":[' + ",".join(self._calls) + "]," + json.dumps(state)[1:]


def serve(kind: type[Node]) -> None:
    out, sys.stdout = sys.stdout, sys.stderr  # Redirects print() to the story (the event log).
    optional = {"survives": kind.survives} if kind.survives else {}
    print(json.dumps({"protocol": 1, "messages": kind.messages, **optional}), file=out, flush=True)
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
