"""A worker for `fencepost test`. Replace the lock with your own, and keep the lines that print."""

import os
import time

import redis

name = os.environ["FENCEPOST_NAME"]
lock_ports = [int(port) for port in os.environ["FENCEPOST_PORTS"].split(",")]
lease_seconds = int(os.environ["FENCEPOST_LEASE_MS"]) / 1000
work_seconds = int(os.environ["FENCEPOST_WORK_MS"]) / 1000

locks = redis.Redis(host="127.0.0.1", port=lock_ports[0])
store = redis.Redis(host="127.0.0.1", port=int(os.environ["FENCEPOST_DATA_PORT"]), decode_responses=True)

with locks.lock("job", timeout=lease_seconds):
    # With a fencing token, print("hold", token).
    print("hold", flush=True)
    value = store.get("data") or ""
    time.sleep(work_seconds)
    # If your library can report a lost lock, print "drop" as soon as it does, and skip the write.
    store.set("data", f"{value!s}{name}")
    print("drop", flush=True)
