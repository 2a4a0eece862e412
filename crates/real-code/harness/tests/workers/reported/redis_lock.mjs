// The argument names the package: redis-lock 0.0.2 or 0.0.4.

import redis from "redis";
import { HOST, Job } from "./fencepost_job.mjs";

const job = new Job();
const library = await import(process.argv[2]);
const lock = library.default(redis.createClient(job.ports[0], HOST).on("error", console.error));
await job.serve(async () => {
  const release = await new Promise((granted) => lock("job", job.leaseMs, granted));
  try {
    await job.run();
  } finally {
    release(() => {});
  }
});
