"""A named lock of sqlalchemy-dlock. It reports no loss, so the worker checks its connection before the write."""

import pymysql
import sqlalchemy
import sqlalchemy.dialects.mysql
from fencepost_job import HOST, Job
from sqlalchemy_dlock.factory import create_sadlock

job = Job()
engine = sqlalchemy.create_engine(
    f"mysql+pymysql://test@{HOST}:{job.ports[0]}/test", module=pymysql, connect_args={"ssl_disabled": True}
)


def use_lock() -> None:
    # MariaDB refuses the default timeout, which is negative.
    with engine.connect() as connection, create_sadlock(connection, "job", contextual_timeout=3600):
        job.run(is_held=lambda: connection.scalar(sqlalchemy.text("SELECT 1")))


job.serve(use_lock)
