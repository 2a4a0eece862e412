"""A lock object keeps the deadline of its first use, and so rejects its own second grant."""

import time

from common import FREE, RENEW, TAKE, Job

job = Job()
r = job.redis()
deadline = None
for _ in job.rounds():
    token, since = job.poll(lambda: r.eval(TAKE, 0, job.name, job.ms))
    if deadline is None or not job.buggy:
        deadline = since + job.lease
    if deadline < time.monotonic():
        r.eval(FREE, 0, job.name)
        raise RuntimeError("the fresh lock counts as expired")
    job.run(token, since, lambda: r.eval(RENEW, 0, job.name, job.ms))
    r.eval(FREE, 0, job.name)
