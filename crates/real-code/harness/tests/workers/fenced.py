"""The study guide on redis-py. The argument says what the store fences: `writes`, or `reads` too."""

import os
import sys
import time

import redis

# Only the current owner gets a token, so tokens rise in the order of grants.
TOKEN = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('INCR', KEYS[2])"
FENCE = """if tonumber(redis.call('GET', KEYS[2]) or 0) > tonumber(ARGV[1]) then return nil end
redis.call('SET', KEYS[2], ARGV[1]) """
READ = FENCE + "return redis.call('GET', KEYS[1]) or ''"
WRITE = FENCE + "return redis.call('SET', KEYS[1], ARGV[2])"

env = os.environ
locks = redis.Redis(host="127.0.0.1", port=int(env["FENCEPOST_PORTS"]))
store = redis.Redis(host="127.0.0.1", port=int(env["FENCEPOST_DATA_PORT"]))


def work(token):
    if sys.argv[1] == "reads":
        value = store.eval(READ, 2, "data", "fence", token)
    else:
        value = store.get("data") or b""
    if value is not None:
        time.sleep(int(env["FENCEPOST_WORK_MS"]) / 1000)
        store.eval(WRITE, 2, "data", "fence", token, value + env["FENCEPOST_NAME"].encode())


with locks.lock("job", timeout=int(env["FENCEPOST_LEASE_MS"]) / 1000) as lock:
    token = locks.eval(TOKEN, 2, "job", "tokens", lock.local.token)
    if token is not None:
        print("hold", token)
        work(token)
        print("drop")
