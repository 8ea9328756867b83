"""Stores that would pass a careless test. usage: flawed_stores.py CLASS [TIMEOUT_MS]"""

import sys
from typing import Any

from snowflk_store import MS, Node, Request, serve

TIMEOUT = int(float(sys.argv[2]) * MS) if len(sys.argv) > 2 else 0
TABLES: dict[int, dict[str, Any]] = {}


class Volatile(Node):
    """Node 1 serves from memory. That is correct, because nothing may crash."""

    messages = ["beat"]
    survives = {"down": 0, "down_for_good": 0, "clock_jumps": False}
    promoted = False

    def serves(self, request: Request) -> bool:
        return self.id == 1 or self.promoted

    def on_request(self, request: Request) -> None:
        if not self.serves(request):
            return self.not_done(request.id, 1)
        if request.operation == "write":
            self.stored[request.key] = request.value
        self.reply(request.id, request.operation == "write" or self.stored.get(request.key))


class NoRestarts(Volatile):
    survives = {**Volatile.survives, "restarts": False}

    def on_start(self) -> None:
        self.write("never read", 1)


class Unreached(Volatile):
    states = ["compacted"]


class AnswersTwice(Volatile):
    def on_request(self, request: Request) -> None:
        super().on_request(request)
        self.not_done(request.id)


class CasNeverMatches(Volatile):
    operations = ["read", "write", "cas"]

    def on_request(self, request: Request) -> None:
        if request.operation != "cas" or self.id != 1:
            super().on_request(request)
        elif self.stored.get(request.key) == request.expected:
            self.not_done(request.id)
        else:
            self.reply(request.id, False)


class Refusing(Volatile):
    def serves(self, request: Request) -> bool:
        return False


class Late(Volatile):
    """Serves only after the timeout."""

    def on_start(self) -> None:
        self.ready = self.now + TIMEOUT

    def serves(self, request: Request) -> bool:
        return self.id == 1 and self.now >= self.ready


class LateReads(Late):
    def serves(self, request: Request) -> bool:
        return super().serves(request) or (self.id == 1 and request.operation == "write")


class Global(Volatile):
    """Survives crashes only because of a global variable."""

    survives = {"down_for_good": 0}

    def on_start(self) -> None:
        if not self.restarted:
            TABLES[self.id] = {}
        self.stored = TABLES.setdefault(self.id, {})


class SharedCounter(Volatile):
    """Its nodes share a global variable, which no client can observe."""

    def on_start(self) -> None:
        TABLES.clear()

    def on_request(self, request: Request) -> None:
        TABLES[request.id] = {}
        self.write("requests", len(TABLES))
        super().on_request(request)


class SplitBrain(Volatile):
    """A backup that hears nothing for the timeout serves too, without any data."""

    def on_start(self) -> None:
        self.set_timer("timer", 1 if self.id == 1 else TIMEOUT)

    def on_message(self, sender: int, name: str, body: Any) -> None:
        if self.id != 1:
            self.set_timer("timer", TIMEOUT)

    def on_timer(self, name: str) -> None:
        self.promoted = True
        if self.id == 1:
            self.broadcast("beat", 0)
            self.set_timer("timer", TIMEOUT // 4)


class TickingSplitBrain(Volatile):
    """The same bug, but no timer reveals the timeout."""

    ticks = heard = 0

    def on_start(self) -> None:
        self.set_timer("tick", TIMEOUT // 12)

    def on_message(self, sender: int, name: str, body: Any) -> None:
        self.heard = self.ticks

    def on_timer(self, name: str) -> None:
        self.ticks += 1
        self.promoted |= self.ticks > self.heard + 12
        if self.id == 1 and self.ticks % 3 == 0:
            self.broadcast("beat", 0)
        self.on_start()


class RareTimer(Volatile):
    def on_start(self) -> None:
        self.set_timer("rare", TIMEOUT)
        self.on_timer("tick")

    def on_timer(self, name: str) -> None:
        self.set_timer("tick", 50 * MS)


serve(globals()[sys.argv[1]])
