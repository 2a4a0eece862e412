"""Runs jobs with the statements of docs/reference/statements.md on PostgreSQL and MySQL.

Whatever `check --job` calls safe must end like a serial run, and each counterexample in the manual must cause damage.
"""

import json
import re
import subprocess
import time
from argparse import ArgumentParser
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from random import Random
from typing import Any

from job_attempts import Needs, Unit
from job_lines import Job
from job_random import random_jobs
from job_rule import Servers, Subject, Verdict
from job_schedules import Cell, Execution, Worker
from job_statements import MYSQL, POSTGRESQL, Database, Statements
from servers import mysql, postgresql, redis_server

ROOT = Path(__file__).parents[2]

# Steps that the examples of the manual do not have.
MORE_JOBS = [
    "on request: delete a | on request: insert a | on request: read a; insert report",
    "on request: lock; read row with token; write row with token; unlock",
    "on request: read row from replica; write row if unchanged",
    "on request: read stock and decrement stock and insert orders",
    "on request: read pending coupon and set coupon and insert discounts",
    "on request: read status in redis and write status",
    "on request: try lock in database; read stock; write stock; insert orders; commit; unlock",
    "on message: ensure account; read account; claim and write account if unchanged",
    "on message: lock per message; read pending delivery per message; call ship with key; set delivery; unlock",
    "on schedule: read pending mails; publish mail with key; delete mails | on request: insert mails and write user",
]


@dataclass(frozen=True)
class SeededFault:
    """Jobs that pass, and what the runner removes from their `Needs` or from the statements. That must cause damage."""

    jobs: str
    need: str | None = None
    code: str | None = None
    only_fault: str | None = None
    # A weaker condition that takes the place of the removed condition.
    instead: str = ""


UPDATE = "on request: lock; read row; write row; unlock"
BOOKING = "on request: lock seat in database; read bookings; insert bookings; unlock"
CONSUMER = "on message: read balance; claim and write balance if unchanged"
SEEDED_FAULTS = [
    SeededFault("on request: delete plans and insert plans", "SERIALIZABLE"),
    SeededFault("on request: read bookings and insert bookings", "SERIALIZABLE", instead="with `FOR UPDATE`"),
    SeededFault(
        "on request: read team and insert members | on request: read members and delete team and insert log",
        "SERIALIZABLE",
        instead="with `FOR UPDATE`",
    ),
    SeededFault("on request: read a, b and write a | on request: read a, b and write b", "FOR UPDATE"),
    SeededFault("on request: read a, b; insert report | on request: write a and write b", "one snapshot"),
    SeededFault("on request: read row and write row", "must not reuse"),
    SeededFault("on request: ensure customer", "unique index"),
    SeededFault(BOOKING, "Commit"),
    SeededFault(BOOKING, "on the connection"),
    SeededFault(UPDATE, "must not reuse", only_fault="none"),
    SeededFault(UPDATE, "same key", only_fault="none"),
    SeededFault(UPDATE, "must expire", only_fault="crash"),
    SeededFault("on request: read row; write row if unchanged | on request: increment row", "increment its version"),
    SeededFault(
        "on request: read cart; write cart if unchanged | on request: delete cart and insert cart",
        "never deleted|increment its version",
    ),
    SeededFault(CONSUMER, code="-- no row: fail"),
    SeededFault(CONSUMER, "redelivered"),
    SeededFault("on request: lock; read row with token; write row with token; unlock", code="AND fence <= :token"),
    SeededFault("on message: claim and decrement stock | on message: claim and insert invoices", "job's name"),
    SeededFault("on message: publish event with key; publish event with key", "number of the step"),
    SeededFault("on schedule with retry: try lock; skip if done; call bill with key; mark done; unlock", "must repeat"),
]
SCHEDULES_FOR_SEEDED_FAULT = 400


@dataclass(frozen=True)
class Claim:
    """A column of a report's table, which calls these lines safe under each of these sets of faults."""

    lines: list[str]
    needs: list[str]
    safe_under: list[list[str]]
    workers: int


