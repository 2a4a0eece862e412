"""The MongoLocker of mongoelector. It does not renew, so the worker asks `owned` before the write."""

from fencepost_job import HOST, Job
from mongoelector import MongoLocker
from pymongo import MongoClient

job = Job()
client: MongoClient[dict[str, object]] = MongoClient(HOST, job.ports[0], directConnection=True)


def use_lock() -> None:
    with MongoLocker("job", client.test, ttl=job.lease_seconds) as lock:
        job.run(is_held=lock.owned)


job.serve(use_lock)
