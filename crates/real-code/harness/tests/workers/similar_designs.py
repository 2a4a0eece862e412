"""A lease on Redis. Its argument selects a legitimate design that resembles a defect, or `leaks`."""

import socket
import sys
import threading
import time

from fencepost_job import HOST, Job, call_redis

IF_MINE = "return redis.call('GET', 'job') == ARGV[1] and redis.call(ARGV[2], 'job', unpack(ARGV, 3))"
TAKE_UNTIL = """local time = redis.call('TIME') local now = time[1] * 1000 + math.floor(time[2] / 1000)
return tonumber(redis.call('GET', 'until') or 0) < now and redis.call('SET', 'until', now + ARGV[1])"""
job, design, pool = Job(), sys.argv[1], []


def ask(*words):
    return call_redis(job.ports[0], *words)


def renew(done):
    while not done.wait(job.lease_seconds * 0.28):
        ask("EVAL", IF_MINE, 0, job.name, "PEXPIRE", job.lease_ms)


def use_lock():
    done, until = threading.Event(), time.monotonic() + 0.9 * job.lease_seconds
    if design == "minimum-time":
        if ask("EVAL", TAKE_UNTIL, 0, job.lease_ms):
            try:
                job.run(until=until)
            finally:
                ask("GET", "until")  # It is too early for a release.
    elif ask("SET", "job", job.name, "NX", "PX", job.lease_ms):
        if design != "large-pool":
            threading.Thread(target=renew, args=[done]).start()
        try:
            job.run(until=None if design == "leaks" else until)
        finally:
            if design != "leaks":
                done.set()
                ask("EVAL", IF_MINE, 0, job.name, "DEL")
    elif design == "large-pool" and len(pool) < 50:
        pool.append(socket.create_connection((HOST, job.ports[0])))


job.serve(use_lock)
