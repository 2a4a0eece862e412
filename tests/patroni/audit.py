"""Audits two real Patroni nodes, and compares the report with the roles that PostgreSQL reports.

Usage, as root and with Patroni's interpreter: audit.py FENCEPOST [DIRECTORY...]
Each directory has an older release of Patroni, whose restarts are tried too.
"""

import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from contextlib import ExitStack, closing, suppress
from pathlib import Path

import psutil
import psycopg2

POSTGRES = max(Path("/usr/lib/postgresql").glob("*/bin"))
LEADS, FOLLOWS = "the leader with the lock", "a secondary, and following"


def free_ports(count):
    with ExitStack() as stack:
        servers = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [it.getsockname()[1] for it in servers]


def spawn(command, log, release=""):
    environment = {"PATH": os.defpath, "TZ": "UTC", "HOME": str(log.parent), "PYTHONPATH": release}
    with log.open("a") as file:
        return psutil.Popen(command, stdout=file, stderr=file, cwd=log.parent, env=environment, user="nobody")


class Node:
    def __init__(self, directory, name, etcd, release, port, api_port):
        self.release = release
        self.name, self.port, self.api = name, port, f"127.0.0.1:{api_port}"
        self.data, self.log, self.config = (directory / f"{name}{it}" for it in ("", ".log", ".yml"))
        self.patroni = None
        address = f"127.0.0.1:{port}"
        config = {
            "scope": "audit",
            "name": name,
            "etcd3": {"url": etcd},
            "restapi": {"listen": self.api, "connect_address": self.api},
            "watchdog": {"mode": "off"},
            "bootstrap": {"dcs": {"ttl": 20, "loop_wait": 2, "retry_timeout": 8}, "initdb": ["data-checksums"]},
            "postgresql": {
                "listen": address,
                "connect_address": address,
                "data_dir": str(self.data),
                "bin_dir": str(POSTGRES),
                "use_pg_rewind": True,
                "basebackup": {"checkpoint": "fast"},
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replica"}},
                "parameters": {"unix_socket_directories": str(directory), "fsync": "off"},
            },
        }
        self.config.write_text(json.dumps(config))

    def start(self):
        self.patroni = spawn([sys.executable, "-m", "patroni", self.config], self.log, self.release)

    def kill(self):
        if self.patroni and self.patroni.poll() is None:
            # A child, such as pg_rewind, would go on writing to the data directory.
            self.patroni.suspend()
            for child in self.patroni.children(recursive=True):
                with suppress(psutil.NoSuchProcess):
                    child.kill()
            self.patroni.kill()
            self.patroni.wait()
        stop = [POSTGRES / "pg_ctl", "stop", "--mode=immediate", "-D", self.data]
        spawn(stop, self.log.with_suffix(".stop")).wait()

    def query(self, sql):
        """The first value, or None if PostgreSQL is down."""
        address = f"host=127.0.0.1 port={self.port} user=postgres"
        with suppress(psycopg2.Error), closing(psycopg2.connect(address)) as connection:
            cursor = connection.cursor()
            cursor.execute(sql)
            return cursor.fetchone()[0]

    def is_primary(self):
        return self.query("select not pg_is_in_recovery()")


