"""What every client of a simulated server needs: threads that use a store and print a history.

snowflk starts the client on a machine of its own, and checks what it prints. Faults begin after the
first successful operation. When they are over, standard input ends, and the client reads every key.
"""
import itertools
import json
import os
import random
import sys
import threading
import time
import traceback
from collections.abc import Callable
from typing import Protocol

SERVERS = os.environ.get("SIM_PEERS", "127.0.0.1").split(",")
CLIENTS = int(os.environ.get("SIM_CLIENTS", "1"))
TIMEOUT = 1.0  # seconds, for each request


class Refused(Exception):
    """The server has promised that the request had no effect, and never will."""


class Connection(Protocol):
    """A connection to one server. After any exception but Refused, a write may take effect."""

    def get(self, key: str) -> str | None: ...
    def set(self, key: str, value: str) -> None: ...
    def close(self) -> None: ...


class Client:
    """Runs one operation at a time. After a failure, it connects to a random server."""

    def __init__(self, number: int, connect: Callable[[str], Connection]) -> None:
        self.number = number
        self.connect = connect
        self.connection: Connection | None = None
        self.last_error = ""

    def run(self, command: str, *args: str) -> bool:
        """Runs a GET or a SET, and returns whether it has succeeded."""
        try:
            self.connection = connection = self.connection or self.connect(random.choice(SERVERS))
        except (OSError, Refused) as error:
            self.log(error)
            return False
        self.report("invoke", command, args=args)
        try:
            if command == "GET":
                self.report("ok", command, reply=connection.get(*args))
            else:
                connection.set(*args)
                self.report("ok", command, reply={"status": "OK"})
            return True
        except (OSError, Refused) as error:
            had_no_effect = command == "GET" or isinstance(error, Refused)
            self.report("fail" if had_no_effect else "info", command)
            self.log(error)
            self.disconnect()
            return False

    def log(self, error: Exception) -> None:
        if repr(error) != self.last_error:
            self.last_error = repr(error)
            os.write(sys.stderr.fileno(), f"{self.last_error}\n".encode())

    def disconnect(self) -> None:
        if self.connection:
            self.connection.close()
        self.connection = None

    def report(self, kind: str, command: str, **fields: object) -> None:
        event = {"process": self.number, "type": kind, "f": command, **fields}
        os.write(sys.stdout.fileno(), json.dumps(event).encode() + b"\n")


def run_workload(connect: Callable[[str], Connection]) -> None:
    """`connect` gets the address of a server, and raises OSError or Refused if that fails."""
    faults_are_over = threading.Event()
    keys = ["k0"]
    values = itertools.count(1)  # Each value is written once, so a read names its write.

    def work(client: Client) -> None:
        while not faults_are_over.is_set():
            if random.random() < 0.1:  # More writes to an old key would hide an earlier loss.
                keys.append(f"k{len(keys)}")
            if random.random() < 0.1:  # Only a new connection finds a second leader.
                client.disconnect()
            key = random.choice(keys[-2:])
            request = ("SET", key, str(next(values))) if random.random() < 0.6 else ("GET", key)
            time.sleep(random.expovariate(10 / CLIENTS) + (0 if client.run(*request) else 0.1))

    def fail(arguments: threading.ExceptHookArgs) -> None:
        traceback.print_exception(arguments.exc_value)
        os._exit(1)

    threading.excepthook = fail
    clients = [Client(number, connect) for number in range(CLIENTS)]
    threads = [threading.Thread(target=work, args=(client,)) for client in clients]
    for thread in threads:
        thread.start()
    sys.stdin.read()
    faults_are_over.set()
    for thread in threads:
        thread.join()
    clients[0].disconnect()
    for key in keys:
        while not clients[0].run("GET", key):
            time.sleep(0.2)
