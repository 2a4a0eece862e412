"""An advisory lock, with the data on the lock's own connection. The arguments change that design.

`other` gives the data a second connection, and `checks` tests the lock's connection just before the write.
`token` fences the data with a transaction id, and `data-port` takes the lock through the data's port.
`lock-port` reaches the data through the lock's port.
"""

import socket
import struct
import sys

from fencepost_job import HOST, Job


class Session:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection((HOST, port))
        self.replies = self.socket.makefile("rb")
        self.exchange(b"", b"\0\3\0\0user\0postgres\0\0")

    def query(self, sql: str) -> str:
        return self.exchange(b"Q", sql.encode() + b"\0")

    def exchange(self, kind: bytes, body: bytes) -> str:
        """Returns the only column of the last row."""
        self.socket.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        value, error = "", None
        while len(head := self.replies.read(5)) == 5:
            body = self.replies.read(struct.unpack("!I", head[1:])[0] - 4)
            if head[:1] == b"D":
                value = body[6:].decode()
            elif head[:1] == b"E":
                error = OSError(body)
            elif head[:1] == b"Z":
                if error:
                    raise error
                return value
        raise OSError("connection closed")


def work(lock: Session) -> None:
    port = job.ports[0] if "lock-port" in sys.argv else job.data_port
    data = (lambda sql: Session(port).query(sql)) if "other" in sys.argv else lock.query
    if "token" in sys.argv:
        token = int(lock.query("SELECT txid_current()"))
        job.read = lambda _: data(f"UPDATE data SET fence = greatest(fence, {token}) RETURNING value")
        job.write = lambda value, _: data(f"UPDATE data SET value = '{value}' WHERE fence = {token}")
    else:
        job.read = lambda _: data("SELECT value FROM data")
        job.write = lambda value, _: data(f"UPDATE data SET value = '{value}'")
    job.run(is_held=lambda: "checks" not in sys.argv or lock.query("SELECT 1"))


def use_lock() -> None:
    lock = Session(job.data_port if "data-port" in sys.argv else job.ports[0])
    with lock.socket, lock.replies:  # Closing the session releases the lock.
        if lock.query("SELECT pg_try_advisory_lock(7)") == "t":
            work(lock)


job = Job()
job.taken = ()
job.serve(use_lock)
