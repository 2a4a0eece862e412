"""A renewing lock on Redis, with the defect that the argument names."""

import contextlib
import threading
import time
import uuid

import redis
from common import FREE, MINE, RENEW, Job, spawn
from redis.backoff import NoBackoff
from redis.retry import Retry

job = Job()
server = job.redis(retry=Retry(NoBackoff(), 0))


def take():
    try:
        match job.defect:
            case "get-then-set":
                return not server.get("job") and server.set("job", me, px=job.ms)
            case "set-then-verify":
                return not server.get("job") and server.set("job", me, px=job.ms) and server.get("job") == me
            case "expiry-set-later":
                return server.setnx("job", me) and server.pexpire("job", job.ms)
            case "seconds-for-milliseconds":
                return server.set("job", me, nx=True, ex=job.ms)
            case "half-lease":
                return server.set("job", me, nx=True, px=job.ms // 2)
            case "expiry-by-own-clock":
                return server.set("job", me, nx=True, pxat=int(time.time() * 1000) + job.ms)
            case "waiter-extends":
                return server.pipeline().setnx("job", me).pexpire("job", job.ms).execute()[0]
            case "remembers-grant" if turn:
                return True
        return server.set("job", me, nx=True, px=job.ms)
    except redis.RedisError:
        return job.defect == "error-is-grant"


def renew():
    match job.defect:
        case "renewal-ignores-owner":
            return server.set("job", me, px=job.ms)
        case "renewal-drops-expiry":
            return server.eval(MINE + "return redis.call('set','job',ARGV[1])", 0, me)
        case "renewal-of-wrong-key":
            return server.eval(MINE + "redis.call('pexpire','lock:job',ARGV[2]) return 1", 0, me, job.ms) is not None
        case "renewal-error-ignored":
            with contextlib.suppress(redis.RedisError):
                return server.eval(RENEW, 0, me, job.ms)
            return True
    return server.eval(RENEW, 0, me, job.ms)


def release():
    match job.defect:
        case "plain-delete":
            server.delete("job")
        case "get-then-delete":
            if server.get("job") == me:
                server.delete("job")
        case _:
            server.eval(FREE, 0, me)


def watchdog(released):
    while not released.wait(job.lease / 3):
        renew()


for turn in job.rounds():  # noqa: B007
    me = "worker" if job.defect == "same-owner" else uuid.uuid4().hex
    _, since = job.poll(take)
    released = threading.Event()
    if job.defect == "leaked-watchdog":
        spawn(watchdog, released)
    job.run(None, None if job.defect == "no-deadline" else since, renew)
    with contextlib.suppress(redis.RedisError):
        release()
        released.set()
