"""The example, with a method that runs the first argument after each proposal.

A further argument is run once, and may change the class.
"""

import sys

from my_raft import MyRaft
from snowflk_node import serve

NAMES = {name: __import__(name) for name in ("os", "random", "sys", "time")}


def raw(line):
    """Writes a line in place of the answer. STEP in it stands for the right first member."""
    sys.__stdout__.write(line.replace("STEP", f'"step": {Odd.step}') + "\n")
    sys.__stdout__.flush()
    sys.stdin.read()


class Odd(MyRaft):
    def _step(self, given):
        Odd.step = given["step"]
        return super()._step(given)

    def on_proposal(self, command):
        super().on_proposal(command)
        exec(sys.argv[1], {**NAMES, "self": self, "raw": raw})


class Late(MyRaft):
    """Its writes complete later, and its messages and commits wait for them."""

    begun = done = 0
    held = ()
    waits = True

    def call(self, name, *arguments):
        if name.startswith("store_"):
            self.begun += 1
        if name == "send" and self.done < self.begun and self.waits:
            self.held += ((self.begun, arguments),)
        else:
            super().call(name.replace("store_", "write_"), *arguments)

    def advance_commit(self):
        if self.role == "leader" and self.done == self.begun:
            super().advance_commit()

    def on_written(self, number):
        self.done = number
        while self.held and self.held[0][0] <= number:
            super().call("send", *self.held[0][1])
            self.held = self.held[1:]
        self.advance_commit()


exec("\n".join(sys.argv[2:]))
serve(Odd)
