// The argument names the package: node-redlock 5, or its fork.

import { Redis } from "ioredis";
import { HOST, Job } from "./fencepost_job.mjs";

const job = new Job();
const library = await import(process.argv[2]);
const redlock = new (library.Redlock ?? library.default)([new Redis(job.ports[0], HOST)], { retryCount: -1 });
await job.serve(() => redlock.using(["job"], job.leaseMs, (lost) => job.run({ lost })));
