"""Waits for a thread that polls. If `buggy`, the thread polls on after its caller's time limit, in seconds."""

import queue
import sys
import threading
import time
import uuid

from plain_redis import BUGGY, LEASE, ask, if_mine, job

job.taken = queue.Empty


def use_lock():
    owner, grants, has_given_up = uuid.uuid4().hex, queue.Queue(), threading.Event()

    def poll():
        while BUGGY or not has_given_up.is_set():
            asked = time.monotonic()
            if ask("SET", "job", owner, "NX", "PX", job.lease_ms):
                return grants.put(asked)
            time.sleep(0.1)

    threading.Thread(target=poll, daemon=True).start()
    try:
        asked = grants.get(timeout=float(sys.argv[2]))
    finally:
        has_given_up.set()
    try:
        job.run(until=asked + 0.9 * LEASE)
    finally:
        if_mine(owner, "DEL")


job.serve(use_lock)
