"""The read-write lock of kazoo: B reads, and the others write."""

import os
import time

from kazoo.client import KazooClient
from redis import StrictRedis

env = os.environ
name = env["FENCEPOST_NAME"]
client = KazooClient(f"127.0.0.1:{env['FENCEPOST_PORTS']}", timeout=int(env["FENCEPOST_LEASE_MS"]) / 1000)
store = StrictRedis(host="127.0.0.1", port=int(env["FENCEPOST_DATA_PORT"]))

client.start()
with client.ReadLock("/job") if name == "B" else client.WriteLock("/job"):
    print("hold shared" if name == "B" else "hold")
    value = store.get("data") or b""
    time.sleep(int(env["FENCEPOST_WORK_MS"]) / 1000)
    if name != "B":
        store.set("data", value + name.encode())
    print("drop")
client.stop()
