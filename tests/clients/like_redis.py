"""Sends the same seeded commands to a Redis and to snowflk. The replies must be equal.

usage: like_redis.py REDIS_HOST:PORT SNOWFLK_HOST:PORT SEED COUNT

It avoids the differences that docs/run/KEYS.md lists. No deadline passes while it runs.
"""
import random
import socket
import sys

draw = random.Random(int(sys.argv[3]))
KEYS = ["a", "b", "ab", "a-b", "[a]", "n", "f"]
ODD = ["", "x", "1.5", "-0", "007", "+1", " 1", str(2**63), str(-2**63)]


def decimal():
    digits = str(draw.randrange(10 ** draw.randint(1, 25)))
    at = draw.randint(0, len(digits))
    power = draw.choice(["", "", f"e{draw.randint(-30, 30)}", f"E+{draw.randint(0, 40)}"])
    return draw.choice(["", "-", "+"]) + digits[:at] + "." + digits[at:] + power


WORDS = {
    "key": lambda: draw.choice(KEYS),
    "value": lambda: draw.choice(["", "7", "-3", "text", "\0\xff\r\n", str(2**63 - 1)]),
    "small": lambda: str(draw.randint(-12, 40)),
    "number": lambda: draw.choice(ODD) if draw.random() < 0.1 else WORDS["small"](),
    "float": lambda: draw.choice(ODD + ["inf", "1e", "."]) if draw.random() < 0.1 else decimal(),
    "past": lambda: draw.choice(["0", "-1", "x", str(-2**63)]),
    "date": lambda: str(4_000_000_000 + draw.randrange(4)),
    "date_ms": lambda: str(4_000_000_000_000 + draw.randrange(12) * 250),
    "pattern": lambda: "".join(draw.choices("ab*?[]^-\\", k=draw.randint(1, 5))),
}
# "|" separates alternatives, which may be empty. ";" separates consecutive commands.
FORMS = """
GET key, STRLEN key, TYPE key, GETDEL key, MGET key key|, EXISTS key key|, TOUCH key key|, DBSIZE,
DEL|UNLINK key key|, SET key value NX|XX|| GET|| KEEPTTL|||BAD, SETNX|GETSET|APPEND key value,
MSET|MSETNX key value key value|value|, INCR|DECR key, INCRBY|DECRBY key number,
SET key value NX|XX|| EXAT date|date|past GET||KEEPTTL, SET key value PXAT date_ms|past EX|||,
SET key value EX|PX past, SETEX|PSETEX key past value, GETEX key PERSIST||BAD, GETEX key EXAT date,
GETEX key PXAT date_ms|1, EXPIREAT key date|past NX|XX|GT|LT| XX|GT|BAD|||, PERSIST key,
PEXPIREAT key date_ms NX|XX|GT|LT|, EXPIRE|PEXPIRE key past NX|XX|GT|LT|, EXPIRETIME key,
PEXPIRETIME key, SETEX|PSETEX t 900000 value; EXPIRE|PEXPIRE t 700000|1100000 GT|LT;
PERSIST t; TTL|PTTL t|u, RENAME|RENAMENX key key,
COPY key key REPLACE||BAD, COPY key key DB 0|99|x, GETRANGE key number number,
SETRANGE key number value, SETBIT key number 0|1|1|2, GETBIT key number, BITCOUNT key,
BITCOUNT key small small BIT|BYTE|, INCRBYFLOAT key float, SET f float; INCRBYFLOAT f float,
PING value|, ECHO value, WATCH key key|, WATCH key, UNWATCH
""".split(",")


class Server:
    def __init__(self, address):
        self.file = socket.create_connection(address.split(":"), timeout=30).makefile("rwb")

    def call(self, words):
        text = f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
        self.file.write(text.encode("latin-1"))
        self.file.flush()
        return self.reply(sorted if words[0] == "KEYS" else list)

    def reply(self, order=list):
        line = self.file.readline()
        count = int(line[1:]) if line[0] in b"$*%" else -1
        if line[0] in b"$" and count >= 0:
            return line + self.file.read(count + 2)
        return line + b"".join(order(self.reply() for _ in range(count * (1 + (line[0] in b"%")))))


def compare(form):
    for command in form.split(";"):
        chosen = filter(None, [draw.choice(word.split("|")) for word in command.split()])
        words = [WORDS[word]() if word in WORDS else word for word in chosen]
        theirs, ours = (server.call(words) for server in servers)
        sent.append(words)
        if theirs != ours:
            sys.exit(f"after {sent[-12:]}\nRedis:   {theirs}\nsnowflk: {ours}")


servers = [Server(address) for address in sys.argv[1:3]]
sent = []
compare("FLUSHALL")
while len(sent) < int(sys.argv[4]):
    die = draw.randrange(100)
    if die < 10:
        rare = ["NONSENSE", "GET", "MULTI", "FLUSHDB"]
        compare(";".join(["MULTI", *draw.choices(FORMS + rare, k=die), "EXEC|EXEC|EXEC|DISCARD"]))
    elif die < 12:
        compare(draw.choice(["FLUSHALL|FLUSHDB SYNC|ASYNC|BAD|", "EXEC|DISCARD x|", "WAIT 0 -1|x"]))
        protocol = draw.choice("23")
        for each in servers:
            each.call(["HELLO", protocol])
    else:
        compare("KEYS pattern" if die < 20 else draw.choice(FORMS))
print(f"{len(sent)} replies are equal")
