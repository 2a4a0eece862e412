"""Interleaves the statements of several workers, at random or as the timeline of a counterexample says."""

import re
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from dataclasses import dataclass
from random import Random
from typing import TypedDict

from job_attempts import Attempt, Unit, World
from job_statements import Failed, Skipped

THREADS = ThreadPoolExecutor(16)
MAX_MOVES = 3000
MAX_FAULTS = 3
PATIENCE_SECONDS = 120
# A worker that waits for a lock gives up after this time, if an open transaction may be in its way.
LOCK_TIMEOUT_SECONDS = 0.3


class Cell(TypedDict):
    worker: str
    job: int
    step: str


class Stuck(Exception):
    """The workers never finish."""


@dataclass(eq=False)
class Worker:
    name: str
    unit: Unit
    key_suffix: str = ""
    has_failed: bool = False
    has_found_nothing_pending: bool = False


class Task:
    """An attempt that has started."""

    def __init__(self, world: World, worker: Worker) -> None:
        self.worker, self.attempt = worker, Attempt(world, worker.unit, worker.key_suffix)
        self.code = self.attempt.run()
        # Its statement, while the server has not answered.
        self.sent: Future[None] | None = None
        # The number of steps that a timeline has asked for.
        self.goal = 0
        # If its worker has given up on it, the number of steps after which it ends.
        self.last_step: int | None = None


