"""A primary with backups and a lease. The primary serves reads locally.

It sends its whole state with each write and heartbeat. A backup that confirms one votes for nobody
else for the time LEASE. A new primary needs the votes of a majority, and takes their newest state.

MISTAKE=read_after_pause  A timer ends the lease, and a read does not look at the clock.
MISTAKE=early_answer      The primary answers before the backups have the write.
"""

import os
import sys
from operator import itemgetter
from typing import Any

from snowflk_store import MS, Node, Request, serve

MISTAKE = os.environ.get("MISTAKE", "")
LEASE = 200 * MS


class Server(Node):
    messages = ["elect", "elect_reply", "update", "update_reply"]
    operations = ["read", "write", "cas"]
    survives = {"clock_jumps": False, "drift_ppm": 50_000}
    states = ["a primary takes over", "a primary is deposed", "a lease has ended"]

    def on_start(self) -> None:
        # The last digit of a view is the id of its primary. A version is [view, count of writes].
        self.view, self.version, self.data = self.stored.get("state", [0, [0, 0], {}])
        self.role = "backup"
        self.bound_until = self.now + LEASE if self.restarted else 0  # Honor a pre-crash lease.
        self.answers: dict[int, Any] = {}  # by node: its vote, later its acknowledgment
        self.lease_until = 0
        self.waiting: list[tuple[Any, int, Any]] = []  # version, id of a request, result
        self.set_timer("election", self.id * 20 * MS)
        self.show_state()

    def show_state(self) -> None:
        self.show(self.role, view=self.view, data=self.data)

    def save(self) -> None:
        self.write("state", [self.view, self.version, self.data])
        self.show_state()

    def on_timer(self, name: str) -> None:
        if name == "lease":
            self.lease_until = 0
            self.reached("a lease has ended")
        elif name == "heartbeat":
            self.update()
        else:
            self.wait_for_primary()
            self.send(self.id, "elect", {"view": self.view // 10 * 10 + 10 + self.id})

    def wait_for_primary(self) -> None:
        self.set_timer("election", LEASE + self.random % LEASE)

    def enter(self, view: int) -> None:
        if self.role == "primary":
            self.reached("a primary is deposed")
            self.cancel_timer("heartbeat")
            self.cancel_timer("lease")
        self.view, self.role = view, "backup"
        self.answers, self.lease_until, self.waiting = {}, 0, []
        self.wait_for_primary()

    def on_message(self, sender: int, name: str, body: Any) -> None:
        if name == "update":
            self.on_update(sender, body)
        elif name == "elect":
            self.on_elect(sender, body["view"])
        elif body["view"] > self.view:
            self.enter(body["view"])
            self.save()
        elif body["view"] == self.view:
            if name == "elect_reply" and self.role == "candidate":
                self.on_vote(sender, body)
            elif name == "update_reply" and self.role == "primary" and "sent" in body:
                self.on_confirmation(sender, body)

    # A backup

    def on_elect(self, sender: int, view: int) -> None:
        if view <= self.view or self.now < self.bound_until:
            return
        self.enter(view)
        self.role = "candidate" if sender == self.id else "backup"
        self.save()
        vote = dict(view=view, version=self.version, data=self.data)
        self.when_durable(self.send, sender, "elect_reply", vote)
        if sender == self.id:  # Persist the view first, so that a restart cannot reuse it.
            self.when_durable(self.broadcast, "elect", {"view": view})

    def on_update(self, sender: int, body: Any) -> None:
        view = body["version"][0]
        if view < self.view:
            self.send(sender, "update_reply", {"view": self.view})
            return
        if view > self.view:
            self.enter(view)
        if body["version"] > self.version:
            self.version, self.data = body["version"], body["data"]
            self.save()
        self.bound_until = self.now + LEASE
        self.wait_for_primary()
        confirmation = dict(view=view, version=self.version, sent=body["sent"])
        self.when_durable(self.send, sender, "update_reply", confirmation)

    # The primary

    def on_vote(self, sender: int, vote: Any) -> None:
        self.answers[sender] = vote
        if len(self.answers) < self.majority:
            return
        self.data = max(self.answers.values(), key=itemgetter("version"))["data"]
        self.role, self.version, self.answers = "primary", [self.view, 0], {}
        self.reached("a primary takes over")
        self.save()
        self.update()

    def update(self) -> None:
        self.broadcast("update", dict(version=self.version, data=self.data, sent=self.now))
        self.set_timer("heartbeat", LEASE // 3)

    def of_majority(self, place: int) -> Any:
        return sorted(answer[place] for answer in self.answers.values())[-self.majority]

    def on_confirmation(self, sender: int, body: Any) -> None:
        confirmed = [body["sent"], body["version"]]
        self.answers[sender] = max(confirmed, self.answers.get(sender, confirmed))
        if len(self.answers) < self.majority:
            return
        # The lease starts at the send time. Each of the two clocks may drift by 5 %.
        end = self.of_majority(0) + LEASE * 9 // 10
        if end > self.now:
            self.lease_until = end
            self.set_timer("lease", end - self.now)
        self.answer()

    def answer(self) -> None:
        safe = self.version if MISTAKE == "early_answer" else self.of_majority(1)
        while self.waiting and self.waiting[0][0] <= safe:
            _, request_id, result = self.waiting.pop(0)
            self.reply(request_id, result)

    def on_request(self, request: Request) -> None:
        if self.lease_until <= (0 if MISTAKE == "read_after_pause" else self.now):
            self.not_done(request.id, self.view % 10 if self.role == "backup" else 0)
            return
        result = self.data.get(request.key)
        if request.operation != "read":
            result = request.operation == "write" or result == request.expected
        if result is True:
            self.version = [self.view, self.version[1] + 1]
            self.data = {**self.data, request.key: request.value}
            self.save()
            self.update()
        self.waiting.append((self.version, request.id, result))
        self.answer()


if MISTAKE and f"MISTAKE={MISTAKE} " not in __doc__:
    sys.exit(f"There is no MISTAKE={MISTAKE}.")
serve(Server)
