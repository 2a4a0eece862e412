"""The lease is cut to whole seconds, so the key ends before the holder's own deadline."""

from common import FREE, Job

job = Job()
r = job.redis()
ms = job.ms // 1000 * 1000 if job.buggy else job.ms
TAKE = """if redis.call('setnx','job',ARGV[1]) == 1 then
redis.call('pexpire','job',ARGV[2]) return redis.call('incr','tokens') end"""
for _ in job.rounds():
    token, since = job.poll(lambda: r.eval(TAKE, 0, job.name, ms))
    job.run(token, since)
    r.eval(FREE, 0, job.name)
