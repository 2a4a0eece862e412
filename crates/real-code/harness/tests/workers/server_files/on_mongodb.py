"""A lease in a document, which ends by the server's clock."""

import datetime
import uuid

import pymongo
from fencepost_job import HOST, Job
from lease import has, serve

job = Job()
locks = pymongo.MongoClient(HOST, job.ports[0], directConnection=True).test.locks
owner = None


def acquire():
    global owner
    owner = uuid.uuid4().hex
    now = datetime.datetime.now(datetime.UTC) if has("expiry-by-own-clock") else "$$NOW"
    is_free = {"$not": "$ends"} if has("never-expires") else {"$lt": ["$ends", now]}
    mine = {"_id": "job", "owner": owner, "ends": {"$add": [now, job.lease_ms]}}
    update = [{"$replaceWith": {"$cond": [is_free, mine, "$$ROOT"]}}]
    return locks.find_one_and_update({"_id": "job"}, update, upsert=True, return_document=True)["owner"] == owner


serve(job, acquire, lambda: locks.delete_one({"owner": owner}))
