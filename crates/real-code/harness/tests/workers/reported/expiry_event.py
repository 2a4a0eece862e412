"""Correct. A waiter subscribes before it asks, and tries again at each keyspace event."""
import time

import redis
from fencepost_job import HOST, Job

job = Job()
r = redis.Redis(HOST, job.ports[0], socket_timeout=None)
r.config_set("notify-keyspace-events", "KA")
events = r.pubsub(ignore_subscribe_messages=True)
events.psubscribe("__keyspace@0__:*")
FREE = "return redis.call('GET', 'job') == ARGV[1] and redis.call('DEL', 'job')"


def use_lock():
    while (asked := time.monotonic()) and not r.set("job", job.name, nx=True, px=job.lease_ms):
        next(events.listen())
    try:
        job.run(until=asked + 0.9 * job.lease_seconds)
    finally:
        r.eval(FREE, 0, job.name)


job.serve(use_lock)
