"""An RQ job that charges an order. With VERSION=key, its request has an idempotency key."""

import os
import time
from urllib.request import Request, urlopen


def charge(order: str) -> None:
    headers = {"Idempotency-Key": f"order-{order}"} if os.environ["VERSION"] == "key" else {}
    request = Request(f"{os.environ['PAYMENT_URL']}/charge/{order}", headers=headers, method="POST")
    # RQ's own retries follow at once, so an outage of the payment service would use them all up.
    while True:
        try:
            urlopen(request, timeout=5).close()
            return
        except OSError:
            time.sleep(20)
