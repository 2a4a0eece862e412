"""Compares the end of an execution with the ends of serial runs on the same server, as job-rule.md defines."""

import json
from collections import Counter
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import permutations
from typing import Any

from job_attempts import Attempt, Call, Needs, Unit, World, owner_of
from job_lines import parse
from job_schedules import Execution, Stuck, Worker
from job_statements import Database, Skipped, Statements
from job_tables import amount_of, layout

NOT_SERIAL, STALE_CACHE, STUCK = "no serial run ends like this", "the cache stays stale", "the workers never finish"
# The number of the unit of work with which the next scheduled run starts.
NEXT_RUN = 100


@dataclass(frozen=True)
class Servers:
    database: Database
    redis: Any
    statements: Statements


@dataclass(frozen=True)
class Outcome:
    rows: list[list[tuple[str, int]]]
    calls: Counter[Call]
    skipped_requests: frozenset[Unit]

    def equals(self, serial: Outcome) -> bool:
        missing = serial.calls - self.calls
        return (
            (self.rows, self.skipped_requests) == (serial.rows, serial.skipped_requests)
            and self.calls <= serial.calls
            and all(call.operation.has("at most once") for call in missing)
        )


@dataclass(frozen=True)
class Verdict:
    damage: str | None
    # The worker and the number of the step of each statement, and the faults.
    log: list[str]
    has_unplanned_error: bool


class Subject:
    """Some jobs on one server. Its serial runs obey every condition, and use the statements without a seeded fault."""

    def __init__(self, servers: Servers, lines: list[str], needs: Needs, statements: Statements | None = None) -> None:
        self.servers, self.needs, self.statements = servers, needs, statements or servers.statements
        self.jobs = [parse(line) for line in lines]
        self.serial_outcomes: dict[object, Outcome] = {}

    def new_world(self, units: Iterable[Unit], starts_empty: bool, is_serial: bool) -> World:
        database, page = self.servers.database, self.servers.statements
        needs, statements = (Needs(None), page) if is_serial else (self.needs, self.statements)
        rows = layout(self.jobs, "never deleted" in self.needs, "needs a unique index" in needs)
        world = World(database, self.servers.redis, statements, needs, self.jobs, rows)
        world.redis.flushall()
        database.empty_table("done_jobs", page.sql("claim", "Once"))
        for row in rows.values():
            for table in row.tables:
                steps = ["read pending", "if unchanged", "with token", *["ensure"] * table.endswith("_unique")]
                columns = [statement for step in steps for statement in page.sql(step, "Once", table)]
                database.empty_table(table, page.sql("Rows", "The table", table) + columns)
            if row.exists or row.exists is None and not starts_empty:
                for owner in {owner_of(row, unit) for unit in units}:
                    [insert], amount = page.sql("insert", "Change", row.main), amount_of(row.name, owner)
                    database.observer.execute(insert, {"owner": owner, "new": amount})
                    world.opening[row.main, owner] = [{"amount": amount, "version": 0}]
        return world

    def run_alone(self, world: World, units: Iterable[Unit]) -> set[Unit]:
        """Returns the units for which `read pending` has found nothing."""
        skipped = set()
        world.is_replica_outdated = lambda: False
        for unit in units:
            for key in world.redis.keys("lock/*"):
                world.redis.delete(key)
            attempt = Attempt(world, unit)
            with suppress(Skipped):
                list(attempt.run())
            attempt.release(has_crashed=False)
            skipped |= {unit} if attempt.has_found_nothing_pending else set()
        return skipped

    def outcome(self, world: World, skipped: set[Unit]) -> Outcome:
        rows = [world.database.amounts(table) for row in world.rows.values() for table in row.tables]
        requests = frozenset(unit for unit in skipped if self.jobs[unit.job].trigger == "request")
        return Outcome(rows, Counter(world.calls), requests)

    def serial_outcome(self, units: tuple[Unit, ...], order: tuple[Unit, ...], starts_empty: bool) -> Outcome:
        if (key := (units, order, starts_empty)) not in self.serial_outcomes:
            world = self.new_world(units, starts_empty, is_serial=True)
            self.serial_outcomes[key] = self.outcome(world, self.run_alone(world, order))
        return self.serial_outcomes[key]

    def execute(
        self,
        workers: list[Worker],
        schedule: Callable[[Execution], None],
        starts_empty: bool = False,
        keeps_default_isolation: bool = False,
        only_order: tuple[Unit, ...] | None = None,
    ) -> Verdict:
        """Runs a schedule. Its end may be the end of any serial run, unless `only_order` names a single run."""
        units = tuple(sorted({worker.unit for worker in workers}))
        world = self.new_world(units, starts_empty, is_serial=False)
        world.keeps_default_isolation = keeps_default_isolation
        execution = Execution(world, workers)
        verdict = Verdict(None, execution.log, False)
        try:
            schedule(execution)
        except Stuck:
            execution.abandon()
            return replace(verdict, damage=STUCK)
        verdict = replace(verdict, has_unplanned_error=world.has_unplanned_error)
        if is_cache_stale(world):
            return replace(verdict, damage=STALE_CACHE)

        skipped = {worker.unit for worker in workers if worker.has_found_nothing_pending}
        polls = tuple(unit for unit in units if self.jobs[unit.job].polled_rows)
        self.run_alone(world, polls)
        ends = {polls: self.outcome(world, skipped)}
        failed = sorted({worker.unit.job for worker in workers if worker.has_failed and worker.unit not in polls})
        next_runs = tuple(Unit(job, NEXT_RUN) for job in failed if self.jobs[job].is_scheduled)
        if next_runs and "The next run must" in self.needs:
            self.run_alone(world, next_runs)
            ends[polls + next_runs] = self.outcome(world, skipped)

        required = {worker.unit for worker in workers if not worker.has_failed}
        orders = [order for size in range(len(units), -1, -1) for order in permutations(units, size)]
        is_serial = any(
            end.equals(self.serial_outcome(units, order + later, starts_empty))
            for later, end in ends.items()
            for order in ([only_order] if only_order else orders)
            if required <= set(order)
        )
        return verdict if is_serial else replace(verdict, damage=NOT_SERIAL)


def is_cache_stale(world: World) -> bool:
    never_expires = world.redis.ttl("cache") == -1
    return never_expires and any(
        amounts != [amount for own, amount in world.database.amounts(table) if own == owner]
        for table, owner, amounts in json.loads(world.redis.get("cache"))
    )
