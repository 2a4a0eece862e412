"""As in Hudi, the lease is an S3 object, and its release is not tried again after S3 has throttled it."""

import http.client
import sys
import time

from fencepost_job import HOST, Job

job = Job()


def request(method, body=None, **headers):
    headers = {name.replace("_", "-"): value for name, value in headers.items()}
    link = http.client.HTTPConnection(HOST, job.ports[0])
    try:
        link.request(method, "/fencepost/job", body and f"{body} {job.name}", headers)
        reply = link.getresponse()
        return reply.status, reply.getheader("ETag"), reply.read()
    except OSError:
        return 0, None, b""
    finally:
        link.close()


def use_lock():
    seen = since = None
    while True:
        status, tag, body = request("GET")
        asked = time.monotonic()
        if tag != seen:
            seen, since = tag, asked
        expired = status == 200 and asked - since > job.lease_seconds
        if status == 404 or body.startswith(b"0 ") or expired:
            condition = {"If_Match": tag} if status == 200 else {"If_None_Match": "*"}
            status, tag, _ = request("PUT", str(asked + 1), **condition)
            if status == 200 and time.monotonic() - asked < job.lease_seconds / 2:
                break
        time.sleep(job.lease_seconds / 4)
    try:
        job.run(until=asked + 0.9 * job.lease_seconds)
    finally:
        while request("PUT", "0", If_Match=tag)[0] == 503 and "buggy" not in sys.argv:
            time.sleep(job.lease_seconds / 20)


job.serve(use_lock)
