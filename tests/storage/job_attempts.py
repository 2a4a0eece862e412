"""Executes one attempt of a job, one statement at a time.

The code is as careless as the report allows. It obeys a condition only if `Needs` prints that condition, so a condition
that is missing from a report causes damage.
"""

import json
import shlex
from collections.abc import Callable, Generator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import count
from typing import Any

from job_lines import DATABASE, Job, Operation, Step, released_key
from job_statements import PARAMETER, Conflict, Database, Failed, Record, Result, Session, Skipped, Statements
from job_tables import Row, amount_of

ONE_HOUR = 3600
JOINED_READ = "Read, if `and` joins it to a change"
LOCKS = "a separate connection for locks"

# It yields before each statement.
type Code[T] = Generator[None, None, T]


@dataclass(frozen=True)
class Needs:
    """The text of the printed conditions. `None` stands for code that obeys every condition."""

    text: str | None

    def __contains__(self, phrase: str) -> bool:
        return self.text is None or phrase in self.text


@dataclass(frozen=True, order=True)
class Unit:
    """A request, a message or a run. Two jobs have units with the same number if both get one event."""

    job: int
    number: int


@dataclass(frozen=True)
class Call:
    unit: Unit
    operation: Operation
    amount: int


@dataclass
class World:
    """Everything that the attempts of one execution share."""

    database: Database
    redis: Any
    statements: Statements
    needs: Needs
    jobs: list[Job]
    rows: dict[str, Row]
    # Whether a session stays at the server's default level, unless a condition rules that out.
    keeps_default_isolation: bool = False
    # The rows at the start, by table and owner, which is what an outdated replica returns.
    opening: dict[tuple[str, str], list[Record]] = field(default_factory=dict)
    is_replica_outdated: Callable[[], bool] = lambda: False
    calls: list[Call] = field(default_factory=list)
    idempotency_keys: set[object] = field(default_factory=set)
    holders: dict[str, Unit] = field(default_factory=dict)
    counter: count[int] = field(default_factory=lambda: count(1))
    # Whether an attempt has failed in a way that the checker counts as the fault `lost-answer`.
    has_unplanned_error: bool = False

    def command(self, step: str, label: str, **values: object) -> Any:
        words = shlex.split(self.statements.text(step, label))
        return self.redis.execute_command(*(values[word[1:]] if word.startswith(":") else word for word in words))


def owner_of(row: Row, unit: Unit) -> str:
    return f"{unit.job}/{unit.number}" if row.is_per_unit else "shared"


def with_early_reads(steps: tuple[Step, ...]) -> tuple[Step, ...]:
    """Loads every row at the start, as an ORM's cache would have it. A later read of the row keeps the first values."""

    def only_reads(step: Step) -> bool:
        return all(own.verb in ("read", "skip if done") and not own.has("with token") for own in step)

    others = [step for step in steps if not only_reads(step)]
    loads = [(replace(own, text="read"),) for step in others for own in step if own.verb == "read"]
    return (*filter(only_reads, steps), *loads, *others)