def check(fencepost: str, lines: Iterable[str], only_fault: str | None = None) -> Any:
    """The run of the JSON report, or `None` if the lines have an error."""
    options = [f"--job={line}" for line in lines] + ([f"--set=only-fault={only_fault}"] if only_fault else [])
    process = subprocess.run([fencepost, "check", *options, "--format=json"], capture_output=True, check=False)
    assert process.returncode in (0, 1, 2, 3), process.stderr
    run = json.loads(process.stdout)["runs"][0] if process.returncode in (0, 1) else None
    return None if not run or run.get("omissions") else run


def claims(run: Any) -> Iterator[Claim]:
    job = run["job"]
    columns = [("as_it_is", job["jobs"], "With the fix: ")]
    columns += [("with_fix", job["fix"]["jobs"], "As it is: ")] if job["fix"] else []
    for column, lines, other in columns:
        safe = [row["only_fault"].split(",") for row in job["rows"] if row[column] == "safe"]
        # The table leaves out the row of all faults together if that row is safe too.
        safe = [sorted({fault for row in safe for fault in row})] if len(safe) == len(job["rows"]) else safe
        if safe:
            needs = [need for need in job["needs"] if not need.startswith(other)]
            yield Claim(lines, needs, safe, workers=max(2, min(3, job["covered_workers"])) if len(columns) == 1 else 2)


def manual_jobs() -> list[list[str]]:
    pages = [ROOT / "README.md", *sorted(ROOT.glob("docs/**/*.md"))]
    commands = re.findall(r"^(?:\$ fencepost|cargo run --) check .*--job .*", "".join(map(Path.read_text, pages)), re.M)
    return [list(lines) for lines in dict.fromkeys(tuple(re.findall(r"--job '(.*?)'", line)) for line in commands)]


def random_workers(random: Random, jobs: list[Job], claim: Claim, faults: list[str]) -> list[Worker]:
    workers: list[Worker] = []
    has_own_keys = not any("same key" in need for need in claim.needs) and random.random() < 0.5
    indexes = random.choices(range(len(jobs)), k=random.randint(2, claim.workers))
    if 1 < len(jobs) <= claim.workers and random.random() < 0.5:
        indexes = list(range(len(jobs)))
    for name, index in zip("ABC", indexes, strict=False):
        job, earlier = jobs[index], [worker.unit for worker in workers if worker.unit.job == index]
        can_share = job.is_scheduled or job.trigger == "message" and "redelivery" in faults
        shares = earlier and (job.polled_rows or can_share and random.random() < 0.5)
        workers.append(Worker(name, earlier[-1] if shares else Unit(index, len(earlier)), name * has_own_keys))
    return workers


def find_damage(subject: Subject, claim: Claim, schedules: int, tally: Counter[str]) -> str | None:
    """Describes the first random schedule that causes damage."""
    for seed in range(schedules):
        random = Random(f"{claim.lines} {seed}")
        faults = random.choice(claim.safe_under)
        workers = random_workers(random, subject.jobs, claim, faults)
        injected = [fault for fault in faults if fault not in ("none", "redelivery")]
        schedule = partial(Execution.run_at_random, random=random, faults=injected)
        starts_empty, keeps_default_isolation = random.choices([False, True], k=2)
        verdict = subject.execute(workers, schedule, starts_empty, keeps_default_isolation)
        if verdict.has_unplanned_error and "lost-answer" not in faults:
            tally["schedules with an error that the row does not cover"] += 1
            continue
        tally["schedules"] += 1
        tally.update(f"faults {entry[2:]}" for entry in verdict.log if ":" in entry)
        if verdict.damage:
            units = ", ".join(f"{worker.name} has {worker.unit}" for worker in workers)
            return f"{verdict.damage} in schedule {seed}: {units}: {' '.join(verdict.log[:80])}"
    return None


def replay(subject: Subject, timeline: list[Cell], property_name: str) -> Verdict:
    workers: dict[str, Worker] = {}
    for cell in timeline:
        job = cell["job"] - 1
        number = 0 if subject.jobs[job].polled_rows else len(workers)
        workers.setdefault(cell["worker"], Worker(cell["worker"], Unit(job, number)))
    for cell in timeline:
        if shared := re.fullmatch(r"gets (\w)'s message too|has the same run as (\w)", cell["step"]):
            workers[cell["worker"]].unit = workers[shared[1] or shared[2]].unit

    def schedule(execution: Execution) -> None:
        for cell in timeline:
            execution.follow(cell)
        execution.run_at_random(Random(0), faults=[])

    # A stale overwrite ends like a serial run, but not like the run in the order in which the workers took the lock.
    holders = dict.fromkeys(workers[cell["worker"]].unit for cell in timeline if re.match("(try )?lock", cell["step"]))
    only_order = tuple(holders) if property_name == "stale-overwrite" else None
    return subject.execute(list(workers.values()), schedule, only_order=only_order)


