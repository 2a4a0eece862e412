"""The class `Lock` of kazoo. The lock is in doubt as soon as the connection is."""

from job import HOST, Job
from kazoo.client import KazooClient


def on_change(state: str) -> None:
    if state != "CONNECTED":
        job.drop()


job = Job()
client = KazooClient(f"{HOST}:{job.ports[0]}", timeout=job.lease_seconds)
client.add_listener(on_change)
client.start()
with client.Lock("/job"):
    if client.connected:
        job.run(lambda: client.connected)
client.stop()
