"""redlock-py, which tells how long the lock is valid."""

import time

import redis
import redlock
from fencepost_job import HOST, Job

job = Job()
clients = [redis.Redis(HOST, port) for port in job.ports]
manager = redlock.Redlock(clients)


def use_lock() -> None:
    if lock := manager.lock("job", job.lease_ms):
        try:
            job.run(until=time.monotonic() + lock.validity / 1000)
        finally:
            manager.unlock(lock)


job.serve(use_lock)
