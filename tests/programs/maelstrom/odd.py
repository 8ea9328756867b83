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


def execute_with_file(body):
    answer = register.execute(body)
    with open("next", "w") as file:
        json.dump(register.data, file)
        file.flush()
        if how != "unsynced_file":
            os.fsync(file.fileno())
    os.rename("next", "data")
    if how == "file":
        os.fsync(directory)
    return answer


def make_buffered_calls():
    """The lock library answers these calls itself. That must not change their effects."""
    import ctypes
    import threading
    word = ctypes.c_int(0)

    def futex(operation, value):
        return ctypes.CDLL(None).syscall(202, ctypes.byref(word), operation, value, None)

    wait, wake = 128, 129
    waiters = [threading.Thread(target=futex, args=(wait, 0)) for _ in range(3)]
    for waiter in waiters:
        waiter.start()
    time.sleep(0.2)
    assert [futex(wake, count) for count in (1, 5, 5)] == [1, 2, 0]
    for waiter in waiters:
        waiter.join()
    (reader, writer), errors = os.pipe(), os.dup(2)
    os.write(2, b"\n" * 7000 + b"first ")
    os.write(2, b"second ")
    os.dup2(writer, 2)
    os.write(2, b"third\n")
    os.dup2(errors, 2)
    os.write(errors, os.read(reader, 9))


def misbehave(message):
    if how == "system":
        import socket
        import subprocess
        socket.socket().close()
        with open("written.log", "a") as log:
            subprocess.run(["echo", "a child"], stdout=log, check=True)
        signal.signal(signal.SIGALRM, lambda *_: print("alarm", file=sys.stderr))
        signal.setitimer(signal.ITIMER_REAL, 0.1)
    elif how == "buffers":
        make_buffered_calls()
    elif how == "udp":
        import socket
        socket.socket(type=socket.SOCK_DGRAM).sendto(b"x", ("127.0.0.1", 9))
    elif how == "spin":
        for _ in range(10**15):
            pass
    elif how == "idle_loop":
        while True:
            pass
    elif how == "ticks":
        start = time.monotonic()
        for _ in range(40):
            time.sleep(0.001)
        assert time.monotonic() - start < 40 * 0.017
    elif how == "log":
        with open("requests.log", "a") as log:
            print(message, file=log)
    elif how == "stuck":
        import threading
        threading.Event().wait()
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
    elif how == "sanitizer":
        sys.exit("ERROR: AddressSanitizer: heap-use-after-free")
    elif how == "text":
        print("hello", flush=True)
    elif how == "service":
        register.send(message["dest"], "seq-kv", {"type": "read", "key": 1})
    elif how == "anonymous":
        register.send("", "n2", {"type": "hello"})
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
        with open("changing.txt") as file:
            register.send(message["dest"], "n2", {"type": "gossip", "text": file.read()})
    elif how == "names":
        register.send(message["dest"], "n0", {"type": "gossip"})
    elif how == "joined":
        sys.stdout.write(json.dumps({"src": "n1", "dest": "n1", "body": {"text": "x" * 200}}))
    elif how == "chatty":
        print("<b>got</b>", message["body"]["type"], file=sys.stderr)
        for name in "reply", "a <b> é", 7:
            register.send(message["dest"], "n2", {"type": name, "odd": "x" * 70_000})


def execute_with_error(body):
    """Executes a write, but reports the error code of the argument."""
    answer = register.execute(body)
    gets_error = body.get("value", 1) % 3 == 0 or how == "1000"
    return {"type": "error", "code": int(how), "text": "try later"} if gets_error else answer


directory = os.open(".", os.O_RDONLY)
if os.path.exists("data"):
    with open("data") as saved:
        register.data.update(json.loads(saved.read() or "{}"))
inputs = lines()
for received in map(json.loads, inputs):
    if received["body"]["type"] == "init":
        if "disk" in how:
            register.data.update(disk(received["dest"], type="read").get("value", {}))
        if how == "no_newline":
            print(json.dumps({"body": {"type": "init_ok"}}), end="", flush=True)
        elif how != "silent":
            register.reply(received, type="init_ok")
    elif received["src"].startswith("c"):
        misbehave(received)
        register.handle(received, execute_durably if "disk" in how else
                        execute_with_file if "file" in how else
                        execute_with_error if how.isdigit() else register.execute)
