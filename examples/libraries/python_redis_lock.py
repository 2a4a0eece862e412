"""python-redis-lock, with automatic renewal. It takes whole seconds."""

import contextlib

import redis_lock
from job import Job

job = Job()
lock = redis_lock.Lock(job.servers()[0], "job", expire=job.lease_seconds, auto_renewal=True)
with contextlib.suppress(redis_lock.NotAcquired), lock:
    job.run(lambda: lock.get_owner_id() == lock.id)
