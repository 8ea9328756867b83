"""The client of server.py. Change this class to speak your server's protocol."""
import socket

from history import TIMEOUT, run_workload


class Connection:
    """Raises OSError if a request may still take effect, and history.Refused if it never will."""

    def __init__(self, address: str) -> None:
        self.socket = socket.create_connection((address, 7000), TIMEOUT)
        self.replies = self.socket.makefile("rb")

    def get(self, key: str) -> str | None:
        return self.request(f"GET {key}") or None

    def set(self, key: str, value: str) -> None:
        self.request(f"SET {key} {value}")

    def close(self) -> None:
        self.replies.close()
        self.socket.close()

    def request(self, line: str) -> str:
        self.socket.sendall(line.encode() + b"\n")
        if not (reply := self.replies.readline()).endswith(b"\n"):
            raise OSError("the connection has ended")
        return reply.decode().strip()


run_workload(Connection)
