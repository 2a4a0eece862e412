"""A daemon that moves one item under a renewed lock. If `buggy`, an error in that work skips the cleanup."""

import contextlib
import os
import sys
import threading
import time
import uuid

from fencepost_job import call_redis

IF_MINE = "return redis.call('GET', 'job') == ARGV[1] and redis.call(ARGV[2], 'job', unpack(ARGV, 3))"


def ask(*words):
    return call_redis(int(os.environ["REDIS_PORT"]), *words)


def renew(owner, done):
    while not done.wait(3):
        ask("EVAL", IF_MINE, 0, owner, "PEXPIRE", 10_000)


def work():
    owner, done, has_failed = uuid.uuid4().hex, threading.Event(), True
    if ask("SET", "job", owner, "NX", "PX", 10_000):
        threading.Thread(target=renew, args=[owner, done], daemon=True).start()
        try:
            ask("SMOVE", "todo", "done", 1)
            has_failed = False
        finally:
            if not (has_failed and sys.argv[1] == "buggy"):
                done.set()
                ask("EVAL", IF_MINE, 0, owner, "DEL")


while True:
    with contextlib.suppress(OSError):
        work()
    time.sleep(10)
