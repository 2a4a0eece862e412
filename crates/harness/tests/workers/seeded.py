"""A renewing lock without a client library. The arguments name its defects and variations."""

import os
import random
import socket
import sys
import time

DEFECTS = sys.argv[1:]
NAME = os.environ["FENCEPOST_NAME"]
LEASE_MS = int(os.environ["FENCEPOST_LEASE_MS"])
LEASE = LEASE_MS / 1000
IF_OWNER = "return redis.call('GET', KEYS[1]) == ARGV[1] and "


class Redis:
    def __init__(self, port):
        self.port = int(port)
        self.connect()

    def connect(self):
        self.file = socket.create_connection(("127.0.0.1", self.port)).makefile("rwb")

    def call(self, *words):
        parts = [f"${len(str(word))}\r\n{word}\r\n" for word in words]
        self.file.write(f"*{len(words)}\r\n{''.join(parts)}".encode())
        self.file.flush()
        line = self.file.readline().decode().strip()
        if not line:
            self.connect()
            return self.call(*words)
        if line.startswith("$"):
            return None if line == "$-1" else self.file.readline().decode().strip()
        return None if line == "*-1" else line[1:]


nodes = [Redis(port) for port in os.environ["FENCEPOST_PORTS"].split(",")]
store = Redis(os.environ["FENCEPOST_DATA_PORT"])
if "other-database" in DEFECTS:
    nodes[0].call("SELECT", 3)


def on_majority(*words):
    return sum(node.call(*words) is not None for node in nodes) > len(nodes) // 2


def release():
    if "plain-delete" in DEFECTS or "counter" in DEFECTS:
        on_majority("DEL", "job")
    else:
        on_majority("EVAL", IF_OWNER + "redis.call('DEL', KEYS[1])", 1, "job", NAME)
    if "blocking" in DEFECTS:
        nodes[0].call("RPUSH", "released", NAME)


def acquire():
    """Returns the time at which the lease ends."""
    options = ([] if "no-nx" in DEFECTS else ["NX"]) + ([] if "no-expiry" in DEFECTS else ["PX", LEASE_MS])
    first_attempt = time.monotonic()
    while True:
        start = time.monotonic()
        if nodes[0].call("INCR", "job") == "1" if "counter" in DEFECTS else on_majority("SET", "job", NAME, *options):
            if "no-time-check" in DEFECTS or time.monotonic() < start + LEASE:
                return (first_attempt if "counts-waiting" in DEFECTS else start) + LEASE
        elif len(nodes) > 1:
            release()
        if "breaks-old-locks" in DEFECTS and start > first_attempt + LEASE:
            on_majority("DEL", "job")
        if "blocking" in DEFECTS:
            nodes[0].call("BLMOVE", "released", "seen", "LEFT", "LEFT", 1)
        elif "no-sleep" not in DEFECTS:
            time.sleep(random.uniform(0.2, 0.3))


def renew():
    if "renews-by-set" in DEFECTS:
        return on_majority("SET", "job", NAME, "PX", LEASE_MS)
    return on_majority("EVAL", IF_OWNER + "redis.call('PEXPIRE', KEYS[1], ARGV[2])", 1, "job", NAME, LEASE_MS)


def work(deadline):
    """Returns whether the lease has lasted."""
    end = time.monotonic() + int(os.environ["FENCEPOST_WORK_MS"]) / 1000
    while end - time.monotonic() > LEASE / 2:
        time.sleep(LEASE / 2)
        deadline = time.monotonic() + LEASE
        if not renew():
            return False
    time.sleep(max(0, end - time.monotonic()))
    return time.monotonic() < deadline


deadline = acquire()
print(f"hold {nodes[0].call('INCR', 'tokens')}" if "late-token" in DEFECTS else "hold")
value = store.call("GET", "data") or ""
if work(deadline):
    if "drops-in-flight" in DEFECTS:
        print("drop", flush=True)
    store.call("SET", "data", value + NAME)
if "drops-late" in DEFECTS:
    release()
print("drop")
release()
