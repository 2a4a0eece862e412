"""A lease in an object of S3, with the defect that the argument names."""

import time

from common import Job
from stores import call, unchanged
from versioned import serve

job = Job()
port, path = job.ports[0], "/fencepost/locks/job"


def read():
    status, text, tag = call(port, "GET", path)
    return (tag, float(text.split()[1])) if status == 200 else (None, None)


def write(tag):
    text = f"{job.name} {1 if job.defect == 'same-bytes' else time.time():.3f}"
    is_blind = job.defect == "get-then-put" or job.defect == "blind-takeover" and tag
    status, _, tag = call(port, "PUT", path, text, {} if is_blind else unchanged(tag))
    return tag if status == 200 else None


def free(tag):
    if job.defect.endswith("tombstone"):
        call(port, "PUT", path, f"{job.name} 0", {} if job.defect == "blind-tombstone" else unchanged(tag))
    else:
        call(port, "DELETE", path, None, unchanged(tag))


serve(job, read, write, free)
