"""A job whose runs look alike after most faults, although some of them differ in a way that does harm later.

With the name of a place as its argument, the job leaves a note there if its last request fails. Its next start finds
the note, and counts that as harm. The other arguments are the names of the functions at the end.
"""

import os
import random
import sys
import time
from pathlib import Path

import psycopg2
import redis

# So many different requests give the search enough schedules to learn from before it reaches the last request.
READS = 10
SCRIPT, SCRIPT_SHA = "return 1", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db"

data = redis.Redis.from_url(os.environ["DATA_URL"], retry=None)


def read_many(count=READS):
    for index in range(count):
        data.get(f"item-{index}")


def sql(statement):
    connection = psycopg2.connect(os.environ["SQL_URL"])
    connection.autocommit = True
    cursor = connection.cursor()
    cursor.execute(statement)
    return cursor.description and cursor.fetchone()[0]


def in_file(path):
    def take():
        has_note = path.exists()
        if has_note:
            path.unlink()
        return has_note

    return path.touch, take


def in_sql(change, question):
    return lambda: sql(change), lambda: sql(question)


other_database = redis.Redis.from_url(os.environ["DATA_URL"] + "/3")
# For each place, one function leaves a note and the other looks for it.
PLACES = {
    "shared_file": in_file(Path(os.environ["FENCEPOST_DIR"], "note")),
    "own_file": in_file(Path(os.environ["TMPDIR"], "note")),
    "project_file": in_file(Path("note")),
    "outside_file": in_file(Path(os.environ["OUTSIDE"], "note")),
    "other_database": (lambda: other_database.set("note", 1), lambda: other_database.exists("note")),
    "expiry": (lambda: data.expire("lasting", 9999), lambda: data.ttl("lasting") > 0),
    "script_cache": (lambda: data.script_load(SCRIPT), lambda: data.script_exists(SCRIPT_SHA)[0]),
    "table": in_sql("INSERT INTO notes VALUES (1)", "SELECT count(*) FROM notes"),
    "sequence": in_sql("SELECT nextval('numbers')", "SELECT is_called FROM numbers"),
    "schema": in_sql("CREATE INDEX note ON notes (id)", "SELECT to_regclass('note')"),
}


def leave_note_after_error(leave_note, find_note):
    data.setnx("lasting", 1)
    if find_note():
        data.set("harm", 1)
    read_many()
    try:
        data.get("last")
    except redis.ConnectionError:
        leave_note()
        raise
    data.set("done", 1)


def daemon():
    """Keeps the note in its memory."""
    notes = []
    while True:
        try:
            leave_note_after_error(lambda: notes.append(1), lambda: notes)
        except redis.ConnectionError:
            pass
        time.sleep(10)


def dated_key():
    """Sends a mail once for each date, so a retry on the next day sends it again."""
    if data.set("lock", 1, nx=True, ex=3600) and not data.get("done"):
        if data.setnx(time.strftime("sent:%Y-%m-%d", time.gmtime()), 1) and data.incr("mails") > 1:
            data.set("harm", 1)
        read_many()
        data.set("done", 1)


def irregular():
    """Is correct, but its requests depend on the time of day and on random values."""
    read_many(2)
    (data.exists if random.SystemRandom().random() < 0.5 else data.strlen)("chance")
    (data.exists if int(time.time()) // 10 % 2 else data.strlen)("time")
    data.set("done", 1)


if sys.argv[1] in PLACES:
    leave_note_after_error(*PLACES[sys.argv[1]])
else:
    globals()[sys.argv[1]]()
