// @verrou/core with its Redis driver, which tells how long the lock is valid.

import { LockFactory } from "@verrou/core";
import { RedisStore } from "@verrou/core/drivers/redis";
import { Redis } from "ioredis";
import { HOST, Job } from "./fencepost_job.mjs";

const job = new Job();
const store = new RedisStore({ connection: new Redis(job.ports[0], HOST) });
const lock = new LockFactory(store).createLock("job", job.leaseMs);
await job.serve(async () => {
  if (await lock.acquire()) {
    try {
      await job.run({ until: performance.now() + (lock.getRemainingTime() ?? 0) });
    } finally {
      await lock.release();
    }
  }
});
