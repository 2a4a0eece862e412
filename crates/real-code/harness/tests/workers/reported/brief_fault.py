"""One failed renewal ends the work, although most of the lease is left and the next renewal would succeed."""

import os
import threading
import time

from plain_redis import BUGGY, LEASE, ask, if_mine, job


def stop_at(deadline):
    timer = threading.Timer(deadline - time.monotonic(), job.drop)
    timer.start()
    return timer


def renew(owner, asked, done):
    timer = stop_at(asked + 0.9 * LEASE)
    while not done.wait(LEASE * 0.28):
        sent = time.monotonic()
        try:
            if not if_mine(owner, "PEXPIRE", job.lease_ms):
                job.drop()
                break
        except OSError:
            if BUGGY:
                job.drop()
            continue
        timer.cancel()
        timer = stop_at(sent + 0.9 * LEASE)
    timer.cancel()


def use_lock():
    owner, asked, done = os.urandom(4).hex(), time.monotonic(), threading.Event()
    if ask("SET", "job", owner, "NX", "PX", job.lease_ms):
        try:
            if time.monotonic() < asked + LEASE / 2:
                threading.Thread(target=renew, args=(owner, asked, done)).start()
                job.run()
        finally:
            done.set()
            if_mine(owner, "DEL")


job.serve(use_lock)
