"""A Celery task that charges an order. With VERSION=key, its request has an idempotency key."""

import os
from urllib.request import Request, urlopen

from celery import Celery

app = Celery("shop", broker=os.environ["REDIS_URL"])
# By default, an unacknowledged task returns to the queue after an hour. A dead worker can add five minutes.
app.conf.broker_transport_options = {
    "visibility_timeout": 10,
    "unacked_mutex_expire": 5,
    "unacked_restore_interval": 5,
    "unacked_restore_throttle": 1,
}


# The default of three retries would not outlast an outage of the payment service.
@app.task(acks_late=True, autoretry_for=(OSError,), default_retry_delay=5, max_retries=None)
def charge(order: int) -> None:
    headers = {"Idempotency-Key": f"order-{order}"} if os.environ["VERSION"] == "key" else {}
    urlopen(Request(f"{os.environ['PAYMENT_URL']}/charge/{order}", headers=headers, method="POST"), timeout=5).close()
