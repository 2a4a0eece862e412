"""A key that a session with a time to live has acquired."""

from fencepost_job import Job
from lease import call, has, serve

job = Job()
session = None


def acquire():
    global session
    if session is None or not call(job, "PUT", f"/v1/session/renew/{session}", None):
        ttl = "" if has("never-expires") else f"{job.lease_ms}ms"
        session = call(job, "PUT", "/v1/session/create", {"TTL": ttl, "LockDelay": "1ms"})["ID"]
    return call(job, "PUT", f"/v1/kv/job?acquire={session}", job.name) or has("result-ignored")


released = "other" if has("releases-other-key") else "job"
serve(job, acquire, lambda: call(job, "PUT", f"/v1/kv/{released}?release={session}", job.name))
