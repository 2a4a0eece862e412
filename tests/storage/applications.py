"""The tables and statements behind the lines of jobs.py, and the queries that find their harms."""

from dataclasses import dataclass
from typing import override

import psycopg
from psycopg.rows import dict_row
from timelines import Application, Attempt, Refused, Skipped

LOST_UPDATE, DUPLICATE_EFFECT, STALE_DECISION = "lost-update", "duplicate-effect", "stale-decision"
OVERDRAFT, UNBALANCED = "overdraft", "payouts differ from debits"


def found(connection: psycopg.Connection, queries: dict[str, str]) -> set[str]:
    return {harm for harm, query in queries.items() if connection.execute(query).rowcount}


class Accounts(Application):
    """Each write adds `change` to the balance that its attempt has read, and logs that in `commits`."""

    opening_balance, change = 0, 1
    schema = """
    CREATE TABLE accounts (id TEXT PRIMARY KEY, balance INT NOT NULL DEFAULT 0, version INT NOT NULL DEFAULT 0);
    INSERT INTO accounts (id) VALUES ('a'), ('b'), ('c');
    CREATE TABLE commits (job TEXT, account TEXT);
    """

    @override
    def execute(self, attempt: Attempt, operation: str) -> None:
        verb, _, rows = operation.removesuffix(" if unchanged").partition(" ")
        for row in rows.split(", "):
            match verb:
                case "read":
                    self.read(attempt, row)
                case "write":
                    self.write(attempt, row, compares=operation.endswith(" if unchanged"))
                case _:
                    raise NotImplementedError(operation)

    def read(self, attempt: Attempt, row: str) -> None:
        cursor = attempt.rows.cursor(row_factory=dict_row)
        [attempt.reads[row]] = cursor.execute("SELECT * FROM accounts WHERE id = %s", [row])

    def write(self, attempt: Attempt, row: str, compares: bool) -> None:
        update = "UPDATE accounts SET balance = %(new)s, version = version + 1 WHERE id = %(id)s"
        values = attempt.reads[row] | {"new": attempt.reads[row]["balance"] + self.change}
        if not attempt.rows.execute(update + " AND version = %(version)s" * compares, values).rowcount:
            raise Refused
        attempt.rows.execute("INSERT INTO commits VALUES (%s, %s)", [attempt.piece, row])

    @override
    def harms(self, connection: psycopg.Connection) -> set[str]:
        assert connection.execute("SELECT 1 FROM commits").rowcount, "nothing was written"
        expected = f"{self.opening_balance} + {self.change} * (SELECT count(*) FROM commits WHERE account = id)"
        queries = {
            LOST_UPDATE: f"SELECT 1 FROM accounts WHERE balance <> {expected}",
            DUPLICATE_EFFECT: "SELECT 1 FROM commits GROUP BY job, account HAVING count(*) > 1",
        }
        return found(connection, queries)


class Withdrawal(Accounts):
    """The balance covers one message. `payouts` is the payment service, so no rollback of a worker undoes its rows."""

    opening_balance, change = 100, -70
    schema = f"""
    {Accounts.schema}
    TRUNCATE accounts;
    INSERT INTO accounts VALUES ('balance', {opening_balance});
    CREATE TABLE outbox (id SERIAL, message TEXT, run TEXT GENERATED ALWAYS AS ('send/' || id::TEXT) STORED);
    CREATE TABLE payouts (message TEXT, key TEXT UNIQUE);
    """

    @override
    def execute(self, attempt: Attempt, operation: str) -> None:
        match operation:
            case "insert outbox":
                attempt.rows.execute("INSERT INTO outbox (message) VALUES (%s)", [attempt.piece])
            case "call pay":
                self.pay(attempt, key=None)
            case "call pay with key":
                self.pay(attempt, key=f"{attempt.piece}/pay")
            case _:
                super().execute(attempt, operation)

    @override
    def read(self, attempt: Attempt, row: str) -> None:
        super().read(attempt, row)
        if attempt.reads[row]["balance"] + self.change < 0:
            raise Skipped

    def pay(self, attempt: Attempt, key: str | None) -> None:
        """A sender pays the message of its row in the outbox, and a consumer its own."""
        row = attempt.rows.execute("SELECT message FROM outbox WHERE run = %s", [attempt.piece]).fetchone()
        message = row[0] if row else attempt.piece
        with attempt.server.connect() as service:
            service.execute("INSERT INTO payouts VALUES (%s, %s) ON CONFLICT DO NOTHING", [message, key])

    @override
    def scheduled_runs(self, connection: psycopg.Connection) -> list[str]:
        return [run for (run,) in connection.execute("SELECT run FROM outbox")]

    @override
    def harms(self, connection: psycopg.Connection) -> set[str]:
        assert connection.execute("SELECT 1 FROM payouts").rowcount, "nothing was paid"
        covered = self.opening_balance // -self.change
        payouts, debits = "SELECT message FROM payouts", "SELECT job FROM commits"
        queries = {
            STALE_DECISION: f"SELECT 1 FROM payouts HAVING count(DISTINCT message) > {covered}",
            DUPLICATE_EFFECT: "SELECT 1 FROM payouts GROUP BY message HAVING count(*) > 1",
            OVERDRAFT: f"SELECT 1 FROM commits HAVING count(*) > {covered}",
            UNBALANCED: f"({payouts} EXCEPT ALL {debits}) UNION ({debits} EXCEPT ALL {payouts})",
        }
        return super().harms(connection) | found(connection, queries)


@dataclass
class Booking(Application):
    """Every request wants seat 1, and stops if it reads a booking of that seat."""

    schema: str = "CREATE TABLE bookings (seat INT, request TEXT);"
    isolation: str = Application.isolation
    select: str = "SELECT 1 FROM bookings WHERE seat = 1"

    @override
    def execute(self, attempt: Attempt, operation: str) -> None:
        match operation:
            case "read bookings":
                if attempt.rows.execute(self.select).rowcount:
                    raise Skipped
            case "insert bookings":
                attempt.rows.execute("INSERT INTO bookings VALUES (1, %s)", [attempt.piece])
            case _:
                raise NotImplementedError(operation)

    @override
    def harms(self, connection: psycopg.Connection) -> set[str]:
        assert connection.execute("SELECT 1 FROM bookings").rowcount, "nothing was booked"
        return found(connection, {STALE_DECISION: "SELECT 1 FROM bookings GROUP BY seat HAVING count(*) > 1"})
