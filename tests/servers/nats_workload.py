"""A client of NATS JetStream: each key is a subject of one stream on disk."""
import base64
import json
import socket

from history import SERVERS, TIMEOUT, Refused, run_workload

NO_MESSAGE = 10037


class Nats:
    has_stream = False

    def __init__(self, address):
        self.socket = socket.create_connection((address, 4222), TIMEOUT)
        self.lines = self.socket.makefile("rb")
        self.inbox = "inbox.%s.%d" % (address.replace(".", "_"), self.socket.getsockname()[1])
        self.socket.sendall(b'CONNECT {"verbose":false}\r\nSUB %s 1\r\n' % self.inbox.encode())
        if not Nats.has_stream:
            stream = {"name": "keys", "subjects": ["keys.*"], "num_replicas": len(SERVERS)}
            if "error" in self.request("$JS.API.STREAM.CREATE.keys", json.dumps(stream)):
                raise Refused
            Nats.has_stream = True

    def get(self, key):
        query = json.dumps({"last_by_subj": "keys." + key})
        reply = self.request("$JS.API.STREAM.MSG.GET.keys", query)
        if "message" in reply:
            return base64.b64decode(reply["message"]["data"]).decode()
        # Error 10059 says that the stream is gone, and with it all messages.
        if reply["error"].get("err_code") not in (NO_MESSAGE, 10059):
            raise OSError(reply)
        return None

    def set(self, key, value):
        if "error" in self.request("keys." + key, value):
            raise OSError("not stored")

    def close(self):
        self.lines.close()
        self.socket.close()

    def request(self, subject, text):
        self.socket.sendall(f"PUB {subject} {self.inbox} {len(text)}\r\n{text}\r\n".encode())
        while not (line := self.lines.readline()).startswith(b"MSG"):
            if not line:
                raise OSError("the connection has ended")
            if line.startswith(b"PING"):
                self.socket.sendall(b"PONG\r\n")
        if not (reply := self.lines.readline()).endswith(b"\n"):
            raise OSError("the connection has ended")
        return json.loads(reply)


run_workload(Nats)
