"""Measures a scan, a flush and an expiry of many keys at three nodes, and a reader meanwhile.

usage: /usr/bin/python3 expiry.py SNOWFLK KEYS
"""
import subprocess
import sys
import tempfile
import time

import redis

snowflk, count = sys.argv[1], int(sys.argv[2])
HOSTS = {id: f"127.38.0.{id}" for id in (1, 2, 3)}
db = redis.Redis(HOSTS[1], 6301)


def fill(*options):
    lines = "".join(f"SET key:{at} {'v' * 100} {' '.join(options)}\n" for at in range(count))
    subprocess.run(["redis-cli", "-h", HOSTS[1], "-p", "6301", "--pipe"], input=lines.encode(),
                   check=True, stdout=subprocess.DEVNULL)
    assert db.dbsize() == count


def measure(what, step):
    """Calls step() until it returns a false value."""
    begun, slowest, goes_on = time.time(), 0, True
    while goes_on:
        before = time.time()
        goes_on = step()
        slowest = max(slowest, time.time() - before)
    with open(f"/proc/{nodes[0].pid}/statm", encoding="ascii") as file:
        memory = int(file.read().split()[1]) >> 8
    print(f"{what}: {time.time() - begun:.2f} s, slowest answer {slowest * 1000:.0f} ms, "
          f"memory {memory} MiB, files {db.info()['bitcask_file_bytes'] >> 20} MiB", flush=True)


def read_for(what, seconds):
    end = time.time() + seconds
    measure(what, lambda: not db.get("none") and time.time() < end)


def run():
    while subprocess.call([snowflk, "member", "transfer", "1", "--at", HOSTS[1] + ":6301"]):
        time.sleep(2)
    read_for("empty", 2)
    begun = time.time()
    fill()
    filling = time.time() - begun
    keys = db.scan_iter(count=1000)
    measure("scan", lambda: next(keys, None))
    measure("flush", lambda: not db.flushall())
    read_for("after it", 5)
    deadline = int(time.time() + 2 * filling + 5)
    fill("EXAT", str(deadline))
    read_for("with deadlines", deadline - time.time())
    measure("expiry", lambda: not db.get("none") and db.info("stats")["expired_keys"] < count)
    read_for("after it", 5)


with tempfile.TemporaryDirectory() as directory:
    peers = ",".join(f"{id}={host}:7101@{host}:6301" for id, host in HOSTS.items())
    nodes = [subprocess.Popen([snowflk, "serve", "--bootstrap", "--cluster-id", "1", "--node-id",
                               str(id), "--peers", peers, "--data-dir", f"{directory}/{id}",
                               "--segment-size", "4MiB", "--value-cache", "4MiB", "--log-level",
                               "error"]) for id in HOSTS]
    try:
        run()
    finally:
        for node in nodes:
            node.kill()
            node.wait()
