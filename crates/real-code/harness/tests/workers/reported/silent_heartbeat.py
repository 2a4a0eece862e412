"""As in pglock, a heartbeat raises the version of a row, and a rival takes a version that has stood for a lease.

After an error the heartbeat ends, and only the fix tells the holder. Neither watches a deadline."""

import sys
import threading
import time

import psycopg2
from fencepost_job import HOST, Job
from lease import spawn

TAKE = """create table if not exists job as select '' as owner, 0 as version;
update job set owner = %s, version = version + 1 where owner = '' or version = %s; select * from job"""
BEAT = "update job set version = version + 1 where owner = %s returning 1"
job = Job()


def use_lock():
    connection = psycopg2.connect(host=HOST, port=job.ports[0], user="postgres", sslmode="disable")
    connection.autocommit, done = True, threading.Event()

    def ask(text, *values):
        cursor = connection.cursor()
        cursor.execute(text, values)
        return cursor.fetchone()

    def heartbeat():
        try:
            while not done.wait(job.lease_seconds / 3) and ask(BEAT, job.name):
                pass
        except psycopg2.Error:
            if "buggy" in sys.argv:
                return
        job.drop()

    owner, seen = ask(TAKE, job.name, -1)
    while owner != job.name:
        time.sleep(job.lease_seconds)
        owner, seen = ask(TAKE, job.name, seen)
    spawn(heartbeat)
    try:
        job.run()
    finally:
        done.set()
        ask("update job set owner = '' where owner = %s returning 1", job.name)


job.serve(use_lock)
