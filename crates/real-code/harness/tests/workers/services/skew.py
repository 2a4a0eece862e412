"""A waiter judges the holder's timestamp by its own clock."""

import time

from common import Job

job = Job()
r = job.redis()
NOW = (
    "local now = tonumber(ARGV[3]) "
    if job.buggy
    else "local t = redis.call('time') local now = t[1] * 1000 + math.floor(t[2] / 1000) "
)
MINE = "if redis.call('hget','job','owner') ~= ARGV[1] then return 0 end "
STAMP = "redis.call('hset','job','owner',ARGV[1],'end',now + ARGV[2]) "


def call(script):
    return r.eval(NOW + script, 0, job.name, job.ms, int(time.time() * 1000))


for _ in job.rounds():
    token, since = job.poll(
        lambda: call(
            "if tonumber(redis.call('hget','job','end') or 0) < now then "
            + STAMP
            + "return redis.call('incr','tokens') end"
        )
    )
    job.run(token, since, lambda: call(MINE + STAMP + "return 1"))
    call(MINE + "return redis.call('del','job')")
