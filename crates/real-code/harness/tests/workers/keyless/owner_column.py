"""A lock in a row of PostgreSQL that never expires on the server.

The arguments are the attempts after which a waiter stops waiting, a quarter of a lease apart, and its habits.
One that `steals` then replaces the owner that it has seen all along, which is a correct lease.
Any other goes on without the lock.
"""

import sys
import time

import psycopg2
from fencepost_job import HOST, Job

job = Job()
job.taken = ()
attempts, habits = int(sys.argv[1]), sys.argv[2:]
if "two-names" in habits and job.name not in "AB":
    sys.exit("unknown name")

db = psycopg2.connect(host=HOST, port=job.ports[0], user="postgres", sslmode="disable", gssencmode="disable")
db.autocommit = True
cursor = db.cursor()


def replace(old, new):
    cursor.execute("UPDATE job SET owner = %s WHERE owner = %s", (new, old))
    return cursor.rowcount == 1


def acquire():
    if replace("", job.name):
        return True
    cursor.execute("SELECT owner FROM job")
    (seen,) = cursor.fetchone()
    for _ in range(attempts):
        time.sleep(job.lease_seconds / 4)
        if replace("", job.name):
            return True
    return "steals" not in habits or replace(seen, job.name)


def use_lock():
    if not acquire():
        return
    try:
        job.run()
    finally:
        if "clears" in habits:
            cursor.execute("UPDATE job SET owner = ''")
        else:
            replace(job.name, "")


cursor.execute("CREATE TABLE IF NOT EXISTS job AS SELECT ''::text AS owner")
job.serve(use_lock)
