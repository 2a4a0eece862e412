"""Runs the recipe of `idempotency-key` against a mock service on loopback, whose clock counts hours.

As Stripe documents, the service repeats its first answer to a key, even an error, until it forgets the key.
"""

import itertools
import math
import re
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

from servers import HOST
from stores import PAGE, STUCK, report

RETENTION = 24
PAID_TWICE, WRONG = "pays twice", "records the wrong outcome"


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        service, key = self.server, self.headers["Idempotency-Key"]
        expiry, status = service.keys.get(key, (0, None))
        if service.hour >= expiry:
            is_paid, status = next(service.outcomes)
            service.payments += is_paid
            service.keys[key] = service.hour + RETENTION, status
        self.answer(status)

    def do_GET(self):
        self.answer(HTTPStatus.OK if self.server.payments else HTTPStatus.NOT_FOUND)

    def answer(self, status):
        # Without a status, the connection closes unanswered.
        if status:
            self.send_response(status)
            self.end_headers()

    def log_message(self, *_):
        pass


def send(service, request):
    """Returns whether the service has confirmed the request."""
    line, *headers = request.replace(":job", "a").splitlines()
    with closing(HTTPConnection(*service.server_address)) as connection:
        connection.request(*line.split(), headers=dict(header.split(": ") for header in headers))
        try:
            return connection.getresponse().status == HTTPStatus.OK
        except ConnectionError:
            return False


def harm_of(service, first_outcome, delay, stop):
    """One job, with an attempt every hour until the age `stop`. The last call before half the retention is delayed."""
    call = re.search(r"^POST .*?(?=^```)", PAGE, re.M | re.S)[0]
    service.hour, service.payments, service.keys = 0, 0, {}
    service.outcomes = itertools.chain([first_outcome], itertools.repeat((True, HTTPStatus.OK)))
    is_recorded = False
    while not is_recorded and service.hour < stop:
        if service.hour > 3 * RETENTION:
            return STUCK
        if service.hour == RETENTION // 2 - 1:
            service.hour += delay
        is_recorded = send(service, call)
        service.hour += 1
    is_recorded = is_recorded or send(service, "GET /payments/:job")
    if service.payments > 1:
        return PAID_TWICE
    return None if is_recorded == (service.payments == 1) else WRONG


def check():
    assert "Stop retrying when half of that time has passed" in PAGE
    failed = HTTPStatus.INTERNAL_SERVER_ERROR
    outcomes = [(True, HTTPStatus.OK), (True, failed), (True, None), (False, failed)]
    with HTTPServer((HOST, 0), Handler) as service:
        Thread(target=service.serve_forever, daemon=True).start()
        for name, stop, delay, expected in [
            ("idempotency-key", RETENTION / 2, 0, None),
            ("idempotency-key, a pause of half the retention", RETENTION / 2, RETENTION // 2, None),
            ("idempotency-key, a pause of the whole retention", RETENTION / 2, RETENTION, PAID_TWICE),
            ("idempotency-key, retries without end", math.inf, 0, PAID_TWICE),
        ]:
            harms = {harm_of(service, outcome, delay, stop) for outcome in outcomes} - {None}
            yield report(f"Mock service, {name}", ", ".join(sorted(harms)) or None, expected)
        service.shutdown()
