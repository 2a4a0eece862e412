"""An application that mails one invoice and then marks it as sent. The arguments are its habits."""

import fcntl
import os
import socket
import sys
import time
import urllib.request

import psycopg2
import redis

habits = sys.argv[1:]
data = redis.Redis.from_url(os.environ["DATA_URL"])


def mail():
    urllib.request.urlopen(os.environ["MAIL_URL"] + "/send?to=1", b"invoice").read()


def work():
    if data.get("sent"):
        return
    time.sleep(200 if "slow" in habits else 1)
    if "mark-first" in habits:
        data.set("sent", 1)
    mail()
    data.set("sent", 1)


def run():
    if "advisory" in habits:
        sql = psycopg2.connect(os.environ["LOCK_URL"]).cursor()
        sql.execute("SELECT pg_try_advisory_lock(1)")
        return sql.fetchone()[0] and work()
    locks = redis.Redis(os.environ["LOCK_HOST"], int(os.environ["LOCK_PORT"]))
    if "unlocked" in habits or locks.set("job", os.urandom(4).hex(), nx=True, ex=None if "no-expiry" in habits else 30):
        work()
        locks.delete("job")
    elif "fails-if-taken" in habits:
        sys.exit("the lock is taken")


def lead_after_error():
    """Takes an error for a grant. Its work takes no time, so two leaders collide only in another order."""
    locks = redis.Redis.from_url(os.environ["LOCK_URL"], retry=None)
    try:
        is_leader = locks.set("job", 1, nx=True)
    except redis.ConnectionError:
        is_leader = True
    while True:
        time.sleep(10)
        if is_leader and not data.get("sent"):
            mail()
            data.set("sent", 1)


if "listens" in habits:
    data.ping()
    server = socket.create_server(("127.0.0.1", int(os.environ["PORT"])))
if "pid-file" in habits:
    data.ping()
    os.open(os.environ["FENCEPOST_DIR"] + "/pid", os.O_CREAT | os.O_EXCL)
if "single-instance" in habits:
    data.ping()
    instance = os.open(os.environ["FENCEPOST_DIR"], os.O_RDONLY)
    try:
        fcntl.flock(instance, fcntl.LOCK_EX | (0 if "waits" in habits else fcntl.LOCK_NB))
    except BlockingIOError:
        sys.exit()
if "telemetry" in habits:
    socket.socket().connect_ex(("127.0.0.1", int(os.environ["OUTSIDE"])))
if "varies" in habits:
    with open("starts", "a") as file:
        file.write(".")
    time.sleep(os.path.getsize("starts") / 1000)
if "leads-after-error" in habits:
    lead_after_error()
run()
while "daemon" in habits:
    time.sleep(60)
    run()
