// A worker for `fencepost test`. Replace the lock with your own, and keep the lines that print.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const name = String(process.env.FENCEPOST_NAME);
const lockPorts = String(process.env.FENCEPOST_PORTS).split(",").map(Number);
const leaseMs = Number(process.env.FENCEPOST_LEASE_MS);
const workMs = Number(process.env.FENCEPOST_WORK_MS);

const locks = new Redis(lockPorts[0], "127.0.0.1");
const store = new Redis(Number(process.env.FENCEPOST_DATA_PORT), "127.0.0.1");

const RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";
const owner = randomUUID();
while (!(await locks.set("job", owner, "PX", leaseMs, "NX"))) {
  await sleep(100);
}

// With a fencing token, console.log("hold", token).
console.log("hold");
const value = (await store.get("data")) ?? "";
await sleep(workMs);
// If your library can report a lost lock, print "drop" as soon as it does, and skip the write.
await store.set("data", value + name);
console.log("drop");

await locks.eval(RELEASE, 1, "job", owner);
process.exit(0);
