"""Starts scratch servers on loopback. Each context manager yields a function that connects to its server."""

import os
import signal
import socket
import subprocess
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path

import boto3
import psycopg2
import pymysql
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

HOST = "127.0.0.1"
CREDENTIAL = "fencepost"
NOBODY = 65534


def free_port():
    with socket.create_server((HOST, 0)) as listener:
        return listener.getsockname()[1]


@contextmanager
def running(command, connect, *, prepare=None, stop=signal.SIGKILL, **variables):
    """Runs `prepare` and then the server in a new directory, for which `{}` stands in both commands."""
    with tempfile.TemporaryDirectory() as directory, tempfile.TemporaryFile("w+") as log:
        environment = {"PATH": os.environ["PATH"], "HOME": directory, **variables}
        options = {"cwd": directory, "env": environment, "stdout": log, "stderr": log}
        if os.geteuid() == 0:
            os.chown(directory, NOBODY, NOBODY)
            options |= {"user": NOBODY, "group": NOBODY}

        def words(line):
            return [word.format(directory) for word in line.split()]

        def failure():
            log.seek(0)
            return RuntimeError(f"{words(command)[0]} did not start:\n{log.read()}")

        if prepare and subprocess.run(words(prepare), timeout=300, **options).returncode:
            raise failure()
        with subprocess.Popen(words(command), **options) as server:
            try:
                deadline = time.monotonic() + 120
                while True:
                    try:
                        connect().close()
                        break
                    except (psycopg2.Error, pymysql.Error, BotoCoreError, ClientError) as error:
                        if server.poll() is not None or time.monotonic() > deadline:
                            raise failure() from error
                        time.sleep(0.2)
                yield connect
            finally:
                server.send_signal(stop)


def postgresql():
    port = free_port()
    programs = max(Path("/usr/lib/postgresql").iterdir()) / "bin"

    def connect():
        connection = psycopg2.connect(host=HOST, port=port, user="postgres", dbname="postgres")
        connection.autocommit = True
        return connection

    return running(
        f"{programs}/postgres -D data -h {HOST} -p {port} -k {{}} -F",
        connect,
        prepare=f"{programs}/initdb -D data -U postgres --auth trust --no-sync",
        stop=signal.SIGQUIT,
    )


def mysql():
    port = free_port()
    program = "mysqld --no-defaults --datadir={}/data --skip-log-bin --innodb-flush-log-at-trx-commit=0"

    def connect():
        connection = pymysql.connect(host=HOST, port=port, user="root", autocommit=True, ssl_disabled=True)
        connection.cursor().execute("CREATE DATABASE IF NOT EXISTS recipes")
        connection.select_db("recipes")
        return connection

    return running(
        f"{program} --bind-address={HOST} --port={port} --socket={{}}/socket --mysqlx=off",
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
        connect,
        MINIO_ROOT_USER=CREDENTIAL,
        MINIO_ROOT_PASSWORD=CREDENTIAL,
        MINIO_BROWSER="off",
        MINIO_UPDATE="off",
        MINIO_CALLHOME_ENABLE="off",
        MINIO_API_ODIRECT="off",
    )
