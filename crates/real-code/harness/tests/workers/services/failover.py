"""A lock on one server that forgets it. The twin needs a majority: run it with `--nodes 3`."""

import redis
from common import FREE, Job

job = Job()
nodes = [job.redis(n) for n in range(1 if job.buggy else len(job.ports))]


def count(call):
    good = 0
    for node in nodes:
        try:
            good += bool(call(node))
        except redis.RedisError:
            pass
    return good


def attempt():
    if 2 * count(lambda n: n.set("job", job.name, nx=True, px=job.ms)) > len(nodes):
        return True
    count(lambda n: n.eval(FREE, 0, job.name))


for _ in job.rounds():
    _, since = job.poll(attempt)
    job.run(None, since)
    count(lambda n: n.eval(FREE, 0, job.name))
