"""The class `Lock` of redis-py."""

from job import Job

job = Job()
lock = job.servers()[0].lock("job", timeout=job.lease_seconds, raise_on_release_error=False)


def use_lock() -> None:
    with lock:
        job.run(lock.owned)


job.serve(use_lock)
