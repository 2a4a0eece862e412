"""PALs 0.4.0 with a pool that pings. No release has the fix, which is a rollback after the unlock at each check-in."""

import sys

import pals
import sqlalchemy
from fencepost_job import HOST, Job

job = Job()
job.taken = pals.AcquireFailure
engine = sqlalchemy.create_engine(f"postgresql+psycopg://postgres@{HOST}:{job.ports[0]}/postgres", pool_pre_ping=True)
locker = pals.Locker("shop", create_engine_callable=lambda: engine)
if sys.argv[1] == "fixed":
    sqlalchemy.event.listen(engine, "checkin", lambda connection, _: connection and connection.rollback())


def use_lock():
    with locker.lock("job"):
        job.run()


job.serve(use_lock)
