"""Paxos for each key. A key has a sequence of slots, and one instance of Paxos decides each slot.

A decree is [id of a request, value of the key after it]. Each node is proposer, acceptor and
learner. A read takes a slot too.

MISTAKE=promise_not_stored  An acceptor keeps its promise only in memory.
MISTAKE=ignores_accepted    A proposer proposes its own decree, whatever was accepted before.
MISTAKE=old_answer          An answer to an older ballot counts for the current one.
"""

import os
import sys
from collections import defaultdict
from dataclasses import dataclass, field
from operator import itemgetter
from typing import Any

from snowflk_store import MS, Node, Request, serve

MISTAKE = os.environ.get("MISTAKE", "")
NO_BALLOT = [0, 0]  # A ballot is [round, request ID], so it is unique across restarts.


@dataclass
class Key:
    slot: int = 1  # the first slot that this node has not learned
    last: Any = (0, None)  # the decree of the previous slot
    queue: list[Request] = field(default_factory=list)
    # Proposer state for the request at the head of the queue.
    round: int = 0
    beaten_by: int = 0  # the highest round seen from a competing proposer
    awaits: str = ""  # "promise" or "accepted"
    answers: dict[int, Any] = field(default_factory=dict)
    decree: Any = None


class Paxos(Node):
    messages = ["prepare", "promise", "accept", "accepted", "refusal", "chosen"]
    operations = ["read", "write", "cas"]
    states = ["a promise replaces another", "an accepted decree is adopted", "slots are skipped"]

    def on_start(self) -> None:
        self.keys: dict[str, Key] = defaultdict(Key)
        self.slots = self.stored  # "KEY/SLOT": [promised ballot, accepted ballot, accepted decree]
        self.show("acceptor")

    def on_message(self, sender: int, name: str, body: Any) -> None:
        key = self.keys[body["key"]]
        if name == "chosen":
            self.learn(body["key"], body["slot"], body["decree"])
        elif name not in ("prepare", "accept"):
            if key.queue and body["slot"] == key.slot:
                self.count(sender, name, body)
        elif body["slot"] < key.slot:
            self.send(sender, "chosen", dict(key=body["key"], slot=key.slot - 1, decree=key.last))
        else:
            self.vote(sender, name, body)

    # The proposer

    def on_request(self, request: Request) -> None:
        queue = self.keys[request.key].queue
        if len(queue) == 3:
            self.not_done(queue.pop().id)
        queue.append(request)
        if len(queue) == 1:
            self.prepare(request.key)

    def on_timer(self, name: str) -> None:
        self.prepare(name)

    def prepare(self, name: str) -> None:
        key = self.keys[name]
        key.round, key.awaits, key.answers = max(key.round, key.beaten_by) + 1, "promise", {}
        ballot = [key.round, key.queue[0].id]
        self.broadcast("prepare", dict(key=name, slot=key.slot, ballot=ballot))
        self.set_timer(name, 50 * MS + self.random % (150 * MS))  # Jitter prevents livelock.

    def count(self, sender: int, name: str, body: Any) -> None:
        key = self.keys[body["key"]]
        request = key.queue[0]
        ballot = [key.round, request.id]
        if name == "refusal":
            key.beaten_by = max(key.beaten_by, body["promised"][0])
        if name != key.awaits or (body["ballot"] != ballot and MISTAKE != "old_answer"):
            return
        if name == "promise":
            self.rely_on_promise(sender, f"{request.key}/{key.slot}", ballot, body["accepted"][0])
        key.answers[sender] = body.get("accepted")
        if len(key.answers) < self.majority:
            return
        about = dict(key=request.key, slot=key.slot)
        if name == "accepted":
            self.broadcast("chosen", dict(about, decree=key.decree))
            return
        _, key.decree = max(key.answers.values(), key=itemgetter(0))
        if key.decree and MISTAKE != "ignores_accepted":
            self.reached("an accepted decree is adopted")
        else:
            writes = result_of(request, key.last[1]) is True
            key.decree = [request.id, request.value if writes else key.last[1]]
        key.awaits, key.answers = "accepted", {}
        self.broadcast("accept", dict(about, ballot=ballot, decree=key.decree))

    # The acceptor

    def vote(self, sender: int, name: str, body: Any) -> None:
        slot, ballot = f"{body['key']}/{body['slot']}", body["ballot"]
        promised, *accepted = self.slots.get(slot, [NO_BALLOT, NO_BALLOT, None])
        if ballot < promised:
            self.send(sender, "refusal", dict(body, promised=promised))
            return
        if NO_BALLOT < promised < ballot:
            self.reached("a promise replaces another")
        self.slots[slot] = [ballot, *([ballot, body["decree"]] if name == "accept" else accepted)]
        if name == "accept" or MISTAKE != "promise_not_stored":
            self.write(slot, self.slots[slot])
        self.show("acceptor", slot=slot, promised=ballot, accepted=self.slots[slot][2])
        self.when_durable(self.rely_on_promise, self.id, slot, ballot, accepted[0])
        if name == "accept":
            self.when_durable(self.send, sender, "accepted", body)
        else:
            self.when_durable(self.send, sender, "promise", dict(body, accepted=accepted))

    def rely_on_promise(self, acceptor: int, slot: str, ballot: Any, last: Any) -> None:
        """Asserts, on both acceptor and proposer, that the promised state never changes."""
        if last < ballot:
            self.agree(f"the last ballot below {ballot} that n{acceptor} accepts in {slot}", last)

    # The learner

    def learn(self, name: str, slot: int, decree: Any) -> None:
        self.agree(f"{name}/{slot}", decree)
        key = self.keys[name]
        if slot < key.slot:
            return
        if slot > key.slot:
            self.reached("slots are skipped")
            if key.decree:  # Outcome unknown: it may have been chosen in a skipped slot.
                del key.queue[0]
        elif key.queue and key.queue[0].id == decree[0]:
            self.reply(decree[0], result_of(key.queue.pop(0), key.last[1]))
        self.keys[name] = Key(slot + 1, decree, key.queue)
        if key.queue:
            self.prepare(name)
        else:
            self.cancel_timer(name)


def result_of(request: Request, before: "str | None") -> "str | bool | None":
    if request.operation == "read":
        return before
    return request.operation == "write" or before == request.expected


if MISTAKE and f"MISTAKE={MISTAKE} " not in __doc__:
    sys.exit(f"There is no MISTAKE={MISTAKE}.")
serve(Paxos)
