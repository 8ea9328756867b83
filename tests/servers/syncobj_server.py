"""A PySyncObj cluster behind the protocol of the starter's server.py. Reads go through the log."""
import os
import socketserver

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated_sync

ADDRESS = os.environ["SIM_IP"]


class Store(SyncObj):
    def __init__(self):
        others = [f"{peer}:7101" for peer in os.environ["SIM_PEERS"].split(",") if peer != ADDRESS]
        super().__init__(f"{ADDRESS}:7101", others, SyncObjConf(journalFile="journal"))
        self.values = {}

    @replicated_sync(timeout=1)
    def execute(self, command, key, value=""):
        if command == "GET":
            return self.values.get(key, "")
        self.values[key] = value
        return "OK"


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        try:
            while (line := self.rfile.readline()).endswith(b"\n"):
                self.wfile.write(store.execute(*line.decode().split()).encode() + b"\n")
        except (ConnectionError, SyncObjException):
            pass


store = Store()
socketserver.ThreadingTCPServer((ADDRESS, 7000), Handler).serve_forever()
