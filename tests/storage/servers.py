"""Starts scratch servers on loopback. Each context manager yields a `Server`."""

import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import boto3
import psycopg
import pymysql
import redis
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

HOST = "127.0.0.1"
CREDENTIAL = "fencepost"
NOBODY = 65534
STOP_SECONDS = 60
NOT_READY = (psycopg.Error, pymysql.Error, redis.RedisError, BotoCoreError, ClientError, ConnectionError)


@dataclass
class Server:
    port: int
    connect: Callable
    # Ends the server with its signal `stop`, and starts it again on the same files.
    restart: Callable[[], None]


def free_port():
    with socket.create_server((HOST, 0)) as listener:
        return listener.getsockname()[1]


@contextmanager
def running(command, port, connect, *, prepare=None, files=None, stop=signal.SIGKILL, **variables):
    """Runs `prepare` and then the server in a new directory, for which `{}` stands in both commands."""
    with tempfile.TemporaryDirectory() as directory, tempfile.TemporaryFile("w+") as log:
        environment = {"PATH": os.environ["PATH"], "HOME": directory, **variables}
        options = {"cwd": directory, "env": environment, "stdout": log, "stderr": log}
        if os.geteuid() == 0:
            os.chown(directory, NOBODY, NOBODY)
            options |= {"user": NOBODY, "group": NOBODY}

        for name, text in (files or {}).items():
            Path(directory, name).write_text(text)

        def words(line):
            return [word.format(directory) for word in line.split()]

        def failure():
            log.seek(0)
            return RuntimeError(f"{words(command)[0]} did not start:\n{log.read()}")

        if prepare and subprocess.run(words(prepare), timeout=300, **options).returncode:
            raise failure()
        process = subprocess.Popen(words(command), **options)

        def wait_until_ready():
            deadline = time.monotonic() + 120
            while True:
                try:
                    return connect().close()
                except NOT_READY as error:
                    if process.poll() is not None or time.monotonic() > deadline:
                        raise failure() from error
                    time.sleep(0.2)

        def end():
            """Consul can catch its signal and keep running."""
            process.send_signal(stop)
            try:
                process.wait(STOP_SECONDS)
            except subprocess.TimeoutExpired:
                print(f"{words(command)[0]} is killed, because it has not ended on {stop.name}", file=sys.stderr)
                process.kill()
                process.wait()

        def restart():
            nonlocal process
            end()
            process = subprocess.Popen(words(command), **options)
            wait_until_ready()

        try:
            wait_until_ready()
            yield Server(port, connect, restart)
        finally:
            end()


def connect_to_postgresql(port, user="postgres", **options):
    connection = psycopg.connect(
        host=HOST, port=port, user=user, dbname="postgres", sslmode="disable", gssencmode="disable", **options
    )
    connection.autocommit = True
    return connection


def postgresql(options: str = "") -> AbstractContextManager[Server]:
    port = free_port()
    programs = max(Path("/usr/lib/postgresql").iterdir()) / "bin"
    return running(
        f"{programs}/postgres -D data -h {HOST} -p {port} -k {{}} -F -N 300 {options}",
        port,
        partial(connect_to_postgresql, port),
        prepare=f"{programs}/initdb -D data -U postgres --auth trust --no-sync -E UTF8",
        stop=signal.SIGQUIT,
    )


def idle_postgresql() -> AbstractContextManager[Server]:
    """No background process writes to the log. Such a write would also save an uncommitted `nextval`, by chance."""
    return postgresql("-c autovacuum=off -c wal_level=minimal -c max_wal_senders=0")


def pgbouncer(database, user, size):
    """A pool of `size` connections, each of which is lent for one transaction at a time."""
    port = free_port()
    settings = f"""
[databases]
postgres = host={HOST} port={database.port} user={user}
[pgbouncer]
listen_addr = {HOST}
listen_port = {port}
unix_socket_dir =
auth_type = any
pool_mode = transaction
default_pool_size = {size}
"""
    return running("pgbouncer settings", port, partial(connect_to_postgresql, port, user), files={"settings": settings})


def redis_server() -> AbstractContextManager[Server]:
    """With the default persistence."""
    port = free_port()

    def connect():
        client = redis.Redis(HOST, port, retry=None)
        client.ping()
        return client

    return running(f"redis-server --bind {HOST} --port {port}", port, connect)


def ask_consul(port: int, method: str, path: str) -> Any:
    with closing(HTTPConnection(HOST, port)) as connection:
        connection.request(method, f"/v1/{path}")
        response = connection.getresponse()
        if response.status != HTTPStatus.OK:
            raise ConnectionError(response.read())
        return json.load(response)


def consul_agent(name: str, gossip_port: int, options: str, stop: signal.Signals) -> AbstractContextManager[Server]:
    port = free_port()
    ports = {"http": port, "serf_lan": gossip_port, "server": free_port(), "serf_wan": -1, "dns": -1, "grpc": -1}

    def connect() -> HTTPConnection:
        if [check["Status"] for check in ask_consul(port, "GET", f"health/node/{name}")] != ["passing"]:
            raise ConnectionError(f"{name} has not joined the cluster")
        return HTTPConnection(HOST, port)

    return running(
        f"consul agent -node {name} -data-dir data -bind {HOST} -client {HOST} -config-file settings.json {options}",
        port,
        connect,
        files={"settings.json": json.dumps({"ports": ports, "disable_update_check": True})},
        stop=stop,
    )


@contextmanager
def consul() -> Iterator[Server]:
    """A client agent, whose restart is orderly: it leaves the cluster and joins again. Its server keeps running."""
    port = free_port()
    with (
        consul_agent("server", port, "-server -bootstrap", signal.SIGKILL),
        consul_agent("client", free_port(), f"-retry-join {HOST}:{port}", signal.SIGTERM) as agent,
    ):
        yield agent


def mysql() -> AbstractContextManager[Server]:
    port = free_port()
    program = "mysqld --no-defaults --datadir={}/data --skip-log-bin --innodb-flush-log-at-trx-commit=0"

    def connect():
        connection = pymysql.connect(host=HOST, port=port, user="root", autocommit=True, ssl_disabled=True)
        connection.cursor().execute("CREATE DATABASE IF NOT EXISTS recipes")
        connection.select_db("recipes")
        return connection

    return running(
        f"{program} --bind-address={HOST} --port={port} --socket={{}}/socket --mysqlx=off",
        port,
        connect,
        prepare=f"{program} --initialize-insecure",
    )


def minio():
    port = free_port()
    os.environ.update(
        AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull
    )

    def connect():
        client = boto3.client(
            "s3",
            endpoint_url=f"http://{HOST}:{port}",
            region_name="us-east-1",
            aws_access_key_id=CREDENTIAL,
            aws_secret_access_key=CREDENTIAL,
            config=Config(proxies={}, retries={"total_max_attempts": 1}),
        )
        client.list_buckets()
        return client

    return running(
        f"minio server data --address {HOST}:{port} --certs-dir certs",
        port,
        connect,
        MINIO_ROOT_USER=CREDENTIAL,
        MINIO_ROOT_PASSWORD=CREDENTIAL,
        MINIO_BROWSER="off",
        MINIO_UPDATE="off",
        MINIO_CALLHOME_ENABLE="off",
        MINIO_API_ODIRECT="off",
    )
