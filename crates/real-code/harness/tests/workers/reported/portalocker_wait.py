"""portalocker 4.1.0 and 4.2.0. The library reports a loss by KeyboardInterrupt."""

import portalocker
from fencepost_job import HOST, Job

job = Job()
lock = portalocker.RedisLock("job", redis_kwargs={"host": HOST, "port": job.ports[0]})


def use_lock():
    with lock:
        job.run()


job.serve(use_lock)
