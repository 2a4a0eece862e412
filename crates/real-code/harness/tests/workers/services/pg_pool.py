"""An advisory lock is "released" by handing its connection back to a pool."""

import psycopg2.pool
from common import Job

job = Job()
pool = psycopg2.pool.SimpleConnectionPool(1, 2, job.dsn)
for _ in job.rounds():
    connection = pool.getconn()
    connection.autocommit = True
    cursor = connection.cursor()
    cursor.execute("select pg_advisory_lock(1); select txid_current()")
    job.run(cursor.fetchone()[0])
    if not job.buggy:
        cursor.execute("select pg_advisory_unlock(1)")
    pool.putconn(connection)
