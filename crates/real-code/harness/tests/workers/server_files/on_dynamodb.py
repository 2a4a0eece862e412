"""A lease in an item. A waiter takes it over once it has seen the same version for a whole lease."""

import contextlib
import time
import uuid

from fencepost_job import Job
from lease import call, has, serve

job = Job()
KEY = {"id": {"S": "job"}}
HEADERS = {
    "Content-Type": "application/x-amz-json-1.0",
    "X-Amz-Date": "20270101T000000Z",
    "Authorization": "AWS4-HMAC-SHA256 Credential=dummy, SignedHeaders=host, Signature=dummy",
}
first_seen, mine = {}, None


def request(operation, **body):
    headers = HEADERS | {"X-Amz-Target": f"DynamoDB_20120810.{operation}"}
    return call(job, "POST", "/", body | {"TableName": "locks"}, headers)


def unchanged(version):
    return {"version": {"Value": {"S": version}} if version else {"Exists": False}}


def acquire():
    global mine
    version = request("GetItem", Key=KEY, ConsistentRead=True).get("Item", {}).get("version", {}).get("S")
    age = time.monotonic() - first_seen.setdefault(version, time.monotonic())
    if version and (age < job.lease_seconds or has("never-expires")):
        return False
    mine = uuid.uuid4().hex
    condition = {} if has("get-then-put") else unchanged(version)
    return request("PutItem", Item=KEY | {"version": {"S": mine}}, Expected=condition) is not None


with contextlib.suppress(OSError):
    request(
        "CreateTable",
        BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
    )
time.sleep(0.01)  # Until the table is active.
serve(job, acquire, lambda: request("DeleteItem", Key=KEY, Expected=unchanged(mine)))
