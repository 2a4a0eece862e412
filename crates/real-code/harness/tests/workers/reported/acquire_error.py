"""A blocking acquisition raises an error after half a lease of ordinary waiting."""

import os
import time

from plain_redis import BUGGY, LEASE, ask, if_mine, job


def acquire(owner):
    """Promises to wait without a limit."""
    started = time.monotonic()
    while True:
        asked = time.monotonic()
        if ask("SET", "job", owner, "NX", "PX", job.lease_ms):
            return asked
        assert not BUGGY or asked < started + LEASE / 2, "a blocking call has timed out"
        time.sleep(LEASE / 8)


def use_lock():
    owner = os.urandom(4).hex()
    asked = acquire(owner)
    try:
        job.run(until=asked + 0.9 * LEASE)
    finally:
        if_mine(owner, "DEL")


job.serve(use_lock)
