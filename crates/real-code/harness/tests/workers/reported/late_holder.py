"""A Redis lease whose holder accepts a late grant. The arguments are `fenced`, `plain` or `data-port`."""

import sys
import uuid

from fencepost_job import call_redis
from plain_redis import job

TAKE = "if redis.call('SET', 'job', ARGV[1], 'NX', 'PX', ARGV[2]) then return redis.call('INCR', 'token') end return 0"
FREE = "return redis.call('GET', 'job') == ARGV[1] and redis.call('DEL', 'job')"
port = job.data_port if "data-port" in sys.argv else job.ports[0]


def use_lock():
    owner = uuid.uuid4().hex
    if token := int(call_redis(port, "EVAL", TAKE, 0, owner, job.lease_ms)):
        try:
            job.run(
                is_held=lambda: call_redis(port, "GET", "job") == owner, token=token if "fenced" in sys.argv else None
            )
        finally:
            call_redis(port, "EVAL", FREE, 0, owner)


job.serve(use_lock)
