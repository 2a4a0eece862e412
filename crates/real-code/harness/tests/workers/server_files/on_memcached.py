"""A key that only expires. memcached counts whole seconds, so it can end up to a second early."""

import socket

from fencepost_job import HOST, Job
from lease import has, serve

job = Job()
ttl = int(job.lease_seconds) + (0 if has("exact-ttl") else 1)


def acquire():
    with socket.create_connection((HOST, job.ports[0])) as server:
        server.sendall(f"add job 0 {ttl} 1\r\n{job.name}\r\n".encode())
        return server.recv(100) == b"STORED\r\n"


serve(job, acquire, lambda: None)
