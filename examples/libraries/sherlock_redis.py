"""The class `RedisLock` of sherlock. It takes whole seconds."""

import contextlib
import math

import sherlock
from job import Job

job = Job()
lock = sherlock.RedisLock("job", client=job.servers()[0], expire=int(job.lease_seconds), timeout=math.inf)
with contextlib.suppress(sherlock.LockException), lock:
    job.run(lock.renew)
