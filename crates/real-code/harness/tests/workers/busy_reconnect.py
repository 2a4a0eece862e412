"""A lock whose client reconnects without sleeping."""

import os
import socket
import time

from redis import ConnectionError, Redis

port = int(os.environ["FENCEPOST_PORTS"])
lock = Redis("127.0.0.1", port).lock("job", timeout=2)
try:
    with lock:
        print("hold")
        time.sleep(0.5)
        print("drop")
except ConnectionError:
    while socket.socket().connect_ex(("127.0.0.1", port)):
        pass
