"""A waiter that goes on without the lock once its time limit has passed, unless an argument is `checks`.

The arguments are the kind of lock, that limit in seconds, and further habits."""

import sys
import time

import psycopg2
import pymysql
from fencepost_job import HOST, Job

job = Job()
job.taken = ()
kind, limit = sys.argv[1], float(sys.argv[2])
habits = sys.argv[3:]


def connect():
    if kind.startswith("named"):
        db = pymysql.connect(host=HOST, port=job.ports[0], user="test", database="test", ssl_disabled=True)
        timeout = f"SET wait_timeout = {job.lease_ms // 1000}"
    else:
        db = psycopg2.connect(host=HOST, port=job.ports[0], user="postgres", sslmode="disable", gssencmode="disable")
        db.autocommit = True
        timeout = f"SET idle_session_timeout = {job.lease_ms}"
    if "times-out" in habits:
        db.cursor().execute(timeout)
    return db


def ask(cursor, statement):
    cursor.execute(statement)
    return cursor.fetchone() == (1,)


def pause():
    time.sleep(job.lease_seconds * (1.2 if "slow" in habits else 0.125))


def poll(cursor, statement):
    end = time.monotonic() + limit
    while not ask(cursor, statement):
        if time.monotonic() >= end:
            return False
        pause()
    return True


def wait_for_row(cursor):
    try:
        return ask(cursor, f"BEGIN; SET LOCAL lock_timeout = '{limit}s'; SELECT 1 FROM job FOR UPDATE")
    except psycopg2.errors.LockNotAvailable:
        return False


ACQUIRE = {
    "named": lambda cursor: ask(cursor, f"SELECT GET_LOCK('job', {limit})"),
    "named-polling": lambda cursor: poll(cursor, "SELECT GET_LOCK('job', 0)"),
    "advisory": lambda cursor: poll(cursor, "SELECT pg_try_advisory_lock(1)::int"),
    "permits": lambda cursor: poll(cursor, "SELECT (pg_try_advisory_lock(1) OR pg_try_advisory_lock(2))::int"),
    "row": wait_for_row,
}[kind]


def use_lock():
    db = connect()
    try:
        if ACQUIRE(db.cursor()) or "checks" not in habits:
            return job.run()
    finally:
        db.close()
    pause()


if kind == "row":
    setup = connect()
    setup.cursor().execute("CREATE TABLE IF NOT EXISTS job AS SELECT 1")
    setup.close()
job.serve(use_lock)
