"""Parses the lines of jobs, in the form in which the JSON report prints them."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import count

OPERATION = re.compile(
    r"(?:try )?(?P<verb>skip if done|mark done|(?:fill|delete) cache\b|\w+)(?: pending)?"
    r"(?: (?!per |in |with )(?P<names>[^ ,]+(?:, [^ ,]+)*))?(?P<per> per \w+)?(?: in (?P<store>\S+))?.*"
)
UPDATES = {"write", "set", "increment", "decrement"}
CHANGES = UPDATES | {"insert", "ensure", "delete"}
DATABASE = "database"


@dataclass(frozen=True)
class Operation:
    text: str
    # It is different for every operation of the job.
    number: int
    verb: str
    # Its rows, its key or its receiver.
    names: tuple[str, ...]
    store: str | None
    is_per_unit: bool
    # The rows that the job has read before it.
    known: tuple[str, ...]

    def has(self, phrase: str) -> bool:
        return f" {phrase} " in f" {self.text} "

    @property
    def rows(self) -> tuple[str, ...]:
        return self.names if self.verb in CHANGES or self.verb == "read" else ()

    @property
    def key(self) -> str:
        return "per unit" if self.is_per_unit else "".join(self.names)

    @property
    def is_change(self) -> bool:
        return self.verb in CHANGES or self.verb in ("claim", "mark done")


type Step = tuple[Operation, ...]


@dataclass(frozen=True)
class Job:
    trigger: str
    steps: tuple[Step, ...]

    @property
    def operations(self) -> Iterator[Operation]:
        return (operation for step in self.steps for operation in step)

    @property
    def is_scheduled(self) -> bool:
        return self.trigger.startswith("schedule")

    @property
    def retries(self) -> bool:
        return self.trigger in ("message", "schedule with retry")

    @property
    def polled_rows(self) -> set[str]:
        pending = {row for operation in self.operations if operation.has("pending") for row in operation.rows}
        return pending if self.is_scheduled else set()

    @property
    def kept_keys(self) -> list[str]:
        """The keys that the job never unlocks."""
        held: list[str] = []
        for operation in self.operations:
            if operation.verb == "lock":
                held.append(operation.key)
            elif operation.verb == "unlock":
                held.remove(released_key(operation, held))
        return held


def released_key(unlock: Operation, held: list[str]) -> str:
    return unlock.key or ("" if "" in held else held[-1])


def parse(line: str) -> Job:
    trigger, steps = line.removeprefix("on ").split(": ")
    known: list[str] = []
    numbers = count(1)

    def operation(text: str) -> Operation:
        match = OPERATION.fullmatch(text)
        assert match, text
        names = tuple(match["names"].split(", ")) if match["names"] else ()
        parsed = Operation(text, next(numbers), match["verb"], names, match["store"], bool(match["per"]), tuple(known))
        known.extend(names if parsed.verb == "read" else ())
        return parsed

    return Job(trigger, tuple(tuple(map(operation, step.split(" and "))) for step in steps.split("; ")))
