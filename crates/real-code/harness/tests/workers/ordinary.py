"""Correct programs for `ordinary_programs.rs`. The argument names one, which prints its result."""

import os
import sys
import time

# More than the buffers of a socket hold.
LARGE = b"report-" * 1_000_000


def blocks() -> None:
    import redis

    pipelines = [
        (1, "BLPOP a 1"),
        (0.1, "BRPOP a b 0.1"),
        (0.29, "BLMOVE a b LEFT RIGHT 0.29"),
        (2, "BRPOPLPUSH a b 2"),
        (1.5, "BZPOPMIN a 0.5; BZPOPMAX a 1"),
        (3, "SET beat 1; BLMPOP 1 1 a LEFT; GET beat; BZMPOP 2 1 a MIN"),
        (0.25, "XREAD BLOCK 250 STREAMS s $"),
        (0.3, "XGROUP CREATE $NAME g $ MKSTREAM; XREADGROUP GROUP g c BLOCK 300 STREAMS $NAME >"),
        (0.04, "WAIT 1 40"),
        (1, "RPUSH $NAME:list 1; BLPOP $NAME:list 100; BLPOP $NAME:list 1"),
        (1, "MULTI; BLPOP a 100; EXEC; BLPOP a 1"),
        (200, "BLPOP a 200"),
    ]
    for protocol in [2, 3]:
        pool = redis.ConnectionPool.from_url(os.environ["REDIS_URL"], protocol=protocol, socket_timeout=None)
        connection = pool.get_connection()
        for seconds, text in pipelines:
            commands = [it.split() for it in text.replace("$NAME", f"{os.environ['HOSTNAME']}{protocol}").split(";")]
            start = time.monotonic()
            connection.send_packed_command([b"".join(connection.pack_commands(commands))])
            for _ in commands:
                connection.read_response()
            late = time.monotonic() - start - seconds
            print("on time" if 0 <= late < 0.005 else f"{text} is {late} s late")


def updates() -> None:
    import psycopg2

    heap = b"x" * 50_000_000  # A larger process takes longer to end.
    database = psycopg2.connect(os.environ["DATABASE_URL"])
    database.cursor().execute("UPDATE job SET done = 1")
    time.sleep(1)
    database.commit()
    print("done" if heap else "")


def large_redis() -> None:
    import redis

    client = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=1)
    client.set("report", LARGE)
    pipeline = client.pipeline(transaction=False)
    for _ in range(100):
        pipeline.echo(LARGE[:2000])
    print("equal" if client.get("report") == LARGE and pipeline.execute() == [LARGE[:2000]] * 100 else "different")


def large_postgres() -> None:
    import psycopg2

    cursor = psycopg2.connect(os.environ["DATABASE_URL"]).cursor()
    cursor.execute("DO 'BEGIN FOR i IN 1..1000 LOOP RAISE NOTICE ''.''; END LOOP; END'")
    cursor.execute("SELECT %s", [LARGE.decode()])
    print("equal" if cursor.fetchall() == [(LARGE.decode(),)] and time.time() % 60 < 1 else "different")


def large_http() -> None:
    import urllib.request

    urllib.request.urlopen(os.environ["MAIL_URL"], LARGE, timeout=1)
    with open(os.environ["MAIL_REQUESTS"], "rb") as record:
        print("equal" if LARGE in record.read() else "different")


globals()[sys.argv[1]]()
