"""A lease whose end is a value in a hash, so that no key shows who has the lock. The argument selects its release."""

import os
import sys
import time

from plain_redis import LEASE, ask, job

NOW = "local time = redis.call('TIME') local now = time[1] * 1000 + math.floor(time[2] / 1000) "
TAKE = """return tonumber(redis.call('HGET', 'job', 'ends') or 0) < now
and redis.call('HSET', 'job', 'owner', ARGV[1], 'ends', now + ARGV[2])"""
END_IN = "return redis.call('HGET', 'job', 'owner') == ARGV[1] and redis.call('HSET', 'job', 'ends', now + ARGV[2])"


def use_lock():
    asked = time.monotonic()
    if not ask("EVAL", NOW + TAKE, 0, job.name, job.lease_ms):
        return
    try:
        job.run(until=asked + 0.9 * LEASE)
    finally:
        if "exits" in sys.argv:
            os._exit(0)
        elif "only-counts" in sys.argv:
            ask("INCR", "releases")
        else:
            left = {"frees": 0, "extends": LEASE, "keeps-minimum": asked + 0.75 * LEASE - time.monotonic()}
            ask("EVAL", NOW + END_IN, 0, job.name, round(1000 * left[sys.argv[1]]))


job.serve(use_lock)
