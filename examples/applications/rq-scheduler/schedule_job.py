"""Schedules one job that is already due."""

import os
from datetime import datetime

from redis import Redis
from rq_scheduler import Scheduler  # type: ignore[import-untyped]

scheduler = Scheduler(connection=Redis.from_url(os.environ["REDIS_URL"]))
scheduler.enqueue_at(datetime(2020, 1, 1), "os.getpid", job_id="report")
