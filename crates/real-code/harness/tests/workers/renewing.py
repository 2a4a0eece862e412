"""A renewing lease on Redis. Each argument selects a defect. The tests copy it beside a support file."""

import contextlib
import itertools
import os
import sys
import threading
import time

from fencepost_job import Job, call_redis

on, job = set(sys.argv), Job()
job.taken = ()
MINE = "return redis.call('GET', 'job') == ARGV[1] and "
LEFT = "redis.call('PTTL', 'job')" if "adds-lease" in on else "0"
RENEW = MINE + f"redis.call('PEXPIRE', 'job', ARGV[2] + {LEFT})"
RELEASE = MINE + "redis.call('DEL', 'job')"
PERIOD = job.lease_seconds / (1 if "has-no-margin" in on else 3)


def ask(*words: object) -> str:
    return call_redis(job.ports[0], *words)


class Lock:
    def __init__(self) -> None:
        self.owner = self.script = ""
        self.is_releasing = self.has_failed_renewal = self.is_congested = False

    def renew(self, done: threading.Event) -> None:
        if self.has_failed_renewal and "stops-renewing" in on:
            return
        try:
            while not done.wait(PERIOD) and ask("EVAL", RENEW, 0, self.owner, job.lease_ms) == "1":
                pass
        except OSError:
            self.has_failed_renewal = True
        if not done.is_set():
            job.drop()

    def acquire(self) -> bool:
        if self.is_releasing and "keeps-flag" in on:
            return True
        if self.is_releasing and "keeps-mutex" in on:
            raise RuntimeError("a release is in progress")
        if self.is_congested and "saves-request" in on:
            return True
        if self.is_congested and "opens-breaker" in on:
            raise RuntimeError("the circuit breaker is open")
        if "loads-script-once" in on:
            self.script = self.script or ask("SCRIPT", "LOAD", RELEASE)
        self.owner, asked = os.urandom(4).hex(), time.monotonic()
        return bool(ask("SET", "job", self.owner, "NX", "PX", job.lease_ms)) and time.monotonic() - asked < PERIOD

    def release(self) -> None:
        self.is_releasing = True
        if not (self.script and on & {"loads-script-once", "loads-script-lazily"}):
            self.script = ask("SCRIPT", "LOAD", RELEASE)
        if self.is_congested and "sheds-release" in on:
            raise RuntimeError("the server is congested")
        asked = time.monotonic()
        ask("EVALSHA", self.script, 0, self.owner)
        # A short delay and a long one have the same requests, answers and errors.
        self.is_congested = 0 < time.monotonic() - asked < job.lease_seconds
        self.is_releasing = False

    def use(self) -> None:
        if self.acquire():
            done = threading.Event()
            threading.Thread(target=self.renew, args=(done,)).start()
            try:
                job.run()
            finally:
                done.set()
                self.release()


def listen() -> None:
    """No defect: it subscribes like a waiter, and its heartbeats go on between rounds."""
    for request in itertools.chain([("SUBSCRIBE", "job")], itertools.repeat(("PING",))):
        time.sleep(0.5)
        with contextlib.suppress(Exception):
            ask(*request)


if "listens" in on:
    threading.Thread(target=listen, daemon=True).start()
job.serve(Lock().use)
