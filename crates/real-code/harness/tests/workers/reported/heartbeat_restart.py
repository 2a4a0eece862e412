"""As in dynamolock, the heartbeat ends when it finds no lock, and starts again only if its last beat is old."""

import sys
import time

from fencepost_job import Job
from lease import Lease, spawn

job = Job()
lease = Lease(job)
period, last_beat, beating, held = job.lease_seconds / 3, float("-inf"), False, False


def heartbeat():
    global last_beat, beating
    while time.sleep(period) or held:
        lease.renew()
        last_beat = time.monotonic()
    beating = False


def use_lock():
    global held, beating
    lease.take()
    held = True
    if not beating and not ("buggy" in sys.argv and time.monotonic() - last_beat < 2 * period):
        beating = True
        spawn(heartbeat)
    try:
        job.run()
    finally:
        held = False
        lease.free()


job.serve(use_lock)
