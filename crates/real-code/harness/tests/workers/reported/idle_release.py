"""As in fabric8 6.4.0, the release is refused every time, so each handover waits for the lease to expire."""

import sys

from fencepost_job import Job
from lease import Lease

job = Job()
lease = Lease(job)


def use_lock():
    lease.take()
    try:
        job.run()
    finally:
        lease.free("outdated" if "buggy" in sys.argv else None)


job.serve(use_lock)
