"""Follows a timeline of `check --job` on PostgreSQL, with the lines that it was found for or with others.

An attempt has one connection for its rows and one for its locks. With `lock … in database`, they are the same.
"""

import re
from abc import ABC, abstractmethod
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import closing, suppress
from dataclasses import dataclass
from time import monotonic
from typing import TypedDict

import psycopg
from psycopg.errors import DeadlockDetected, SerializationFailure, UniqueViolation
from servers import Server

PATIENCE_SECONDS = 60

EMPTY_DATABASE = """
DROP SCHEMA public CASCADE;
CREATE SCHEMA public;
CREATE TABLE done_jobs (job TEXT PRIMARY KEY);
"""
BLOCKED_WORKERS = "SELECT application_name FROM pg_stat_activity WHERE cardinality(pg_blocking_pids(pid)) > 0"


class Cell(TypedDict):
    worker: str
    job: int
    step: str


class Refused(Exception):
    """The attempt fails."""


class Skipped(Exception):
    """The attempt succeeds without its remaining steps."""


class Application(ABC):
    """The tables of a job, and the statements for its rows and calls."""

    schema: str
    isolation = "READ COMMITTED"

    @abstractmethod
    def execute(self, attempt: Attempt, operation: str) -> None: ...

    @abstractmethod
    def harms(self, connection: psycopg.Connection) -> set[str]: ...

    def scheduled_runs(self, connection: psycopg.Connection) -> list[str]:
        """The ids of the work that the timeline's workers have left for a job `on schedule`."""
        return []


@dataclass
class Turn:
    """What a worker does for one cell of the timeline."""

    operations: list[str]
    begins: bool = True
    commits: bool = True

    @property
    def is_of_lock(self) -> bool:
        return self.operations[0].startswith(("lock", "unlock"))


def turns(step: str) -> list[Turn]:
    """A transaction that reads and goes on takes two turns, so that only PostgreSQL keeps others from overlapping."""
    operations = step.split(" and ")
    for count, operation in enumerate(operations[:-1], 1):
        if operation.startswith("read "):
            return [Turn(operations[:count], commits=False), Turn(operations[count:], begins=False)]
    return [Turn(operations)]


class Attempt:
    def __init__(self, worker: Worker) -> None:
        self.server, self.application, self.piece = worker.server, worker.application, worker.piece
        options = {"application_name": worker.name, "options": "-c deadlock_timeout=100ms"}
        self.rows: psycopg.Connection = self.server.connect(**options)
        self.locks: psycopg.Connection = self.rows if worker.locks_in_database else self.server.connect(**options)
        self.reads: dict[str, dict[str, int]] = {}
        self.is_terminated = False

    def take(self, turn: Turn) -> None:
        try:
            if turn.is_of_lock:
                verb, _, key = turn.operations[0].removesuffix(" in database").partition(" ")
                self.execute_lock(verb, key)
            else:
                self.transact(turn)
        except (SerializationFailure, UniqueViolation) as error:
            raise Refused from error
        except psycopg.OperationalError as error:
            if self.is_terminated:
                raise Refused from error
            raise

    def execute_lock(self, verb: str, key: str) -> None:
        if verb == "unlock" and not key:
            self.locks.execute("SELECT pg_advisory_unlock_all()")
        else:
            self.locks.execute(f"SELECT pg_advisory_{verb}(hashtext(%s))", [key])

    def transact(self, turn: Turn) -> None:
        if turn.begins:
            self.rows.execute(f"BEGIN ISOLATION LEVEL {self.application.isolation}")
        for operation in turn.operations:
            match operation:
                case "claim" | "mark done":
                    record = "INSERT INTO done_jobs VALUES (%s) ON CONFLICT DO NOTHING"
                    if not self.rows.execute(record, [self.piece]).rowcount and operation == "claim":
                        raise Skipped
                case "skip if done":
                    if self.rows.execute("SELECT 1 FROM done_jobs WHERE job = %s", [self.piece]).rowcount:
                        raise Skipped
                case _:
                    self.application.execute(self, operation)
        if turn.commits:
            self.rows.execute("COMMIT")

    def lose_lock(self, key: str) -> None:
        if self.locks is not self.rows:
            return self.execute_lock("unlock", key)
        with self.server.connect() as connection:
            terminate = "SELECT 1 WHERE pg_terminate_backend(%s, %s)"
            assert connection.execute(terminate, [self.rows.info.backend_pid, PATIENCE_SECONDS * 1000]).rowcount
        self.is_terminated = True

    def abandon(self) -> None:
        """Leaves the session of the rows open for a request that is on its way, with its transaction and its locks."""
        if self.locks is not self.rows and not self.locks.closed:
            self.execute_lock("unlock", "")
            self.locks.close()

    def close(self) -> None:
        self.rows.close()
        self.abandon()


