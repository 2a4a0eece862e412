"""A lease on Redis that is released as the argument says."""

import time

from common import FREE, RENEW, Job

job = Job()
server = job.redis()
for _ in job.rounds():
    _, since = job.poll(lambda: server.set("job", job.name, nx=True, px=job.ms))
    job.run(None, since)
    held_ms = round((time.monotonic() - since) * 1000)
    match job.defect:
        case "wrong-owner":
            server.eval(FREE, 0, "nobody")
        case "keeps-half-a-lease":
            server.eval(RENEW, 0, job.name, job.ms // 2 - held_ms)
        case "keeps-a-lease":
            server.eval(RENEW, 0, job.name, job.ms - held_ms)
        case "last-one-leaks" if job.name == "B":
            while server.eval(RENEW, 0, job.name, job.ms):
                time.sleep(job.lease / 3)
        case "last-one-leaks":
            server.eval(FREE, 0, job.name)
