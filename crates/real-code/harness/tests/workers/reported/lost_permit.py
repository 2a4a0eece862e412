"""Semaphores that lose a permit after a lost request or reply. The first argument names the design.

With `keeps` a holder does not release, and with `wrong-key` it returns its permit to another list.
"""

import sys
import time

from plain_redis import LEASE, ask, job

# The list is refilled once `filled` has expired, but every attempt renews that expiry.
POP = """if redis.call('SETNX', 'filled', 1) == 1 then
redis.call('DEL', 'permits') redis.call('RPUSH', 'permits', 1) end
redis.call('PEXPIRE', 'filled', ARGV[1]) return redis.call('LPOP', 'permits')"""
is_list = sys.argv[1] == "list"


def acquire():
    if is_list:
        return ask("EVAL", POP, 0, job.lease_ms)
    if ask("INCR", "users") == "1":
        return True
    release()
    return False


def release():
    ask("RPUSH", "permit" if "wrong-key" in sys.argv else "permits", 1) if is_list else ask("DECR", "users")


def use_lock():
    asked = time.monotonic()
    if acquire():
        try:
            job.run(until=asked + 0.9 * LEASE)
        finally:
            if "keeps" not in sys.argv:
                release()


job.serve(use_lock)
