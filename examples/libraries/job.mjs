// The part of the worker contract that is the same for every library.

import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

const HOST = "127.0.0.1";

export const leaseMs = Number(process.env.FENCEPOST_LEASE_MS);

/** A client for each lock server. */
export const servers = String(process.env.FENCEPOST_PORTS)
  .split(",")
  .map((port) => new Redis(Number(port), HOST));

/**
 * Uses the lock in each round, and lives on, as a service does after an error too.
 * @param {() => Promise<void>} useLock
 * @returns {Promise<never>}
 */
export async function serve(useLock) {
  for (let round = 0; round < Number(process.env.FENCEPOST_ROUNDS); round++) {
    if (round > 0) {
      await sleep(Number(process.env.FENCEPOST_REST_MS));
    }
    await useLock().catch(console.error);
  }
  await sleep(Number(process.env.FENCEPOST_LINGER_MS));
  process.exit(0);
}

/**
 * Appends the worker's name to the data, unless the lock is reported lost.
 * @param {AbortSignal} lost
 * @param {() => boolean} isHeld Asked at the start, and just before the write.
 * @returns {Promise<void>}
 */
export async function run(lost, isHeld = () => true) {
  if (lost.aborted || !isHeld()) {
    return;
  }
  const store = new Redis(Number(process.env.FENCEPOST_DATA_PORT), HOST);
  const drop = () => console.log("drop");
  console.log("hold");
  lost.addEventListener("abort", drop);
  try {
    const value = (await store.get("data")) ?? "";
    await sleep(Number(process.env.FENCEPOST_WORK_MS), undefined, { signal: lost }).catch(() => {});
    if (!lost.aborted && isHeld()) {
      await store.set("data", value + process.env.FENCEPOST_NAME);
    }
  } finally {
    lost.removeEventListener("abort", drop);
    if (!lost.aborted) {
      drop();
    }
  }
}

/**
 * A signal for a lock that is valid for a known time.
 * @param {number} remainingMs
 * @returns {AbortSignal}
 */
export function expiresIn(remainingMs) {
  const expiry = new AbortController();
  setTimeout(() => expiry.abort(), Math.max(remainingMs, 0));
  return expiry.signal;
}
