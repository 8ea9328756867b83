"""A node without threads. The argument selects something unusual that it does at each request."""
import json
import os
import signal
import sys
import time

import register

how = sys.argv[1]
history = []
if how == "exit":
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # This must not hide the exit code.


def lines():
    if how != "busy":
        yield from sys.stdin
    os.set_blocking(0, False)
    while True:
        if line := sys.stdin.buffer.readline():
            yield line


def disk(name, **body):
    """Calls the disk service. Other messages that arrive meanwhile are lost."""
    register.send(name, "disk", {**body, "key": "data", "msg_id": 1})
    return next(m["body"] for m in map(json.loads, inputs) if m["src"] == "disk")


def execute_durably(body):
    answer = register.execute(body)
    if how == "disk":
        disk("n1", type="write", value=register.data)
    else:
        register.send("n1", "disk", {"type": "write", "key": "data", "value": register.data})
    return answer


def misbehave(message):
    if how == "socket":
        import socket
        socket.socket()
    elif how == "file":
        open("written.log", "w")
    elif how == "child":
        os.fork()
    elif how == "spin":
        while True:
            pass
    elif how == "stuck":
        import threading
        threading.Event().wait()
    elif how == "alarm":
        signal.alarm(1)
    elif how == "abort":
        print("last words", file=sys.stderr, flush=True)
        os.abort()
    elif how == "panic":
        if message["body"]["type"] == "read":
            sys.exit("poisoned")
        print("thread panicked at log.rs:7:\nindex out of bounds", file=sys.stderr)
    elif how == "thread":
        import threading
        threading.Thread(target=lambda: 1 / 0).start()
    elif how == "wordy":  # This takes many locks, which must not count as a loop that polls.
        start = time.monotonic()
        for _ in range(2000):
            os.write(2, b".")
        assert time.monotonic() - start < 0.1
    elif how == "fingerprint":  # Fails after the healing, with a text that depends on all timing.
        history.append(time.monotonic_ns() // 1000_000)
        if message["dest"] == "n1" and message["body"].get("value", 0) > 1000_000:
            letters = "".join(chr(ord(digit) + 49) for digit in str(sum(history)))
            register.send("n1", "snowflk", {"type": "fail", "text": letters})
    elif how == "flood":
        for _ in range(6000):
            register.send(message["dest"], "n1", {"type": "gossip"})
    elif how == "variable":
        register.send(message["dest"], "n2", {"type": "gossip", "value": os.getenv("SETTING")})
    elif how == "exit":
        sys.exit("no handler")
    elif how == "text":
        print("hello", flush=True)
    elif how == "service":
        register.send(message["dest"], "seq-kv", {"type": "read", "key": 1})
    elif how == "stranger":
        register.send(message["dest"], "n9", {"type": "hello"})
    elif how == "broadcast":
        register.reply(message, type="error", code=10)
    elif how == "wrong_id":
        register.send(message["dest"], message["src"], {"type": "read_ok", "in_reply_to": 9})
    elif how == "disagree":
        register.send(message["dest"], "snowflk",
                      {"type": "agree", "name": "x", "value": time.time()})
    elif how == "changing":
        register.send(message["dest"], "n2",
                      {"type": "gossip", "pid": os.readlink("/proc/self")})
    elif how == "chatty":
        print("<b>got</b>", message["body"]["type"], file=sys.stderr)
        for name in "reply", "a <b> é", 7:
            register.send(message["dest"], "n2", {"type": name, "odd": "x" * 70_000})


def execute_with_error(body):
    """Executes a write, but reports the error code of the argument."""
    answer = register.execute(body)
    return {"type": "error", "code": int(how)} if body.get("value", 1) % 3 == 0 else answer


inputs = lines()
for received in map(json.loads, inputs):
    if received["body"]["type"] == "init":
        if "disk" in how:
            register.data.update(disk(received["dest"], type="read").get("value", {}))
        if how != "silent":
            register.reply(received, type="init_ok")
    elif received["src"].startswith("c"):
        misbehave(received)
        register.handle(received, execute_durably if "disk" in how else
                        execute_with_error if how.isdigit() else register.execute)
