"""The class `Lock` of any release of redis-py. In 2.10, `Redis.lock` would choose another class."""

import os
import time

from redis import StrictRedis
from redis.lock import Lock

env = os.environ
locks = StrictRedis(host="127.0.0.1", port=int(env["FENCEPOST_PORTS"]))
store = StrictRedis(host="127.0.0.1", port=int(env["FENCEPOST_DATA_PORT"]))

with Lock(locks, "job", timeout=int(env["FENCEPOST_LEASE_MS"]) / 1000):
    print("hold")
    value = store.get("data") or b""
    time.sleep(int(env["FENCEPOST_WORK_MS"]) / 1000)
    store.set("data", value + env["FENCEPOST_NAME"].encode())
    print("drop")
