"""Node 1 accepts all writes and replicates them to the others. This is not yet linearizable."""

from typing import Any

from snowflk_store import Node, Request, serve


class MyStore(Node):
    messages = ["copy"]
    survives = {"down_for_good": 0}  # There is no failover from node 1.

    def on_start(self) -> None:
        self.values = self.stored
        self.show("primary" if self.id == 1 else "backup")

    def on_request(self, request: Request) -> None:
        if self.id != 1 and request.operation == "write":
            self.not_done(request.id, 1)
        elif request.operation == "read":
            self.reply(request.id, self.values.get(request.key))
        else:
            self.keep(request.key, request.value)
            for backup in self.nodes[1:]:
                self.send(backup, "copy", {"key": request.key, "value": request.value})
            self.reply(request.id, True)

    def on_message(self, sender: int, name: str, body: Any) -> None:
        self.keep(body["key"], body["value"])

    def keep(self, key: str, value: str) -> None:
        self.values[key] = value
        self.write(key, value)


serve(MyStore)
