"""python-etcd3, whose release 0.12.0 misses a deletion between its attempt and its watch.

The fix has no release. The argument `fixed` does the same: it watches from the revision that the attempt saw."""

import sys

import etcd3
from fencepost_job import HOST, Job


class FixedClient(etcd3.Etcd3Client):
    def transaction(self, **parts):
        succeeded, self.responses = super().transaction(**parts)
        return succeeded, self.responses

    def watch_once(self, key, timeout):
        return super().watch_once(key, timeout, start_revision=self.responses[0][0][1].mod_revision + 1)


job = Job()
client = (FixedClient if "fixed" in sys.argv else etcd3.Etcd3Client)(HOST, job.ports[0])
lock = client.lock("job", ttl=int(job.lease_seconds))


def use_lock():
    if lock.acquire(timeout=None):
        try:
            job.run()
        finally:
            lock.release()


job.serve(use_lock)
