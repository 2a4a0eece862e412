"""A lease on Redis. Each argument selects a legitimate design, or a defect that resembles one."""

import os
import socket
import sys
import threading
import time

from fencepost_job import HOST
from plain_redis import LEASE, ask, if_mine, job

on, pool = set(sys.argv), []
job.taken = TimeoutError if "declares-it" in on else () if "declares-none" in on else None


def wait():
    if "raises" in on:
        raise TimeoutError("taken")
    assert "asserts" not in on
    if "exits" in on:
        os._exit(3)
    if "fills-pool" in on and len(pool) < 5:
        pool.append(socket.create_connection((HOST, job.ports[0])))
    if "is-never-woken" in on:
        ask("BLPOP", "released", 3)
    elif "spins" not in on:
        time.sleep(3 if "polls-slowly" in on else 0.1)


def watch(done):
    while not done.wait(LEASE / 4):
        if ask("GET", "job") != job.name or "renews-another" in on and not if_mine("nobody", "PEXPIRE", job.lease_ms):
            job.drop()


def use_lock(job):
    done = threading.Event()
    while not (ask("SET", "job", job.name, "NX", "PX", job.lease_ms) or "reenters" in on and if_mine(job.name, "GET")):
        wait()
    if "watches" in on:
        threading.Thread(target=watch, args=[done]).start()
    try:
        job.run(until=time.monotonic() + 0.9 * LEASE)
    finally:
        done.set()
        if_mine(job.name, "DEL")


job.serve_threads(use_lock)
