"""redlock-py, which tells how long the lock is valid."""

import threading
import time

import redlock
from job import Job

job = Job()
manager = redlock.Redlock(job.servers())


def use_lock() -> None:
    while not (lock := manager.lock("job", int(job.lease_seconds * 1000))):
        pass
    deadline = time.monotonic() + lock.validity / 1000
    timer = threading.Timer(lock.validity / 1000, job.drop)
    timer.daemon = True
    timer.start()
    job.run(lambda: time.monotonic() < deadline)
    timer.cancel()
    manager.unlock(lock)


job.serve(use_lock)