class Attempt:
    def __init__(self, world: World, unit: Unit, key_suffix: str = "") -> None:
        """Attempts with different suffixes do not exclude each other."""
        self.world, self.unit, self.key_suffix = world, unit, key_suffix
        self.job, self.needs, self.name = world.jobs[unit.job], world.needs, next(world.counter)
        self.reads_afresh = "must not reuse" in self.needs
        self.steps = self.job.steps if self.reads_afresh else with_early_reads(self.job.steps)
        self.id = f"job-{unit.job}/{unit.number}" if "job's name" in self.needs else str(unit.number)
        self.id += f"/request-{unit.job}" if self.job.trigger == "request" else ""
        self.sessions: dict[str, Session] = {}
        # The locks that it believes to hold, by their keys in the line.
        self.held: dict[str, Operation] = {}
        self.awaited: Operation | None = None
        self.token = 0
        # What it has read, by table.
        self.seen: dict[str, list[int]] = {}
        self.versions: dict[str, int] = {}
        # The index of its current step, and the number of steps as the checker counts them.
        self.index = self.steps_taken = 0
        self.has_found_nothing_pending = False

    def run(self) -> Code[None]:
        """Raises `Failed` or `Skipped`. The caller then calls `release`."""
        for step in self.steps:
            later = [own.verb for rest in self.steps[self.index + 1 :] for own in rest]
            waits = "commit" in later and self.store_of(step[0]) == DATABASE and any(own.is_change for own in step)
            yield from self.take(step, keeps_open="commit" in later or bool(later) and "Commit `" not in self.needs)
            self.steps_taken += not waits
            self.index += 1
        yield

    def take(self, step: Step, keeps_open: bool) -> Code[None]:
        first = step[0]
        try:
            match first.verb:
                case "lock":
                    yield from self.lock(first)
                case "unlock":
                    yield
                    self.unlock(released_key(first, list(self.held)))
                case "call" | "publish":
                    yield
                    self.call(first)
                case "fill cache" | "delete cache":
                    yield
                    copy = json.dumps([(table, self.owner_in(table), seen) for table, seen in self.seen.items()])
                    self.world.command("fill cache", first.text, entry="cache", copy=copy, seconds=ONE_HOUR)
                case "commit":
                    yield from self.commit(self.session(DATABASE))
                case _:
                    yield from self.transact(step, keeps_open and self.store_of(first) == DATABASE)
            if not keeps_open and DATABASE in self.sessions:
                yield from self.commit(self.sessions[DATABASE])
        except Conflict as error:
            self.world.has_unplanned_error = True
            raise Failed from error

    def store_of(self, operation: Operation) -> str:
        return self.world.rows[operation.rows[0]].store if operation.rows else DATABASE

    def owner_in(self, table: str) -> str:
        return next(owner_of(row, self.unit) for row in self.world.rows.values() if table in row.tables)

    def session(self, store: str) -> Session:
        """Another store is a second connection, whose transactions stand for that store's atomic commands."""
        if store not in self.sessions:
            session = self.sessions[store] = self.world.database.open_session()
            session.query(session.dialect.default_isolation)
            # With several tables for one name, even a single step has several statements.
            is_split = any(len(row.tables) > 1 for row in self.world.rows.values())
            phantoms = is_split or ("`SERIALIZABLE`" if store == DATABASE else "atomic with a script") in self.needs
            if phantoms or self.reads_afresh or not self.world.keeps_default_isolation:
                label = "Each connection, against phantoms" if phantoms else "Each connection"
                for statement in self.world.statements.sql("and", label):
                    session.execute(statement, {})
        return self.sessions[store]

    def send(self, session: Session, step: str, label: str, table: str = "", **values: object) -> Code[Result]:
        result = Result([], 0)
        for statement in self.world.statements.sql(step, label, table):
            yield
            result = session.execute(statement, values)
        return result

    def commit(self, session: Session) -> Code[None]:
        if session.in_transaction:
            yield from self.send(session, "and", "End")
            session.in_transaction = False

    def transact(self, step: Step, keeps_open: bool) -> Code[None]:
        store = self.store_of(step[0])
        session = self.session(store)
        modifies = any(own.is_change or own.has("with token") for own in step)
        is_split = any(len(self.world.rows[row].tables) > 1 for own in step for row in own.rows)
        is_atomic = is_split or (len(step) > 1 or len(step[0].rows) > 1) and "from one snapshot" in self.needs
        was_open, seen, versions = session.in_transaction, self.seen, self.versions
        if modifies:
            locks_rows = ("with `FOR UPDATE`" if store == DATABASE else "atomic with a script") in self.needs
        else:
            locks_rows = was_open and is_atomic
        while True:
            self.seen, self.versions = dict(seen), dict(versions)
            try:
                if not was_open and (modifies or is_atomic):
                    is_snapshot = not modifies and not is_split and "`SERIALIZABLE`" not in self.needs
                    session.in_transaction = True
                    yield from self.send(session, *(("read", "Begin a snapshot") if is_snapshot else ("and", "Begin")))
                for operation in step:
                    yield from self.execute(session, operation, locks_rows)
                if not keeps_open or not was_open and not any(own.is_change for own in step):
                    yield from self.commit(session)
                return
            except Conflict:
                if was_open:
                    raise
                session.roll_back()

    def execute(self, session: Session, operation: Operation, locks_rows: bool) -> Code[None]:
        if not operation.rows:
            yield from self.send(session, "claim", operation.verb, job=self.id)
        is_outdated = operation.has("from replica") and self.world.is_replica_outdated()
        for row in (self.world.rows[name] for name in operation.rows):
            owner = owner_of(row, self.unit)
            if operation.has("with token"):
                label = "Before the read or the write, in its transaction"
                yield from self.send(session, "with token", label, row.main, owner=owner, token=self.token)
            if operation.verb != "read":
                yield from self.change(session, operation, row, owner)
                continue
            for table in row.tables:
                step = "read pending" if operation.has("pending") and table == row.main else "read"
                records = self.world.opening.get((table, owner), [])
                try:
                    if not is_outdated:
                        label = JOINED_READ if locks_rows else "Read"
                        records = (yield from self.send(session, step, label, table, owner=owner)).records
                except Skipped:
                    self.has_found_nothing_pending = True
                    raise
                if self.reads_afresh or table not in self.seen:
                    self.seen[table] = sorted(record["amount"] for record in records)
                    self.versions[table] = records[0]["version"] if records else 0

    def amount(self, operation: Operation, unit: Unit | None) -> int:
        reads = [self.seen[table] for name in operation.known for table in self.world.rows[name].tables]
        return amount_of(self.unit.job, operation.number, unit, reads)

    def change(self, session: Session, operation: Operation, row: Row, owner: str) -> Code[None]:
        verb, compares = operation.verb, operation.has("if unchanged")
        amount = self.amount(operation, None if verb == "ensure" else self.unit)
        values: dict[str, object] = {
            "owner": owner,
            "new": amount,
            "amount": -amount if verb == "decrement" else amount,
            "constant": amount_of(self.unit.job, operation.number),
            "version": self.versions.get(row.main),
        }

        def send(step: str, table: str, label: str = "Change") -> Code[Result]:
            return self.send(session, step, label, table, **values)

        match verb:
            case "insert" if row.is_polled and row.name not in self.job.polled_rows:
                values["owner"] = f"later/{self.unit.job}/{self.unit.number}"
                yield from send("insert", row.inserted)
                return
            case "insert":
                yield from send("insert", row.inserted)
            case "ensure":
                if not (yield from send("ensure", row.ensured)).count:
                    return
            case "increment" | "decrement":
                yield from send("increment", row.main)
            case "delete":
                for table in row.tables:
                    yield from send("set" if row.has_parent and table == row.main else "delete", table)
            case _:
                yield from send("if unchanged" if compares else verb, row.main)
                if row.inserted != row.main and "replace the inserted rows" in self.needs:
                    yield from send("delete", row.inserted)
                if row.ensured != row.main:
                    yield from send(verb, row.ensured)
        has_new_version = compares
        if row.is_compared and not compares and "increment its version" in self.needs:
            yield from send("if unchanged", row.main, "With every other change of the row, in any code")
            has_new_version = True
        if has_new_version and row.main in self.versions:
            self.versions[row.main] += 1
        if row.is_pending and row.name in operation.known:
            yield from send("read pending", row.main, "With the change that follows the read")

    def call(self, operation: Operation) -> None:
        world, key = self.world, None
        if operation.has("with key"):
            values = {"job": self.id, "step": str(operation.number) if "number of the step" in self.needs else ""}
            request = world.statements.text("with key", "Call")
            key = operation.names, PARAMETER.sub(lambda name: values[name[1]], request)
        is_accepted_repeat = operation.has("at least once") and any(
            (call.unit, call.operation) == (self.unit, operation) for call in world.calls
        )
        if key not in world.idempotency_keys and not is_accepted_repeat:
            world.calls.append(Call(self.unit, operation, self.amount(operation, self.unit)))
            world.idempotency_keys.update([key] if key else [])

    def real_key(self, lock: Operation) -> str:
        return f"lock/{self.id}" if lock.is_per_unit else f"lock/{lock.key}{self.key_suffix}"

    def lock_session(self) -> Session:
        return self.session(DATABASE if "on the connection that reads" in self.needs else LOCKS)

    def lock(self, lock: Operation) -> Code[None]:
        key, is_try = self.real_key(lock), lock.has("try")
        self.awaited = None if is_try else lock
        if lock.store:
            result = yield from self.send(self.lock_session(), "lock in database", "Try" if is_try else "Lock", key=key)
            is_granted = not is_try or result.records[0]["granted"]
        else:
            # The scheduler resumes a worker that waits only when its key is free.
            yield
            is_granted = self.world.command("lock", "Lock", key=key, attempt=self.name, lease=ONE_HOUR * 1000)
        self.awaited = None
        if not is_granted:
            assert is_try
            relies_on_holder = self.job.trigger == "schedule" and self.world.holders.get(key) == self.unit
            raise Skipped if relies_on_holder or self.job.trigger == "message" else Failed
        self.held[lock.key], self.world.holders[key], self.token = lock, self.unit, next(self.world.counter)

    def unlock(self, key: str) -> None:
        lock = self.held.pop(key)
        if not lock.store:
            self.world.command("lock", "Unlock", key=self.real_key(lock), attempt=self.name)
            return
        session = self.lock_session()
        with suppress(Failed):
            for statement in self.world.statements.sql("lock in database", "Unlock"):
                session.execute(statement, {"key": self.real_key(lock)})
        # The steps after the last `unlock` use a new connection if the old connection was lost.
        if session.is_killed and not session.in_transaction and not any(own.store for own in self.held.values()):
            self.sessions = {store: own for store, own in self.sessions.items() if own is not session}
            self.world.database.close_session(session)

    def lose(self, key: str) -> None:
        lock = self.held[key]
        if lock.store:
            self.world.database.kill(self.lock_session())
        else:
            self.world.command("lock", "Unlock", key=self.real_key(lock), attempt=self.name)

    def release_outside_database(self, has_crashed: bool) -> list[tuple[str, int]]:
        """Returns the keys that stay taken until they expire, with their values."""
        outside = {key: lock for key, lock in self.held.items() if not lock.store}
        left = [key for key in outside if has_crashed or key in self.job.kept_keys]
        for key in outside:
            if key in left:
                del self.held[key]
            else:
                self.unlock(key)
        return [(self.real_key(outside[key]), self.name) for key in left]

    def release(self, has_crashed: bool) -> list[tuple[str, int]]:
        for session in self.sessions.values():
            if has_crashed and (session.in_transaction or any(lock.store for lock in self.held.values())):
                self.world.database.kill(session)
            session.roll_back()
        left = self.release_outside_database(has_crashed)
        for key in list(self.held):
            self.unlock(key)
        for session in self.sessions.values():
            self.world.database.close_session(session)
        return left
