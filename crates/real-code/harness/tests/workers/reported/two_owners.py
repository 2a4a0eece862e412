"""A reentrant lease that is correct for two workers. C has the owner id in the first argument."""

import sys
import time

from fencepost_job import Job, call_redis

TAKE = "return (redis.call('GET', 'job') or ARGV[1]) == ARGV[1] and redis.call('SET', 'job', ARGV[1], 'PX', ARGV[2])"
FREE = "return redis.call('GET', 'job') == ARGV[1] and redis.call('DEL', 'job')"
job = Job()
owner = {"A": "a", "B": "b"}.get(job.name, sys.argv[1])


def use_lock():
    asked = time.monotonic()
    if call_redis(job.ports[0], "EVAL", TAKE, 0, owner, job.lease_ms):
        try:
            job.run(until=asked + 0.9 * job.lease_seconds)
        finally:
            call_redis(job.ports[0], "EVAL", FREE, 0, owner)


job.serve(use_lock)
