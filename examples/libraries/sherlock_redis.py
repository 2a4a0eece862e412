"""The class `RedisLock` of sherlock. It takes whole seconds."""

import math

import sherlock
from job import Job

job = Job()
lock = sherlock.RedisLock("job", client=job.servers()[0], expire=int(job.lease_seconds), timeout=math.inf)


def use_lock() -> None:
    with lock:
        job.run(lock.renew)


job.serve(use_lock)
