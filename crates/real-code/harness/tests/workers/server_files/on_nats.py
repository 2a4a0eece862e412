"""A key in a bucket of JetStream whose entries expire."""

import asyncio
import contextlib

import nats
from fencepost_job import HOST, Job
from lease import serve

job = Job()
run = asyncio.new_event_loop().run_until_complete
stream = run(nats.connect(f"nats://{HOST}:{job.ports[0]}", reconnect_time_wait=0.1)).jetstream(timeout=0.5)
bucket = revision = None


def acquire():
    global bucket, revision
    bucket = bucket or run(stream.create_key_value(bucket="locks", ttl=job.lease_seconds))
    with contextlib.suppress(nats.js.errors.KeyWrongLastSequenceError):
        revision = run(bucket.create("job", job.name.encode()))
        return True


serve(job, acquire, lambda: run(bucket.delete("job", last=revision)))
