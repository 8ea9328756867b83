# This follows the code of docs/CLIENTS.md. It counts in its session, and prints each error.
import itertools, sys

first = lock(sys.argv[1] + ":lock", "one", 50)
assert lock(sys.argv[1] + ":lock", "other", 50) > first
assert retry("DELIFEQ", sys.argv[1] + ":lock", "one") == 0

plain_send = send


def send(*words):
    try:
        return plain_send(*words)
    except redis.RedisError as error:
        print("error", type(error).__name__, error, flush=True)
        raise


for count in itertools.count(1):
    begun = time.monotonic()
    assert retry("SNOWFLK.CALL", session, count + 1, "INCR", sys.argv[1]) == count
    print("took", round((time.monotonic() - begun) * 1000), flush=True)
    time.sleep(0.01)
