"""Carries out the counterexamples of `check --job` on PostgreSQL, with the lines as they are and with their fix.

The schedule is the timeline of the JSON report. Usage: jobs.py FENCEPOST
"""

import json
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass

from applications import (
    DUPLICATE_EFFECT,
    LOST_UPDATE,
    OVERDRAFT,
    STALE_DECISION,
    UNBALANCED,
    Accounts,
    Booking,
    Withdrawal,
)
from servers import postgresql
from timelines import Application, Cell, harms

CONSUMER = ["on message: lock; read a; write a if unchanged; unlock"]
ONE_LOCK = [
    "on request: lock a; read a, c; write a, c; unlock a",
    "on request: lock b; read b, c; write b, c; unlock b",
]
OPPOSITE_ORDER = [
    "on request: lock a; lock b; read a, b; write a, b; unlock b; unlock a",
    "on request: lock b; lock a; read a, b; write a, b; unlock a; unlock b",
]
WITHDRAWAL = ["on message: lock user; read balance; call pay; write balance; unlock"]
BOOKING = ["on request: lock seat; read bookings; insert bookings; unlock"]
ADVISORY_BOOKING = ["on request: lock seat in database; read bookings; insert bookings; unlock"]

# Each with the fault of its row, and the harm that PostgreSQL must show.
ACCOUNT_ROWS = [
    ("consumer", CONSUMER, "crash", DUPLICATE_EFFECT),
    ("consumer", CONSUMER, "lost-answer", DUPLICATE_EFFECT),
    ("consumer", CONSUMER, "late-request", DUPLICATE_EFFECT),
    ("consumer", CONSUMER, "redelivery", DUPLICATE_EFFECT),
    ("transfers with one lock", ONE_LOCK, "none", LOST_UPDATE),
    ("transfers in opposite order", OPPOSITE_ORDER, "none", "stuck-lock"),
    ("transfers in opposite order", OPPOSITE_ORDER, "lost-lock", LOST_UPDATE),
    ("transfers in opposite order", OPPOSITE_ORDER, "late-request", LOST_UPDATE),
]
# What else the two payouts leave behind: either both debits are committed, or only the second.
WITHDRAWAL_ROWS = {
    "lost-lock": {LOST_UPDATE, OVERDRAFT},
    "crash": {UNBALANCED},
    "lost-answer": {UNBALANCED},
    "late-request": {UNBALANCED},
}
BOOKING_ROWS = ["lost-lock", "late-request"]
# What the field `Needs` names for the booking's fix, and the harms with each.
BOOKING_NEEDS = {
    "a unique index": (Booking(schema=f"{Booking.schema} CREATE UNIQUE INDEX ON bookings (seat);"), set()),
    "a serializable transaction": (Booking(isolation="SERIALIZABLE"), set()),
    "`FOR UPDATE`": (Booking(select=f"{Booking.select} FOR UPDATE"), {STALE_DECISION}),
}


@dataclass
class Case:
    title: str
    application: Application
    lines: list[str]
    timeline: list[Cell]
    expected: set[str]


class Report:
    """Of `check`, under one fault or else under all."""

    def __init__(self, fencepost: str, lines: list[str], fault: str | None = None) -> None:
        options = [f"--job={line}" for line in lines] + ([f"--set=only-fault={fault}"] if fault else [])
        process = subprocess.run([fencepost, "check", *options, "--format=json"], stdout=subprocess.PIPE, check=False)
        self.exit_code, self.run = process.returncode, json.loads(process.stdout)["runs"][0]

    @property
    def fix(self) -> list[str]:
        return self.run["job"]["fix"]["jobs"]

    @property
    def needs(self) -> str:
        return " ".join(self.run["job"]["needs"])

    def timeline(self, harm: str) -> list[Cell]:
        return next(row for row in self.run["properties"] if row["name"] == harm)["counterexample"]["timeline"]


def account_cases(fencepost: str) -> Iterator[Case]:
    for name, lines, fault, harm in ACCOUNT_ROWS:
        report = Report(fencepost, lines, fault)
        yield Case(f"{name}, {fault}, as it is", Accounts(), lines, report.timeline(harm), {harm})
        yield Case(f"{name}, {fault}, with the fix", Accounts(), report.fix, report.timeline(harm), set())


def withdrawal_cases(fencepost: str) -> Iterator[Case]:
    """The fix moves the call to a sender. Its debit takes the call's turn, before the fault, or keeps its own."""
    full_fix = Report(fencepost, WITHDRAWAL).fix
    for fault, aftermath in WITHDRAWAL_ROWS.items():
        report, title = Report(fencepost, WITHDRAWAL, fault), f"withdrawal, {fault}"
        timeline = report.timeline(STALE_DECISION)
        yield Case(f"{title}, as it is", Withdrawal(), WITHDRAWAL, timeline, {STALE_DECISION, *aftermath})
        without_calls = [cell for cell in timeline if cell["step"] != "call pay"]
        for name, fix in {"the row's fix": report.fix, "the fix for all faults": full_fix}.items():
            yield Case(f"{title}, with {name} and an early debit", Withdrawal(), fix, timeline, set())
            yield Case(f"{title}, with {name} and a late debit", Withdrawal(), fix, without_calls, set())


def booking_cases(fencepost: str) -> Iterator[Case]:
    assert Report(fencepost, ADVISORY_BOOKING).exit_code == 0, "the booking under an advisory lock does not pass"
    for fault in BOOKING_ROWS:
        report, title = Report(fencepost, BOOKING, fault), f"booking, {fault}"
        timeline = report.timeline(STALE_DECISION)
        yield Case(f"{title}, as it is", Booking(), BOOKING, timeline, {STALE_DECISION})
        for need, (application, expected) in BOOKING_NEEDS.items():
            assert need in report.needs, f"`Needs` does not name {need}"
            yield Case(f"{title}, with the fix and {need}", application, report.fix, timeline, expected)
        yield Case(f"{title}, under an advisory lock", Booking(), ADVISORY_BOOKING, timeline, set())


def describe(found: set[str]) -> str:
    return ", ".join(sorted(found)) or "no harm"


def main(fencepost: str) -> int:
    begin, failures = time.monotonic(), 0
    cases = [*account_cases(fencepost), *withdrawal_cases(fencepost), *booking_cases(fencepost)]
    with postgresql() as server:
        for case in cases:
            found = harms(server, case.application, case.lines, case.timeline)
            if found == case.expected:
                print(f"ok: {case.title}: {describe(found)}")
            else:
                failures += 1
                print(f"FAILED: {case.title}: {describe(found)}, but expected {describe(case.expected)}")
    print(f"{len(cases) - failures} passed, {failures} failed, in {time.monotonic() - begin:.0f} s")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
