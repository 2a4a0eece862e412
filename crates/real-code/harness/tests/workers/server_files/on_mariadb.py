"""A named lock, on a connection that the server ends after a lease of silence."""

import pymysql
from fencepost_job import HOST, Job
from lease import has, serve

job = Job()
connection = None


def sql(text):
    cursor = connection.cursor()
    cursor.execute(text)
    return cursor.fetchone()


def acquire():
    global connection
    try:
        if connection is None:
            connection = pymysql.connect(host=HOST, port=job.ports[0], user="test", database="test", ssl_disabled=True)
            if not has("release-on-other-connection"):
                sql(f"SET wait_timeout = {job.lease_ms // 1000}")
        return sql("SELECT GET_LOCK('job', 0)") == (1,) or has("result-ignored")
    except BaseException:
        close()
        raise


def close():
    global connection
    if connection is not None and connection.open:
        connection.close()
    connection = None


def release_elsewhere():
    with pymysql.connect(host=HOST, port=job.ports[0], user="test", ssl_disabled=True) as other:
        other.cursor().execute("SELECT RELEASE_LOCK('job')")


serve(job, acquire, release_elsewhere if has("release-on-other-connection") else close)
