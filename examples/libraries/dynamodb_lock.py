"""python-dynamodb-lock. The worker stops when the library reports that the lock is in danger or stolen."""

import contextlib
import time
from datetime import timedelta

import boto3
from fencepost_job import HOST, Job
from python_dynamodb_lock.python_dynamodb_lock import DynamoDBLockClient

job = Job()
lease = timedelta(seconds=job.lease_seconds)
dynamodb = boto3.resource("dynamodb", endpoint_url=f"http://{HOST}:{job.ports[0]}")
keys = {"lock_key": "HASH", "sort_key": "RANGE"}
with contextlib.suppress(dynamodb.meta.client.exceptions.ResourceInUseException):
    dynamodb.create_table(
        TableName="locks",
        BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": name, "KeyType": kind} for name, kind in keys.items()],
        AttributeDefinitions=[{"AttributeName": name, "AttributeType": "S"} for name in keys],
    )
time.sleep(0.01)  # Until the table is active.
# The periods keep the proportions of the defaults.
client = DynamoDBLockClient(
    dynamodb, "locks", owner_name=job.name, heartbeat_period=lease / 6, safe_period=lease * 2 / 3, lease_duration=lease
)


def use_lock() -> None:
    with client.acquire_lock("job", retry_timeout=timedelta(days=1), app_callback=lambda *_: job.drop()):
        job.run()


job.serve(use_lock)
