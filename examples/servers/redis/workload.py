"""A client that asks a Sentinel for Redis's master, and then talks to that."""
import socket
from typing import Any

from history import TIMEOUT, Refused, run_workload


class Resp:
    def __init__(self, address: str, port: int) -> None:
        self.socket = socket.create_connection((address, port), TIMEOUT)
        self.replies = self.socket.makefile("rb")

    def get(self, key: str) -> str | None:
        # A former master keeps serving reads, so a careful client checks its role.
        value: str | None = self.call("GET", key)
        if self.call("ROLE")[0] != "master":
            raise Refused
        return value

    def set(self, key: str, value: str) -> None:
        self.call("SET", key, value)

    def close(self) -> None:
        self.replies.close()
        self.socket.close()

    def call(self, *words: str) -> Any:
        self.socket.sendall(" ".join(words).encode() + b"\r\n")
        return self.read_reply()

    def read_line(self) -> str:
        if not (line := self.replies.readline().decode()).endswith("\r\n"):
            raise OSError("the connection has ended")
        return line[:-2]

    def read_reply(self) -> Any:
        line = self.read_line()
        kind, text = line[0], line[1:]
        if kind == "-":
            raise Refused() if text.startswith(("READONLY", "LOADING")) else OSError(text)
        if text == "-1" and kind in "$*":
            return None
        if kind == "*":
            return [self.read_reply() for _ in range(int(text))]
        return self.read_line() if kind == "$" else text


def connect_to_master(address: str) -> Resp:
    sentinel = Resp(address, 26379)
    try:
        master, port = sentinel.call("SENTINEL", "get-master-addr-by-name", "main")
    finally:
        sentinel.close()
    return Resp(master, int(port))


run_workload(connect_to_master)