def failures_of_claims(servers: Servers, runs: list[Any], schedules: int, tally: Counter[str]) -> Iterator[str]:
    for claim in (claim for run in runs for claim in claims(run)):
        tally["safe columns"] += 1
        subject = Subject(servers, claim.lines, Needs("\n".join(claim.needs)))
        if damage := find_damage(subject, claim, schedules, tally):
            yield f"{' | '.join(claim.lines)} is called safe, but {damage}"


def failures_of_counterexamples(servers: Servers, runs: list[Any], tally: Counter[str]) -> Iterator[str]:
    for run in runs:
        subject = Subject(servers, run["job"]["jobs"], Needs(None))
        for violated in (own for own in run["properties"] if own["counterexample"]):
            tally["counterexamples"] += 1
            if not replay(subject, violated["counterexample"]["timeline"], violated["name"]).damage:
                yield f"the counterexample to {violated['name']} causes no damage: {run['world']}"


def failures_of_seeded_faults(servers: Servers, fencepost: str, tally: Counter[str]) -> Iterator[str]:
    for fault in SEEDED_FAULTS:
        [claim] = claims(check(fencepost, fault.jobs.split(" | "), fault.only_fault))
        kept = replace(claim, needs=[need for need in claim.needs if not (fault.need and re.search(fault.need, need))])
        assert (kept != claim) == bool(fault.need), f"`Needs` of {fault.jobs} does not have {fault.need}"
        needs = Needs("\n".join([*kept.needs, fault.instead]))
        subject = Subject(servers, kept.lines, needs, Statements(servers.database.dialect, fault.code))
        tally["seeded faults"] += 1
        if damage := find_damage(subject, kept, SCHEDULES_FOR_SEEDED_FAULT, Counter()):
            print(f"ok     without `{fault.need or fault.code}`, {damage.partition(':')[0]}: {fault.jobs}")
        else:
            yield f"{fault.jobs} causes no damage without `{fault.need or fault.code}`"


def main() -> int:
    parser = ArgumentParser(description=__doc__)
    parser.add_argument("fencepost", help="the path of the command")
    parser.add_argument("--job", action="append", help="run only these lines")
    parser.add_argument("--seeds", nargs=2, type=int, default=[0, 120], help="the range of seeds for random jobs")
    parser.add_argument("--schedules", type=int, default=12, help="the number of schedules for each safe column")
    options = parser.parse_args()
    begin, failures = time.monotonic(), 0

    def checked(designs: Iterable[list[str]]) -> list[Any]:
        return [run for lines in designs if (run := check(options.fencepost, lines))]

    examples = checked([options.job] if options.job else manual_jobs())
    others = [] if options.job else [jobs.split(" | ") for jobs in (*MORE_JOBS, *(own.jobs for own in SEEDED_FAULTS))]
    written, generated = checked(others), [] if options.job else checked(map(random_jobs, range(*options.seeds)))
    assert examples and len(written) == len(others), "a line has an error"
    for dialect, start in (POSTGRESQL, postgresql), (MYSQL, mysql):
        with start() as server, redis_server() as redis:
            servers = Servers(Database(server, dialect), redis.connect(), Statements(dialect))
            tally = Counter[str]()
            parts = [
                failures_of_counterexamples(servers, examples, tally),
                failures_of_claims(servers, examples + written + generated, options.schedules, tally),
            ]
            if not options.job:
                parts.append(failures_of_seeded_faults(servers, options.fencepost, tally))
                parts.append(f"no job has run {part}" for part in servers.statements.unused_parts())
            for failure in (failure for part in parts for failure in part):
                failures += 1
                print(f"FAILED {dialect.name}: {failure}", flush=True)
            print(f"{dialect.name}: {', '.join(f'{count} {what}' for what, count in sorted(tally.items()))}")
    print(f"{failures} failed, in {time.monotonic() - begin:.0f} s")
    return 1 if failures else 0


if __name__ == "__main__":
    raise SystemExit(main())
