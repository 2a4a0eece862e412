"""Arguments: `advisory` or `row`, the value of `synchronous_commit`, and optionally `unlogged`."""

import contextlib
import sys
import time

import psycopg2
from fencepost_job import HOST, Job

job = Job()
ACQUIRE, RELEASE = {
    "advisory": ("SELECT 1 WHERE pg_try_advisory_lock(1)", "SELECT pg_advisory_unlock(1)"),
    "row": (
        f"""CREATE {"".join(sys.argv[3:])} TABLE IF NOT EXISTS lease (id int PRIMARY KEY, owner text, ends timestamptz);
        INSERT INTO lease VALUES (1, '{job.name}', now() + '{job.lease_ms}ms') ON CONFLICT (id)
        DO UPDATE SET owner = excluded.owner, ends = excluded.ends WHERE lease.ends < now()""",
        f"DELETE FROM lease WHERE owner = '{job.name}'",
    ),
}[sys.argv[1]]
DSN = f"host={HOST} port={job.ports[0]} user=postgres sslmode=disable gssencmode=disable"


def use_lock():
    with contextlib.closing(psycopg2.connect(DSN, options=f"-c synchronous_commit={sys.argv[2]}")) as connection:
        connection.autocommit = True
        cursor, asked = connection.cursor(), time.monotonic()
        cursor.execute(ACQUIRE)
        if cursor.rowcount == 1:
            try:
                job.run(until=asked + 0.9 * job.lease_seconds)
            finally:
                cursor.execute(RELEASE)


job.serve(use_lock)
