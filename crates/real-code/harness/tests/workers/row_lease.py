"""A lease in a row of PostgreSQL. The arguments are its renewals and polls per lease, and further habits."""

import sys
import threading
import time

import psycopg2
from fencepost_job import HOST, Job

job = Job()
job.taken = ()
renewals, polls = (float(word) for word in sys.argv[1:3])
connection = psycopg2.connect(host=HOST, port=job.ports[0], user="postgres", dbname="postgres")
connection.autocommit = True
END = f"now() + interval '{job.lease_ms} ms'"


def changes(statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.rowcount > 0


def renew(done):
    while not done.wait(job.lease_seconds / renewals):
        if not changes(f"UPDATE lease SET ends = {END} WHERE owner = '{job.name}'"):
            job.drop()


def save_progress(done):
    while "checkpoint" in sys.argv and not done.wait(job.lease_seconds):
        changes("UPDATE lease SET progress = 'working'")


def renew_another(done):
    while "another" in sys.argv and not done.wait(0.3 * job.lease_seconds):
        changes(f"UPDATE lease SET ends = {END} WHERE owner = 'other'")


def use_lock():
    take = f"""INSERT INTO lease VALUES (1, '{job.name}', {END}) ON CONFLICT (id)
        DO UPDATE SET owner = excluded.owner, ends = excluded.ends WHERE lease.ends < now()"""
    while not changes(take):
        time.sleep(job.lease_seconds / polls)
    done = threading.Event()
    for task in (renew, save_progress, renew_another):
        threading.Thread(target=task, args=[done], daemon=True).start()
    try:
        job.run()
    finally:
        done.set()
        changes(f"DELETE FROM lease WHERE owner = '{job.name}'")


changes("CREATE TABLE IF NOT EXISTS lease (id int PRIMARY KEY, owner text, ends timestamptz, progress text)")
job.serve(use_lock)
