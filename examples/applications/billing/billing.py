"""A cron job that debits each pending charge once, under a Redis lock. The argument selects a version.

Wrong:
  plain        relies on the lock alone
  recheck      asks Redis before each debit whether it still holds the lock
  no-expiry    is `guard` with a lock that never expires
  two-commits  is `guard`, but marks and debits in separate transactions
Correct:
  guard        debits a charge only if its own UPDATE has marked it
  fence        takes a fencing token from the database, and checks it in each transaction
  version      writes only if the account's version is still the one that it has read
  history      is `guard`, and logs each run, so correct runs can leave different data
"""

import logging
import os
import sys
import time

import psycopg2
import redis
from psycopg2.extensions import connection
from redis.lock import Lock

VERSIONS = ("plain", "recheck", "no-expiry", "two-commits", "guard", "fence", "version", "history")


def debit(version: str, db: connection, charge: int, amount: int) -> None:
    sql = db.cursor()
    if version in ("plain", "recheck", "fence", "version"):
        sql.execute("UPDATE charges SET billed = true WHERE id = %s", [charge])
    else:
        sql.execute("UPDATE charges SET billed = true WHERE id = %s AND NOT billed", [charge])
    if sql.rowcount:
        if version == "two-commits":
            db.commit()
        sql.execute("UPDATE accounts SET balance = balance - %s", [amount])
        sql.execute("INSERT INTO ledger (charge, amount) VALUES (%s, %s)", [charge, amount])
    db.commit()


def bill(version: str, db: connection, lock: Lock) -> None:
    sql = db.cursor()
    if version == "fence":
        sql.execute("UPDATE fence SET token = token + 1 RETURNING token")
        token = sql.fetchone()
    if version == "version":
        sql.execute("SELECT version FROM accounts")
        seen = sql.fetchone()
    sql.execute("SELECT id, amount FROM charges WHERE NOT billed ORDER BY id")
    charges = sql.fetchall()
    if version == "history":
        sql.execute("INSERT INTO runs VALUES (%s)", [len(charges)])
    db.commit()

    for charge, amount in charges:
        time.sleep(1)  # Stands for the work on a charge.
        if version == "recheck" and not lock.owned():
            return
        if version == "fence":
            sql.execute("SELECT token FROM fence FOR UPDATE")
            if sql.fetchone() != token:
                db.rollback()
                return
        if version == "version":
            sql.execute("UPDATE accounts SET version = version + 1 WHERE version = %s RETURNING version", seen)
            seen = sql.fetchone()
            if not seen:
                db.rollback()
                return
        debit(version, db, charge, amount)


def main(version: str) -> None:
    cache = redis.Redis.from_url(os.environ["REDIS_URL"])
    lock = cache.lock("billing", timeout=None if version == "no-expiry" else 30)
    if not lock.acquire(blocking=False):
        return
    try:
        bill(version, psycopg2.connect(os.environ["DATABASE_URL"]), lock)
    finally:
        try:
            lock.release()
        except redis.exceptions.LockError:
            logging.warning("the lock had expired")


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1] not in VERSIONS:
        sys.exit(f"usage: billing.py {'|'.join(VERSIONS)}")
    main(sys.argv[1])
