"""A lease in a row of PostgreSQL, with a connection for each statement.

The arguments are the leases between attempts, and what a database error does to the later releases."""

import sys
import time

import psycopg2
from fencepost_job import HOST, Job

job = Job()
job.taken = ()
poll, habit = float(sys.argv[1]) * job.lease_seconds, sys.argv[2]
has_failed = False


def changes(statement, *values):
    global has_failed
    try:
        db = psycopg2.connect(host=HOST, port=job.ports[0], user="postgres", sslmode="disable", gssencmode="disable")
        db.autocommit = True
        cursor = db.cursor()
        cursor.execute(("LISTEN job; " if habit == "subscribes" else "") + statement, values)
        db.close()
        return cursor.rowcount == 1
    except psycopg2.OperationalError:
        has_failed = True
        return False


ACQUIRE = "UPDATE lease SET owner = %s, ends = now() + %s WHERE ends < now()"
RELEASE = "UPDATE lease SET ends = '-infinity' WHERE owner = %s"


def release():
    global has_failed
    if not has_failed or habit in ("recovers", "subscribes"):
        changes(RELEASE, job.name)
    elif habit == "forgets-owner":
        changes(RELEASE, "")
    elif habit == "skips-one":
        has_failed = False


def use_lock():
    asked = time.monotonic()
    if not changes(ACQUIRE, job.name, f"{job.lease_ms} ms"):
        return time.sleep(poll)
    try:
        job.run(until=asked + 0.9 * job.lease_seconds)
    finally:
        release()


changes("CREATE TABLE IF NOT EXISTS lease AS SELECT ''::text AS owner, '-infinity'::timestamptz AS ends")
job.serve(use_lock)