class Cluster:
    """`a` is the first leader. While it waits, it records the roles."""

    def __init__(self, directory, cleanup, release):
        ports = free_ports(6)
        client, peer = (f"http://127.0.0.1:{it}" for it in ports[:2])
        options = (
            f"--listen-client-urls={client} --advertise-client-urls={client} --listen-peer-urls={peer} "
            f"--initial-advertise-peer-urls={peer} --initial-cluster=default={peer}"
        )
        etcd = spawn(["etcd", *options.split()], directory / "etcd.out")
        cleanup.callback(etcd.wait)
        cleanup.callback(etcd.kill)
        self.a = Node(directory, "a", client, release, *ports[2:4])
        self.b = Node(directory, "b", client, release, *ports[4:])
        self.primaries, self.had_two_primaries = [], False
        for node, role in (self.a, LEADS), (self.b, FOLLOWS):
            cleanup.callback(node.kill)
            node.start()
            self.wait_for(node, role)

    def record_roles(self):
        roles = [(node.name, node.is_primary()) for node in (self.a, self.b, self.a)]
        self.had_two_primaries |= all(is_primary for _, is_primary in roles)
        for name, is_primary in roles:
            if is_primary and name not in self.primaries:
                self.primaries.append(name)

    def wait_for(self, node, message):
        count, deadline = node.log.read_text().count(message), time.monotonic() + 180
        while node.log.read_text().count(message) == count:
            assert time.monotonic() < deadline, f"{node.name} never logs {message!r}:\n{node.log.read_text()}"
            time.sleep(0.5)
            self.record_roles()


def switchover(cluster):
    body = json.dumps({"leader": "a", "candidate": "b"}).encode()
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    direct.open(f"http://{cluster.a.api}/switchover", body).close()
    cluster.wait_for(cluster.a, FOLLOWS)
    cluster.wait_for(cluster.b, LEADS)


def killed_leader(cluster):
    cluster.a.kill()
    cluster.wait_for(cluster.b, LEADS)
    cluster.a.start()
    cluster.wait_for(cluster.a, FOLLOWS)


def restarted_leader(cluster):
    cluster.a.patroni.terminate()
    cluster.a.patroni.wait()
    cluster.wait_for(cluster.b, LEADS)
    cluster.a.start()
    cluster.wait_for(cluster.a, FOLLOWS)


def paused_leader(cluster):
    cluster.a.patroni.suspend()
    cluster.wait_for(cluster.b, LEADS)
    cluster.a.patroni.resume()
    cluster.wait_for(cluster.a, FOLLOWS)


def retaken_key(cluster):
    cluster.a.patroni.suspend()
    cluster.wait_for(cluster.b, LEADS)
    cluster.b.patroni.terminate()
    cluster.b.patroni.wait()
    cluster.a.patroni.resume()
    cluster.wait_for(cluster.a, LEADS)


def promotion_by_hand(cluster):
    # Otherwise Patroni could undo the promotion before the roles are recorded.
    cluster.b.patroni.suspend()
    assert cluster.b.query("select pg_promote()")
    cluster.record_roles()
    cluster.b.patroni.resume()
    cluster.wait_for(cluster.b, "I was a leader")
    cluster.wait_for(cluster.a, LEADS)


def run(scenario, has_two_primaries, release=""):
    with ExitStack() as cleanup:
        directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        shutil.chown(directory, "nobody")
        cluster = Cluster(directory, cleanup, release)
        scenario(cluster)
        logs = [cluster.a.log, cluster.b.log]
        audit = subprocess.run([sys.argv[1], "audit", "--format=json", *logs], capture_output=True, text=True)
        evidence = "\n".join([*(it.read_text() for it in logs), audit.stdout, audit.stderr])
        assert cluster.had_two_primaries == has_two_primaries, evidence
        assert audit.returncode == int(has_two_primaries), evidence
        leaders = dict.fromkeys(it["client"] for it in json.loads(audit.stdout)["terms"])
        assert list(leaders) == cluster.primaries, evidence
        name = f"{scenario.__name__} {Path(release).name}".strip()
        print(f"{name}: two primaries: {has_two_primaries}; exit code {audit.returncode}", flush=True)


if __name__ == "__main__":
    for sound in switchover, killed_leader, restarted_leader:
        run(sound, has_two_primaries=False)
    for unsound in paused_leader, retaken_key, promotion_by_hand:
        run(unsound, has_two_primaries=True)
    for older in sys.argv[2:]:
        for sound in killed_leader, restarted_leader:
            run(sound, has_two_primaries=False, release=older)
        run(paused_leader, has_two_primaries=True, release=older)
