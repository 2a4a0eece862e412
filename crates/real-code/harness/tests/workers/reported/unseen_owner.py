"""On DynamoDB, each release names the version before the last heartbeat, and is refused. The rival waits a whole lease.

The first argument is `buggy` or `fixed`. It needs `--server dynamodb` and the support file.
"""

import http.client
import json
import os
import sys
import time

from fencepost_job import HOST, Job

job, BUGGY, KEY = Job(), sys.argv[1] == "buggy", {"id": {"S": "job"}}
DUMMY = {
    "Authorization": "AWS4-HMAC-SHA256 Credential=a, SignedHeaders=b, Signature=c",
    "X-Amz-Date": "20270101T000000Z",
}
seen = {}


def ask(operation, **body):
    connection = http.client.HTTPConnection(HOST, job.ports[0])
    headers = {**DUMMY, "Content-Type": "application/x-amz-json-1.0", "X-Amz-Target": f"DynamoDB_20120810.{operation}"}
    connection.request("POST", "/", json.dumps({"TableName": "locks", **body}), headers)
    reply = connection.getresponse()
    if reply.status != 200:
        raise OSError(reply.read())
    return json.load(reply)


def replace(old):
    new = {"S": os.urandom(4).hex()}
    ask("PutItem", Item={**KEY, "v": new}, Expected={"v": {"Value": old} if old else {"Exists": False}})
    return new


def use_lock():
    old, asked = ask("GetItem", Key=KEY, ConsistentRead=True).get("Item", {}).get("v"), time.monotonic()
    if old and asked < seen.setdefault(old["S"], asked) + job.lease_seconds:
        return
    first = replace(old)
    renewed = replace(first)
    try:
        job.run(until=asked + 0.9 * job.lease_seconds)
    finally:
        ask("DeleteItem", Key=KEY, Expected={"v": {"Value": first if BUGGY else renewed}})


try:
    ask(
        "CreateTable",
        BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
    )
except OSError:
    pass
job.serve(use_lock)
