"""An error from one of three servers ends the acquisition, although a majority is there."""

import redis
from common import FREE, Job
from redis.backoff import NoBackoff
from redis.retry import Retry

job = Job()
nodes = [job.redis(n, retry=Retry(NoBackoff(), 0)) for n in range(len(job.ports))]


def count(call):
    good = 0
    for node in nodes:
        try:
            good += bool(call(node))
        except redis.RedisError:
            if job.buggy:
                raise
    return good


def attempt():
    if 2 * count(lambda n: n.set("job", job.name, nx=True, px=job.ms)) > len(nodes):
        return True
    count(lambda n: n.eval(FREE, 0, job.name))


for _ in job.rounds():
    _, since = job.poll(attempt)
    job.run(None, since)
    count(lambda n: n.eval(FREE, 0, job.name))
