"""What the workers here share.

Arguments: `buggy`, `fixed` or the name of a defect, then words such as `fenced`, a kind of store, or `guarded`."""

import os
import sys
import threading
import time

import redis
from stores import STORES

HOST = "127.0.0.1"
FENCE = """if tonumber(redis.call('get','fence') or 0) > tonumber(ARGV[1]) then return false end
redis.call('set','fence',ARGV[1]) """
TAKE = "if redis.call('set','job',ARGV[1],'nx','px',ARGV[2]) then return redis.call('incr','tokens') end"
MINE = "if redis.call('get','job') ~= ARGV[1] then return 0 end "
RENEW = MINE + "return redis.call('pexpire','job',ARGV[2])"
FREE = MINE + "return redis.call('del','job')"


def spawn(target, *arguments):
    threading.Thread(target=target, args=arguments, daemon=True).start()


class Job:
    def __init__(self):
        self.defect = sys.argv[1]
        self.buggy = self.defect != "fixed"
        self.words = sys.argv[2:]
        self.name = os.environ["FENCEPOST_NAME"]
        self.ports = [int(p) for p in os.environ["FENCEPOST_PORTS"].split(",")]
        self.ms = int(os.environ["FENCEPOST_LEASE_MS"])
        self.lease = self.ms / 1000
        self.work = int(os.environ["FENCEPOST_WORK_MS"]) / 1000
        self.dsn = f"host={HOST} port={self.ports[0]} user=postgres sslmode=disable gssencmode=disable"
        self.store = redis.Redis(HOST, int(os.environ["FENCEPOST_DATA_PORT"]), decode_responses=True)
        for kind in STORES.keys() & self.words:
            self.store = STORES[kind](int(os.environ["FENCEPOST_DATA_PORT"]), "guarded" in self.words)
        self.mutex = threading.Lock()
        self.over = threading.Event()
        self.over.set()

    def redis(self, node=0, **options):
        return redis.Redis(HOST, self.ports[node], decode_responses=True, **options)

    def poll(self, attempt):
        """Repeats `attempt` until it gives a token in good time. Returns the token and when it was asked for."""
        while True:
            since = time.monotonic()
            token = attempt()
            if token and time.monotonic() - since < self.lease / 2:
                return token, since
            time.sleep(self.lease / 8)

    def drop(self, over=None):
        over = over or self.over
        with self.mutex:
            if not over.is_set():
                print("drop", flush=True)
                over.set()

    def run(self, token=None, since=None, renew=None):
        """Holds until `renew` is refused or, with `since`, 0.9 leases after the last good request left."""
        fenced = token is not None and "fenced" in self.words
        over = self.over = threading.Event()
        print(f"hold {token}" if fenced else "hold", flush=True)
        last = [since]

        def left():
            return 1 if since is None else last[0] + 0.9 * self.lease - time.monotonic()

        def guard():
            while left() > 0 and not over.wait(left() + 0.001):
                pass
            self.drop(over)

        def renewer():
            try:
                while not over.wait(self.lease / 3):
                    sent = time.monotonic()
                    if not renew():
                        break
                    last[0] = sent
            finally:
                self.drop(over)

        if since is not None:
            spawn(guard)
        if renew:
            spawn(renewer)
        try:
            value = (
                self.store.eval(FENCE + "return redis.call('get','data')", 0, token)
                if fenced
                else self.store.get("data")
            )
            value = (value or "") + self.name
            if not over.wait(self.work) and left() > 0:
                if fenced:
                    self.store.eval(FENCE + "return redis.call('set','data',ARGV[2])", 0, token, value)
                else:
                    # A guarded store refuses the holder if a stale write came first.
                    while not self.store.set("data", value) and left() > 0:
                        value = self.store.get("data") + self.name
        finally:
            self.drop(over)

    def rounds(self):
        """Yields for each round, and then lives on, as a service does."""
        for turn in range(int(os.environ["FENCEPOST_ROUNDS"])):
            if turn:
                time.sleep(int(os.environ["FENCEPOST_REST_MS"]) / 1000)
            yield turn
        time.sleep(int(os.environ["FENCEPOST_LINGER_MS"]) / 1000)
