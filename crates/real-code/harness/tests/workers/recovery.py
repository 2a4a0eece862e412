"""A lease on Redis. Each argument selects a failure to recover. The tests copy it beside a support file."""

import os
import sys
import time

from fencepost_job import Job, call_redis

RELEASE = "if redis.call('GET', 'job') == ARGV[1] then return redis.call('DEL', 'job') end return 0"
on, job, uses = set(sys.argv), Job(), 0
job.taken = None if "declares-nothing" in on else ()


def ask(*words):
    return call_redis(job.ports[0], *words)


def acquire():
    try:
        return ask("SET", "job", job.name, "NX", "PX", job.lease_ms)
    except OSError:
        if "exits-waiting" in on:
            os._exit(0)
        raise


def use_lock():
    global uses
    if uses and "raises-at-reuse" in on:
        raise RuntimeError("the connection is still in use")
    while uses and "floods-at-reuse" in on:
        print("x" * 9999)
    asked = time.monotonic()
    if uses and "remembers-grant" in on or acquire():
        try:
            job.run(until=asked + 0.9 * job.lease_seconds)
        finally:
            uses += 1
            if ask("EVAL", RELEASE, 0, job.name) == "0" and "exits-at-loss" in on:
                os._exit(1)
    elif int(ask("PTTL", "job")) < 0 and "oversleeps" in on:
        time.sleep(job.lease_seconds)


job.serve(use_lock)
