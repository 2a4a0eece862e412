"""The part of the worker contract that is the same for every library."""

import os
import threading
import time
import traceback
from collections.abc import Callable

import redis

HOST = "127.0.0.1"


class Job:
    """Appends the worker's name to the data, unless the lock is reported lost."""

    def __init__(self) -> None:
        self.ports = [int(port) for port in os.environ["FENCEPOST_PORTS"].split(",")]
        self.lease_seconds = int(os.environ["FENCEPOST_LEASE_MS"]) / 1000
        self._ended = threading.Event()
        self._is_holding = False
        self._mutex = threading.Lock()

    def servers(self) -> list[redis.Redis]:
        """A client for each lock server."""
        return [redis.Redis(host=HOST, port=port) for port in self.ports]

    def serve(self, use_lock: Callable[[], object]) -> None:
        """Uses the lock in each round, and lives on, as a service does after an error too."""
        for turn in range(int(os.environ["FENCEPOST_ROUNDS"])):
            if turn > 0:
                time.sleep(int(os.environ["FENCEPOST_REST_MS"]) / 1000)
            try:
                use_lock()
            except Exception:
                traceback.print_exc()
        time.sleep(int(os.environ["FENCEPOST_LINGER_MS"]) / 1000)

    def run(self, is_held: Callable[[], object]) -> None:
        """Acts as holder. `is_held` is asked just before the write."""
        store = redis.Redis(host=HOST, port=int(os.environ["FENCEPOST_DATA_PORT"]), decode_responses=True)
        with self._mutex:
            self._is_holding = True
            self._ended.clear()
            print("hold", flush=True)
        try:
            value = store.get("data") or ""
            if not self._ended.wait(int(os.environ["FENCEPOST_WORK_MS"]) / 1000) and is_held():
                store.set("data", f"{value!s}{os.environ['FENCEPOST_NAME']}")
        finally:
            self.drop()

    def drop(self) -> None:
        """Stops acting as holder. Any thread may call it."""
        with self._mutex:
            if self._is_holding:
                self._is_holding = False
                print("drop", flush=True)
                self._ended.set()
