"""Carries out the table of `check LOCK --storage sql` on real servers. Usage: table.py FENCEPOST

A cell's harm must show in one of its row's schedules, and a "safe" cell must have no harm in any. Leases and timeouts
have their real lengths, so all schedules run at the same time, each with its own lock and row.
"""

import itertools
import json
import resource
import subprocess
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack
from dataclasses import dataclass, field
from functools import cache

from client import ConsulLock, Lock, PostgresLock, PostgresTransactionLock, RedisLock
from run import Run
from schedules import CUT_OFF, EARLY_UNLOCK, NO_FAULT, ONLY_RESTART, RESTART, ROWS, SHORT
from servers import Server, consul, idle_postgresql, postgresql, redis_server
from stores import LOST, STUCK, TWICE, recipe, report

Schedules = dict[str, Callable[[Run], None]]
SAFE, UNLOCKS_EARLY, READS = "safe", "--set unlock=before-commit", "--fencing reads"
# The statements, by the value of `--fencing`.
RULES = {
    "off": {
        "Read": "SELECT balance FROM accounts WHERE id = :id;",
        "Write": "BEGIN; UPDATE accounts SET balance = :new WHERE id = :id; COMMIT;",
    },
    "cas": recipe("A row in SQL") | recipe("cas"),
    "reads": recipe("A row in SQL") | recipe("reads"),
}


@dataclass
class Table:
    arguments: str
    lock: type[Lock]
    start: Callable[[], AbstractContextManager[Server]]
    rows: dict[str, Schedules]
    # Cells under "As it is" that must have this text, so that the model and the schedules cannot both miss a harm.
    known: dict[str, str] = field(default_factory=dict)
    work: str = f"works for up to {SHORT} s"


TABLES = [
    Table("redis-single", RedisLock, redis_server, ROWS, {CUT_OFF: LOST}),
    Table(f"redis-single {UNLOCKS_EARLY}", RedisLock, redis_server, EARLY_UNLOCK, {NO_FAULT: LOST}),
    Table("postgres-locks", PostgresLock, postgresql, ROWS),
    Table(f"postgres-locks {UNLOCKS_EARLY}", PostgresLock, postgresql, EARLY_UNLOCK, {NO_FAULT: LOST}),
    Table(f"postgres-locks {READS}", PostgresLock, idle_postgresql, ONLY_RESTART, {RESTART: SAFE}),
    Table(
        f"postgres-locks {READS} --set locking=transaction",
        PostgresTransactionLock,
        idle_postgresql,
        ONLY_RESTART,
        {RESTART: LOST},
    ),
    Table("consul", ConsulLock, consul, {NO_FAULT: ROWS[NO_FAULT]} | ONLY_RESTART, {RESTART: LOST}, "for any time"),
]


@dataclass
class Cell:
    table: Table
    row: str
    rule: str
    text: str
    schedules: Schedules


def cells(fencepost: str, table: Table) -> Iterator[Cell]:
    command = [fencepost, "check", *table.arguments.split(), "--storage", "sql", "--format", "json"]
    result = subprocess.run(command, capture_output=True, text=True)
    assert result.stdout, f"{command} has printed no report:\n{result.stderr}"
    answer = json.loads(result.stdout)["runs"][0]["single_faults"]
    shown = f"{table.arguments}: {json.dumps(answer, indent=2)}"
    assert table.work in answer["assumptions"], f"the table assumes other work:\n{shown}"
    rows = {row["only_fault"]: row for row in answer["rows"] if row["only_fault"]}
    assert list(rows) == list(ROWS), f"the table and the test have different rows:\n{shown}"
    for name, text in table.known.items():
        assert rows[name]["as_it_is"] == text, f"the row `{name}` must say `{text}`:\n{shown}"

    codes = [{SAFE: 0, LOST: 1, TWICE: 1, "undecided": 3}[row["as_it_is"]] for row in rows.values()]
    assert [row["exit_code"] for row in rows.values()] == codes, f"a row has the wrong exit code:\n{shown}"
    assert result.returncode == (1 if 1 in codes else max(codes)), f"exit code {result.returncode} for {shown}"

    for name, schedules in table.rows.items():
        if READS in table.arguments:
            yield Cell(table, name, "reads", rows[name]["as_it_is"], schedules)
        else:
            assert answer["rule"] == "cas", f"the table and the test have different columns:\n{shown}"
            yield Cell(table, name, "off", rows[name]["as_it_is"], schedules)
            yield Cell(table, name, "cas", rows[name]["with_rule"], schedules)


def check(cell: Cell, harms: dict[str, set[str]]) -> bool:
    """A cell names only its worst harm. `cas` must have none, whatever the table says."""
    found = next((harm for harm in (STUCK, LOST, TWICE) if any(harm in some for some in harms.values())), None)
    name = f"{cell.table.arguments} | {cell.row} | {'With a version column' if cell.rule == 'cas' else 'As it is'}"
    has_passed = report(name, found, None if cell.text == SAFE else cell.text)
    for schedule, some in harms.items():
        print(f"         {schedule}: {', '.join(sorted(some)) or SAFE}")
    return has_passed and not (cell.rule == "cas" and found)


def main(fencepost: str) -> int:
    expected = [cell for table in TABLES for cell in cells(fencepost, table)]
    # The pipes and sockets of all runs exceed the usual soft limit.
    _, limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    with ExitStack() as stack:
        storage, keys = stack.enter_context(postgresql()), itertools.count()
        shared = cache(lambda start: stack.enter_context(start()))

        def prepare(cell: Cell) -> Run:
            table = cell.table
            server = stack.enter_context(table.start()) if cell.row == RESTART else shared(table.start)
            unlocks_early = UNLOCKS_EARLY in table.arguments
            return Run(stack, next(keys), table.lock, server, storage, RULES[cell.rule], unlocks_early)

        # Every process is ready before any schedule starts, so that no start-up takes from a schedule's time.
        runs = [{name: prepare(cell) for name in cell.schedules} for cell in expected]
        with ThreadPoolExecutor(sum(map(len, runs))) as threads:
            futures = [
                {name: threads.submit(run.harms, cell.schedules[name]) for name, run in named.items()}
                for cell, named in zip(expected, runs, strict=True)
            ]
    results = [
        check(cell, {name: future.result() for name, future in named.items()})
        for cell, named in zip(expected, futures, strict=True)
    ]
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
