"""A correct lease on Redis, from which the re-created defects are built."""

import threading
import time

from fencepost_job import call_redis

MINE = "if redis.call('get','job') ~= ARGV[1] then return 0 end "


def spawn(target):
    threading.Thread(target=target, daemon=True).start()


class Lease:
    def __init__(self, job):
        self.job, self.timer = job, None

    def _ask(self, *command):
        job, asked = self.job, time.monotonic()
        try:
            is_granted = call_redis(job.ports[0], *command) in ("OK", "1")
        except OSError:
            return False
        if not is_granted or time.monotonic() - asked >= job.lease_seconds / 2:
            return False
        if self.timer:
            self.timer.cancel()
        self.timer = threading.Timer(asked + 0.9 * job.lease_seconds - time.monotonic(), job.drop)
        self.timer.start()
        return True

    def take(self):
        while not self._ask("SET", "job", self.job.name, "NX", "PX", self.job.lease_ms):
            time.sleep(self.job.lease_seconds / 8)

    def renew(self):
        script = MINE + "return redis.call('pexpire','job',ARGV[2])"
        return self._ask("EVAL", script, 0, self.job.name, self.job.lease_ms)

    def free(self, owner=None):
        call_redis(self.job.ports[0], "EVAL", MINE + "return redis.call('del','job')", 0, owner or self.job.name)
