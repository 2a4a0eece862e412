"""A process that carries out one job under a lock: it reads a balance, and writes it back less a debit.

The process stops only where the test asks it to. It learns of a fault only from its drivers.
"""

import signal
import time
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

import psycopg
import redis
from servers import HOST, ask_consul, connect_to_postgresql
from stores import POSTGRESQL, Refused, execute

# In seconds. The lease and the timeouts are the defaults of the models.
LEASE, STORAGE_TIMEOUT, REDIS_TIMEOUT, RETRY_DELAY = 30, 60, 60, 0.25
# Where a client can stop, in order.
READY, READ, UPDATED, COMMITTED, FINISHED = "ready", "read", "updated", "committed", "finished"
DEBITS = {"a": 10, "b": 1}
ERRORS = (Refused, psycopg.OperationalError, psycopg.InterfaceError, redis.RedisError, ConnectionError)


class RedisLock:
    """The lock of redis-py: SET NX PX, and a script that deletes only its own value."""

    def __init__(self, port, key):
        server = redis.Redis(HOST, port, socket_timeout=REDIS_TIMEOUT, retry=None)
        server.ping()
        lock = server.lock(str(key), timeout=LEASE, sleep=RETRY_DELAY)
        self.acquire, self.release = lock.acquire, lock.release


class PostgresLock:
    """An advisory lock of a session, on a connection of its own. The locking statement returns a token."""

    LOCK = "SELECT nextval('tokens') AS token FROM pg_advisory_lock(:id);"
    UNLOCK = "SELECT pg_advisory_unlock(:id);"

    def __init__(self, port: int, key: int) -> None:
        self.port, self.values, self.connection = port, {"id": key}, connect_to_postgresql(port)
        self.connection.execute("CREATE SEQUENCE IF NOT EXISTS tokens")

    def acquire(self) -> int:
        if self.connection.closed:
            self.connection = connect_to_postgresql(self.port)
        list(execute(self.connection.cursor(), POSTGRESQL, self.LOCK, self.values))
        return self.values["token"]

    def release(self) -> None:
        list(execute(self.connection.cursor(), POSTGRESQL, self.UNLOCK, self.values))


class PostgresTransactionLock(PostgresLock):
    """Its token is not committed until the release."""

    LOCK = "BEGIN; SELECT nextval('tokens') AS token FROM pg_advisory_xact_lock(:id);"
    UNLOCK = "COMMIT;"


class ConsulLock:
    """A key, held by a session with the default lock-delay. The session has no TTL, so only a fault can end it."""

    def __init__(self, port: int, key: int) -> None:
        self.put, self.key, self.session = partial(ask_consul, port, "PUT"), key, ""

    def acquire(self) -> None:
        self.session = self.put("session/create")["ID"]
        while not self.put(f"kv/{self.key}?acquire={self.session}"):
            time.sleep(RETRY_DELAY)

    def release(self) -> None:
        self.put(f"kv/{self.key}?release={self.session}")


Lock = RedisLock | PostgresLock | ConsulLock


@dataclass
class Job:
    name: str
    lock: type[Lock]
    lock_port: int
    key: int
    storage_port: int
    # The statements, by their comments on the page of the recipes.
    parts: dict[str, str]
    unlocks_early: bool


def time_out(*_: object) -> None:
    raise psycopg.OperationalError("timeout")


class Client:
    def __init__(self, job, pipe):
        self.job, self.pipe, self.stop = job, pipe, READY
        self.lock, self.is_holding, self.storage = job.lock(job.lock_port, job.key), False, None
        signal.signal(signal.SIGALRM, time_out)

    def reach(self, point):
        if point in (self.stop, FINISHED):
            self.pipe.send(point)
            self.stop = self.pipe.recv()

    def connect(self):
        options = f"-c search_path=run{self.job.key} -c application_name={self.job.name}"
        self.storage = connect_to_postgresql(self.job.storage_port, options=options)
        # The server's timeout is too long to discard a late write, so only the rule can refuse it.
        self.execute(self.job.parts.get("PostgreSQL, each connection", ""), {"seconds": 2 * STORAGE_TIMEOUT})

    def execute(self, code: str, values: dict[str, object]) -> None:
        """Gives the storage's statements a timeout, which psycopg lacks."""
        signal.alarm(STORAGE_TIMEOUT)
        try:
            list(execute(self.storage.cursor(), POSTGRESQL, code, values))
        finally:
            signal.alarm(0)

    def release(self):
        if self.is_holding:
            self.is_holding = False
            with suppress(*ERRORS):
                self.lock.release()

    def attempt(self):
        token = self.lock.acquire()
        self.is_holding = True
        if self.storage.closed:
            self.connect()
        values = {"job": self.job.name, "token": token}
        self.execute(self.job.parts["Read"], values)
        if values.get("done"):
            return
        self.reach(READ)
        update, commit, _ = self.job.parts["Write"].rpartition("COMMIT;")
        self.execute(update, values | {"new": values["balance"] - DEBITS[self.job.name]})
        if self.job.unlocks_early:
            self.release()
        self.reach(UPDATED)
        self.execute(commit, values)
        self.reach(COMMITTED)

    def run(self):
        self.connect()
        self.reach(READY)
        while True:
            try:
                self.attempt()
                break
            except ERRORS:
                self.storage.close()
            finally:
                self.release()
            time.sleep(RETRY_DELAY)
        self.reach(FINISHED)


def main(job, pipe):
    Client(job, pipe).run()
