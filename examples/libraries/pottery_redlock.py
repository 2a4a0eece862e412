"""The class `Redlock` of pottery."""

import pottery
import redis
from fencepost_job import HOST, Job

job = Job()
clients = [redis.Redis(HOST, port) for port in job.ports]
lock = pottery.Redlock(key="job", masters=clients, auto_release_time=job.lease_seconds)


def use_lock() -> None:
    with lock:
        job.run(lock.locked)


job.serve(use_lock)
