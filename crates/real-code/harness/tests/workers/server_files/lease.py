"""A lock with a fixed lease, whose holder stops in time. The argument is `correct`, or names a seeded defect."""

import http.client
import json
import sys
import time

from fencepost_job import HOST


def has(defect):
    return defect in sys.argv


def serve(job, acquire, release):
    def use_lock():
        asked = time.monotonic()
        try:
            is_granted = acquire()
        except Exception:
            if not has("error-is-grant"):
                raise
            is_granted = True
        if is_granted:
            try:
                job.run(until=None if has("no-deadline") else asked + 0.9 * job.lease_seconds)
            finally:
                try:
                    release()
                except Exception:
                    release()

    job.serve(use_lock)


def call(job, method, path, body, headers=None):
    connection = http.client.HTTPConnection(HOST, job.ports[0])
    try:
        connection.request(method, path, json.dumps(body), headers or {})
        response = connection.getresponse()
        if response.status > 404:
            raise OSError(response.status)
        return json.load(response) if response.status == 200 else None
    finally:
        connection.close()
