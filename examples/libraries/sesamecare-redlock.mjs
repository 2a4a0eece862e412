// @sesamecare-oss/redlock, whose `using` renews the lock and signals its loss.

import { ExecutionError, Redlock } from "@sesamecare-oss/redlock";
import { Redis } from "ioredis";
import { HOST, Job } from "./fencepost_job.mjs";

const job = new Job();
job.isTaken = (/** @type {unknown} */ error) => error instanceof ExecutionError;
const clients = job.ports.map((port) => new Redis(port, HOST));
const redlock = new Redlock(clients);
await job.serve(() => redlock.using(["job"], job.leaseMs, (lost) => job.run({ lost })));
