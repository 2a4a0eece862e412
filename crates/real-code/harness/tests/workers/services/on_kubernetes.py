"""A Lease of Kubernetes, with the defect that the argument names."""

import json
import time
from datetime import UTC, datetime

from common import Job
from stores import call
from versioned import serve

job = Job()
port, leases = job.ports[0], "/apis/coordination.k8s.io/v1/namespaces/default/leases"


def read():
    status, text, _ = call(port, "GET", f"{leases}/job")
    if status != 200:
        return None, None
    lease = json.loads(text)
    renewed = datetime.fromisoformat(lease["spec"]["renewTime"]).timestamp()
    return lease["metadata"]["resourceVersion"], lease["spec"]["holderIdentity"] and renewed


def write(version, holder=job.name):
    spec = {
        "holderIdentity": holder,
        "leaseDurationSeconds": job.ms // (2000 if job.defect == "half-lease" else 1000),
        "renewTime": datetime.fromtimestamp(time.time(), UTC).isoformat(timespec="microseconds"),
    }
    body = json.dumps({"metadata": {"name": "job", "resourceVersion": version}, "spec": spec})
    method, path = ("PUT", f"{leases}/job") if version else ("POST", leases)
    status, text, _ = call(port, method, path, body, {"Content-Type": "application/json"})
    return json.loads(text)["metadata"]["resourceVersion"] if status < 300 else None


serve(job, read, write, lambda version: write(version, ""))
