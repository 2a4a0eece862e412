"""A leader never checks the session that has its advisory lock. The twin pings it, and has a deadline.
The session of the twin ends after a silent lease."""

import psycopg2
from common import Job

job = Job()
connection = psycopg2.connect(job.dsn)
connection.autocommit = True


def sql(text):
    cursor = connection.cursor()
    cursor.execute(text)
    return cursor.fetchone()[0]


if not job.buggy:
    sql(f"set idle_session_timeout = {job.ms}; select 1")
for _ in job.rounds():
    token, since = job.poll(lambda: sql("select case when pg_try_advisory_lock(1) then txid_current() end"))
    if job.buggy:
        job.run(token)
    else:
        job.run(token, since, lambda: sql("select 1"))
    sql("select pg_advisory_unlock(1)")
