"""redlock-py, which tells how long the lock is valid."""

import threading
import time

import redlock
from job import Job

job = Job()
manager = redlock.Redlock(job.servers())
while not (lock := manager.lock("job", int(job.lease_seconds * 1000))):
    pass
deadline = time.monotonic() + lock.validity / 1000
timer = threading.Timer(lock.validity / 1000, job.drop)
timer.daemon = True
timer.start()
job.run(lambda: time.monotonic() < deadline)
manager.unlock(lock)
