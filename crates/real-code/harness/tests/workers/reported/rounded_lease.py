"""A lease whose deadline may be rounded. The arguments name the lock, and the part of the lease that a holder uses."""

import math
import sys
import time
import uuid

from plain_redis import LEASE, ask, job

ACQUIRE = """local clock = redis.call('TIME')
local now = clock[1] * 1000 + (ARGV[3] == 'server' and 0 or math.floor(clock[2] / 1000))
if tonumber(redis.call('HGET', 'job', 'deadline') or 0) > now then return 0 end
redis.call('HSET', 'job', 'owner', ARGV[1], 'deadline', string.format('%d', now + ARGV[2])) return 1"""
RELEASE = "return redis.call('HGET', 'job', 'owner') == ARGV[1] and redis.call('DEL', 'job')"
FREE = "return redis.call('GET', 'job') == ARGV[1] and redis.call('DEL', 'job')"
ROUNDINGS = {"client": int, "nearest": round, "up": math.ceil}
lock, part = sys.argv[1], float(sys.argv[2])


def acquire(owner):
    if lock in ROUNDINGS:
        return ask("SET", "job", owner, "NX", "EXAT", ROUNDINGS[lock](time.time() + LEASE))
    return ask("EVAL", ACQUIRE, 0, owner, job.lease_ms // (2 if lock == "halved" else 1), lock) == "1"


def use_lock():
    asked, owner = time.monotonic(), uuid.uuid4().hex
    if acquire(owner):
        try:
            job.run(until=asked + part * LEASE)
        finally:
            ask("EVAL", FREE if lock in ROUNDINGS else RELEASE, 0, owner)


if "late" in sys.argv:
    time.sleep(0.9)
job.serve(use_lock)
