"""Carries out the table of `check LOCK --storage sql` on real servers. Usage: table.py FENCEPOST

A cell's harm must show in one of its row's schedules, and a "safe" cell must have no harm in any. Leases and timeouts
have their real lengths, so all schedules run at the same time, each with its own lock and row.
"""

import itertools
import re
import resource
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass

import servers
from client import PostgresLock, RedisLock
from run import Run
from schedules import EARLY_UNLOCK, RESTART, ROWS, SHORT
from stores import LOST, STUCK, TWICE, recipe, report

LOCKS = {"redis-single": (RedisLock, servers.redis_server), "postgres-locks": (PostgresLock, servers.postgresql)}
UNLOCKS_EARLY = "unlock=before-commit"
BOUNDED_PAUSE = " for up to 60 s"
COLUMNS = {
    "As it is": {
        "Read": "SELECT balance FROM accounts WHERE id = :id;",
        "Write": "BEGIN; UPDATE accounts SET balance = :new WHERE id = :id; COMMIT;",
    },
    "With a version column": recipe("A row in SQL") | recipe("cas"),
}


@dataclass
class Cell:
    lock: str
    unlocks_early: bool
    row: str
    column: str
    text: str
    schedules: dict[str, Callable]


def cells(fencepost, lock, unlocks_early):
    command = [fencepost, "check", lock, "--storage", "sql", *(["--set", UNLOCKS_EARLY] if unlocks_early else [])]
    result = subprocess.run(command, capture_output=True, text=True)
    table = re.search(r"^ +As it is.*\n(.+\n)+", result.stdout, re.M)
    assert table, f"{command} has printed no table:\n{result.stdout}{result.stderr}"
    assert f"works for up to {SHORT} s" in result.stdout, f"the table assumes other work:\n{result.stdout}"
    (_, *columns), *rows = (re.split(" {2,}", line) for line in table[0].splitlines())
    assert columns == list(COLUMNS), f"the table and the test have different columns:\n{table[0]}"
    texts = {label.removesuffix(BOUNDED_PAUSE): rest for label, *rest in rows}
    assert list(texts) == list(ROWS), f"the table and the test have different rows:\n{table[0]}"
    for row, schedules in (EARLY_UNLOCK if unlocks_early else ROWS).items():
        for column, text in zip(columns, texts[row], strict=True):
            yield Cell(lock, unlocks_early, row, column, text, schedules)


def check(cell, harms):
    """A cell names only its worst harm. The recipe must have none, whatever the table says."""
    found = next((harm for harm in (STUCK, LOST, TWICE) if any(harm in some for some in harms.values())), None)
    name = f"{cell.lock}{', early unlock' if cell.unlocks_early else ''} | {cell.row} | {cell.column}"
    has_passed = report(name, found, None if cell.text == "safe" else cell.text)
    for schedule, some in harms.items():
        print(f"         {schedule}: {', '.join(sorted(some)) or 'safe'}")
    return has_passed and (cell.column == "As it is" or not found)


def main(fencepost):
    expected = [cell for lock in LOCKS for early in (False, True) for cell in cells(fencepost, lock, early)]
    # The pipes and sockets of all runs exceed the usual soft limit.
    _, limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
    with ExitStack() as stack:
        storage, keys = stack.enter_context(servers.postgresql()), itertools.count()
        shared = {lock: stack.enter_context(start()) for lock, (_, start) in LOCKS.items()}

        def prepare(cell):
            lock, start = LOCKS[cell.lock]
            server = stack.enter_context(start()) if cell.row == RESTART else shared[cell.lock]
            return Run(stack, next(keys), lock, server, storage, COLUMNS[cell.column], cell.unlocks_early)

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
