"""The worker contract of `fencepost test`: rounds, retries, the work, a lost lock, cancellation and shutdown."""

import contextlib
import copy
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
PROGRAMMING_ERRORS = (ArithmeticError, AttributeError, IndexError, NameError, RecursionError, TypeError)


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
        # The exceptions that mean "the lock is taken", or () for none. Without a fault, any other fails the test.
        self.taken: type[BaseException] | tuple[type[BaseException], ...] | None = None
        self._prefix = ""
        self._second_thread: threading.Thread | None = None
        self._changed = threading.Condition()
        self._is_acquiring = self._is_holding = self._is_round_used = self._is_shut_down = False
        self._was_elected = self._is_leader = False
        signal.signal(signal.SIGUSR1, _raise_cancelled)

    def serve(self, use_lock: Callable[[], object]) -> None:
        """Calls `use_lock`, which acquires, calls `run` and releases, until it has held once in each round."""
        threading.Thread(target=self._obey, daemon=True).start()
        self._say("accept shutdown")
        self._say("fencepost reports errors")
        self._take_turns(use_lock)
        if self._second_thread:
            self._second_thread.join()
        # A service lives on, and so does whatever its library has left running.
        time.sleep(_seconds("LINGER_MS"))

    def serve_threads(self, use_lock: Callable[[Job], object]) -> None:
        """As `serve`, but in some schedules two threads contend. Each must use the job that it is given."""
        self._say("accept threads")
        if _setting("SECOND_THREAD_MS"):
            second = copy.copy(self)
            second._prefix = "fencepost second "
            delay = _seconds("SECOND_THREAD_MS")
            self._second_thread = threading.Timer(delay, second._take_turns, [lambda: use_lock(second)])
            self._second_thread.start()
        self.serve(lambda: use_lock(self))

    async def serve_async(self, use_lock: Callable[[], Coroutine[object, object, object]]) -> None:
        """As `serve`, for asyncio. A cancellation cancels the task. Work with `await asyncio.to_thread(job.run)`."""
        import asyncio

        attempt = _in_task(lambda _: use_lock())
        await asyncio.to_thread(self.serve, lambda: attempt(self))

    async def serve_tasks(self, use_lock: Callable[[Job], Coroutine[object, object, object]]) -> None:
        """As `serve_threads`, for asyncio."""
        import asyncio

        await asyncio.to_thread(self.serve_threads, _in_task(use_lock))

    def run(
        self, is_held: Callable[[], object] = lambda: True, until: float | None = None, token: int | None = None
    ) -> None:
        """Runs the critical section until the work is done, `drop` is called, or `time.monotonic()` reaches `until`.

        `is_held` is asked just before the write. The store refuses a fencing `token` that is older than another.
        """

        def is_in_time() -> bool:
            return until is None or time.monotonic() < until

        with self._changed:
            self._is_acquiring = False
            if self._is_round_used or not is_in_time() or (self._was_elected and not self._is_leader):
                return
            self._is_holding = self._is_round_used = True
            self._say("hold" if token is None else f"hold {token}")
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
        """Leaves the critical section. Call it from any thread as soon as the library reports a lost lock."""
        with self._changed:
            if self._is_holding:
                self._say("drop")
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

    def _say(self, line: str) -> None:
        print(f"{self._prefix}{line}\n", end="", flush=True)

    def _take_turns(self, use_lock: Callable[[], object]) -> None:
        for turn in range(int(_setting("ROUNDS"))):
            if self._is_shut_down:
                break
            if turn > 0:
                time.sleep(_seconds("REST_MS"))
            self._is_round_used = False
            self._say("accept cancel")
            self._attempt(use_lock)
            while not self._is_round_used:
                time.sleep(self.lease_seconds / 8)
                self._attempt(use_lock)

    def _attempt(self, use_lock: Callable[[], object]) -> None:
        self._is_acquiring, self._was_elected, started = True, False, time.monotonic()
        try:
            if not self._is_round_used:
                use_lock()
        except Cancelled:
            pass
        except BaseException as error:
            self._report(error, has_waited=time.monotonic() > started)
            if not isinstance(error, Exception):
                raise
        self._is_acquiring = False

    def _report(self, error: BaseException, has_waited: bool) -> None:
        if self._is_round_used:
            kind = "release"
        elif isinstance(error, self.taken or ()):
            return
        else:
            # An assertion that fails at once may be `assert lock.acquire(blocking=False)`.
            is_bug = isinstance(error, PROGRAMMING_ERRORS) or (isinstance(error, AssertionError) and has_waited)
            kind = "acquire" if self.taken is not None or is_bug or not isinstance(error, Exception) else "undeclared"
        traceback.print_exc()
        self._say(f"fencepost error {kind} {type(error).__name__}: {' '.join(str(error).split())}".rstrip(": "))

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


def _in_task(use_lock: Callable[[Job], Coroutine[object, object, object]]) -> Callable[[Job], None]:
    """Lets another thread run `use_lock` in a task of the current event loop."""
    import asyncio

    def attempt(job: Job) -> None:
        task = asyncio.run_coroutine_threadsafe(use_lock(job), loop)
        job.on_cancel = task.cancel
        task.result()

    loop = asyncio.get_running_loop()
    return attempt


def _interrupt() -> None:
    signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGUSR1)


def _raise_cancelled(*_: object) -> None:
    raise Cancelled


def _setting(name: str) -> str:
    return os.environ[f"FENCEPOST_{name}"]


def _seconds(name: str) -> float:
    return int(_setting(name)) / 1000
