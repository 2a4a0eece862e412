"""An advisory lock of PostgreSQL, which lasts as long as its session."""

import os
import time

import psycopg2
from redis import StrictRedis

env = os.environ
session = psycopg2.connect(host="127.0.0.1", port=env["FENCEPOST_PORTS"], user="postgres", dbname="postgres")
session.autocommit = True
store = StrictRedis(host="127.0.0.1", port=int(env["FENCEPOST_DATA_PORT"]))

session.cursor().execute("SELECT pg_advisory_lock(1)")
print("hold")
value = store.get("data") or b""
time.sleep(int(env["FENCEPOST_WORK_MS"]) / 1000)
store.set("data", value + env["FENCEPOST_NAME"].encode())
print("drop")
session.cursor().execute("SELECT pg_advisory_unlock(1)")
