"""Asks ZooKeeper for its version, and queues in a container node. Its tokens start again when that is removed."""

import contextlib

from common import HOST, Job
from kazoo.client import KazooClient
from kazoo.exceptions import NodeExistsError
from kazoo.protocol.serialization import Create2
from kazoo.security import OPEN_ACL_UNSAFE

CONTAINER = 4


class CreateContainer(Create2):
    type = 19


job = Job()
client = KazooClient(f"{HOST}:{job.ports[0]}", timeout=job.lease)
client.start()
assert client.command(b"srvr").startswith("Zookeeper version")
for _ in job.rounds():
    reply = client.handler.async_result()
    client._call(CreateContainer("/job", b"", OPEN_ACL_UNSAFE, CONTAINER), reply)
    with contextlib.suppress(NodeExistsError):
        reply.get()
    lock = client.Lock("/job")
    with lock:
        job.run(int(lock.node[-10:]))
