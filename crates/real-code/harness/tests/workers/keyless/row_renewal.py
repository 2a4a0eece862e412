"""A lease in a row of PostgreSQL, whose holder stops when the server says that it has ended.

The arguments are the leases between a holder's requests and between a waiter's,
and whether the holder `renews` or only `checks`.
"""

import sys
import threading
import time

import psycopg2
from fencepost_job import HOST, Job

job = Job()
job.taken = ()
period, poll = (float(leases) * job.lease_seconds for leases in sys.argv[1:3])
KEEP = {
    "renews": "UPDATE lease SET ends = now() + %(lease)s WHERE owner = %(name)s AND ends > now()",
    "checks": "SELECT 1 FROM lease WHERE owner = %(name)s AND ends > now()",
}[sys.argv[3]]


def finds_row(statement):
    db = psycopg2.connect(host=HOST, port=job.ports[0], user="postgres", sslmode="disable", gssencmode="disable")
    db.autocommit = True
    cursor = db.cursor()
    cursor.execute(statement, {"name": job.name, "lease": f"{job.lease_ms} ms"})
    db.close()
    return cursor.rowcount == 1


def keep(done):
    while not done.wait(period):
        if not finds_row(KEEP):
            return job.drop()


def use_lock():
    while not finds_row("UPDATE lease SET owner = %(name)s, ends = now() + %(lease)s WHERE ends < now()"):
        time.sleep(poll)
    done = threading.Event()
    threading.Thread(target=keep, args=(done,)).start()
    try:
        job.run()
    finally:
        done.set()
        finds_row("UPDATE lease SET ends = '-infinity' WHERE owner = %(name)s")


finds_row("CREATE TABLE IF NOT EXISTS lease AS SELECT ''::text AS owner, '-infinity'::timestamptz AS ends")
job.serve(use_lock)
