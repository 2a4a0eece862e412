"""Reproduces three defects of docs/results/libraries.md in real time, without Fencepost.

Each runs twice: with its fault it must appear, and without it must not.
Needs requirements.txt, and Debian's redis-server and zookeeper.
"""

import contextlib
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import redis
import redis_lock
from kazoo.client import KazooClient
from kazoo.exceptions import LockTimeout

HOST = "127.0.0.1"
ZOOKEEPER = ["java", "-cp", "/usr/share/java/zookeeper.jar", "org.apache.zookeeper.server.ZooKeeperServerMain"]
# Sees each message before it passes. It may sleep, or return False to break the connection.
Hook = Callable[[bytes], bool]


def forward(source: socket.socket, target: socket.socket, hook: Hook) -> None:
    with contextlib.suppress(OSError):
        while (message := source.recv(65536)) and hook(message):
            target.sendall(message)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


def proxy(port: int, on_request: Hook = lambda _: True, on_reply: Hook = lambda _: True) -> int:
    """Returns a port that leads to the server at `port`."""
    listener = socket.create_server((HOST, 0))

    def serve() -> None:
        while True:
            client, server = listener.accept()[0], socket.create_connection((HOST, port))
            for arguments in (client, server, on_request), (server, client, on_reply):
                threading.Thread(target=forward, args=arguments, daemon=True).start()

    threading.Thread(target=serve, daemon=True).start()
    return int(listener.getsockname()[1])


def late_grant(port: int, has_fault: bool) -> bool:
    """redis-py: `acquire` succeeds although its reply came after the lease, when a rival has the lock."""
    rival = redis.Redis(HOST, port).lock("late", timeout=60, thread_local=False)

    def delay_reply(_: bytes) -> bool:
        if has_fault and rival.locked():
            time.sleep(1.5)
            rival.acquire(blocking=False)
        return True

    lock = redis.Redis(HOST, proxy(port, on_reply=delay_reply)).lock("late", timeout=1)
    return bool(lock.acquire() and rival.owned())


def failed_renewal(port: int, has_fault: bool) -> bool:
    """python-redis-lock: one failed renewal ends all renewals, so a rival gets the lock, and the holder is not told."""
    is_cut_off = False
    lock = redis_lock.Lock(redis.Redis(HOST, proxy(port, lambda _: not is_cut_off)), "renewed", 30, auto_renewal=True)
    lock.acquire()
    # The renewal is due after 20 s. The network is back 2 s before the lease ends.
    is_cut_off = has_fault
    time.sleep(28)
    is_cut_off = False
    time.sleep(3)
    return bool(redis_lock.Lock(redis.Redis(HOST, port), "renewed").acquire(blocking=False))


def stuck_semaphore(port: int, has_fault: bool) -> bool:
    """kazoo: after one lost request of a failed attempt, nobody gets the semaphore, although it is free."""
    losses = [True] if has_fault else []

    def lose_delete(request: bytes) -> bool:
        is_delete = request[8:12] == (2).to_bytes(4, "big")
        return not (is_delete and losses and losses.pop())

    clients = [KazooClient(f"{HOST}:{it}") for it in (port, port, proxy(port, lose_delete))]
    for client in clients:
        client.start()
    holder, waiter, poller = (it.Semaphore("/job") for it in clients)
    holder.acquire()
    waiting = threading.Thread(target=waiter.acquire)
    waiting.start()
    time.sleep(1)
    poller.acquire(blocking=False)
    holder.release()
    waiting.join()
    waiter.release()
    try:
        # Longer than the session's timeout of 10 s.
        return not holder.acquire(timeout=15)
    except LockTimeout:
        return not holder.lease_holders()
    finally:
        for client in clients:
            client.stop()


@contextlib.contextmanager
def server(is_redis: bool) -> Iterator[int]:
    with socket.create_server((HOST, 0)) as unused:
        port = unused.getsockname()[1]
    with tempfile.TemporaryDirectory() as directory:
        settings = f"dataDir=./data\nclientPortAddress={HOST}\nclientPort={port}\nadmin.enableServer=false\n"
        Path(directory, "zoo.cfg").write_text(settings)
        command = ["redis-server", "--bind", HOST, "--port", str(port)] if is_redis else [*ZOOKEEPER, "./zoo.cfg"]
        with subprocess.Popen(command, cwd=directory, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            try:
                while socket.socket().connect_ex((HOST, port)):
                    if process.poll() is not None:
                        sys.exit(f"cannot start {' '.join(command)}")
                    time.sleep(0.1)
                yield port
            finally:
                process.kill()


def main() -> None:
    threading.excepthook = lambda it: print(f"A thread has died: {it.exc_value!r}")
    for scenario, is_redis in (late_grant, True), (failed_renewal, True), (stuck_semaphore, False):
        for has_fault in False, True:
            with server(is_redis) as port:
                if scenario(port, has_fault) != has_fault:
                    sys.exit(f"Not as expected, {'with' if has_fault else 'without'} the fault: {scenario.__doc__}")
        print(f"Reproduced in {scenario.__doc__}")


if __name__ == "__main__":
    main()
