"""The class `Redlock` of pottery."""

import contextlib

import pottery
from job import Job

job = Job()
lock = pottery.Redlock(key="job", masters=job.servers(), auto_release_time=job.lease_seconds)
with contextlib.suppress(pottery.ReleaseUnlockedLock), lock:
    job.run(lock.locked)
