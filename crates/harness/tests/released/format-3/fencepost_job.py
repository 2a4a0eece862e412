"""The worker contract of `fencepost test`: rounds, retries, the work, a lost lock, cancellation and shutdown."""

from __future__ import annotations

import contextlib
import os
import signal
import socket
import threading
import time
import traceback
from collections.abc import Callable, Coroutine

HOST = "127.0.0.1"
FENCE = """if tonumber(redis.call('GET', 'fence') or 0) > tonumber(ARGV[1]) then return {err = 'stale token'} end
redis.call('SET', 'fence', ARGV[1]) return redis.call(unpack(ARGV, 2))"""


class Cancelled(BaseException):
    """Interrupts an acquisition, as KeyboardInterrupt would."""


class Job:
    """Appends the worker's name to the data under the lock. For another store, override `read` and `write`."""

    def __init__(self) -> None:
        self.name = _setting("NAME")
        self.ports = [int(port) for port in _setting("PORTS").split(",")]
        self.data_port = int(_setting("DATA_PORT"))
        self.lease_ms = int(_setting("LEASE_MS"))
        self.lease_seconds = self.lease_ms / 1000
        # Cancels the acquisition, from another thread. The default raises `Cancelled` in `use_lock`.
        self.on_cancel: Callable[[], object] = _interrupt
        # Stops a library that then reports the loss of its lock. The work ends at the latest when this returns.
        self.on_shutdown: Callable[[], object] = lambda: None
        self._changed = threading.Condition()
        self._is_acquiring = self._is_holding = self._is_round_used = self._is_shut_down = False
        self._was_elected = self._is_leader = False
        signal.signal(signal.SIGUSR1, _raise_cancelled)

    def serve(self, use_lock: Callable[[], object]) -> None:
        """Calls `use_lock`, which acquires, calls `run` and releases, until it has held once in each round."""
        threading.Thread(target=self._obey, daemon=True).start()
        print("accept shutdown", flush=True)
        for turn in range(int(_setting("ROUNDS"))):
            if self._is_shut_down:
                break
            if turn > 0:
                time.sleep(_seconds("REST_MS"))
            self._is_round_used = False
            print("accept cancel", flush=True)
            self._attempt(use_lock)
            while not self._is_round_used:
                time.sleep(self.lease_seconds / 8)
                self._attempt(use_lock)
        # A service lives on, and so does whatever its library has left running.
        time.sleep(_seconds("LINGER_MS"))

    async def serve_async(self, use_lock: Callable[[], Coroutine[object, object, object]]) -> None:
        """As `serve`, for asyncio. A cancellation cancels the task. Work with `await asyncio.to_thread(job.run)`."""
        import asyncio

        def attempt() -> None:
            task = asyncio.run_coroutine_threadsafe(use_lock(), loop)
            self.on_cancel = task.cancel
            task.result()

        loop = asyncio.get_running_loop()
        await asyncio.to_thread(self.serve, attempt)

    def run(
        self, is_held: Callable[[], object] = lambda: True, until: float | None = None, token: int | None = None
    ) -> None:
        """Acts as holder until the work is done, `drop` is called, or `time.monotonic()` reaches `until`.

        `is_held` is asked just before the write. The store refuses a fencing `token` that is older than another.
        """

        def is_in_time() -> bool:
            return until is None or time.monotonic() < until

        with self._changed:
            self._is_acquiring = False
            if self._is_round_used or not is_in_time() or (self._was_elected and not self._is_leader):
                return
            self._is_holding = self._is_round_used = True
            print("hold" if token is None else f"hold {token}", flush=True)
        with contextlib.ExitStack() as cleanup:
            cleanup.callback(self.drop)
            if until is not None:
                timer = threading.Timer(until - time.monotonic(), self.drop)
                timer.start()
                cleanup.callback(timer.cancel)
            value = self.read(token)
            with self._changed:
                self._changed.wait_for(lambda: not self._is_holding, _seconds("WORK_MS"))
            # The lock can be lost while `is_held` waits for its answer.
            if self._is_holding and is_held() and self._is_holding and is_in_time():
                self.write(value + self.name, token)

    def drop(self) -> None:
        """Stops acting as holder. Call it from any thread as soon as the library reports a lost lock."""
        with self._changed:
            if self._is_holding:
                print("drop", flush=True)
            self._is_holding = self._is_leader = False
            self._changed.notify_all()

    def elected(self) -> None:
        """The callback for a won election. That for a lost leadership is `drop`."""
        with self._changed:
            self._was_elected = self._is_leader = True
            self._changed.notify_all()

    def lead(self) -> None:
        """Waits for `elected`, and then calls `run`."""
        with self._changed:
            self._changed.wait_for(lambda: self._was_elected or self._is_round_used)
        self.run()

    def read(self, token: int | None) -> str:
        return self._store(token, "GET", "data")

    def write(self, value: str, token: int | None) -> None:
        self._store(token, "SET", "data", value)

    def _store(self, token: int | None, *command: str) -> str:
        return call_redis(self.data_port, *(() if token is None else ("EVAL", FENCE, 0, token)), *command)

    def _attempt(self, use_lock: Callable[[], object]) -> None:
        self._is_acquiring, self._was_elected = True, False
        try:
            if not self._is_round_used:
                use_lock()
        except (Exception, Cancelled):
            traceback.print_exc()
        self._is_acquiring = False

    def _obey(self) -> None:
        with open(_setting("COMMANDS"), "rb") as commands:
            for command in commands:
                if command == b"cancel\n":
                    self._is_round_used = True
                    if self._is_acquiring:
                        self.on_cancel()
                else:
                    self._is_shut_down = True
                    self.on_shutdown()
                self.drop()


def call_redis(port: int, *words: object) -> str:
    """Sends Redis a command whose answer is one line. A missing value is empty."""
    encoded = [str(word).encode() for word in words]
    with socket.socket() as connection, connection.makefile("rb") as reply:
        connection.connect((HOST, port))
        connection.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(it), it) for it in encoded))
        line = reply.readline().decode().strip()
        if not line or line[0] == "-":
            raise OSError(line or "connection closed")
        if line[0] != "$":
            return line[1:]
        return "" if line == "$-1" else reply.readline().decode().strip()


def _interrupt() -> None:
    signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGUSR1)


def _raise_cancelled(*_: object) -> None:
    raise Cancelled


def _setting(name: str) -> str:
    return os.environ[f"FENCEPOST_{name}"]


def _seconds(name: str) -> float:
    return int(_setting(name)) / 1000
