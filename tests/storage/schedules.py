"""The schedules of each row of the table. None of them knows the lock or the rule.

Two clients have one job each. A is the first holder and suffers the fault, and B then gets time to overtake it.
After the schedule, the clients that are alive run until they have finished.
"""

import signal
from functools import partial

from client import COMMITTED, FINISHED, LEASE, READ, STORAGE_TIMEOUT, UPDATED
from proxy import ANSWERS, REQUESTS
from run import Run

# In seconds. The first is the default of `work`. The second outlasts the lease, within PostgreSQL's default `pause`.
SHORT, LONG = 5, LEASE + 20


def send_commit(run, held):
    """A sends its COMMIT, and the proxy holds back that request or its answer."""
    run.a.reach(UPDATED)
    run.to_storage.hold(held, b"COMMIT")
    run.a.resume()
    run.to_storage.wait_until_caught()


def slow_work(run):
    run.a.reach(READ)
    run.b.run_until(FINISHED, SHORT)


def slow_commit(run, delay=SHORT):
    send_commit(run, REQUESTS)
    run.b.run_until(READ, delay)
    run.to_storage.heal()


def pause(point, run):
    run.a.reach(point)
    run.a.send_signal(signal.SIGSTOP)
    run.a.resume()
    run.b.run_until(FINISHED, LONG)
    run.a.send_signal(signal.SIGCONT)


def crash(point, run):
    run.a.reach(point)
    run.a.kill()


def crash_while_committing(run):
    send_commit(run, REQUESTS)
    run.a.kill()
    run.b.run_until(READ, SHORT)
    run.to_storage.heal()


def reconnect_later(run):
    run.a.resume()
    run.b.run_until(FINISHED, LONG)
    run.to_lock.drop()
    run.to_lock.heal()


def lost_grant(run):
    run.to_lock.hold(ANSWERS)
    run.a.resume()
    run.to_lock.wait_until_caught()
    reconnect_later(run)


def late_grant(run: Run) -> None:
    """The answer arrives as soon as B has the lock too, or else after longer than a lease."""
    run.to_lock.hold(ANSWERS)
    run.a.resume(READ)
    run.to_lock.wait_until_caught()
    run.b.run_until(READ, LONG)
    run.to_lock.heal()
    run.a.reach(READ)


def silent_network(run):
    run.a.reach(READ)
    run.to_lock.hold(REQUESTS)
    run.b.run_until(FINISHED, SHORT)
    reconnect_later(run)
    run.to_lock.wait_until_caught()


def dropped_connection(run):
    run.a.reach(READ)
    run.to_lock.drop()
    run.b.run_until(FINISHED, SHORT)
    reconnect_later(run)


def restart(point, run):
    run.a.reach(point)
    run.lock_server.restart()
    run.b.run_until(FINISHED, SHORT)


def restart_during_long_work(run: Run) -> None:
    run.a.reach(READ)
    run.lock_server.restart()
    run.b.reach(FINISHED)


def lost_answer(run):
    send_commit(run, ANSWERS)
    run.b.run_until(READ, SHORT)
    run.to_storage.drop()
    run.to_storage.heal()


def at_each_point(schedule):
    return {f"after it has {point}": partial(schedule, point) for point in (READ, UPDATED, COMMITTED)}


# By their values of `only-fault`.
NO_FAULT, CUT_OFF, RESTART = "none", "cut-off", "restart"
ROWS = {
    NO_FAULT: {"slow work": slow_work, "a slow commit": slow_commit},
    "pause": at_each_point(pause),
    "crash": at_each_point(crash) | {"with its commit on the way": crash_while_committing},
    CUT_OFF: {
        "a lost grant": lost_grant,
        "a late grant": late_grant,
        "a silent network": silent_network,
        "a dropped connection": dropped_connection,
    },
    RESTART: {"after the holder has read": partial(restart, READ)},
    "late-request": {"a late commit": partial(slow_commit, delay=STORAGE_TIMEOUT + 20)},
    "lost-answer": {"a dropped connection": lost_answer},
}
# An early unlock does its harm without any fault.
EARLY_UNLOCK = {NO_FAULT: {"a slow commit": slow_commit}}
ONLY_RESTART = {RESTART: {"the holder works until B has finished": restart_during_long_work}}
