// redlock, which tells when the lock expires.

// @ts-expect-error The package has no types.
import Redlock from "redlock";
import { Redis } from "ioredis";
import { HOST, Job } from "./fencepost_job.mjs";

const job = new Job();
const clients = job.ports.map((port) => new Redis(port, HOST));
const redlock = new Redlock(clients, { retryCount: -1 });
await job.serve(async () => {
  const lock = await redlock.lock("job", job.leaseMs);
  try {
    await job.run({ until: performance.now() + lock.expiration - Date.now() });
  } finally {
    await lock.unlock();
  }
});
