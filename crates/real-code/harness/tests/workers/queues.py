"""Small applications on Redis. The argument names one; most have a bug that their checks do not see."""

import itertools
import os
import socket
import sys
import time


class Redis:
    def __init__(self):
        self.socket = socket.create_connection(("127.0.0.1", int(os.environ["REDIS_PORT"])))
        self.replies = self.socket.makefile("rb")

    def __call__(self, command):
        self.socket.sendall(command.encode() + b"\r\n")
        return self.read()

    def read(self):
        line = self.replies.readline().decode().strip()
        if not line or line[0] == "-":
            raise OSError(line or "connection closed")
        if line[1:] == "-1":
            return None
        if line[0] == "*":
            return [self.read() for _ in range(int(line[1:]))]
        return self.replies.readline().decode().strip() if line[0] == "$" else line[1:]


def attempt(command):
    try:
        Redis()(command)
        return True
    except OSError:
        return False


def migrate(row):
    redis = Redis()
    rows = int(redis("SCARD lock-rows"))
    if rows > 1:
        sys.exit("the migration lock cannot be taken")
    redis("SADD done 1")
    if rows == 0:
        redis(f"SADD lock-rows {row}")


def poll(most_failures, backoff=1):
    """Its heartbeat goes on after it has given up."""
    failures = 0
    while True:
        attempt("SET heartbeat 1")
        if failures < most_failures:
            failures = 0 if attempt("SMOVE todo done 1") else failures + 1
        time.sleep(backoff if failures else 2)


def listen(subscribes_again):
    while not attempt("SMOVE todo done 1"):
        time.sleep(1)
    commands = ["SUBSCRIBE config", "SUBSCRIBE jobs"]
    while True:
        try:
            redis = Redis()
            for command in commands:
                redis(command)
            while True:
                redis.read()
        except OSError:
            commands = ["SUBSCRIBE config jobs"]
            time.sleep(1 if subscribes_again else 1e6)


def serve_queues(after_error):
    """`after_error` is the list of queues after a reconnection."""
    queues = "high low"
    while True:
        try:
            redis = Redis()
            while True:
                redis("SMOVE todo done 1")
                redis(f"BLPOP {queues} 2")
        except OSError:
            queues = after_error
            time.sleep(1)


def exit_if_taken(on_taken=lambda _: sys.exit("the lock is taken"), key="lock"):
    redis = Redis()
    if not redis(f"SET {key} 1 NX EX 5"):
        on_taken(redis)
    redis("SMOVE todo done 1")


def raise_if_taken(_):
    raise RuntimeError("another instance is running")


def work_and_exit(redis):
    redis("SADD done 2")
    redis("SREM done 2")
    sys.exit(1)


def create_group(on_conflict):
    redis = Redis()
    redis("SADD done 1")
    if redis("EXISTS orders") == "0" and not attempt("XGROUP CREATE orders packers $ MKSTREAM"):
        on_conflict()


def upgrade_once():
    redis = Redis()
    if redis("GET upgrade") == "unfinished":
        sys.exit("an upgrade was interrupted")
    if redis("SET upgrade unfinished NX"):
        redis("SADD done 1")
        redis("SET upgrade done")


def drain_backlog():
    """Two copies finish it within a run, and a lone one does not."""
    redis = Redis()
    redis("SMOVE todo done 1")
    if redis("SET filled 1 NX"):
        redis("SADD backlog " + " ".join(map(str, range(3, 17))))
    if member := redis("SRANDMEMBER backlog"):
        redis(f"SREM backlog {member}")


def lock_for_long():
    """Its work looks like what it does when it is idle."""
    redis = Redis()
    if redis("SET lock 1 NX EX 45"):
        redis("SUNIONSTORE done todo")
        redis("DEL lock")


def sweep_rarely():
    for turn in itertools.count(1):
        redis = Redis()
        if turn % 12 == 0:
            redis("SMOVE taken todo 1")
        if redis("SMOVE todo taken 1") == "1":
            redis("SMOVE taken done 1")
        time.sleep(10)


def raise_alarm():
    """The evidence of its repeated work expires."""
    redis = Redis()
    if redis("SCARD done") == "0":
        redis("INCR runs")
        redis("SADD done 1")
        if redis("GET runs") != "1":
            redis("SET alarm 1 EX 100")


{
    "adds-own-row": lambda: migrate(os.environ["FENCEPOST_NAME"]),
    "adds-same-row": lambda: migrate("row"),
    "gives-up": lambda: poll(3),
    "retries": lambda: poll(1e9),
    "backs-off": lambda: poll(1e9, backoff=600),
    "subscribes-once": lambda: listen(False),
    "subscribes-again": lambda: listen(True),
    "drops-a-queue": lambda: serve_queues("high"),
    "reorders-queues": lambda: serve_queues("low high"),
    "exits-if-taken": exit_if_taken,
    "names-owner-if-taken": lambda: exit_if_taken(lambda redis: sys.exit(redis("GET nightly")), "nightly"),
    "raises-if-taken": lambda: exit_if_taken(raise_if_taken),
    "crashes-if-taken": lambda: exit_if_taken(lambda redis: redis.owner),
    "aborts-if-taken": lambda: exit_if_taken(lambda _: os.kill(os.getpid(), 15)),
    "works-if-taken": lambda: exit_if_taken(work_and_exit),
    "exits-at-conflict": lambda: create_group(lambda: sys.exit("the group exists")),
    "dies-at-conflict": lambda: create_group(lambda: os.kill(os.getpid(), 9)),
    "accepts-conflict": lambda: create_group(lambda: None),
    "upgrades-once": upgrade_once,
    "drains-backlog": drain_backlog,
    "locks-for-long": lock_for_long,
    "sweeps-rarely": sweep_rarely,
    "raises-alarm": raise_alarm,
}[sys.argv[1]]()
