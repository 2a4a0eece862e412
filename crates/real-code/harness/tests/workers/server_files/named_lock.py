"""Broken: it counts its lease from the answer. The argument is the name of the lock."""
import sys
import time

import pymongo
from fencepost_job import HOST, Job

job, name = Job(), sys.argv[1]
locks = pymongo.MongoClient(HOST, job.ports[0], directConnection=True).test.locks


def use_lock():
    locks.delete_many({"$expr": {"$lt": ["$ends", "$$NOW"]}})
    try:
        locks.update_one({"_id": name, "owner": None},
                         [{"$set": {"owner": job.name, "ends": {"$add": ["$$NOW", job.lease_ms]}}}], upsert=True)
    except pymongo.errors.DuplicateKeyError:
        return
    try:
        job.run(until=time.monotonic() + 0.9 * job.lease_seconds)
    finally:
        locks.delete_one({"_id": name, "owner": job.name})


job.serve(use_lock)
