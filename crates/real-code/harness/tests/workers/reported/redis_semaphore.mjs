// The argument names the package: redis-semaphore 3.2.1, which has neither onLockLost nor isAcquired, or 4.1.0.

import Redis from "ioredis";
import { HOST, Job } from "./fencepost_job.mjs";

const job = new Job();
const library = await import(process.argv[2]);
const options = { lockTimeout: job.leaseMs, acquireTimeout: Infinity, onLockLost: job.drop };
const mutex = new library.default.Mutex(new Redis(job.ports[0], HOST), "job", options);
await job.serve(async () => {
  await mutex.acquire();
  try {
    await job.run({ isHeld: () => mutex.isAcquired ?? true });
  } finally {
    await mutex.release();
  }
});
