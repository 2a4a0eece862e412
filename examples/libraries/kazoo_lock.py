"""The class `Lock` of kazoo. The lock is in doubt as soon as the connection is."""

from fencepost_job import HOST, Job
from kazoo.client import KazooClient


def on_change(state: str) -> None:
    if state != "CONNECTED":
        job.drop()


job = Job()
client = KazooClient(f"{HOST}:{job.ports[0]}", timeout=job.lease_seconds)
client.add_listener(on_change)
client.start()
lock = client.Lock("/job")
job.on_cancel = lock.cancel


def use_lock() -> None:
    with lock:
        if client.connected:
            job.run(lambda: client.connected)


job.serve(use_lock)
