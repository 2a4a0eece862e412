// The class `Mutex` of redis-semaphore, which renews the lock and reports its loss.

import { Mutex } from "redis-semaphore";
import { Redis } from "ioredis";
import { HOST, Job } from "./fencepost_job.mjs";

const job = new Job();
const mutex = new Mutex(new Redis(job.ports[0], HOST), "job", {
  lockTimeout: job.leaseMs,
  acquireTimeout: Infinity,
  onLockLost: job.drop,
});
await job.serve(async (cancelled) => {
  await mutex.acquire(cancelled);
  try {
    await job.run({ isHeld: () => mutex.isAcquired });
  } finally {
    await mutex.release();
  }
});
