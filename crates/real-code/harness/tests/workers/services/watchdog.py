"""The watchdog is stopped only after a release that succeeds (our choice of cause for the reported symptom)."""

import contextlib
import threading

import redis
from common import FREE, RENEW, TAKE, Job, spawn
from redis.backoff import NoBackoff
from redis.retry import Retry

job = Job()
r = job.redis(retry=Retry(NoBackoff(), 0))


def watchdog(stop):
    while not stop.wait(job.lease / 3):
        with contextlib.suppress(redis.RedisError):
            r.eval(RENEW, 0, job.name, job.ms)


for _ in job.rounds():
    token, since = job.poll(lambda: r.eval(TAKE, 0, job.name, job.ms))
    stop = threading.Event()
    spawn(watchdog, stop)
    job.run(token, since)
    if not job.buggy:
        stop.set()
    with contextlib.suppress(redis.RedisError):
        r.eval(FREE, 0, job.name)
        stop.set()
