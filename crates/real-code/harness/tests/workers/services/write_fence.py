"""A sound lock, and a fence that only writes raise, so it loses an update. The argument says how the holder reads."""

import time

from common import FENCE, FREE, TAKE, Job

READ = "return redis.call('get','data')"

job = Job()
lock, store = job.redis(), job.store
token, since = job.poll(lambda: lock.eval(TAKE, 0, job.name, job.ms))
print("hold", token, flush=True)
if job.defect == "type-first":
    store.type("data")
script = {"script": READ, "fixed": FENCE + READ}.get(job.defect)
value = store.eval(script, 0, token) if script else store.get("data")
time.sleep(job.work)
if time.monotonic() < since + job.lease:
    store.eval(FENCE + "return redis.call('set','data',ARGV[2])", 0, token, (value or "") + job.name)
print("drop", flush=True)
lock.eval(FREE, 0, job.name)
