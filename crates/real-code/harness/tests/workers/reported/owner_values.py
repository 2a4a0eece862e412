"""The arguments name the kind of lock and its owner value, which each worker chooses once.

The lock `counted` appends the number of the attempt to that value.
"""

import itertools
import os
import socket
import sys
import threading
import time
import uuid
from pathlib import Path

from plain_redis import LEASE, ask, if_mine, job

REENTER = """local owner = redis.call('GET', KEYS[1]) if owner and owner ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1"""
COUNT_UP = """if redis.call('EXISTS', KEYS[1]) > redis.call('HEXISTS', KEYS[1], ARGV[1]) then return 0 end
redis.call('HINCRBY', KEYS[1], ARGV[1], 1) return redis.call('PEXPIRE', KEYS[1], ARGV[2])"""
COUNT_DOWN = """if redis.call('HEXISTS', KEYS[1], ARGV[1]) == 1 and redis.call('HINCRBY', KEYS[1], ARGV[1], -1) == 0
then redis.call('DEL', KEYS[1]) end"""
lock, source = sys.argv[1:]
chosen = {
    "setting": "app-1",
    "wall": time.time_ns(),
    "monotonic": time.monotonic_ns(),
    "random": uuid.uuid4(),
    "host": socket.gethostname(),
    "pid": os.getpid(),
    "pid-and-time": f"{os.getpid()}-{time.time_ns()}",
    "host-and-time": f"{socket.gethostname()}-{time.time_ns()}",
    "host-and-pid": f"{socket.gethostname()}-{os.getpid()}",
    "pid-and-thread": f"{os.getpid()}:{threading.get_native_id()}",
    "host-file-and-pid": f"{Path('/proc/sys/kernel/hostname').read_text().strip()}:{os.getpid()}",
}[source]
attempts = itertools.count(1)
if source == "random":
    # This fails for a simulated process id, which must not fail the test.
    os.stat(f"/proc/{os.getpid()}")


def acquire(owner):
    if lock in ("reentrant", "counting"):
        return ask("EVAL", REENTER if lock == "reentrant" else COUNT_UP, 1, "job", owner, job.lease_ms) == "1"
    is_granted = ask("SET", "job", owner, "NX", "PX", job.lease_ms)
    return is_granted or lock == "reads-back" and ask("GET", "job") == str(owner)


def use_lock():
    asked = time.monotonic()
    owner = f"{chosen}:{next(attempts)}" if lock == "counted" else chosen
    if acquire(owner):
        try:
            job.run(until=asked + 0.9 * LEASE)
        finally:
            ask("EVAL", COUNT_DOWN, 1, "job", owner) if lock == "counting" else if_mine(owner, "DEL")


job.serve(use_lock)
