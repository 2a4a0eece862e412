"""python-redis-lock, with automatic renewal. It takes whole seconds."""

import redis
import redis_lock
from fencepost_job import HOST, Job

job = Job()
client = redis.Redis(HOST, job.ports[0])
lock = redis_lock.Lock(client, "job", expire=job.lease_seconds, auto_renewal=True)


def use_lock() -> None:
    with lock:
        job.run(lambda: lock.get_owner_id() == lock.id)


job.serve(use_lock)
