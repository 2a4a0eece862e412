"""Decides which tables stand for each name in the lines of jobs."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from hashlib import blake2b
from itertools import count

from job_lines import DATABASE, UPDATES, Job


def amount_of(*parts: object) -> int:
    """A number that is equal for two steps only if they have made it in the same way."""
    return int.from_bytes(blake2b(repr(parts).encode(), digest_size=6).digest())


@dataclass(frozen=True)
class Row:
    """Most names need one table. A name that is updated and also inserted or deleted has a parent and children."""

    name: str
    store: str
    is_per_unit: bool
    is_polled: bool
    is_pending: bool
    is_compared: bool
    # The table of the row that has the version, the token and the column `pending`.
    main: str
    inserted: str
    ensured: str
    has_parent: bool
    # Whether the main table has a row at the start. If the jobs can work either way, it is `None`.
    exists: bool | None

    @property
    def tables(self) -> list[str]:
        return list(dict.fromkeys([self.main, self.inserted, self.ensured]))


def layout(jobs: Sequence[Job], keeps_guards: bool, has_unique_index: bool) -> dict[str, Row]:
    """`keeps_guards` puts each version and token in a row that is never deleted."""
    names = sorted({row for job in jobs for operation in job.operations for row in operation.rows})
    tables = (f"table_{number}" for number in count())
    return {name: place(name, jobs, tables, keeps_guards, has_unique_index) for name in names}


def place(name: str, jobs: Sequence[Job], tables: Iterator[str], keeps_guards: bool, has_unique_index: bool) -> Row:
    uses = [(job, operation) for job in jobs for operation in job.operations if name in operation.rows]
    operations = [operation for _, operation in uses]
    updates = [(job, own) for job, own in uses if own.verb in UPDATES or own.has("with token")]
    deletes = [own for own in operations if own.verb == "delete"]
    is_polled = any(name in job.polled_rows for job in jobs)
    is_pending = any(own.has("pending") for own in operations)
    is_compared = any(own.has("if unchanged") for own in operations)
    is_ensured = any(own.verb == "ensure" for own in operations)
    # The inserts of other jobs into a polled table are later units of work, and get owners of their own.
    is_inserted = any(own.verb == "insert" and (name in job.polled_rows or not is_polled) for job, own in uses)
    must_stay_pending = is_pending and (is_inserted or is_ensured or any(name not in own.known for own in deletes))
    is_guarded = is_compared or any(own.has("with token") for own in operations)
    is_mixed = bool(updates or must_stay_pending) and bool(is_inserted or deletes)
    has_parent = is_mixed and (keeps_guards or not is_guarded)

    main = next(tables)
    inserted = next(tables) if has_parent and is_inserted else main
    unique = "_unique" if has_unique_index else ""
    if is_ensured and not has_parent and not is_inserted:
        main = inserted = ensured = main + unique
    else:
        ensured = next(tables) + unique if is_ensured else main

    def is_ensured_before(job: Job, number: int) -> bool:
        return any(own.verb == "ensure" and own.number < number for user, own in uses if user is job)

    must_exist = is_pending or has_parent or not all(is_ensured_before(job, own.number) for job, own in updates)
    return Row(
        name=name,
        store=next((own.store for own in operations if own.store), DATABASE),
        is_per_unit=any(own.is_per_unit for own in operations),
        is_polled=is_polled,
        is_pending=is_pending,
        is_compared=is_compared,
        main=main,
        inserted=inserted,
        ensured=ensured,
        has_parent=has_parent,
        exists=True if must_exist else False if is_ensured else None if is_inserted else True,
    )
