"""A lock in etcd that sends fewer requests at each start, and counts its starts in the given file."""

from common import Job
from stores import encoded, etcd

job = Job()
port, key = job.ports[0], encoded("/locks/job")
with open(job.words[0], "a") as starts:
    starts.write(".")
    for _ in range(starts.tell(), 12):
        etcd(port, "kv/range", key=key)
lease = etcd(port, "lease/grant", TTL=int(job.lease))["ID"]
is_free, put = {"key": key, "target": "CREATE", "create_revision": 0}, {"request_put": {"key": key, "lease": lease}}
job.poll(lambda: "succeeded" in etcd(port, "kv/txn", compare=[is_free], success=[put]))
job.run()
etcd(port, "lease/revoke", ID=lease)
