"""An RQ job that charges an order. With VERSION=key, its request has an idempotency key."""

import os
from urllib.request import Request, urlopen


def charge(order: str) -> None:
    headers = {"Idempotency-Key": f"order-{order}"} if os.environ["VERSION"] == "key" else {}
    urlopen(Request(f"{os.environ['PAYMENT_URL']}/charge/{order}", headers=headers, method="POST"), timeout=5).close()
