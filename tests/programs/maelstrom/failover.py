"""A node that hears nothing from n1 for 300 ms serves requests itself: a split brain."""
import json
import sys
import threading
import time

import register

lock = threading.Lock()


def send_heartbeats(peers):
    while True:
        time.sleep(0.05)
        with lock:
            for peer in peers:
                register.send("n1", peer, {"type": "gossip"})


for received in map(json.loads, sys.stdin):
    body = received["body"]
    with lock:
        if body["type"] == "init":
            register.reply(received, type="init_ok")
            if received["dest"] == "n1":
                threading.Thread(target=send_heartbeats, args=[body["node_ids"]]).start()
        if body["type"] in ("init", "gossip"):
            heard_at = time.monotonic()
        elif time.monotonic() - heard_at > 0.3:
            register.reply(received, **register.execute(body))
        else:
            register.handle(received)