class Worker:
    def __init__(self, server: Server, application: Application, name: str, line: str, piece: str) -> None:
        self.server, self.application, self.name, self.piece = server, application, name, piece
        trigger, steps = line.split(": ")
        self.turns = [turn for step in steps.split("; ") for turn in turns(step)]
        self.retries = trigger in ("on message", "on schedule with retry")
        self.locks_in_database = " in database" in steps
        self.thread = ThreadPoolExecutor(1)
        self.pending: list[Future[None]] = []
        self.late: list[tuple[Attempt, Turn]] = []
        self.has_deadlocked = False
        self.begin()

    def begin(self) -> None:
        self.attempt, self.next, self.is_running = Attempt(self), 0, True

    def end(self, has_failed: bool) -> None:
        self.attempt.close()
        self.go_on(has_failed)

    def go_on(self, has_failed: bool) -> None:
        self.is_running = False
        if has_failed and self.retries:
            self.begin()

    def step(self) -> None:
        if self.next == len(self.turns):
            return self.end(has_failed=False)
        self.next += 1
        try:
            self.attempt.take(self.turns[self.next - 1])
        except DeadlockDetected:
            self.has_deadlocked = True
            self.end(has_failed=True)
        except (Refused, Skipped) as outcome:
            self.end(has_failed=isinstance(outcome, Refused))

    def time_out(self) -> None:
        """A shorter line may be at its `unlock` by now, which is never late."""
        if self.turns[self.next].is_of_lock:
            return self.end(has_failed=True)
        self.late.append((self.attempt, self.turns[self.next]))
        self.attempt.abandon()
        self.go_on(has_failed=True)

    def deliver(self) -> None:
        while self.late:
            attempt, turn = self.late.pop()
            with closing(attempt), suppress(Refused, Skipped):
                attempt.take(turn)

    def finish(self) -> None:
        self.deliver()
        while self.is_running:
            self.step()

    def submit(self, action: Callable[[], None]) -> None:
        """A worker that waits for a lock takes its further turns later, in their order."""
        self.pending.append(self.thread.submit(action))

    def follow(self, text: str) -> None:
        """Does what a cell of the timeline says. A step is the worker's next, so that a fixed line takes its own."""

        def if_running(action: Callable[[], None]) -> None:
            self.submit(lambda: action() if self.is_running else None)

        # PostgreSQL decides the result of the step, and the worker's own trigger decides whether it starts again.
        text = re.sub(r"(: (skips|taken|refused))?(, starts again)?$", "", text)
        if shared := re.fullmatch(r"gets (\w)'s message too", text):
            self.piece = self.attempt.piece = shared[1]
        elif lost := re.fullmatch(r"loses (?:the lock|lock (\w+))", text):
            if_running(lambda: self.attempt.lose_lock(lost[1] or ""))
        elif text == "crashes" or text.startswith("gets no answer"):
            if_running(lambda: self.end(has_failed=True))
        elif text.endswith(" arrives, but times out"):
            if_running(self.time_out)
            self.submit(self.deliver)
        elif text.endswith(" times out"):
            if_running(self.time_out)
        elif text.endswith(" arrives late"):
            self.submit(self.deliver)
        else:
            if_running(self.step)


def settle(connection: psycopg.Connection, workers: list[Worker]) -> None:
    """Returns when each worker has taken its turns or waits for a lock."""
    deadline = monotonic() + PATIENCE_SECONDS
    while wait([future for worker in workers for future in worker.pending], 0.01).not_done:
        busy = {worker.name for worker in workers if not all(future.done() for future in worker.pending)}
        if busy <= {name for (name,) in connection.execute(BLOCKED_WORKERS)}:
            return
        if monotonic() > deadline:
            raise TimeoutError(f"a step of {sorted(busy)} does not end")


def run(connection: psycopg.Connection, workers: list[Worker], cells: list[tuple[str, str]]) -> None:
    """Follows the cells, each a worker's name and a text, and then lets the workers finish."""
    by_name = {worker.name: worker for worker in workers}
    for name, text in cells:
        by_name[name].follow(text)
        settle(connection, workers)
    for worker in workers:
        worker.submit(worker.finish)
        settle(connection, workers)
    for worker in workers:
        for future in worker.pending:
            future.result(PATIENCE_SECONDS)
        worker.thread.shutdown()


def harms(server: Server, application: Application, lines: list[str], timeline: list[Cell]) -> set[str]:
    """Carries out the timeline on new tables, and looks at them.

    A scheduled job that is not in the timeline runs afterwards, with two workers in lockstep for each piece of work.
    """
    jobs = {cell["worker"]: lines[cell["job"] - 1] for cell in timeline}
    with server.connect() as connection:
        connection.execute(EMPTY_DATABASE + application.schema)
        workers = [Worker(server, application, name, line, piece=name) for name, line in jobs.items()]
        run(connection, workers, [(cell["worker"], cell["step"]) for cell in timeline])
        for line in lines:
            if line.startswith("on schedule") and line not in jobs.values():
                for piece in application.scheduled_runs(connection):
                    pair = [Worker(server, application, name, line, piece) for name in ("first", "second")]
                    run(connection, pair, [(worker.name, "step") for _ in pair[0].turns for worker in pair])
        return application.harms(connection) | {"stuck-lock" for worker in workers if worker.has_deadlocked}
