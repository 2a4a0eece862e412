"""The class `RedisLock` of sherlock. It takes whole seconds."""

import math

import redis
import sherlock
from fencepost_job import HOST, Job

job = Job()
client = redis.Redis(HOST, job.ports[0])
lock = sherlock.RedisLock("job", client=client, expire=int(job.lease_seconds), timeout=math.inf)


def use_lock() -> None:
    with lock:
        job.run(lock.renew)


job.serve(use_lock)
