"""The data in etcd, S3 or PostgreSQL. With `guarded`, a write needs the data to be as it was read."""

import base64
import contextlib
import http.client
import json
import os

import psycopg2

FAILURES = (OSError, http.client.HTTPException)


def call(port, method, path, body=None, headers=None):
    """Returns the status, the body and the entity tag."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
        connection.request(method, path, body, headers or {})
        response = connection.getresponse()
        return response.status, response.read().decode(), response.getheader("ETag")


def etcd(port, path, **fields):
    return json.loads(call(port, "POST", f"/v3/{path}", json.dumps(fields))[1])


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def unchanged(tag):
    return {"If-Match": tag} if tag else {"If-None-Match": "*"}


class Store:
    def __init__(self, port, guarded):
        self.port, self.guarded, self.version = port, guarded, None


class Etcd(Store):
    def get(self, key):
        item = etcd(self.port, "kv/range", key=encoded(key)).get("kvs", [{}])[0]
        self.version = item.get("mod_revision", 0)
        return base64.b64decode(item.get("value", "")).decode()

    def set(self, key, value):
        guard = [{"key": encoded(key), "target": "MOD", "mod_revision": self.version}] if self.guarded else []
        put = {"key": encoded(key), "value": encoded(value)}
        return "succeeded" in etcd(self.port, "kv/txn", compare=guard, success=[{"request_put": put}])


class S3(Store):
    def get(self, key):
        status, value, self.version = call(self.port, "GET", f"/fencepost/{key}")
        return value if status == 200 else ""

    def set(self, key, value):
        condition = unchanged(self.version) if self.guarded else {}
        return call(self.port, "PUT", f"/fencepost/{key}", value, condition)[0] == 200


class Postgres(Store):
    def get(self, table):
        dsn = f"host=127.0.0.1 port={self.port} user=postgres sslmode=disable gssencmode=disable"
        self.cursor = psycopg2.connect(dsn).cursor()
        # Only A commits in a request of its own, so a write of B can wait for that and commit in the same step.
        self.cursor.connection.autocommit = os.environ["FENCEPOST_NAME"] != "A"
        self.cursor.execute(f"select value from {table}")
        self.version = self.cursor.fetchone()[0]
        return self.version

    def set(self, table, value):
        guard = "where value = %(old)s" if self.guarded else ""
        self.cursor.execute(f"update {table} set value = %(new)s {guard}", {"old": self.version, "new": value})
        self.cursor.connection.commit()
        return self.cursor.rowcount == 1


STORES = {"etcd": Etcd, "s3": S3, "postgres": Postgres}
