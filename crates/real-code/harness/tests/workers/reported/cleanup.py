"""A lease whose habits the arguments name. Each `skips-…` leaves one cleanup out after an error in the work."""

import sys
import threading
import time
import uuid

from fencepost_job import Job
from plain_redis import LEASE, ask, if_mine, job

on, mutex = sys.argv[1:], threading.Lock()
TAKE_PERMIT = """local now = redis.call('TIME') now = now[1] * 1000 + now[2] / 1000
redis.call('ZREMRANGEBYSCORE', 'permits', 0, now)
if not redis.call('ZSCORE', 'permits', ARGV[1]) and redis.call('ZCARD', 'permits') >= 2 then return 0 end
redis.call('ZADD', 'permits', now + ARGV[2], ARGV[1]) return 1"""


def read_or_hang(token):
    try:
        return Job.read(job, token)
    except OSError:
        threading.Event().wait()


if "hangs" in on:
    job.read = read_or_hang
if "own-key" in on:
    job.write = lambda *_: job._store(None, "INCR", "balance")


def take(owner):
    if "semaphore" in on:
        return ask("EVAL", TAKE_PERMIT, 0, owner, job.lease_ms) == "1"
    return ask("SET", "job", owner, "NX", *(() if "no-expiry" in on else ("PX", job.lease_ms)))


def renew(owner, done):
    while not done.wait(LEASE / 3):
        take(owner) if "semaphore" in on else if_mine(owner, "PEXPIRE", job.lease_ms)


def use_lock():
    mutex.acquire()
    owner, asked, done, has_failed = uuid.uuid4().hex, time.monotonic(), threading.Event(), False
    try:
        if not take(owner):
            return
        if "renews" in on:
            threading.Thread(target=renew, args=[owner, done], daemon=True).start()
        has_failed = True
        try:
            job.run(until=None if "hangs" in on or "semaphore" in on else asked + 0.9 * LEASE)
            has_failed = False
        finally:
            if not (has_failed and "skips-release" in on or "never-releases" in on):
                done.set()
                ask("ZREM", "permits", owner) if "semaphore" in on else if_mine(owner, "DEL")
    finally:
        if not (has_failed and "skips-mutex" in on):
            mutex.release()


job.serve(use_lock)
