"""One schedule's two client processes, their row, and the proxies between client A and its servers."""

import multiprocessing
import os
import time
from collections import Counter
from contextlib import closing
from multiprocessing.connection import wait

import client
from client import DEBITS, FINISHED, READY, Job
from proxy import Proxy
from stores import LOST, OPENING_BALANCE, POSTGRESQL, STUCK, TWICE, execute

# The seconds after which a client that nothing holds up is taken to be stuck.
PATIENCE = 120
# Forked processes share their memory, and the fork server has none of the test's threads and sockets.
processes = multiprocessing.get_context("forkserver")
processes.set_forkserver_preload(["boto3", "psycopg", "pymysql", "redis"])

# The trigger tells the test which writes have been committed. No client reads its table.
TABLES = """
CREATE SCHEMA run{key};
SET search_path = run{key};
CREATE TABLE accounts (id INT PRIMARY KEY, balance INT NOT NULL);
INSERT INTO accounts VALUES (1, {balance});
CREATE TABLE commits (job TEXT DEFAULT current_setting('application_name'));
CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO commits DEFAULT VALUES; RETURN NULL; END';
CREATE TRIGGER log AFTER UPDATE OF balance ON accounts FOR EACH ROW EXECUTE FUNCTION log();
"""


class Process:
    def __init__(self, job):
        self.job, self.is_killed = job, False
        self.pipe, other_end = processes.Pipe()
        self.process = processes.Process(target=client.main, args=(job, other_end))
        self.process.start()
        other_end.close()
        # Where the client waits, or None while it runs.
        self.point = None
        self.reach(READY)

    def resume(self, stop=FINISHED):
        if self.point not in (None, FINISHED):
            self.point = None
            self.pipe.send(stop)

    def run_until(self, point, seconds):
        self.resume(point)
        if self.point is None and self.pipe.poll(seconds):
            self.point = self.pipe.recv()

    def reach(self, point):
        self.run_until(point, PATIENCE)
        assert self.point == point, f"{self.job.name} has not reached `{point}`"

    def send_signal(self, number):
        os.kill(self.process.pid, number)

    def kill(self):
        self.is_killed = True
        self.process.kill()
        self.process.join()


class Run:
    def __init__(self, stack, key, lock, lock_server, storage, parts, unlocks_early):
        """Everything that this starts ends with the `ExitStack`."""
        self.key, self.lock_server, self.storage = key, lock_server, storage
        with closing(storage.connect()) as connection, connection.cursor() as cursor:
            cursor.execute(TABLES.format(key=key, balance=OPENING_BALANCE))
            list(execute(cursor, POSTGRESQL, parts.get("PostgreSQL, once", "") + parts.get("Once", ""), {}))
        self.to_lock = stack.enter_context(closing(Proxy(lock_server.port)))
        self.to_storage = stack.enter_context(closing(Proxy(storage.port)))
        self.a = Process(Job("a", lock, self.to_lock.port, key, self.to_storage.port, parts, unlocks_early))
        stack.callback(self.a.kill)
        self.b = Process(Job("b", lock, lock_server.port, key, storage.port, parts, unlocks_early))
        stack.callback(self.b.kill)

    def harms(self, schedule):
        """As in the models, nobody takes over the job of a killed client, so that job need not be done."""
        schedule(self)
        alive = [process for process in (self.a, self.b) if not process.is_killed]
        deadline = time.monotonic() + PATIENCE
        while unfinished := [process for process in alive if process.point != FINISHED]:
            if time.monotonic() > deadline:
                return {STUCK}
            for process in unfinished:
                process.run_until(FINISHED, 0)
            wait([process.pipe for process in unfinished if process.point is None], timeout=1)

        with closing(self.storage.connect()) as connection, connection.cursor() as cursor:
            cursor.execute(f"SET search_path = run{self.key}")
            cursor.execute("SELECT balance, ARRAY(TABLE commits) FROM accounts")
            balance, commits = cursor.fetchone()
        counts = Counter(commits)
        harms = {
            LOST: balance != OPENING_BALANCE - sum(DEBITS[job] for job in commits),
            TWICE: any(count > 1 for count in counts.values()),
            STUCK: any(counts[process.job.name] == 0 for process in alive),
        }
        return {harm for harm, is_found in harms.items() if is_found}
