"""Carries out the counterexamples of `check --job` on PostgreSQL, with the lines as they are and with their fix.

The schedule is the timeline of the JSON report. Each worker has one connection for its locks, and one for its rows.
"""

import json
import re
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass

import psycopg
from servers import Server, postgresql

CONSUMER = ["on message: lock; read a; write a if unchanged; unlock"]
ONE_LOCK = [
    "on request: lock a; read a, c; write a, c; unlock a",
    "on request: lock b; read b, c; write b, c; unlock b",
]
OPPOSITE_ORDER = [
    "on request: lock a; lock b; read a, b; write a, b; unlock b; unlock a",
    "on request: lock b; lock a; read a, b; write a, b; unlock a; unlock b",
]

# Each with the fault of its row, and the harm that PostgreSQL must show.
CASES = [
    (CONSUMER, "crash", "duplicate-effect"),
    (CONSUMER, "lost-answer", "duplicate-effect"),
    (CONSUMER, "late-request", "duplicate-effect"),
    (CONSUMER, "redelivery", "duplicate-effect"),
    (ONE_LOCK, "none", "lost-update"),
    (OPPOSITE_ORDER, "none", "stuck-lock"),
    (OPPOSITE_ORDER, "lost-lock", "lost-update"),
    (OPPOSITE_ORDER, "late-request", "lost-update"),
]

SCHEMA = """
DROP TABLE IF EXISTS accounts, done_jobs, commits;
CREATE TABLE accounts (id TEXT PRIMARY KEY, balance INT NOT NULL DEFAULT 0, version INT NOT NULL DEFAULT 0);
INSERT INTO accounts (id) VALUES ('a'), ('b'), ('c');
CREATE TABLE done_jobs (job TEXT PRIMARY KEY);
CREATE TABLE commits (job TEXT, account TEXT);
"""

# A step that takes longer waits for a lock.
PATIENCE_SECONDS = 0.3


class Refused(Exception):
    pass


class Skipped(Exception):
    pass


@dataclass
class Request:
    """A step of the database, with what its attempt has read. Each write adds 1 to the balance."""

    step: str
    piece: str
    reads: dict[str, dict[str, int]]

    def execute(self, connection: psycopg.Connection) -> None:
        with connection.transaction():
            for operation in self.step.split(" and "):
                verb, *rows = re.split(r",? ", operation.removesuffix(" if unchanged"))
                if verb == "claim":
                    claim = "INSERT INTO done_jobs VALUES (%s) ON CONFLICT DO NOTHING"
                    if not connection.execute(claim, [self.piece]).rowcount:
                        raise Skipped
                for row in rows:
                    if verb == "read":
                        cursor = connection.cursor(row_factory=psycopg.rows.dict_row)
                        self.reads[row] = cursor.execute("SELECT * FROM accounts WHERE id = %s", [row]).fetchall()[0]
                    else:
                        self.write(connection, row, operation.endswith(" if unchanged"))

    def write(self, connection: psycopg.Connection, row: str, compares: bool) -> None:
        update = "UPDATE accounts SET balance = %(balance)s + 1, version = version + 1 WHERE id = %(id)s"
        if not connection.execute(update + " AND version = %(version)s" * compares, self.reads[row]).rowcount:
            raise Refused
        connection.execute("INSERT INTO commits VALUES (%s, %s)", [self.piece, row])


