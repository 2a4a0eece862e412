"""The statements of docs/reference/statements.md, and the sessions that send them to PostgreSQL and MySQL."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from servers import Server

PAGE = (Path(__file__).parents[2] / "docs/reference/statements.md").read_text()
PARAMETER = re.compile(r":([a-z]+)")
SQL_STATEMENT = re.compile(r"\s*([^;]+);(?: +-- (no row|a row|duplicate key): (skip|fail))?")

type Record = dict[str, Any]


@dataclass(frozen=True)
class Dialect:
    """The statements with which the runner controls a server. They are not part of any job."""

    name: str
    setup: str
    default_isolation: str
    own_id: str
    kill: str
    find: str
    blocked: str
    duplicate_key: object
    # The codes of a serialization failure and of a deadlock.
    conflicts: tuple[object, ...]


POSTGRESQL = Dialect(
    name="PostgreSQL",
    setup="SET deadlock_timeout = '10ms'",
    default_isolation="RESET default_transaction_isolation",
    own_id="SELECT pg_backend_pid() AS id",
    kill="SELECT pg_terminate_backend(:id)",
    find="SELECT 1 FROM pg_stat_activity WHERE pid = :id",
    blocked="SELECT pid AS id FROM pg_locks WHERE NOT granted",
    duplicate_key="23505",
    conflicts=("40001", "40P01"),
)
MYSQL = Dialect(
    name="MySQL",
    setup="SET innodb_lock_wait_timeout = 300",
    default_isolation="SET SESSION transaction_isolation = DEFAULT",
    own_id="SELECT CONNECTION_ID() AS id",
    kill="KILL :id",
    find="SELECT 1 FROM performance_schema.threads WHERE processlist_id = :id",
    blocked="SELECT processlist_id AS id FROM performance_schema.threads WHERE processlist_state = 'User lock'"
    " OR thread_id IN (SELECT requesting_thread_id FROM performance_schema.data_lock_waits)",
    duplicate_key=1062,
    conflicts=(1213, 3058),
)


class Ended(Exception):
    """The attempt ends before its last step."""


class Failed(Ended):
    pass


class Skipped(Ended):
    pass


class Conflict(Exception):
    """The database has aborted the transaction, after a deadlock or a serialization failure."""


@dataclass(frozen=True)
class Statement:
    text: str
    # The comment after the statement, as in "no row: fail".
    event: str = ""
    reaction: str = ""

    def react_to(self, event: str) -> None:
        if event == self.event:
            raise Skipped if self.reaction == "skip" else Failed


class Statements:
    """The code of the page, by the first name in its heading and the comment above the code."""

    def __init__(self, dialect: Dialect, without: str | None = None) -> None:
        """`without` is a pattern of text that a seeded fault removes."""
        page = re.sub(without, "", PAGE) if without else PAGE
        assert (page != PAGE) == bool(without), f"the page does not have {without}"
        self.parts: dict[tuple[str, str], str] = {}
        self.unused: set[tuple[str, str]] = set()
        for heading, section in re.findall(r"^##+ `?([^`\n]+).*\n((?:(?!##).*\n)*)", page, re.M):
            code = "".join(re.findall(r"^```\w+\n(.*?)^```", section, re.M | re.S))
            _, *parts = re.split(r"^(?:--|#) (.*)\n", code, flags=re.M)
            for comment, text in zip(parts[::2], parts[1::2], strict=True):
                label = comment.removesuffix(f" ({dialect.name})")
                if not label.endswith(")"):
                    self.parts[heading, label] = text.strip()
                    self.unused.add((heading, label))

    def text(self, step: str, label: str) -> str:
        self.unused.discard((step, label))
        return self.parts[step, label]

    def unused_parts(self) -> Iterator[tuple[str, str]]:
        yield from sorted(self.unused)

    def sql(self, step: str, label: str, table: str = "") -> list[Statement]:
        code = self.text(step, label).replace("entries", table)
        return [Statement(*parts) for parts in SQL_STATEMENT.findall(code)]


@dataclass
class Result:
    records: list[Record]
    count: int


class Session:
    def __init__(self, server: Server, dialect: Dialect) -> None:
        self.dialect, self.connection = dialect, server.connect()
        self.is_killed = self.in_transaction = False
        self.query(dialect.setup)
        self.id: int = self.query(dialect.own_id)[0]["id"]

    def query(self, text: str, **values: object) -> list[Record]:
        return self.execute(Statement(text), values).records

    def execute(self, statement: Statement, values: Mapping[str, object]) -> Result:
        try:
            with self.connection.cursor() as cursor:
                cursor.execute(PARAMETER.sub(r"%(\1)s", statement.text), values or None)
                columns = [column[0] for column in cursor.description or ()]
                records = [dict(zip(columns, row, strict=True)) for row in (cursor.fetchall() if columns else ())]
                result = Result(records, cursor.rowcount)
        except self.connection.Error as error:
            code = getattr(error, "sqlstate", None) if self.dialect is POSTGRESQL else error.args[0]
            if self.is_killed:
                raise Failed from error
            if code in self.dialect.conflicts:
                raise Conflict from error
            if code == self.dialect.duplicate_key:
                statement.react_to("duplicate key")
            raise
        statement.react_to("a row" if result.count else "no row")
        return result

    def roll_back(self) -> None:
        if self.in_transaction and not self.is_killed:
            self.query("ROLLBACK")
        self.in_transaction = False


class Database:
    """One server, with a pool of sessions and the tables that earlier executions have created."""

    def __init__(self, server: Server, dialect: Dialect) -> None:
        self.server, self.dialect = server, dialect
        self.observer = Session(server, dialect)
        self.idle: list[Session] = []
        self.tables: set[str] = set()

    def open_session(self) -> Session:
        return self.idle.pop() if self.idle else Session(self.server, self.dialect)

    def close_session(self, session: Session) -> None:
        if session.is_killed:
            session.connection.close()
        else:
            session.roll_back()
            self.idle.append(session)

    def kill(self, session: Session) -> None:
        """Returns when the server has ended the session, which rolls back its transaction and releases its locks."""
        if not session.is_killed:
            session.is_killed = True
            self.observer.query(self.dialect.kill, id=session.id)
            while self.observer.query(self.dialect.find, id=session.id):
                pass

    def blocked_sessions(self) -> set[int]:
        return {record["id"] for record in self.observer.query(self.dialect.blocked)}

    def empty_table(self, table: str, definition: list[Statement]) -> None:
        if table not in self.tables:
            self.tables.add(table)
            for statement in definition:
                self.observer.execute(statement, {})
        self.observer.query(f"DELETE FROM {table}")

    def amounts(self, table: str) -> list[tuple[str, int]]:
        return sorted((record["owner"], record["amount"]) for record in self.observer.query(f"SELECT * FROM {table}"))
