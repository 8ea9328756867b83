"""A store on node 1 alone. Its arguments are code: for each request, and for its class."""

import sys

from snowflk_store import Node, serve


class Odd(Node):
    messages = ["ping"]
    survives = {"down_for_good": 0}

    def on_request(self, request):
        exec(sys.argv[1])
        if self.id != 1:
            return self.not_done(request.id, 1)
        if request.operation == "write":
            self.stored[request.key] = request.value
            self.write(request.key, request.value)
        result = request.operation == "write" or self.stored.get(request.key)
        self.when_durable(self.reply, request.id, result)


exec("\n".join(sys.argv[2:]))
serve(Odd)
