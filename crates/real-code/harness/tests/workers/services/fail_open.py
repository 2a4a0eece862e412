"""An error while acquiring lets the caller go on without the lock. `retrying` keeps redis-py's default retries."""

import time

import redis
from common import FREE, Job
from redis.backoff import NoBackoff
from redis.retry import Retry

job = Job()
r = job.redis() if "retrying" in job.words else job.redis(retry=Retry(NoBackoff(), 0))


def attempt():
    since = time.monotonic()
    try:
        return r.set("job", job.name, nx=True, px=job.ms) and time.monotonic() - since < job.lease / 2
    except redis.RedisError:
        return job.buggy


for _ in job.rounds():
    while not attempt():
        time.sleep(job.lease / 8)
    job.run(None, time.monotonic() - job.lease / 2)
    r.eval(FREE, 0, job.name)
