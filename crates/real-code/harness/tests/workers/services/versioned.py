"""A lease in a record with conditional writes. A rival takes it after seeing one version for a whole lease."""

import contextlib
import time

from stores import FAILURES


def serve(job, read, write, free):
    """`read` gives the version and, if it is held, when it was written. `write` gives the new version, or None."""
    first_seen, mine = {}, None

    def has_expired(version, written):
        if job.defect == "expiry-by-own-clock":
            return time.time() - written > job.lease
        patience = {"impatient": 0.1, "never-expires": 1000}.get(job.defect, 1) * job.lease
        version = None if job.defect == "renewals-unnoticed" else version
        return time.monotonic() - first_seen.setdefault(version, time.monotonic()) > patience

    def take():
        nonlocal mine
        try:
            version, written = read()
            if written and not has_expired(version, written):
                return False
            mine = write(version)
            return mine or job.defect == "result-ignored"
        except FAILURES:
            return job.defect == "error-is-grant"

    def renew():
        nonlocal mine
        mine = write(read()[0] if job.defect == "renewal-ignores-owner" else mine)
        return mine

    for _ in job.rounds():
        _, since = job.poll(take)
        job.run(None, None if job.defect == "no-deadline" else since, renew)
        with contextlib.suppress(*FAILURES):
            if mine:
                free(read()[0] if job.defect == "release-ignores-owner" else mine)
