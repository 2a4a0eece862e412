"""A waiter deletes an expired lock, and then takes it. Unless `fixed`, it may delete that of a faster waiter.

With `two-names` it cannot run as C, and with `kills` it first disconnects all subscribers.
"""

import sys
import time

from fencepost_job import Job, call_redis

job = Job()
DELETE = "return redis.call('GET', 'job') == ARGV[1] and redis.call('DEL', 'job')"
NOW = "local time = redis.call('TIME') return time[1] * 1000 + time[2] / 1000"
assert job.name in "AB" or "two-names" not in sys.argv


def ask(*words):
    return call_redis(job.ports[0], *words)


def use_lock():
    if "kills" in sys.argv:
        ask("CLIENT", "KILL", "TYPE", "pubsub")
    asked, now = time.monotonic(), int(ask("EVAL", NOW, 0))
    old, mine = ask("GET", "job"), f"{now + job.lease_ms} {job.name}"
    if old and int(old.split()[0]) < now:
        ask(*(("EVAL", DELETE, 0, old) if "fixed" in sys.argv else ("DEL", "job")))
    if ask("SET", "job", mine, "NX"):
        try:
            job.run(until=asked + 0.9 * job.lease_seconds)
        finally:
            ask("EVAL", DELETE, 0, mine)


job.serve(use_lock)
