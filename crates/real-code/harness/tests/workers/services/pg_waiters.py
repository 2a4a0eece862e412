"""The end of A's lock wakes B and C together. B computes before it asks again, so C wins if they run side by side."""

import psycopg2
from common import Job

job = Job()
connection = psycopg2.connect(job.dsn)
connection.autocommit = True
cursor = connection.cursor()
cursor.execute(f"set idle_session_timeout = {job.ms}")
for _ in job.rounds():
    cursor.execute(
        "select pg_advisory_lock_shared(1); select pg_advisory_unlock_shared(1); "
        f"select count(*) from generate_series(1, {200_000 if job.name == 'B' else 0}); "
        "select pg_advisory_lock(1)"
    )
    job.run()
    cursor.execute("select pg_advisory_unlock(1)")
