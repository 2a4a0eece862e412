"""FOR UPDATE locks no absent row, and the upsert after it has no condition. `late` starts B 50 ms later."""

import time

import psycopg2
from common import Job

job = Job()
connection = psycopg2.connect(job.dsn)
connection.autocommit = True


def sql(text):
    cursor = connection.cursor()
    cursor.execute(text, {"me": job.name, "span": f"{job.ms} ms"})
    row = cursor.fetchone() if cursor.description else None
    return row and row[0]


def attempt():
    token = None
    if not sql("begin; select ends > clock_timestamp() from lease for update"):
        token = sql(
            "insert into lease values (1, %(me)s, clock_timestamp() + %(span)s) on conflict (id) do update "
            "set owner = excluded.owner, ends = excluded.ends "
            + ("" if job.buggy else "where lease.ends < clock_timestamp() ")
            + "returning nextval('tokens')"
        )
    sql("commit")
    return token


sql(
    "set idle_in_transaction_session_timeout = %(span)s; select pg_advisory_xact_lock(9); "
    "create sequence if not exists tokens; "
    "create table if not exists lease (id int primary key, owner text, ends timestamptz)"
)
if "late" in job.words and job.name == "B":
    time.sleep(0.05)
for _ in job.rounds():
    token, since = job.poll(attempt)
    job.run(token, since)
    sql("delete from lease where owner = %(me)s")
