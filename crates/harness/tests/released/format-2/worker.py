"""A worker for `fencepost test`. Replace `lock`, `acquire` and `release` with your own, and keep the rest."""

import contextlib
import os
import time

import redis


def seconds(variable: str) -> float:
    return int(os.environ[variable]) / 1000


lease = seconds("FENCEPOST_LEASE_MS")
lock_ports = [int(port) for port in os.environ["FENCEPOST_PORTS"].split(",")]
store = redis.Redis(host="127.0.0.1", port=int(os.environ["FENCEPOST_DATA_PORT"]), decode_responses=True)
lock = redis.Redis(host="127.0.0.1", port=lock_ports[0]).lock("job", timeout=lease)


def acquire() -> None:
    while True:
        asked = time.monotonic()
        with contextlib.suppress(redis.RedisError):
            # A reply that comes late may be for a lease that has ended.
            if lock.acquire(blocking=False) and time.monotonic() - asked < lease / 2:
                return
        time.sleep(lease / 8)


def release() -> None:
    with contextlib.suppress(redis.RedisError):
        lock.release()


for turn in range(int(os.environ["FENCEPOST_ROUNDS"])):
    if turn > 0:
        time.sleep(seconds("FENCEPOST_REST_MS"))
    acquire()
    # With a fencing token, print("hold", token).
    print("hold", flush=True)
    value = store.get("data") or ""
    time.sleep(seconds("FENCEPOST_WORK_MS"))
    # If your library can report a lost lock, print "drop" as soon as it does, and skip the write.
    store.set("data", f"{value!s}{os.environ['FENCEPOST_NAME']}")
    print("drop", flush=True)
    release()

# A service lives on, and so do the sessions and threads that its lock has leaked.
time.sleep(seconds("FENCEPOST_LINGER_MS"))