class Worker:
    def __init__(self, server: Server, line: str, piece: str) -> None:
        trigger, steps = line.split(": ")
        self.server, self.steps, self.piece = server, steps.split("; "), piece
        self.retries = trigger != "on request"
        self.thread = ThreadPoolExecutor(1)
        self.pending: list[Future[None]] = []
        self.late: list[Request] = []
        self.has_deadlocked = False
        self.begin()

    def begin(self) -> None:
        self.locks, self.rows = self.server.connect(), self.server.connect()
        self.locks.execute("SET deadlock_timeout = '100ms'")
        self.next, self.reads = 0, {}

    def end(self, has_failed: bool) -> None:
        self.locks.execute("SELECT pg_advisory_unlock_all()")
        self.locks.close()
        self.rows.close()
        self.next = len(self.steps) + 1
        if has_failed and self.retries:
            self.begin()

    @property
    def is_running(self) -> bool:
        return self.next <= len(self.steps)

    def step(self) -> None:
        if self.next == len(self.steps):
            return self.end(has_failed=False)
        step = self.steps[self.next]
        self.next += 1
        verb, _, key = step.partition(" ")
        try:
            if verb in ("lock", "unlock"):
                self.locks.execute(f"SELECT pg_advisory_{verb}(hashtext(%s))", [key])
            else:
                Request(step, self.piece, self.reads).execute(self.rows)
        except psycopg.errors.DeadlockDetected:
            self.has_deadlocked = True
            self.end(has_failed=True)
        except (Refused, Skipped) as outcome:
            self.end(has_failed=isinstance(outcome, Refused))

    def lose_lock(self, key: str) -> None:
        self.locks.execute("SELECT pg_advisory_unlock(hashtext(%s))", [key])

    def time_out(self) -> None:
        self.late.append(Request(self.steps[self.next], self.piece, self.reads))
        self.end(has_failed=True)

    def deliver(self) -> None:
        with self.server.connect() as connection:
            try:
                self.late.pop().execute(connection)
            except (Refused, Skipped):
                return

    def finish(self) -> None:
        while self.is_running:
            self.step()

    def submit(self, action: Callable[[], None]) -> None:
        """A worker that waits for a lock takes its further turns later, in their order."""
        self.pending.append(self.thread.submit(action))
        wait(self.pending, PATIENCE_SECONDS)

    def follow(self, text: str) -> None:
        """Does what a cell of the timeline says. A step is the worker's next, so that a fixed line takes its own."""

        def if_running(action: Callable[[], None]) -> None:
            self.submit(lambda: action() if self.is_running else None)

        if shared := re.fullmatch(r"gets (\w)'s message too", text):
            self.piece = shared[1]
        elif lost := re.fullmatch(r"loses (?:the lock|lock (\w+))", text):
            if_running(lambda: self.lose_lock(lost[1] or ""))
        elif text in ("crashes", "gets no answer"):
            if_running(lambda: self.end(has_failed=True))
        elif text.endswith(": times out"):
            if_running(self.time_out)
        elif text.startswith("late: "):
            self.submit(self.deliver)
        elif text != "starts again":
            if_running(self.step)


def harms(server: Server, jobs: dict[str, str], timeline: list[dict]) -> set[str]:
    """Follows the timeline, lets the workers finish, and looks at the tables."""
    with server.connect() as connection:
        connection.execute(SCHEMA)
        workers = {name: Worker(server, line, name) for name, line in jobs.items()}
        for row in timeline:
            workers[row["worker"]].follow(row["step"])
        for worker in workers.values():
            worker.submit(worker.finish)
        for future in [future for worker in workers.values() for future in worker.pending]:
            future.result(timeout=60)
        queries = {
            "lost-update": "SELECT 1 FROM accounts WHERE balance < (SELECT count(*) FROM commits WHERE account = id)",
            "duplicate-effect": "SELECT 1 FROM commits GROUP BY job, account HAVING count(*) > 1",
        }
        assert connection.execute("SELECT 1 FROM commits").rowcount, "nothing was written"
        found = {harm for harm, query in queries.items() if connection.execute(query).rowcount}
    return found | {"stuck-lock" for worker in workers.values() if worker.has_deadlocked}


def check(fencepost: str, server: Server, lines: list[str], fault: str, harm: str) -> bool:
    command = [fencepost, "check", *(f"--job={line}" for line in lines), f"--set=only-fault={fault}", "--format=json"]
    run = json.loads(subprocess.run(command, capture_output=True, check=False).stdout)["runs"][0]
    timeline = next(row for row in run["properties"] if row["name"] == harm)["counterexample"]["timeline"]
    numbers = {row["worker"]: row["job"] for row in timeline}
    results = [
        harms(server, {name: jobs[number - 1] for name, number in numbers.items()}, timeline)
        for jobs in (run["job"]["jobs"], run["job"]["fix"]["jobs"])
    ]
    passed = results == [{harm}, set()]
    print(f"{'ok' if passed else 'FAILED'}: {lines[0]}, {fault}: as it is {results[0]}, with the fix {results[1]}")
    return passed


def main(fencepost: str) -> int:
    begin = time.monotonic()
    with postgresql() as server:
        results = [check(fencepost, server, *case) for case in CASES]
    print(f"{results.count(True)} passed, {results.count(False)} failed, in {time.monotonic() - begin:.0f} s")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
