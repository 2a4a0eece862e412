"""Runs the recipes of docs/reference/storage-rules.md on real servers. Usage: .ci/full storage

Two jobs each debit one account. There is no lock, since a paused holder can act at any time: the test tries every order
of the attempts' reads and writes, with every order of their tokens. Each debit must take effect exactly once.
cases.py has the cases that need no such search.
"""

import re
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import closing
from dataclasses import dataclass, replace
from itertools import islice, pairwise, permutations

import cases
import payments
import servers
from stores import LOST, MYSQL, OPENING_BALANCE, PAGE, POSTGRESQL, STUCK, TWICE, Object, Refused, Row, recipe

# The attempts, each with its own connection. RETRY follows A, whose write has got no answer.
A, B, RETRY = range(3)
JOBS = {A: "a", B: "b", RETRY: "a"}
# The balance tells how often each was applied.
DEBITS = {"a": 10, "b": 1}

# The rule, the text that a seeded fault removes from it, and the harm that must show.
SQL_RULES = [("cas", None, None), ("issued", None, None), ("reads", None, None), ("on", None, LOST)]
SQL_FAULTS = [
    ("cas", "AND version = :version", LOST),
    ("cas", "INSERT INTO done_jobs.*", TWICE),
    ("issued", "FOR UPDATE", LOST),
    ("reads", "FOR UPDATE", LOST),
    ("issued", "NOT NULL DEFAULT 0", STUCK),
]
# The same for `if-match`, after whether the object exists at the start.
S3_CASES = [
    (True, None, None),
    (False, None, None),
    (True, r"If-Match.*\n", LOST),
    (False, r"If-None-Match.*\n", LOST),
    (True, ', "jobs": :jobs', TWICE),
]


class Attempt:
    def __init__(self, store, number, token):
        self.store, self.number = store, number
        self.values = {"job": JOBS[number], "token": token}
        self.is_done = self.is_refused = False

    def take(self, step):
        """Reads or writes, unless the attempt has ended. Yields after each statement."""
        if self.is_done or self.is_refused:
            return
        try:
            if step == "read":
                yield from self.store.read(self.number, self.values)
                self.is_done = bool(self.values["done"])
            else:
                self.values["new"] = self.values["balance"] - DEBITS[self.values["job"]]
                yield from self.store.write(self.number, self.values)
                self.is_done = True
        except Refused:
            self.is_refused = True


@dataclass
class Schedule:
    kind: str
    steps: tuple[tuple[int, str], ...]
    # The attempts, in the order of their tokens.
    grants: tuple[int, ...]
    # The index of a step, and the number of its statements after which the next step starts.
    pause: tuple[int, int] | None = None


def orders(*chains):
    """Every order of the chains' items that keeps the order of each chain."""
    pairs = [pair for chain in chains for pair in pairwise(chain)]
    for order in permutations(sorted({item for chain in chains for item in chain})):
        if all(order.index(first) < order.index(second) for first, second in pairs):
            yield order


def schedules(store):
    first, rival, retry = ([(attempt, "read"), (attempt, "write")] for attempt in JOBS)
    for steps in orders(first, rival):
        for grants in orders([A], [B]):
            schedule = Schedule("two clients", steps, grants)
            yield schedule
            for index, ((attempt, step), (following, _)) in enumerate(pairwise(steps)):
                if attempt != following:
                    for count in range(1, store.statements(step)):
                        yield replace(schedule, kind="overlap", pause=(index, count))
    read, write = first
    for kind, chains in {
        "lost answer": [[read, write, *retry]],
        "late write": [[read, retry[0], write], retry],
        "lost write": [[read, *retry]],
    }.items():
        for steps in orders(rival, *chains):
            for grants in orders([A, RETRY], [B]):
                yield Schedule(kind, steps, grants)


def overlap(store, paused, count, other):
    """Pauses a transaction after `count` statements, until the other has ended or waits for it."""
    list(islice(paused, count))
    with ThreadPoolExecutor(1) as pool:
        result = pool.submit(list, other)
        while wait([result], timeout=0.002).not_done and not store.has_waiter():
            pass
        list(paused)
        result.result()


def harm_of(store, schedule):
    store.reset()
    attempts = {number: Attempt(store, number, token) for token, number in enumerate(schedule.grants, 1)}
    steps = [attempts[number].take(step) for number, step in schedule.steps]
    for index, step in enumerate(steps):
        if schedule.pause and schedule.pause[0] == index:
            overlap(store, step, schedule.pause[1], steps[index + 1])
        else:
            list(step)

    # A refused client tries again on the same connection, and must succeed now that it is alone.
    for token, number in enumerate([RETRY if RETRY in attempts else A, B], len(attempts) + 1):
        if not attempts[number].is_done:
            last = Attempt(store, number, token)
            list(last.take("read"))
            list(last.take("write"))
            if not last.is_done:
                return STUCK
    counts = divmod(OPENING_BALANCE - store.balance(), DEBITS["a"])
    if 0 in counts:
        return LOST
    return None if counts == (1, 1) else TWICE


def check_lone_holder(store):
    """A write of unchanged values must not be refused."""
    store.reset()
    values = {"job": "a", "token": 1, "new": OPENING_BALANCE}
    list(store.read(A, values))
    list(store.write(A, values))
    list(store.read(A, values))
    assert values["done"]


def check(name, store, fault, expected):
    """Prints and returns whether the schedules show exactly the expected harm."""
    if fault:
        name += f" without `{fault}`"
    else:
        check_lone_holder(store)
    results = [(harm_of(store, schedule), schedule) for schedule in schedules(store)]
    harms = Counter(harm for harm, _ in results if harm)
    has_passed = set(harms) == ({expected} if expected else set())
    found = ", ".join(f"{harm} in {count}" for harm, count in harms.items()) or "safe"
    print(f"{'ok' if has_passed else 'FAILED':6} {name}, {len(results)} schedules: {found}", flush=True)
    if not has_passed:
        example = next((schedule for harm, schedule in results if harm not in (None, expected)), "")
        print(f"       expected: {expected or 'safe'}. {example}")
    return has_passed


def check_sql(start, dialect):
    with start() as server:
        with closing(server.connect()) as connection, connection.cursor() as cursor:
            cursor.execute("SELECT version()")
            print(cursor.fetchone()[0])
        for isolation, rules in [
            ("READ COMMITTED", SQL_RULES + SQL_FAULTS),
            ("REPEATABLE READ", SQL_RULES),
            ("SERIALIZABLE", SQL_RULES),
        ]:
            for rule, fault, expected in rules:
                with closing(Row(server.connect, dialect, isolation, recipe(rule, fault))) as store:
                    yield check(f"{dialect.name}, {isolation}, {rule}", store, fault, expected)
        yield from cases.check_sql(server, dialect, [rule for rule, _, _ in SQL_RULES])


def check_s3():
    with servers.minio() as server, closing(server.connect()) as client:
        client.create_bucket(Bucket=Object.BUCKET)
        for exists, fault, expected in S3_CASES:
            store = Object(client, exists, recipe("if-match", fault))
            yield check(f"MinIO, {'existing' if exists else 'new'} object, if-match", store, fault, expected)
        yield from cases.check_two_writes("MinIO, if-match", Object(client, True, recipe("if-match")))


def main():
    known = {rule for rule, _, _ in SQL_RULES} | {"if-match", "idempotency-key"}
    assert set(re.findall(r"^### `(.*?)`", PAGE, re.M)) == known, "the page and the test have different rules"
    results = [*check_sql(servers.postgresql, POSTGRESQL), *check_sql(servers.mysql, MYSQL), *check_s3()]
    results += payments.check()
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
