"""Two permits. All users share one identifier, so they count once."""

import time

from common import Job

job = Job()
r = job.redis()
me = "same" if job.buggy else job.name
TAKE = """local t = redis.call('time') local now = t[1] * 1000 + math.floor(t[2] / 1000)
redis.call('zremrangebyscore','job',0,now)
if redis.call('zcard','job') < tonumber(ARGV[3]) then redis.call('zadd','job',now + ARGV[2],ARGV[1]) return 1 end"""
for _ in job.rounds():
    job.poll(lambda: r.eval(TAKE, 0, me, job.ms, 2))
    print("hold", flush=True)
    time.sleep(job.work)
    print("drop", flush=True)
    r.zrem("job", me)
