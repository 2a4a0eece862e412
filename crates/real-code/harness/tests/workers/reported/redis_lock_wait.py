"""python-redis-lock 2.3.0 and 3.0.0, with redis 3.5.3."""

import redis
import redis_lock
from fencepost_job import HOST, Job

job = Job()
client = redis.StrictRedis(host=HOST, port=job.ports[0])


def use_lock():
    with redis_lock.Lock(client, "job", expire=int(job.lease_seconds), auto_renewal=True):
        job.run()


job.serve(use_lock)
