"""A worker whose every write the store refuses."""

import os

import redis

lock, store = (redis.Redis("127.0.0.1", int(os.environ[f"FENCEPOST_{it}"])) for it in ("PORTS", "DATA_PORT"))
with lock.lock("job", timeout=2):
    print("hold", flush=True)
    store.set("data", os.environ["FENCEPOST_NAME"], xx=True)
    print("drop", flush=True)
