"""A client of etcd's JSON gateway."""
import base64
import json
import socket
from typing import Any

from history import TIMEOUT, run_workload


class Etcd:
    def __init__(self, address: str) -> None:
        self.socket = socket.create_connection((address, 2379), TIMEOUT)
        self.replies = self.socket.makefile("rb")

    def get(self, key: str) -> str | None:
        found = self.post("range", key=key).get("kvs")
        return base64.b64decode(found[0]["value"]).decode() if found else None

    def set(self, key: str, value: str) -> None:
        self.post("put", key=key, value=value)

    def close(self) -> None:
        self.replies.close()
        self.socket.close()

    def post(self, method: str, **fields: str) -> Any:
        body = json.dumps({name: base64.b64encode(text.encode()).decode()
                           for name, text in fields.items()})
        self.socket.sendall(f"POST /v3/kv/{method} HTTP/1.1\r\nHost: etcd\r\n"
                            f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
        if b" 200 " not in (status := self.replies.readline()):
            raise OSError(status)
        length = 0
        while (header := self.replies.readline()).strip():
            if header.lower().startswith(b"content-length:") and header.endswith(b"\n"):
                length = int(header.split(b":")[1])
        if length == 0 or len(reply := self.replies.read(length)) < length:
            raise OSError("the connection has ended")
        return json.loads(reply)


run_workload(Etcd)
