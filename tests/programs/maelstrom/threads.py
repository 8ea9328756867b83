"""A thread for each request. The argument `race` plants a race between a check and an act."""
import json
import random
import sys
import threading
import time

import register

lock = threading.Lock()


def let_others_in():
    if sys.argv[1:] == ["race"]:
        lock.release()
        lock.acquire()


def handle(message):
    with lock:
        register.handle(message, lambda body: register.execute(body, let_others_in))


def gossip(name):
    while True:
        time.sleep(random.uniform(0.05, 0.1))
        with lock:
            register.gossip(name)


for line in sys.stdin:
    received = json.loads(line)
    if received["body"]["type"] == "init":
        register.reply(received, type="init_ok")
        threading.Thread(target=gossip, args=[received["dest"]]).start()
    else:
        threading.Thread(target=handle, args=[received]).start()
