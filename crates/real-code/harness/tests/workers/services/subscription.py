"""A correct lock without a key, which ends with its connection: the holder is the only subscriber of a channel."""

import contextlib
import socket
import time

from common import HOST, Job

job = Job()


def ask(text):
    link.sendall(text)
    return link.recv(4096)


for _ in job.rounds():
    has_held = False
    while not has_held:
        with contextlib.suppress(OSError), socket.create_connection((HOST, job.ports[0])) as link:
            if has_held := ask(b"HELLO 3\r\nSUBSCRIBE job\r\nPUBSUB NUMSUB job\r\n").endswith(b":1\r\n"):
                job.run(None, None, lambda: ask(b"PING\r\n"))
        time.sleep(job.lease / 8)
