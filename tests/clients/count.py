# Appended to the code in docs/CLIENTS.md. Increments a counter in a session and prints errors.
import itertools, os, sys, threading

first = lock(sys.argv[1] + ":lock", "one", 50)
assert lock(sys.argv[1] + ":lock", "other", 50) > first
assert retry("DELIFEQ", sys.argv[1] + ":lock", "one") == 0
# As after a lost reply, the lock is already ours. Waiting for it would outlast the test.
retry("SET", sys.argv[1] + ":own", "one", "EX", 3600)
assert lock(sys.argv[1] + ":own", "one", 50) > first

plain_send = send


def send(*words):
    try:
        return plain_send(*words)
    except redis.RedisError as error:
        print("error", type(error).__name__, error, flush=True)
        raise


def transact(key):
    """The watched key always changes, so no EXEC may commit. Most failovers come before an EXEC."""
    while True:
        try:
            with db.pipeline() as own:
                own.watch(key)
                retry("INCR", key)
                time.sleep(0.4)
                own.multi()
                own.set(key, 0).execute()
            print("a transaction has lost its WATCH", flush=True)
            os._exit(1)
        except redis.WatchError:
            os.write(1, b"aborted\n")
        except redis.RedisError:
            time.sleep(0.1)


threading.Thread(target=transact, args=[sys.argv[1] + ":watched"], daemon=True).start()
for count in itertools.count(1):
    begun = time.monotonic()
    assert retry("SNOWFLK.CALL", session, count + 1, "INCR", sys.argv[1]) == count
    print("took", round((time.monotonic() - begun) * 1000), flush=True)
    time.sleep(0.01)