class Execution:
    def __init__(self, world: World, workers: list[Worker]) -> None:
        self.world, self.workers = world, workers
        self.tasks: list[Task] = []
        self.left_keys: list[tuple[str, int]] = []
        self.log: list[str] = []
        for worker in workers:
            self.start(worker)

    def start(self, worker: Worker) -> None:
        self.tasks.append(Task(self.world, worker))
        next(self.tasks[-1].code)

    def end(self, task: Task, has_failed: bool, has_crashed: bool = False) -> None:
        self.tasks.remove(task)
        self.left_keys += task.attempt.release(has_crashed)
        if task.last_step is None:
            task.worker.has_found_nothing_pending = task.attempt.has_found_nothing_pending and not has_failed
            self.go_on(task.worker, has_failed)

    def go_on(self, worker: Worker, has_failed: bool) -> None:
        job, needs = self.world.jobs[worker.unit.job], self.world.needs
        worker.has_failed = has_failed and not job.retries
        if has_failed and job.retries and ("repeat a failed run" if job.is_scheduled else "redelivered") in needs:
            self.start(worker)

    def can_move(self, task: Task) -> bool:
        lock = task.attempt.awaited
        is_waiting = lock and not lock.store and self.world.redis.exists(task.attempt.real_key(lock))
        return not task.sent and not is_waiting

    def move(self, task: Task) -> None:
        self.log.append(f"{task.worker.name}{task.attempt.index + 1}")
        task.sent = THREADS.submit(next, task.code)
        self.settle()

    def settle(self) -> None:
        """Returns when the server has answered every statement that does not wait for a lock."""
        while sent := {task.sent: task for task in self.tasks if task.sent}:
            done, _ = wait(sent, timeout=0.002, return_when=FIRST_COMPLETED)
            for future in done:
                self.collect(sent[future], future.exception())
            if not done:
                blocked = self.world.database.blocked_sessions()
                if all(blocked & {own.id for own in list(task.attempt.sessions.values())} for task in sent.values()):
                    return

    def collect(self, task: Task, error: BaseException | None) -> None:
        task.sent = None
        if error and not isinstance(error, StopIteration | Skipped | Failed):
            raise error
        if error or task.attempt.steps_taken == task.last_step:
            self.end(task, has_failed=isinstance(error, Failed))

    def expire(self) -> None:
        key, value = self.left_keys.pop(0)
        self.world.command("lock", "Unlock", key=key, attempt=value)

    def inject(self, task: Task, fault: str, key: str = "") -> None:
        self.log.append(f"{task.worker.name}:{fault}")
        attempt = task.attempt
        next_verb = next((step[0].verb for step in attempt.steps[attempt.index :]), None)
        if fault == "lost-lock":
            attempt.lose(key)
        elif fault == "late-request" and next_verb not in ("lock", "unlock", None):
            task.last_step = attempt.steps_taken + 1
            self.left_keys += attempt.release_outside_database(has_crashed=False)
            self.go_on(task.worker, has_failed=True)
        else:
            self.end(task, has_failed=True, has_crashed=fault == "crash")
        self.settle()

    def unblock(self) -> None:
        """No worker can move. Waits for the database to end a deadlock, or lets a wait for a lock time out."""
        sent = [task.sent for task in self.tasks if task.sent]
        waiting = [task for task in self.tasks if task.attempt.awaited]
        if not sent or not wait(sent, LOCK_TIMEOUT_SECONDS if waiting else PATIENCE_SECONDS, FIRST_COMPLETED).done:
            blocks_rows = [
                task for task in waiting if any(own.in_transaction for own in task.attempt.sessions.values())
            ]
            if not sent or not waiting:
                raise Stuck
            task, self.world.has_unplanned_error = (blocks_rows or waiting)[0], True
            if task.sent:
                self.world.database.kill(task.attempt.lock_session())
            else:
                self.end(task, has_failed=True)
        self.settle()

    def run_at_random(self, random: Random, faults: list[str]) -> None:
        """Runs until all workers have ended.

        Most anomalies need one worker to stand still while others do all their steps. So the first task of the list
        that can move does so, and a task that pauses goes to the end of the list.
        """
        pause_rate, fault_rate = random.choice([0.1, 0.25, 0.6]), random.choice([0.03, 0.1, 0.2])
        self.world.is_replica_outdated = lambda: random.random() < 0.5
        faults_left = MAX_FAULTS
        random.shuffle(self.tasks)
        for _ in range(MAX_MOVES):
            if not self.tasks:
                return
            task = next(filter(self.can_move, self.tasks), None)
            if self.left_keys and "must expire" in self.world.needs and (not task or random.random() < 0.1):
                self.expire()
            elif not task:
                self.unblock()
            else:
                keys = list(task.attempt.held)
                possible = [fault for fault in faults if fault != "lost-lock"]
                possible += ["lost-lock"] * 3 * ("lost-lock" in faults and bool(keys))
                has_fault = possible and faults_left and task.last_step is None and random.random() < fault_rate
                if has_fault:
                    self.inject(task, random.choice(possible), random.choice(keys or [""]))
                    faults_left -= 1
                else:
                    self.move(task)
                if task in self.tasks and (has_fault or random.random() < pause_rate):
                    self.tasks.remove(task)
                    self.tasks.append(task)
        raise Stuck

    def follow(self, cell: Cell) -> None:
        """The servers decide the result of each step. A worker that they block takes its steps as soon as it can."""
        text = re.sub(r"(: (skips|taken|refused))?(, starts again)?$", "", cell["step"])
        is_late = text.endswith(" arrives late")
        own = [task for task in self.tasks if task.worker.name == cell["worker"] and bool(task.last_step) == is_late]
        self.world.is_replica_outdated = lambda: "with old value" in text
        if text.endswith(" expires") and self.left_keys:
            self.expire()
        elif not own or re.match(r"starts|never: |gets \w+'s message|has the same run", text):
            return
        elif lost := re.fullmatch(r"loses (?:lock (\S+)|.*)", text):
            self.inject(own[0], "lost-lock", lost[1] or next(iter(own[0].attempt.held)))
        elif text == "crashes" or text.startswith("gets no answer"):
            self.inject(own[0], "crash" if text == "crashes" else "lost-answer")
        elif text.endswith(" times out"):
            self.inject(own[0], "late-request")
            own[0].goal += text.endswith(" arrives, but times out")
        else:
            own[0].goal += 1
        self.catch_up()

    def catch_up(self) -> None:
        while behind := [task for task in self.tasks if task.attempt.steps_taken < task.goal]:
            if task := next(filter(self.can_move, behind), None):
                self.move(task)
            elif self.left_keys:
                self.expire()
            else:
                return

    def abandon(self) -> None:
        """Ends the attempts that are stuck."""
        for task in self.tasks:
            for session in task.attempt.sessions.values():
                self.world.database.kill(session)
        wait([task.sent for task in self.tasks if task.sent], PATIENCE_SECONDS)
        for task in self.tasks:
            task.attempt.release(has_crashed=True)
