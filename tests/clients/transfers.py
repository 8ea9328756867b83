"""Moves money by WATCH and MULTI, and takes a lock that expires, at nodes that come and go.

usage: transfers.py SECONDS HOST:PORT...

The sum must be constant, and fencing tokens must only rise.
"""
import collections
import concurrent.futures
import random
import sys
import time
import uuid

import redis

ACCOUNTS = [f"account:{number}" for number in range(5)]
end = time.monotonic() + float(sys.argv[1])
tokens = [0]


def transfer(db, draw):
    db.msetnx(dict.fromkeys(ACCOUNTS, 100))
    pair = draw.sample(ACCOUNTS, 2)
    with db.pipeline() as pipe:
        pipe.watch(*pair)
        payer, payee = map(int, pipe.mget(pair))
        amount = draw.randint(0, payer)
        pipe.multi()
        pipe.set(pair[0], payer - amount).set(pair[1], payee + amount).execute()
    assert sum(map(int, db.mget(ACCOUNTS))) == 500
    return "transfers"


def lock(db, draw):
    owner, highest = uuid.uuid4().hex, max(tokens)
    taken, token = db.pipeline().set("lock", owner, nx=True, px=100).incr("lock:token").execute()
    if not taken:
        return "locks refused"
    assert token > highest and token not in tokens
    tokens.append(token)
    if draw.random() < 0.2:
        return "locks left to expire"
    db.execute_command("DELIFEQ", "lock", owner)
    return "locks released"


def work(seed):
    draw = random.Random(seed)
    nodes = [redis.Redis(*address.split(":"), socket_timeout=1) for address in sys.argv[2:]]
    counts = collections.Counter()
    while time.monotonic() < end:
        try:
            counts[(transfer if seed < 4 else lock)(draw.choice(nodes), draw)] += 1
        except redis.RedisError as error:
            counts[type(error).__name__] += 1
        time.sleep(0.002)
    return counts


with concurrent.futures.ThreadPoolExecutor(7) as pool:
    total = sum(pool.map(work, range(7)), collections.Counter())
print(dict(total))
assert total["transfers"] > 0 and total["locks left to expire"] > 1
