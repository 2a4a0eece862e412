"""A lease in a row that its holder may take again. The argument names the owner value."""

import sys
import time
import uuid

import psycopg2
from fencepost_job import HOST, Job

TAKE = """UPDATE scheduler_leases SET holder = %(owner)s, taken_at = clock_timestamp(),
    ends_at = clock_timestamp() + %(lease)s * interval '1 millisecond'
    WHERE name = 'job' AND (holder = %(owner)s OR ends_at <= clock_timestamp())"""
job = Job()
cursor = psycopg2.connect(host=HOST, port=job.ports[0], user="postgres", sslmode="disable").cursor()
cursor.connection.autocommit = True
cursor.execute("""SELECT pg_advisory_xact_lock(1);
    CREATE TABLE IF NOT EXISTS scheduler_leases
        (name text PRIMARY KEY, holder text, taken_at timestamptz, ends_at timestamptz);
    INSERT INTO scheduler_leases VALUES ('job', '', now(), now()) ON CONFLICT DO NOTHING""")
owner = {"setting": "app-1", "wall": str(time.time_ns()), "random": uuid.uuid4().hex}[sys.argv[1]]


def use_lock():
    asked = time.monotonic()
    cursor.execute(TAKE, {"owner": owner, "lease": job.lease_ms})
    if cursor.rowcount == 1:
        try:
            job.run(until=asked + 0.9 * job.lease_seconds)
        finally:
            cursor.execute("UPDATE scheduler_leases SET holder = '', ends_at = now() WHERE holder = %s", [owner])


job.serve(use_lock)
