// A worker for `fencepost test`. Replace the lock with your own.

import { randomUUID } from "node:crypto";
import { Redis } from "ioredis";
import { HOST, Job } from "./fencepost_job.mjs";

const RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";
const job = new Job();
job.isTaken = () => false; // Whether an error of your library says that the lock is taken.
const redis = new Redis(job.ports[0], HOST);

await job.serve(async (cancelled) => {
  const [owner, asked] = [randomUUID(), performance.now()];
  if (await redis.set("job", owner, "PX", job.leaseMs, "NX")) {
    try {
      cancelled.throwIfAborted();
      // If your library renews the lock, leave out `until`, and let it call job.drop when the lock is lost.
      await job.run({ until: asked + 0.9 * job.leaseMs });
    } finally {
      await redis.eval(RELEASE, 1, "job", owner);
    }
  }
});
