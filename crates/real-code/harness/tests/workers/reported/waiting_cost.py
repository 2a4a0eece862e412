"""Each refused attempt leaves a connection open."""

import os
import socket
import time

from fencepost_job import HOST
from plain_redis import BUGGY, LEASE, if_mine, job

checked_out = []


def acquire(owner):
    while True:
        asked, connection = time.monotonic(), socket.create_connection((HOST, job.ports[0]))
        checked_out.append(connection)
        words = ["SET", "job", owner, "NX", "PX", str(job.lease_ms)]
        connection.sendall(("*6\r\n" + "".join(f"${len(it)}\r\n{it}\r\n" for it in words)).encode())
        granted = connection.recv(256).startswith(b"+OK")
        if granted or not BUGGY:
            checked_out.pop().close()
        if granted:
            return asked
        time.sleep(LEASE / 16)


def use_lock():
    owner = os.urandom(4).hex()
    asked = acquire(owner)
    try:
        job.run(until=asked + 0.9 * LEASE)
    finally:
        if_mine(owner, "DEL")


job.serve(use_lock)
