"""A key-value server that answers the lines "GET key" and "SET key value". It has one bug."""
import os
import socketserver
import sys
import threading

values: dict[str, str] = {}
lock = threading.Lock()


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        try:
            while (line := self.rfile.readline()).endswith(b"\n"):
                self.wfile.write(execute(*line.decode().split()).encode() + b"\n")
        except ConnectionError:
            pass


def execute(command: str, key: str, value: str = "") -> str:
    with lock:
        if command == "GET":
            return values.get(key, "")
        log.write(f"{key} {value}\n".encode())
        log.flush()
        # The bug: os.fsync(log.fileno()) is missing here.
        values[key] = value
        return "OK"


def recover() -> None:
    log.seek(0)
    complete = log.read().rpartition(b"\n")
    log.truncate(len(complete[0] + complete[1]))  # A power cut may have torn the last record.
    os.fsync(log.fileno())  # A killed process may have left records that are not yet durable.
    for record in complete[0].decode().splitlines():
        key, value = record.split()
        values[key] = value


with open("values.log", "a+b") as log:
    recover()
    socketserver.ThreadingTCPServer.allow_reuse_address = True
    socketserver.ThreadingTCPServer((sys.argv[1], 7000), Handler).serve_forever()
