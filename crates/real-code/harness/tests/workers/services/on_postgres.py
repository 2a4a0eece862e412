"""An advisory lock of PostgreSQL whose holder checks its session, with the defect that the argument names."""

import contextlib

import psycopg2
from common import Job

job = Job()
TAKE = {
    "shared-lock": "select pg_try_advisory_lock_shared(1)",
    "transaction-lock": "select pg_try_advisory_xact_lock(1)",
    "key-of-own": f"select pg_try_advisory_lock({ord(job.name)})",
    "result-ignored": "select pg_try_advisory_lock(1) is not null",
}.get(job.defect, "select pg_try_advisory_lock(1)")
connection = None


def sql(text):
    global connection
    if connection is None or connection.closed:
        timeout = 0 if job.defect in ("check-locks-again", "unlock-on-other-connection") else job.ms
        connection = psycopg2.connect(job.dsn, options=f"-c idle_session_timeout={timeout}")
        connection.autocommit = True
    cursor = connection.cursor()
    cursor.execute(text)
    return cursor.fetchone()[0]


def take():
    try:
        return sql("select pg_advisory_unlock_all(); " + TAKE)
    except psycopg2.Error:
        return job.defect == "error-is-grant"


def check():
    try:
        return sql(TAKE if job.defect == "check-locks-again" else "select 1")
    except psycopg2.Error:
        return job.defect == "check-reconnects"


for _ in job.rounds():
    _, since = job.poll(take)
    job.run(None, None if job.defect == "no-deadline" else since, check)
    if job.defect == "unlock-on-other-connection":
        pooled, connection = connection, None
    with contextlib.suppress(psycopg2.Error):
        sql("select pg_advisory_unlock(1)")
