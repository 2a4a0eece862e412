"""Releases go over a connection of their own. The argument says when it is opened again after it has broken."""

import contextlib
import os
import socket
import sys
import time

from fencepost_job import HOST, Job, call_redis

job = Job()
job.taken = ()
RELEASE = "return redis.call('get', 'job') == ARGV[1] and redis.call('del', 'job')"
connection = socket.create_connection((HOST, job.ports[0]))


def release(owner):
    global connection
    for _ in range(2 if "at-once" in sys.argv else 1):
        with contextlib.suppress(OSError):
            connection = connection or socket.create_connection((HOST, job.ports[0]))
            connection.sendall(f'EVAL "{RELEASE}" 0 {owner}\r\n'.encode())
            if connection.recv(200):
                return
        if "never" not in sys.argv:
            connection = None


def use_lock():
    owner, limit = os.urandom(6).hex(), time.monotonic() + 0.8 * job.lease_seconds
    if call_redis(job.ports[0], "SET", "job", owner, "PX", job.lease_ms, "NX"):
        try:
            job.run(until=limit)
        finally:
            release(owner)


job.serve(use_lock)
