// A worker for `fencepost test`. Replace `acquire` and `release` with your own, and keep the rest.

import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const { env } = process;
const leaseMs = Number(env.FENCEPOST_LEASE_MS);
const lockPorts = String(env.FENCEPOST_PORTS).split(",").map(Number);
const locks = new Redis(lockPorts[0], "127.0.0.1");
const store = new Redis(Number(env.FENCEPOST_DATA_PORT), "127.0.0.1");

/** @returns {Promise<string>} The value of the key. */
async function acquire() {
  for (;;) {
    const [owner, asked] = [randomUUID(), performance.now()];
    const reply = await locks.set("job", owner, "PX", leaseMs, "NX").catch(console.error);
    // A reply that comes late may be for a lease that has ended.
    if (reply && performance.now() - asked < leaseMs / 2) {
      return owner;
    }
    await sleep(leaseMs / 8);
  }
}

/**
 * @param {string} owner
 * @returns {Promise<void>}
 */
async function release(owner) {
  const script = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";
  await locks.eval(script, 1, "job", owner).catch(console.error);
}

for (let round = 0; round < Number(env.FENCEPOST_ROUNDS); round++) {
  if (round > 0) {
    await sleep(Number(env.FENCEPOST_REST_MS));
  }
  const owner = await acquire();
  // With a fencing token, console.log("hold", token).
  console.log("hold");
  const value = (await store.get("data")) ?? "";
  await sleep(Number(env.FENCEPOST_WORK_MS));
  // If your library can report a lost lock, print "drop" as soon as it does, and skip the write.
  await store.set("data", value + env.FENCEPOST_NAME);
  console.log("drop");
  await release(owner);
}

// A service lives on, and so do the sessions and timers that its lock has leaked.
await sleep(Number(env.FENCEPOST_LINGER_MS));
process.exit(0);
