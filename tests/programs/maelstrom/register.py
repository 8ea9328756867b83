"""What the Python nodes share."""
import json
import os
import random
import sys
import time

data = {}


def send(source, destination, body):
    sys.stdout.write(json.dumps({"src": source, "dest": destination, "body": body}) + "\n")
    sys.stdout.flush()


def reply(request, **body):
    send(request["dest"], request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})


def gossip(name):
    send(name, "n1", {"type": "gossip", "now": time.time(), "random": random.random(),
                      "bytes": os.urandom(2).hex(), "order": list({"a", "b", "c"})})


def execute(body, between_check_and_act=lambda: None):
    key = json.dumps(body["key"])
    if body["type"] == "write":
        data[key] = body["value"]
    elif key not in data:
        return {"type": "error", "code": 20}
    elif body["type"] == "read":
        return {"type": "read_ok", "value": data[key]}
    elif data[key] != body["from"]:
        return {"type": "error", "code": 22}
    else:
        between_check_and_act()
        data[key] = body["to"]
    return {"type": body["type"] + "_ok"}


def handle(message, execute=execute):
    """Handles any message but init."""
    if message["body"]["type"] == "gossip":
        return
    if message["dest"] == "n1":
        reply(message, **execute(message["body"]))
    else:
        send(message["src"], "n1", message["body"])
