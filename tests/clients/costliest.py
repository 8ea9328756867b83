"""Sends the costliest form of each command to a leader, pipelined, from clients that read their
replies and from clients that do not. There must be no election, each node must stay below its bound
of memory, and a bystander must be served. Prints docs/reference/COSTS.md.

usage: costliest.py SNOWFLK [SECONDS [COMMAND...]]
"""
import os, resource, select, socket, subprocess, sys, tempfile, time

import redis

MIB = 1 << 20
CLIENTS = 8  # Half of the clients read.
MEMORY_MAX = 2 * 64 + 16 + 512  # in MiB, by "Slow clients" in docs/run/SERVER.md
KEYS = 90_000
MANY = [b"%d" % (at % KEYS) for at in range(160_000)]  # nearly the maximum entry size
LONG = b"1" * MIB
FAR = 4_000_000_000
HOST = "127.37.%d.%d" % (os.getpid() // 250 % 250, os.getpid() % 250 + 1)

# The most expensive value for each argument name. The key "big" has the longest value.
WORDS = {
    "key": "big", "newkey": "other", "value": LONG, "comparison": LONG[1:] + b"2", "start": 0,
    "end": -1, "message": LONG * 8, "pattern": "*?" * 20 + "x", "cursor": 0, "bit": 0, "index": 0,
    "increment": 1, "decrement": 1, "seconds": FAR, "milliseconds": FAR, "unix-seconds": FAR,
    "unix-milliseconds": FAR * 1000, "offset": 8 * MIB - 1, "password": LONG, "channel": "c",
    "member": 9, "directory": 1, "replicas": 2, "timeout": 1, "section": "everything",
    "argument": "",
}
FLOAT = "1." + "1" * 500 + "e-390"
COPIES = [word for at in range(3) for word in (4, "copy", "big", at, "replace")]
# Commands that cost more than their arguments suggest. Each form is a list of requests.
FORMS = {
    "append": [[["append", "big", ""]]],
    "setrange": [[["setrange", "big", MIB - 1, "1"]]],
    "copy": [[["copy", "big", "other", "replace"]]],
    "rename": [[["rename", "big", "other"], ["rename", "other", "big"]]],
    "incrbyfloat": [[["incrbyfloat", "float", FLOAT]]],
    "mget": [[["mget", *MANY]], [["mget"] + ["big"] * 6]],
    "scan": [[["scan", 0, "match", "*?" * 200 + "x", "count", 10_000]]],
    "keys": [[["keys", WORDS["pattern"]]], [["keys", "*"]]],
    "watch": [[["watch", *MANY[:14_000]], ["unwatch"]]],
    "exec": [[["multi"], *[["exists", key] for key in MANY[:70_000]], ["exec"]]],
    "snowflk.exec": [[["snowflk.exec", *COPIES]],
                     [["snowflk.exec", *[w for key in MANY[:70_000] for w in (3, "set", key, 1)]]],
                     [["snowflk.exec"] + [3, "incrbyfloat", "float", FLOAT] * 1000],
                     [["snowflk.exec"] + [3, "set", "a", 1, 1, "flushall"] * 40_000]],
    "snowflk.exec_ro": [[["snowflk.exec_ro"] + [2, "bitcount", "big"] * 6],
                        [["snowflk.exec_ro", *[w for k in MANY[:10_000] for w in (2, "get", k)]]]],
    "snowflk.call": [[["snowflk.call", 1, 1, "mget", *MANY]]],
    "snowflk.session": [[["snowflk.session", "open"]]],
    "client": [[["client", "list"]]],
    "cluster": [[["cluster", "info"]]],
    "command": [[["command", "docs"] + ["set"] * 1000]],
    "config": [[["config", "get"] + ["*?" * 50 + "x"] * 1000]],
    "function": [[["function", "list"]]],
    "info": [[["info"] + ["everything"] * 1000]],
    "sentinel": [[["sentinel", "sentinels", "snowflk"]]],
    "raft.change": [[["raft.change"] + ["remove", 9] * 100_000]],
    "raft.transfer": [[["raft.transfer", 1]]],
}


def fields(pairs):
    return dict(zip(pairs[::2], pairs[1::2]))


def words_for(argument):
    name, flags = argument[b"name"].decode(), argument.get(b"flags", [])
    if b"multiple" not in flags:
        return [] if b"optional" in flags and name != "message" else [WORDS[name]]
    if b"arguments" in argument:
        return [word for key in MANY for word in (key, 1)]
    return MANY if name == "key" else [WORDS[name]] * 500_000


def forms_of(name, docs):
    if name in FORMS:
        return FORMS[name]
    arguments = fields(docs).get(b"arguments", [])
    return [[[name] + [word for argument in arguments for word in words_for(fields(argument))]]]


def text_of(word):
    return word if isinstance(word, bytes) else str(word).encode()


def encoded(words):
    return b"*%d\r\n" % len(words) + b"".join(
        b"$%d\r\n%s\r\n" % (len(word), word) for word in map(text_of, words))


def described(form):
    words = max(form, key=len) if len(form) < 3 else [w for request in form for w in request]
    shown = [w.decode() if len(w) < 17 else f"({len(w)} bytes)" for w in map(text_of, words[:5])]
    return " ".join(shown) + (f" ... ({len(words)} words)" if len(words) > 5 else "")


def connect():
    return socket.create_connection((HOST, 6301))


def flood(requests, seconds, count):
    """Returns the longest wait of a bystander, who writes and reads."""
    stream = memoryview(requests * (1 + 65536 // len(requests)))
    sent = {connect(): 0 for _ in range(count)}
    readers = list(sent)[::2]
    with connect() as bystander:
        end, longest, asked, heard = time.monotonic() + seconds, 0, None, b""
        while asked or time.monotonic() < end:
            if not asked:
                asked, heard = time.monotonic(), b""
                bystander.sendall(b"SET mine 1\r\nEXISTS none\r\n")
            readable, writable, _ = select.select(
                [bystander] + [it for it in readers if it in sent], list(sent), [], 30)
            assert time.monotonic() < asked + 30, "the bystander is not served"
            for client in list(sent):
                try:
                    if client in readable and not client.recv(MIB):
                        raise ConnectionError
                    if client in writable:
                        sent[client] += client.send(stream[sent[client] % len(stream):],
                                                    socket.MSG_DONTWAIT)
                except ConnectionError:
                    del sent[client]
                    client.close()
            if bystander in readable:
                heard += bystander.recv(999) or b"closed\n\n"
            if heard.count(b"\n") >= 2:
                assert heard == b"+OK\r\n:0\r\n", heard
                longest, asked = max(longest, time.monotonic() - asked), None
    for client in sent:
        client.close()
    return longest


def start(node, scratch):
    peers = ",".join(f"{at}={HOST}:710{at}@{HOST}:630{at}" for at in (1, 2, 3))
    options = f"""--cluster-id 1 --node-id {node} --peers {peers} --bootstrap --log-level error
        --client-memory-max 64MiB --value-cache 16MiB --request-timeout 30s --park-timeout 30s
        --election-timeout-min 3s --election-timeout-max 4s"""
    return subprocess.Popen(
        [sys.argv[1], "serve", "--data-dir", f"{scratch}/{node}", *options.split()],
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_DATA, (1024 * MIB,) * 2))


def take_peak(node):
    with open(f"/proc/{node.pid}/status") as lines:
        peak = next(int(line.split()[1]) for line in lines if line.startswith("VmHWM"))
    with open(f"/proc/{node.pid}/clear_refs", "w") as reset:
        reset.write("5")
    return peak >> 10


def walk(nodes, seconds, chosen):
    transfer = [sys.argv[1], "member", "transfer", "1", "--at", f"{HOST}:6301"]
    assert any(time.sleep(0.5) or not subprocess.run(transfer, capture_output=True).returncode
               for _ in range(60))
    db = redis.Redis(HOST, 6301)
    db.response_callbacks.pop("COMMAND")
    term = db.info("raft")["raft_current_term"]
    db.execute_command("SNOWFLK.WATCH", "big")  # From now on, each write costs more.
    table = fields(db.execute_command("COMMAND", "DOCS"))
    assert len(table) == db.execute_command("COMMAND", "COUNT")
    print(f"""# What the costliest commands cost

`tests/clients/costliest.py SNOWFLK {seconds}` wrote this page. Three nodes and their clients shared
{os.cpu_count()} cores. {CLIENTS} clients sent each form, pipelined, and half of them read no
replies. There were {KEYS:,} keys, and `big` had 1 MiB. `client_memory_max` was 64 MiB,
`value_cache` 16 MiB, and the election timeout 3 to 4 s. A bystander wrote and read. The peak is the
largest resident memory of a node, with what earlier forms have left.

| form | longest turn, ms | longest wait of the bystander, ms | peak, MiB |
| --- | --- | --- | --- |""")

    def judge(text, requests, clients=CLIENTS):
        if db.dbsize() < KEYS:
            db.mset(dict.fromkeys(MANY, 1))
        db.set("big", LONG)
        db.config_resetstat()
        waited = flood(requests, seconds, clients)
        db.client_kill_filter(_type="normal")
        db.delete("other")
        peak = max(map(take_peak, nodes))
        print(f"| `{text}` | {db.info()['longest_turn_ms']} | {waited * 1000:.0f} | {peak} |",
              flush=True)
        assert db.info("raft")["raft_current_term"] == term, "there was an election"
        assert peak <= MEMORY_MAX

    for name in chosen or map(bytes.decode, table):
        for form in forms_of(name, table[name.encode()]):
            judge(described(form), b"".join(map(encoded, form)))
    judge("300 clients: set", encoded(["set", "big", LONG]), 300)
    judge("300 clients: mget", encoded(["mget"] + ["big"] * 6), 300)
    judge("300 clients: ping, with a million words", encoded(["ping"] + [""] * 1_000_000), 300)


with tempfile.TemporaryDirectory() as directory:
    processes = [start(at, directory) for at in (1, 2, 3)]
    try:
        walk(processes, float(sys.argv[2]) if sys.argv[2:] else 0.15, sys.argv[3:])
    finally:
        for process in processes:
            process.kill()
            process.wait()
