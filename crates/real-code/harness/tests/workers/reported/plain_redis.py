"""The job and the requests that the workers without a client library share."""

import sys

from fencepost_job import Job, call_redis

IF_MINE = """if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call(ARGV[2], KEYS[1], unpack(ARGV, 3)) return 1"""
job, BUGGY = Job(), sys.argv[1] == "buggy"
LEASE = job.lease_seconds


def ask(*words):
    return call_redis(job.ports[0], *words)


def if_mine(owner, command, *rest):
    return ask("EVAL", IF_MINE, 1, "job", owner, command, *rest) == "1"
