"""Does one thing that the tests of limits and power cuts ask for, and then waits."""
import ctypes
import mmap
import os
import signal
import socket
import sys
import threading
import time


def attempt(name, action):
    try:
        action()
        print(name, "succeeds", flush=True)
    except OSError as error:
        print(name, "fails:", error.strerror, flush=True)


def spins():
    code = mmap.mmap(-1, 2, prot=mmap.PROT_READ | mmap.PROT_WRITE | mmap.PROT_EXEC,
                     flags=mmap.MAP_PRIVATE)
    code[:] = b"\xeb\xfe"  # a jump to itself
    ctypes.CFUNCTYPE(None)(ctypes.addressof(ctypes.c_char.from_buffer(code)))()


def counts():
    for _ in range(10**15):
        pass


def calls_for_ever():
    while os.getppid():
        pass


def reads_clock():
    first, second = time.monotonic_ns(), time.monotonic_ns()
    print("a clock read takes", second - first, "ns", flush=True)


def replies_twice():
    def serve(connection):
        while request := connection.recv(4096):
            connection.sendall(b"$-1\r\n" * (2 if b"twice" in request else 1))

    server = socket.create_server(("", 7000))
    while True:
        threading.Thread(target=serve, args=(server.accept()[0],)).start()


def reads_without_waiting():
    write("file", "text", True)
    descriptor = os.open("file", os.O_RDONLY)
    for _ in range(100):
        attempt("read", lambda: os.preadv(descriptor, [bytearray(4)], 0, os.RWF_NOWAIT))


def calls_unknown():
    ctypes.CDLL(None).syscall(999)


def sends_udp():
    socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b"x", ("127.1.0.2", 7000))


def reaches_out(port, pid):
    for address in "127.0.0.1", "127.0.0.2":
        attempt("connect", lambda: socket.create_connection((address, int(port)), 1))
    attempt("kill", lambda: os.kill(int(pid), signal.SIGTERM))


def crashes():
    time.sleep(1)
    ctypes.string_at(0)


def deadlocks():
    lock = threading.Lock()
    lock.acquire()
    threading.Thread(target=lock.acquire).start()
    socket.create_server(("", 7000)).accept()
    lock.acquire()


def write(name, text, syncs):
    with open(name, "w") as file:
        file.write(text)
        file.flush()
        if syncs:
            os.fsync(file.fileno())


def sync_directory():
    os.fsync(os.open(".", os.O_RDONLY))


def stores(how):
    """At the first start, replaces "old" with "new". At the second, prints what has survived."""
    if os.environ["SIM_START"] != "1":
        print("finds", repr(open("file").read()) if os.path.exists("file") else None, flush=True)
        return
    if how != "new_file":
        write("file", "old", True)
        sync_directory()
    if how in ("unsynced", "synced", "new_file"):
        write("file", "new", how != "unsynced")
    elif how.startswith("rename"):
        write("next", "new", True)
        os.rename("next", "file")
        if how == "rename_synced":
            sync_directory()
    else:
        mapping = mmap.mmap(os.open("file", os.O_RDWR), 3)
        mapping[:] = b"new"
        if how == "mapped_synced":
            mapping.flush()


def writes():
    for _ in range(3):
        time.sleep(1)
        attempt("write", lambda: write("file", "text", True))


globals()[sys.argv[1]](*sys.argv[2:])
time.sleep(86400)
