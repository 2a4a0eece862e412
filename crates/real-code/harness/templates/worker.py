"""A worker for `fencepost test`. Replace the lock with your own."""

import time

import redis
from fencepost_job import HOST, Job

job = Job()
job.taken = ()  # The exceptions by which your library says that the lock is taken.
lock = redis.Redis(host=HOST, port=job.ports[0]).lock("job", timeout=job.lease_seconds)


def use_lock() -> None:
    asked = time.monotonic()
    if lock.acquire(blocking=False):
        try:
            # If your library renews the lock, leave out `until`, and let it call job.drop when the lock is lost.
            job.run(until=asked + 0.9 * job.lease_seconds)
        finally:
            lock.release()


job.serve(use_lock)
