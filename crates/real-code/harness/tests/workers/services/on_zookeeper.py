"""A queue of ephemeral nodes in ZooKeeper, with the defect that the argument names."""

import contextlib
import threading
import time

from common import HOST, Job
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException, NoNodeError

job = Job()
client = KazooClient(f"{HOST}:{job.ports[0]}", timeout=job.lease, connection_retry={"max_tries": -1, "max_delay": 0.5})
changed = threading.Event()
client.add_listener(lambda _: changed.set())
client.start()
node = None


def queue():
    by_name = job.defect == "sorted-by-name"
    return sorted(client.get_children("/"), key=lambda it: (it == "zookeeper", it if by_name else it[-10:]))[:-1]


def take():
    global node
    changed.clear()
    try:
        nodes = queue()
        # The reply to an earlier attempt may have been lost.
        if job.defect != "lost-node-forgotten":
            node = next((it for it in nodes if it.startswith(job.name)), None)
        if node not in nodes:
            node = client.create(f"/{job.name}-", ephemeral=job.defect != "persistent-node", sequence=True)[1:]
            return job.defect == "checked-before-create" and not nodes
        if nodes[0] == node:
            return True
        if client.exists(nodes[nodes.index(node) - 1], lambda _: changed.set()) or job.defect == "missed-deletion":
            if not changed.wait(job.lease if job.defect == "evicts-holder" else None):
                client.delete(nodes[0])
        return False
    except KazooException:
        return job.defect == "error-is-grant"


def release():
    while True:
        with contextlib.suppress(KazooException):
            with contextlib.suppress(NoNodeError):
                client.delete(node)
            return
        if job.defect == "release-not-retried":
            return
        time.sleep(job.lease / 8)


for _ in job.rounds():
    _, since = job.poll(take)
    if job.defect == "session-ignored":
        job.run()
    else:
        job.run(None, since, lambda: client.exists(node))
    release()
