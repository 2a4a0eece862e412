"""A key with a lease, through etcd's JSON gateway, with the defect that the argument names."""

import contextlib

from common import Job
from stores import FAILURES, encoded, etcd

job = Job()
port, key, lease = job.ports[0], encoded("job"), None


def take():
    global lease
    try:
        if "kvs" in etcd(port, "kv/range", key=key):
            return False
        seconds = {"half-lease": job.ms // 2000, "milliseconds-for-seconds": job.ms}.get(job.defect, job.ms // 1000)
        lease = etcd(port, "lease/grant", TTL=seconds)["ID"]
        put = {"key": key, "value": encoded(job.name), "lease": 0 if job.defect == "lease-not-attached" else lease}
        absent = [] if job.defect == "get-then-put" else [{"key": key, "target": "CREATE", "create_revision": 0}]
        answer = etcd(port, "kv/txn", compare=absent, success=[{"request_put": put}])
        return "succeeded" in answer or job.defect == "result-ignored"
    except FAILURES:
        return job.defect == "error-is-grant"


def renew():
    return "TTL" in etcd(port, "lease/keepalive", ID=lease)["result"] or job.defect == "expiry-ignored"


for _ in job.rounds():
    _, since = job.poll(take)
    job.run(None, None if job.defect in ("no-deadline", "expiry-ignored") else since, renew)
    with contextlib.suppress(*FAILURES):
        if job.defect in ("plain-delete", "lease-not-attached"):
            etcd(port, "kv/deleterange", key=key)
        else:
            etcd(port, "lease/revoke", ID=lease)
