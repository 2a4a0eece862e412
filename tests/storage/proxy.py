"""A TCP proxy on loopback that holds messages back and drops connections."""

import socket
from contextlib import suppress
from threading import Event, Thread

from servers import HOST

REQUESTS, ANSWERS = "requests", "answers"


class Proxy:
    def __init__(self, target):
        self.target, self.listener = target, socket.create_server((HOST, 0))
        self.port = self.listener.getsockname()[1]
        self.sockets, self.trigger, self.has_caught = [], None, Event()
        self.gates = {REQUESTS: Event(), ANSWERS: Event()}
        self.heal()
        Thread(target=self.accept, daemon=True).start()

    def hold(self, direction, marker=b""):
        """Holds back the requests or the answers, from the first request that contains the marker."""
        self.trigger = direction, marker

    def wait_until_caught(self):
        assert self.has_caught.wait(60), "the proxy has got no message to hold back"

    def drop(self):
        """Closes every connection, loses what is held back, and refuses new connections."""
        self.is_refusing = True
        for end in self.sockets:
            with suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def heal(self):
        """Delivers what is held back, and forwards everything again."""
        self.is_refusing = False
        for gate in self.gates.values():
            gate.set()

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
        self.drop()
        self.heal()

    def accept(self):
        with suppress(OSError):
            while True:
                Thread(target=self.serve, args=[self.listener.accept()[0]], daemon=True).start()

    def serve(self, client):
        with client, suppress(OSError), socket.create_connection((HOST, self.target)) as server:
            self.sockets += client, server
            if not self.is_refusing:
                answers = Thread(target=self.forward, args=[server, client, ANSWERS], daemon=True)
                answers.start()
                self.forward(client, server, REQUESTS)
                answers.join()

    def forward(self, source, target, direction):
        """As in TCP, the end of a connection arrives after the data that was sent before it."""
        gate = self.gates[direction]
        with suppress(OSError):
            while data := source.recv(65536):
                if direction == REQUESTS and self.trigger and self.trigger[1] in data:
                    (held, _), self.trigger = self.trigger, None
                    self.gates[held].clear()
                if not gate.is_set():
                    self.has_caught.set()
                gate.wait()
                target.sendall(data)
        gate.wait()
        with suppress(OSError):
            target.shutdown(socket.SHUT_WR)
