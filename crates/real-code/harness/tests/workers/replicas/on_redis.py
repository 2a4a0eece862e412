"""The lock of redis-py, with `wait`, `wait-for-two`, `wait-ignored`, `never-reconnects` or `fenced` as arguments."""

import sys
import time

import redis
from fencepost_job import HOST, Job
from redis.backoff import NoBackoff
from redis.retry import Retry

job = Job()
# A retry or a pool could send WAIT on a new connection, where it confirms nothing.
client = redis.Redis(HOST, job.ports[0], retry=Retry(NoBackoff(), 0), single_connection_client=True)
lock = client.lock("job", timeout=job.lease_seconds)
needed = 2 if "wait-for-two" in sys.argv else int(any(it.startswith("wait") for it in sys.argv))


def use_lock():
    asked = time.monotonic()
    try:
        if lock.acquire(blocking=False):
            try:
                token = client.incr("tokens") if "fenced" in sys.argv else None
                if not needed or client.wait(needed, 100) >= needed or "wait-ignored" in sys.argv:
                    job.run(until=asked + 0.9 * job.lease_seconds, token=token)
            finally:
                lock.release()
    except redis.ReadOnlyError:
        if "never-reconnects" not in sys.argv:
            client.connection.disconnect()


job.serve(use_lock)
