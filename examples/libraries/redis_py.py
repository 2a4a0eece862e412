"""The class `Lock` of redis-py."""

import redis
from fencepost_job import HOST, Job

job = Job()
client = redis.Redis(HOST, job.ports[0])
lock = client.lock("job", timeout=job.lease_seconds, raise_on_release_error=False)


def use_lock() -> None:
    with lock:
        job.run(lock.owned)


job.serve(use_lock)
