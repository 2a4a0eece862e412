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

# Locks in other types than a string, which are taken by overwriting: how to write the owner, and how to check it.
LAYOUTS = {
    "hash": ("redis.call('HSET', 'job', 'owner', ARGV[1])", "redis.call('HGET', 'job', 'owner') == ARGV[1]"),
    "set": ("redis.call('SADD', 'job', ARGV[1])", "redis.call('SISMEMBER', 'job', ARGV[1]) == 1"),
    "zset": ("redis.call('ZADD', 'job', now, ARGV[1])", "redis.call('ZSCORE', 'job', ARGV[1])"),
    "list": ("redis.call('RPUSH', 'job', ARGV[1])", "redis.call('LINDEX', 'job', 0) == ARGV[1]"),
}
LAYOUT = next((it for it in DEFECTS if it in LAYOUTS), None)
WRITE_OWNER, IS_OWNER = LAYOUTS.get(LAYOUT, ("", ""))
TAKE = f"""
    local now = redis.call('TIME')
    now = now[1] * 1000 + math.floor(now[2] / 1000)
    local early = {LEASE_MS // 2 if "steals" in DEFECTS else 0}
    if redis.call('EXISTS', 'job') == 1 and now + early < tonumber(redis.call('GET', 'until')) then
        {"redis.call('HINCRBY', 'job', 'attempts', 1)" if LAYOUT == "hash" else ""}
        return false
    end
    redis.call('DEL', 'job')
    redis.call('SET', 'until', now + ARGV[2])
    {WRITE_OWNER}
    {"redis.call('PEXPIRE', 'job', ARGV[2])" if "steals" in DEFECTS else ""}
    return 1"""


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
    if LAYOUT:
        on_majority("EVAL", f"return {IS_OWNER} and redis.call('DEL', 'job')", 0, NAME)
    elif "plain-delete" in DEFECTS or "counter" in DEFECTS:
        on_majority("DEL", "job")
    else:
        on_majority("EVAL", IF_OWNER + "redis.call('DEL', KEYS[1])", 1, "job", NAME)
    if "blocking" in DEFECTS:
        nodes[0].call("RPUSH", "released", NAME)


def take(options):
    if LAYOUT:
        return on_majority("EVAL", TAKE, 0, NAME, LEASE_MS)
    if "counter" in DEFECTS:
        return nodes[0].call("INCR", "job") == "1"
    return on_majority("SET", "job", NAME, *options)


def acquire():
    """Returns the time at which the lease ends."""
    options = ([] if "no-nx" in DEFECTS else ["NX"]) + ([] if "no-expiry" in DEFECTS else ["PX", LEASE_MS])
    first_attempt = time.monotonic()
    while True:
        start = time.monotonic()
        if take(options):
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
    if "renews-by-expire" in DEFECTS:
        return nodes[0].call("PEXPIRE", "job", LEASE_MS) == "1"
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
