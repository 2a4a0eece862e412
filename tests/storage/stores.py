"""Carries out the recipes of the manual's page.

A store's `read` and `write` take the number of a connection, and the values of the recipe's parameters, to which they
add the server's answers. They are generators, which yield after each statement.
"""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from botocore.exceptions import ClientError

PAGE = (Path(__file__).parents[2] / "docs/reference/storage-rules.md").read_text()
OPENING_BALANCE = 100
PARAMETER = re.compile(r":([a-z]+)")
LOST, TWICE, STUCK = "loses an update", "writes twice", "never finishes"


class Refused(Exception):
    """The attempt has ended, and the job must start again."""


def recipe(heading, fault=None):
    """The parts of the code below a heading, by their comments. A fault is a pattern of text to remove."""
    section = re.search(rf"^#+ `?{heading}\b(.*?)^##", PAGE, re.M | re.S)[1]
    code = "".join(re.findall(r"^```\w+\n(.*?)^```", section, re.M | re.S))
    if fault:
        code, count = re.subn(fault, "", code)
        assert count, f"{heading} has no {fault}"
    _, *parts = re.split(r"^(?:--|#) (.*)\n", code, flags=re.M)
    return dict(zip(parts[::2], parts[1::2], strict=True))


@dataclass
class Dialect:
    name: str
    set_isolation: str
    count_waiters: str
    # A serialization failure, a deadlock or a duplicate key.
    is_refusal: Callable[[Exception], bool]


POSTGRESQL = Dialect(
    "PostgreSQL",
    "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL",
    "SELECT count(*) FROM pg_locks WHERE NOT granted",
    lambda error: getattr(error, "sqlstate", None) in ("40001", "40P01", "23505"),
)
MYSQL = Dialect(
    "MySQL",
    "SET SESSION TRANSACTION ISOLATION LEVEL",
    "SELECT count(*) FROM performance_schema.data_lock_waits",
    lambda error: error.args[0] in (1213, 1062),
)


def execute(cursor, dialect, code, values):
    """Runs the statements, and yields each one afterwards."""
    for statement, if_no_row in re.findall(r"\s*([^;]+);(?: +-- no row: (.*))?", code):
        try:
            cursor.execute(PARAMETER.sub(r"%(\1)s", statement), {"id": 1, **values})
        except cursor.connection.Error as error:
            if not dialect.is_refusal(error):
                raise
            cursor.execute("ROLLBACK")
            raise Refused from error
        if if_no_row and cursor.rowcount == 0:
            cursor.execute(if_no_row)
            raise Refused
        if cursor.description:
            values.update(zip((column[0] for column in cursor.description), cursor.fetchone(), strict=True))
        yield statement


def report(name, found, expected):
    """Prints and returns whether the harm that was found, if any, is the expected one."""
    has_passed = found == expected
    print(f"{'ok' if has_passed else 'FAILED':6} {name}: {found or 'safe'}", flush=True)
    if not has_passed:
        print(f"       expected: {expected or 'safe'}")
    return has_passed


class Row:
    def __init__(self, connect, dialect, isolation, parts, timeout=60):
        self.dialect, self.parts = dialect, recipe("A row in SQL") | parts
        self.observer, *self.cursors = (connect().cursor() for _ in range(4))
        self.observer.execute("DROP TABLE IF EXISTS accounts, done_jobs")
        self.observer.execute("CREATE TABLE accounts (id INT PRIMARY KEY, balance INT NOT NULL)")
        for part in (f"{dialect.name}, once", "Once"):
            list(self.run(self.observer, part, {}))
        for cursor in self.cursors:
            cursor.execute(f"{dialect.set_isolation} {isolation}")
            list(self.run(cursor, f"{dialect.name}, each connection", {"seconds": timeout}))

    def close(self):
        for cursor in (self.observer, *self.cursors):
            cursor.connection.close()

    def reset(self):
        self.observer.execute("DELETE FROM done_jobs")
        self.observer.execute("DELETE FROM accounts")
        self.observer.execute("INSERT INTO accounts (id, balance) VALUES (1, %s)", [OPENING_BALANCE])

    def run(self, cursor, part, values):
        return execute(cursor, self.dialect, self.parts[part], values)

    def read(self, connection, values):
        return self.run(self.cursors[connection], "Read", values)

    def write(self, connection, values):
        return self.run(self.cursors[connection], "Write", values)

    def statements(self, step):
        return self.parts[step.title()].count(";")

    def has_waiter(self):
        self.observer.execute(self.dialect.count_waiters)
        return self.observer.fetchone()[0] > 0

    def balance(self):
        self.observer.execute("SELECT balance FROM accounts")
        return self.observer.fetchone()[0]


class Object:
    BUCKET = "recipes"
    PLACE = {"Bucket": BUCKET, "Key": "account"}
    OPENING = {"balance": OPENING_BALANCE, "jobs": []}

    def __init__(self, client, exists, parts):
        self.client, self.exists, self.parts = client, exists, parts

    def reset(self):
        if self.exists:
            self.client.put_object(**self.PLACE, Body=json.dumps(self.OPENING))
        else:
            self.client.delete_object(**self.PLACE)

    def request(self, part, values):
        head, _, body = self.parts[part].strip().partition("\n\n")
        line, *headers = head.splitlines()
        send = {"GET /:bucket/:key": self.client.get_object, "PUT /:bucket/:key": self.client.put_object}[line]
        arguments = dict(self.PLACE)
        for name, value in (header.split(": ") for header in headers):
            arguments[name.replace("-", "")] = PARAMETER.sub(lambda match: values[match[1]], value)
        if body:
            arguments["Body"] = PARAMETER.sub(lambda match: json.dumps(values[match[1]]), body)
        response = send(**arguments)
        values["etag"] = response["ETag"]
        return response

    def read(self, _connection, values):
        values.update(self.OPENING)
        try:
            values.update(json.load(self.request("Read", values)["Body"]))
        except self.client.exceptions.NoSuchKey:
            values["etag"] = None
        values["done"] = values["job"] in values["jobs"]
        yield

    def write(self, _connection, values):
        values["jobs"] = [*values["jobs"], values["job"]]
        try:
            self.request("Write" if values["etag"] else "First write, after a 404", values)
        except ClientError as error:
            if error.response["ResponseMetadata"]["HTTPStatusCode"] not in (409, 412):
                raise
            # MinIO can close the connection after a refusal, so the next request must not use it.
            self.client.close()
            raise Refused from error
        yield

    def statements(self, _step):
        return 1

    def balance(self):
        return json.load(self.client.get_object(**self.PLACE)["Body"])["balance"]
