"""Creates the bucket again, and takes a lock by a conditional copy. `nested` puts it below an object."""

import functools

from common import Job
from stores import call

job = Job()
s3 = functools.partial(call, job.ports[0])
assert s3("PUT", "/fencepost")[0] == 200
source = "/fencepost/locks" if "nested" in job.words else "/fencepost/source"
s3("PUT", source, "held")
headers = {"x-amz-copy-source": source, "If-None-Match": "*"}
for _ in job.rounds():
    job.poll(lambda: s3("PUT", "/fencepost/locks/job", "", headers)[0] == 200)
    assert "locks/job" in s3("GET", "/fencepost?list-type=2&prefix=locks%2F")[1]
    job.run()
    s3("DELETE", "/fencepost/locks/job")
