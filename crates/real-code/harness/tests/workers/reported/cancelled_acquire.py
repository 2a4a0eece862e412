"""As in Redisson 3.16.2, an acquisition goes on after its caller was cancelled, and starts a watchdog."""

import sys
import threading

from fencepost_job import Job
from lease import Lease, spawn

job = Job()
lease = Lease(job)


def use_lock():
    granted, unwanted = threading.Event(), threading.Event()

    def background():
        lease.take()
        granted.set()
        while not unwanted.wait(job.lease_seconds / 3) and lease.renew():
            pass
        job.drop()
        lease.free()

    spawn(background)
    try:
        granted.wait()
        job.run()
    finally:
        if granted.is_set() or "buggy" not in sys.argv:
            unwanted.set()


job.serve(use_lock)
