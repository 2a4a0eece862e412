"""The lock of aiozk, which uses asyncio, and asks ZooKeeper for its version with `srvr`."""

import asyncio

from aiozk import ZKClient
from fencepost_job import HOST, Job


async def main():
    job = Job()
    client = ZKClient(f"{HOST}:{job.ports[0]}", session_timeout=job.lease_seconds)
    await client.start()
    lock = client.recipes.Lock("/job")

    async def use_lock():
        async with lock:
            await asyncio.to_thread(job.run)

    await job.serve_async(use_lock)


asyncio.run(main())
