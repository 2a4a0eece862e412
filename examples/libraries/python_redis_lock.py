"""python-redis-lock, with automatic renewal. It takes whole seconds."""

import redis_lock
from job import Job

job = Job()
lock = redis_lock.Lock(job.servers()[0], "job", expire=job.lease_seconds, auto_renewal=True)


def use_lock() -> None:
    with lock:
        job.run(lambda: lock.get_owner_id() == lock.id)


job.serve(use_lock)
