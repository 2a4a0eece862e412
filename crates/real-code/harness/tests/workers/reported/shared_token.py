"""A shared lock object clears the token after the release's reply, and so erases that of the next thread."""

import os
import time

from plain_redis import BUGGY, LEASE, ask, if_mine, job


class Lock:
    token = None

    def acquire(self):
        token = os.urandom(4).hex()
        if ask("SET", "job", token, "NX", "PX", job.lease_ms):
            self.token = token
            return True

    def release(self):
        token = self.token
        if not BUGGY:
            self.token = None
        if token is None:
            raise RuntimeError("the lock is not held")
        if_mine(token, "DEL")
        if BUGGY:
            self.token = None


def use_lock(job):
    asked = time.monotonic()
    if lock.acquire():
        try:
            job.run(until=asked + 0.9 * LEASE)
        finally:
            lock.release()


lock = Lock()
job.serve_threads(use_lock)
