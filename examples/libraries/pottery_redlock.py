"""The class `Redlock` of pottery."""

import pottery
from job import Job

job = Job()
lock = pottery.Redlock(key="job", masters=job.servers(), auto_release_time=job.lease_seconds)


def use_lock() -> None:
    with lock:
        job.run(lock.locked)


job.serve(use_lock)
