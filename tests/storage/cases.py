"""The recipes with similar ids, two writes, long work and PgBouncer.

Each case also runs with a mistake, whose harm must show.
"""

import itertools
import re
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress

import psycopg
import servers
from stores import LOST, MYSQL, OPENING_BALANCE, PAGE, POSTGRESQL, STUCK, Row, execute, recipe, report

SKIPPED, STALLED, BLOCKED = "skips a job", "stalls until a timeout", "blocks the row"
POOL_SIZE, WORKERS = 20, 25
# The integers are equal as floating-point numbers, and the texts in most collations.
SIMILAR_IDS = (*range(1790000000000000001, 1790000000000000011), "a", "A", "ä", "7", "07", "x" * 254 + "a", "x" * 255)
tokens = itertools.count(1)


def attempt(store, job, connection=0, work=0):
    """One attempt to debit 1."""
    values = {"job": job, "token": next(tokens)}
    list(store.read(connection, values))
    if not values["done"]:
        time.sleep(work)
        list(store.write(connection, values | {"new": values["balance"] - 1}))


def debits(store):
    return OPENING_BALANCE - store.balance()


def similar_ids(store: Row, jobs: tuple[int | str, ...] = SIMILAR_IDS) -> str | None:
    """Runs each job twice."""
    store.reset()
    for job in jobs * 2:
        attempt(store, job)
    return None if debits(store) == len(jobs) else SKIPPED


def check_two_writes(name, store):
    """The work writes twice. Its process ends after the first write, and another one starts the work again."""
    jobs = ["a/1", "a/2"]

    def two_jobs():
        for job in jobs:
            attempt(store, job, connection=1)

    def one_read():
        values = {"job": jobs[0], "token": next(tokens)}
        list(store.read(1, values))
        if not values["done"]:
            for debit, job in enumerate(jobs, 1):
                list(store.write(1, values | {"job": job, "new": values["balance"] - debit}))

    assert "a second write needs a second id" in PAGE
    for case, work, expected in [("as two jobs", two_jobs, None), ("after one read", one_read, SKIPPED)]:
        store.reset()
        attempt(store, jobs[0])
        work()
        yield report(f"{name}, two writes {case}", None if debits(store) == 2 else SKIPPED, expected)


def long_work(store, work):
    store.reset()
    with suppress(store.observer.connection.Error):
        attempt(store, "a", work=work)
    return None if debits(store) == 1 else STUCK


def paused_transaction(store):
    """One client pauses for ever before its COMMIT. The other starts a second later, so that it is not idle as long."""
    store.reset()
    values = {"job": "a", "token": next(tokens), "new": 0}
    list(store.read(0, values))
    list(itertools.islice(store.write(0, values), store.statements("write") - 1))
    time.sleep(1)
    with suppress(store.observer.connection.Error):
        attempt(store, "b", connection=1)
    return None if debits(store) == 1 else BLOCKED


def full_pool(store, pool, shares_transaction):
    """The first holder works only when the waiters for its lock have all the other connections of the pool."""
    lock, unlock = re.split(r"/\*.*\*/", store.parts["With PostgreSQL's lock"])
    read, write = (store.parts[part] for part in ("Read", "Write"))
    if shares_transaction:
        read, write = (re.sub("BEGIN;|COMMIT;", "", code) for code in (read, write))
    holders = itertools.count()

    def waiters():
        store.observer.execute(POSTGRESQL.count_waiters)
        return store.observer.fetchone()[0]

    def work(job):
        with closing(pool.connect()) as first, closing(pool.connect()) as second:
            locking, working = first.cursor(), (first if shares_transaction else second).cursor()
            list(execute(locking, POSTGRESQL, lock, {}))
            deadline = time.monotonic() + 60
            if next(holders) == 0:
                while waiters() < POOL_SIZE - 1:
                    assert time.monotonic() < deadline, "the waiters have not filled the pool"
                    time.sleep(0.01)
            values = {"job": job, "token": next(tokens)}
            list(execute(working, POSTGRESQL, read, values))
            list(execute(working, POSTGRESQL, write, values | {"new": values["balance"] - 1}))
            list(execute(locking, POSTGRESQL, unlock, {}))

    store.reset()
    try:
        with ThreadPoolExecutor(WORKERS) as threads:
            list(threads.map(work, range(WORKERS), timeout=120))
    except psycopg.errors.QueryCanceled:
        return STALLED
    return None if debits(store) == WORKERS else LOST


def check_pgbouncer(server, row, rules):
    settings = recipe("A row in SQL")["PostgreSQL, each connection"]
    with closing(server.connect()) as connection, connection.cursor() as cursor:
        cursor.execute("CREATE ROLE pooled LOGIN SUPERUSER")
        list(execute(cursor, POSTGRESQL, settings, {"seconds": 60}))
        for (name,) in cursor.execute("SELECT name FROM pg_settings WHERE source = 'session'").fetchall():
            cursor.execute(f"ALTER ROLE pooled SET {name} FROM CURRENT")
    with servers.pgbouncer(server, "pooled", POOL_SIZE) as pool:
        for rule in rules:
            with row(rule) as store:
                yield report(f"PgBouncer, {rule}, lock and work in one transaction", full_pool(store, pool, True), None)
        with row("cas") as store:
            yield report("PgBouncer, cas, the lock on a second connection", full_pool(store, pool, False), STALLED)


def check_sql(server, dialect, rules):
    def row(rule, fault=None, timeout=60):
        return closing(Row(server.connect, dialect, "READ COMMITTED", recipe(rule, fault), timeout))

    for rule in rules:
        with row(rule) as store:
            yield report(f"{dialect.name}, {rule}, similar ids", similar_ids(store), None)
            yield from check_two_writes(f"{dialect.name}, {rule}", store)
    with row("cas", timeout=3) as store:
        yield report(f"{dialect.name}, cas, a pause within a transaction", paused_transaction(store), None)
    with row("cas", timeout=6) as store:
        yield report(f"{dialect.name}, cas, a timeout above the work", long_work(store, 2), None)
    if dialect is MYSQL:
        with row("cas", timeout=1) as store:
            yield report("MySQL, cas, a timeout below the work", long_work(store, 3), STUCK)
        with row("cas", r"CAST| AS CHAR\(255\)") as store:
            yield report("MySQL, cas without `CAST`, similar ids", similar_ids(store), SKIPPED)
    else:
        with row("cas") as store:
            yield report("PostgreSQL, cas, an id with a trailing space", similar_ids(store, ("a", "a ")), SKIPPED)
        yield from check_pgbouncer(server, row, rules)
