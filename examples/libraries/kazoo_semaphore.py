"""The class `Semaphore` of kazoo, with one lease, which is in doubt as soon as the connection is.

With the argument `poll`, `acquire` does not block.
"""

import sys

from fencepost_job import HOST, Job
from kazoo.client import KazooClient


def on_change(state: str) -> None:
    if state != "CONNECTED":
        job.drop()


job = Job()
client = KazooClient(f"{HOST}:{job.ports[0]}", timeout=job.lease_seconds)
client.add_listener(on_change)
client.start()
semaphore = client.Semaphore("/job", job.name)
job.on_cancel = semaphore.cancel


def use_lock() -> None:
    if semaphore.acquire(blocking="poll" not in sys.argv):
        try:
            if client.connected:
                job.run(lambda: client.connected)
        finally:
            semaphore.release()


job.serve(use_lock)
